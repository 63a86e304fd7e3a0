package plantest

import (
	"context"
	"encoding/json"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/internal/defaults"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

const startTime = 10 * time.Second

// advance simulates a time. A simulation ends at its last change or at a rollback, so this can take several.
func (p *Player) advance(d time.Duration) (r simulate.Result, rolledBack bool) {
	p.t.Helper()
	for end := p.Snapshot.Now.Add(d); ; {
		r = p.simulate(end.Sub(p.Snapshot.Now))
		switch {
		case r.Outcome == simulate.RolledBack && p.rollBack(&r):
			rolledBack = true
		case p.Snapshot.Now.Before(end):
			p.Snapshot.Now = end
		default:
			return r, rolledBack
		}
	}
}

// simulate runs one simulation, between two writes of the conditions.
func (p *Player) simulate(limit time.Duration) simulate.Result {
	p.t.Helper()
	model := simulate.Model{Start: simulate.DurationRange{Min: startTime}, Gate: time.Second, CrashImages: p.images}
	p.report()
	o := simulate.Options{Plan: p.options, Limit: max(limit, 1), Model: model, Steer: steer.FollowerOf(p.Snapshot.Objects.DaemonSet) == steer.BySteering}
	r, err := simulate.Run(context.Background(), p.Snapshot, o) //nolint:forbidigo // T has no context, and the limit ends the simulation
	p.check(err)
	for _, v := range r.Audit.Violations {
		p.t.Errorf("plantest: a plan violates %s: %+v\n%s", v.Rule, v, p.text())
	}
	p.Snapshot = r.Final
	p.report()
	return r
}

// report writes the conditions as the program does, because they show simulations and commands who follows the policy.
func (p *Player) report() {
	p.t.Helper()
	ds, now := p.Snapshot.Objects.DaemonSet.DeepCopy(), p.Snapshot.Now
	if p.Snapshot.Objects.DaemonSet = ds; !p.ownPolicy && steer.HasOwnPolicy(ds) {
		ds.Status.Conditions = nil // a command has removed the policy or the pause that they are about
	}
	plan, err := steer.Preview(p.Snapshot, p.options)
	p.check(err)
	conditions, _ := plan.Rollout.Report(ds, now)
	hasPolicy := p.ownPolicy || metav1.HasAnnotation(ds.ObjectMeta, policy.Annotation)
	if hasPolicy && (ds.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType || steer.IsSteered(ds)) {
		d, err := steer.Next(p.Snapshot, steer.OptionsFor(ds, p.options))
		p.check(err)
		conditions = d.Conditions
	} else if steer.IsSteered(ds) {
		conditions = steer.HandBack(ds, now).Conditions
	}
	for _, c := range conditions {
		ds.Status.Conditions = append(slices.DeleteFunc(ds.Status.Conditions, func(old appsv1.DaemonSetCondition) bool { return old.Type == c.Type }), c)
	}
}

// rollBack reports whether a simulation has ended at the start of a rollback. It writes the stable template, unless keepSpec forbids it.
func (p *Player) rollBack(r *simulate.Result) bool {
	p.t.Helper()
	plan, err := daemonset.Compute(p.Snapshot, p.options)
	p.check(err)
	if plan.Rollback != nil {
		ds := p.Snapshot.Objects.DaemonSet.DeepCopy()
		ds.Spec.Template = templateOf(plan.Rollback.Revision)
		p.store(ds)
	}
	return plan.Rollback != nil || r.Revision.Hash != plan.Revision.Hash
}

// store changes the DaemonSet as an API server does. A template of the history gets no defaults, so that it keeps its revision.
func (p *Player) store(manifest *appsv1.DaemonSet) {
	p.t.Helper()
	ds, err := diff.Apply(p.Snapshot.Objects.DaemonSet, manifest)
	p.check(err)
	for _, revision := range p.Snapshot.Objects.Revisions {
		if old := templateOf(revision); equality.Semantic.DeepEqual(defaults.Template(&old), &ds.Spec.Template) {
			ds.Spec.Template = old
		}
	}
	p.Snapshot.Objects.DaemonSet = ds
}

// templateOf returns an empty template for an unreadable revision.
func templateOf(revision *appsv1.ControllerRevision) corev1.PodTemplateSpec {
	var ds appsv1.DaemonSet
	_ = json.Unmarshal(revision.Data.Raw, &ds)
	return ds.Spec.Template
}
