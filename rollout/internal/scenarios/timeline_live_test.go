package scenarios_test

import (
	"encoding/json"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

// liveTimeline drives a timeline from event to event, instead of in steps. Its program sees trimmed objects and writes conditions,
// and its kubelets, in timeline_live_kubelet_test.go, restart containers by themselves. It checks no plan, so it is fast.
type liveTimeline struct {
	timeline
	wake      time.Time          // when the program wants to plan again; zero means never
	stock     *daemonset.Planner // kube-controller-manager; nil unless the program steers
	stockWake time.Time
	gateWake  time.Time // when the program behind the gate answers

	daemons       []daemon // by node, and then by age
	badImages     []string // new pods with these images crash at each start
	badNode       string   // so do all new pods on this node
	missingImages []string // new pods cannot pull these
	deadNode      string   // its kubelet does nothing
	shutsDown     bool     // whether the first node does
	hasGate       bool     // whether a plan has asked for the gate

	watch func() // runs after each change
}

// newLiveTimeline returns a cluster without nodes.
func newLiveTimeline(t *testing.T, ds *appsv1.DaemonSet, steers bool) liveTimeline {
	t.Helper()
	options := steer.ProgramOptions()
	if steers {
		options = steer.Options{Plan: options, Record: true}.PlanOptions()
	}
	l := liveTimeline{timeline: *install(t, ds, options, nil)}
	return l.fork()
}

// fork returns a copy, in which the programs have just started. It shares the objects, because those are never modified.
func (l *liveTimeline) fork() liveTimeline {
	next, objects := *l, l.planner.Snapshot().Objects
	next.pods, next.badImages, next.writes = maps.Clone(l.pods), slices.Clip(l.badImages), nil
	next.nodes, next.daemons, next.missingImages = maps.Clone(l.nodes), slices.Clone(l.daemons), slices.Clip(l.missingImages)
	next.planner, next.changed = daemonset.NewPlanner(l.options), true
	next.planner.Load(objects)
	if l.options.Steer {
		next.stock, next.stockWake = daemonset.NewPlanner(daemonset.Options{}), l.now
		next.stock.Load(objects)
	}
	return next
}

// deploy changes the DaemonSet, and raises its generations as the API server does.
func (l *liveTimeline) deploy(change func(*appsv1.DaemonSet)) {
	old := l.planner.DaemonSet()
	ds := old.DeepCopy()
	if change(ds); !reflect.DeepEqual(&ds.Spec, &old.Spec) {
		ds.Generation = old.Generation + 1
	}
	if specOf(ds) != specOf(old) {
		generation, _ := strconv.Atoi(old.Annotations[appsv1.DeprecatedTemplateGeneration]) // zero if there is none
		metav1.SetMetaDataAnnotation(&ds.ObjectMeta, appsv1.DeprecatedTemplateGeneration, strconv.Itoa(generation+1))
	}
	l.planner.SetDaemonSet(ds)
	if l.changed = true; l.stock != nil {
		// Kubernetes reads no record. It needs the present ones only now, to keep them when it renumbers a revision.
		l.stock.Load(l.planner.Snapshot().Objects)
		l.stockWake = l.now
	}
}

// command runs a function of package control, and reports whether that has changed anything.
func (l *liveTimeline) command(decide func(daemonset.Snapshot) (control.Change, error)) bool {
	s := l.snapshotNow()
	change, err := decide(s)
	if err != nil || change.Empty() {
		return false
	}
	s, err = change.ApplyTo(s)
	require.NoError(l.t, err)
	l.deploy(func(ds *appsv1.DaemonSet) { *ds = *s.Objects.DaemonSet })
	for _, p := range change.Pods {
		l.patchPod(p.Name, p.Patch)
	}
	return true
}

func (l *liveTimeline) pass(d time.Duration) { l.passUntil(d, func() bool { return false }) }

// passUntil lets time pass until done returns true, but no longer than the limit.
func (l *liveTimeline) passUntil(limit time.Duration, done func() bool) {
	for end := l.now.Add(limit); ; {
		l.watch()
		l.runDaemons()
		if l.hasCome(l.gateWake) {
			l.gateWake = time.Time{}
			l.runGate()
		}
		l.runPrograms()
		if done() || !l.now.Before(end) {
			return
		}
		next := earlier(earlier(end, l.gateWake), earlier(l.wake, l.stockWake))
		for i := range l.daemons {
			next = earlier(next, l.daemons[i].due)
		}
		l.now = next.Add(time.Second - 1).Truncate(time.Second)
	}
}

// earlier takes the zero time for never.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

func (l *liveTimeline) hasCome(t time.Time) bool { return !t.IsZero() && !t.After(l.now) }

// runPrograms syncs until nothing is left to write.
func (l *liveTimeline) runPrograms() {
	for range 100 {
		switch l.watch(); {
		case l.hasCome(l.stockWake):
			l.syncStock()
		case l.changed || l.hasCome(l.wake):
			l.syncProgram()
		default:
			return
		}
	}
	panic("the program never stops writing")
}

func (l *liveTimeline) planOf(p *daemonset.Planner) daemonset.Plan {
	plan, err := p.Plan(daemonset.ControllerState{Now: l.now})
	if err != nil {
		panic(err)
	}
	return plan
}

func (l *liveTimeline) syncStock() {
	l.stock.SetDaemonSet(l.planner.DaemonSet())
	plan := l.planOf(l.stock)
	l.stockWake = plan.NextChange
	if l.carryOut(&plan, nil); len(plan.Revisions) > 0 {
		storeRevisions(l.stock, plan.Revisions)
		l.stockWake = l.now
	}
}

func (l *liveTimeline) syncProgram() {
	var d steer.Decision
	switch ds := l.planner.DaemonSet(); {
	case l.stock == nil:
		d.Plan = l.planOf(l.planner)
		d.Conditions, _ = d.Plan.Rollout.Report(ds, l.now)
	case steer.IsRequested(ds):
		d = steer.Decide(ds, l.planOf(l.planner), l.now, steer.Options{Plan: l.options, Record: true})
	case steer.IsSteered(ds):
		d = steer.HandBack(ds, l.now)
	}
	if l.changed, l.wake = false, d.Plan.NextChange; d.Plan.Rollout != nil {
		l.wake = earlier(l.wake, d.Plan.Rollout.Recheck)
	}
	l.carryOut(&d.Plan, d.Conditions)
}

func (l *liveTimeline) carryOut(plan *daemonset.Plan, conditions []appsv1.DaemonSetCondition) {
	if len(plan.Claims)+len(plan.Relabels) > 0 {
		panic("a live timeline cannot apply this plan")
	}
	for _, c := range plan.Revisions {
		if l.changed = true; c.Op == daemonset.CreateRevision {
			c.Revision.UID, c.Revision.CreationTimestamp = types.UID(c.Revision.Name), metav1.NewTime(l.now)
		}
	}
	storeRevisions(l.planner, plan.Revisions)
	l.writePods(plan)
	l.writeStatus(plan.Status, conditions)
	if plan.Rollback != nil {
		var old appsv1.DaemonSet
		require.NoError(l.t, json.Unmarshal(plan.Rollback.Revision.Data.Raw, &old))
		l.deploy(func(ds *appsv1.DaemonSet) { ds.Spec.Template = old.Spec.Template })
		l.rollback = true
	}
}

func (l *liveTimeline) writePods(plan *daemonset.Plan) {
	for _, c := range plan.Creates {
		l.admit(plan.Pod(c), c.Node)
	}
	for _, d := range plan.Deletes {
		l.terminate(l.daemonOf(d.Pod.Name))
	}
	for _, p := range plan.Pulls {
		l.admit(p.Pod.DeepCopy(), p.Node)
	}
	for _, r := range plan.Requests {
		l.hasGate = true
		l.patchPod(r.Pod.Name, r.Patch)
	}
	for _, u := range plan.Updates {
		l.patchPod(u.Pod.Name, u.Patch)
	}
}

func storeRevisions(p *daemonset.Planner, changes []daemonset.RevisionChange) {
	for _, c := range changes {
		if c.Op == daemonset.DeleteRevision {
			p.RemoveRevision(types.NamespacedName{Namespace: c.Revision.Namespace, Name: c.Revision.Name})
		} else {
			p.PutRevision(c.Revision)
		}
	}
}

// writeStatus merges the conditions by type. The status can be nil.
func (l *liveTimeline) writeStatus(status *appsv1.DaemonSetStatus, conditions []appsv1.DaemonSetCondition) {
	if status == nil && len(conditions) == 0 {
		return
	}
	ds := *l.planner.DaemonSet()
	if status != nil {
		ds.Status = *status
	}
	if len(conditions) > 0 {
		ds.Status.Conditions = slices.DeleteFunc(slices.Clone(ds.Status.Conditions), func(old appsv1.DaemonSetCondition) bool {
			return slices.ContainsFunc(conditions, func(c appsv1.DaemonSetCondition) bool { return c.Type == old.Type })
		})
		ds.Status.Conditions = append(ds.Status.Conditions, conditions...)
	}
	l.planner.SetDaemonSet(&ds)
	l.changed = true
}

// condition returns the zero value if the DaemonSet lacks the condition.
func (l *liveTimeline) condition(kind appsv1.DaemonSetConditionType) appsv1.DaemonSetCondition {
	for _, c := range l.planner.DaemonSet().Status.Conditions {
		if c.Type == kind {
			return c
		}
	}
	return appsv1.DaemonSetCondition{}
}
