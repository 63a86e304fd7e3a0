package inspect

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// WithReports adds the node reports that the plans of a Planner lack. The changes of the plan take precedence over the
// options. If the snapshot is invalid, the plan stays as it is.
func WithReports(s daemonset.Snapshot, p daemonset.Plan, o daemonset.Options) daemonset.Plan {
	if len(p.Nodes) > 0 || s.Objects.DaemonSet == nil {
		return p
	}
	if s.Now.IsZero() { // as in Planner.Snapshot before the first plan
		s.Now = time.Unix(1, 0)
	}
	if p.Rollout != nil || p.Reason != "" { // a plan with a reason ends before the rollout, but its policy decides which pods are updated
		o.Policy = steer.OptionsFor(s.Objects.DaemonSet, o).Plan.Policy
	}
	wait := daemonset.BudgetExhausted
	if r := p.Rollout; r != nil {
		o.Steer, wait = r.Steered, cmp.Or(daemonset.Reason(r.Reason), wait)
	}
	o.NoNodeReports = false
	full, err := daemonset.Compute(s, shownOptions(p, o))
	if err != nil {
		return p
	}
	p.Nodes = full.Nodes
	planned, computed := changeReasons(p), changeReasons(full)
	for i := range p.Nodes {
		if n := &p.Nodes[i]; planned[n.Name] != computed[n.Name] {
			n.Reason, n.Until = cmp.Or(planned[n.Name], p.Reason, wait), time.Time{}
		}
	}
	return p
}

// shownOptions adds the options that the plan shows.
func shownOptions(p daemonset.Plan, o daemonset.Options) daemonset.Options {
	o.Owner = schema.GroupVersionKind(p.Owner)
	if most := max(len(p.Creates), len(p.Deletes)); p.Deferred != (daemonset.Deferred{}) || most > daemonset.DefaultBurst {
		o.Burst = cmp.Or(o.Burst, most)
	}
	if len(p.Suspended) > 0 || slices.ContainsFunc(p.Creates, func(c daemonset.PodCreate) bool { return c.Bind }) {
		o.Scheduling = cmp.Or(o.Scheduling, &fit.Options{})
	}
	if slices.ContainsFunc(p.Deletes, func(d daemonset.PodDelete) bool { return d.Reason == daemonset.ReplacedInPlace }) {
		o.Surge = daemonset.SurgeOrReplace
	}
	if len(p.SurgeBlocked) > 0 {
		o.Surge = cmp.Or(o.Surge, daemonset.SurgeIfFits)
	}
	return o
}

func changeReasons(p daemonset.Plan) map[string]daemonset.Reason {
	reasons := map[string]daemonset.Reason{}
	for _, d := range DaemonDeletes(p) {
		reasons[d.Node] = d.Reason
	}
	for _, c := range p.Creates {
		reasons[c.Node] = c.Reason
	}
	for _, u := range p.Updates {
		reasons[u.Node] = daemonset.Patched
	}
	return reasons
}
