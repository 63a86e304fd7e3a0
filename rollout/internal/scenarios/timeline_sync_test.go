package scenarios_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
)

// write is a change of a pod that a plan has made, such as "delete n00".
type write struct {
	at   time.Time
	text string
}

// sync plans, and applies the plan.
func (l *timeline) sync() {
	l.t.Helper()
	l.plan, l.changed = l.nextPlan(), false
	l.planned = l.planner.Snapshot()
	for _, c := range l.plan.Revisions {
		l.changed = true
		if l.planner.PutRevision(c.Revision); c.Op == daemonset.DeleteRevision {
			l.removeRevision(c.Revision.Name)
		}
	}
	l.applyPods(l.plan)
	l.applyMethods()
	if l.plan.Rollout != nil && l.plan.Rollout.Stalled {
		l.stalled = append(l.stalled, l.plan.Rollout.String())
	}
	if l.plan.Rollout != nil && l.plan.Rollback == nil {
		require.NotContains(l.t, l.plan.Rollout.Message, "The template returns")
	}
	if back := l.plan.Rollback; back != nil {
		var old appsv1.DaemonSet
		require.NoError(l.t, json.Unmarshal(back.Revision.Data.Raw, &old))
		l.edit(func(ds *appsv1.DaemonSet) { ds.Spec.Template = old.Spec.Template })
		l.rollback = true
		l.note("roll back")
	} else if l.plan.Rollout.IsRejected() && !l.keepsRejected {
		l.rollback = true
		l.release("v1")
	}
}

// nextPlan is compute. A small run does not search for differences from Compute, so its plan has no node reports.
func (l *timeline) nextPlan() daemonset.Plan {
	l.t.Helper()
	if !gen.IsSmallRun() {
		return l.compute()
	}
	plan, err := l.planner.Plan(daemonset.ControllerState{Now: l.now})
	require.NoError(l.t, err)
	return plan
}

// reportOf returns the report of a node in the last plan.
func (l *timeline) reportOf(node string) daemonset.NodeReport {
	l.t.Helper()
	plan, err := daemonset.Compute(l.planned, l.options)
	require.NoError(l.t, err)
	report, found := plan.Node(node)
	require.True(l.t, found, node)
	return report
}

// compute returns the plan of Compute, and checks that the Planner makes the same one. Only the Planner has complete pods and
// nodes, so the plans also differ if a rule reads a field that our programs drop.
func (l *timeline) compute() daemonset.Plan {
	l.t.Helper()
	got, err := l.planner.Plan(daemonset.ControllerState{Now: l.now})
	require.NoError(l.t, err)
	s, transform := l.planner.Snapshot(), trim.Object
	if l.options.Scheduling != nil || l.options.Surge != daemonset.SurgeAnyway {
		transform = trim.ForScheduling
	}
	s.Objects.Nodes, s.Objects.Pods = trimmed(s.Objects.Nodes, transform), trimmed(s.Objects.Pods, transform)
	plan, err := daemonset.Compute(s, l.options)
	require.NoError(l.t, err)
	got.Nodes = plan.Nodes
	require.Equal(l.t, plan, got, "the Planner differs from Compute with trimmed objects")
	require.Empty(l.t, plan.Claims)
	return plan
}

func trimmed[T any](objects []*T, transform func(any) (any, error)) []*T {
	result := slices.Clone(objects)
	for i, object := range objects {
		kept, _ := transform(object) // the error is always nil
		result[i] = kept.(*T)
	}
	return result
}

// requireFollowsRecord removes each field from the stored record in turn, and brings it back. A Planner must notice each change.
func (l *timeline) requireFollowsRecord() {
	l.t.Helper()
	for _, stored := range l.planner.Snapshot().Objects.Revisions {
		var fields map[string]json.RawMessage
		if stored.Name != l.plan.Revision.Name || json.Unmarshal([]byte(stored.Annotations[daemonset.RecordAnnotation]), &fields) != nil {
			continue
		}
		for _, key := range slices.Sorted(maps.Keys(fields)) {
			rest, changed := maps.Clone(fields), stored.DeepCopy()
			delete(rest, key)
			text, err := json.Marshal(rest)
			require.NoError(l.t, err)
			changed.Annotations[daemonset.RecordAnnotation] = string(text)
			for _, revision := range []*appsv1.ControllerRevision{changed, stored} {
				l.planner.Load(l.planner.Snapshot().Objects) // so that one missed change cannot cancel the next
				_, err = l.planner.Plan(daemonset.ControllerState{Now: l.now})
				require.NoError(l.t, err)
				l.planner.PutRevision(revision)
				l.compute()
			}
		}
	}
}

// isDue reports whether NextChange or Recheck of the last plan has passed.
func (l *timeline) isDue() bool {
	has := func(t time.Time) bool { return !t.IsZero() && !t.After(l.now) }
	return has(l.plan.NextChange) || l.plan.Rollout != nil && has(l.plan.Rollout.Recheck)
}

// requireSamePlan checks that the last plan has named every time at which the pods, the status or the record change.
// With pulls in advance it ignores the record and the message, because both forget a rejected pull pod without a timer.
func (l *timeline) requireSamePlan() {
	l.t.Helper()
	parts := func(p daemonset.Plan) []any {
		list := []any{p.Creates, p.Deletes, p.Pulls, p.Requests, p.Updates, p.Rollback}
		if p.Rollout != nil {
			list = append(list, p.Rollout.Account, p.Rollout.Stalled)
		}
		if p.Rollout != nil && !p.Rollout.Method.PrePull {
			list = append(list, p.Revisions, p.Rollout.Stable, p.Rollout.Message, p.Rollout.Next)
		}
		return list
	}
	require.Equal(l.t, parts(l.plan), parts(l.nextPlan()), "the plan has changed at %s, and no timer has expired", l.now)
}

func (l *timeline) note(words ...string) {
	l.writes = append(l.writes, write{l.now, strings.Join(words, " ")})
}

func (l *timeline) create(p *corev1.Pod, node string) {
	p.UID, p.CreationTimestamp, p.Generation, p.Spec.NodeName = types.UID(strconv.Itoa(l.serial)), metav1.NewTime(l.now), 1, node
	l.putPod(p)
}

func (l *timeline) deletePod(p *corev1.Pod) {
	l.changePod(p, func(p *corev1.Pod) { p.DeletionTimestamp = &metav1.Time{Time: l.now} })
}

// runStockController creates and deletes pods as kube-controller-manager does for a steered DaemonSet.
func (l *timeline) runStockController() {
	s := l.planner.Snapshot()
	s.Now, s.Objects.DaemonSet = l.now, s.Objects.DaemonSet.DeepCopy()
	s.Objects.DaemonSet.Spec.UpdateStrategy = appsv1.DaemonSetUpdateStrategy{Type: appsv1.OnDeleteDaemonSetStrategyType}
	plan, err := daemonset.Compute(s, daemonset.Options{Owner: l.options.Owner})
	require.NoError(l.t, err)
	plan.Deletes = slices.DeleteFunc(plan.Deletes, func(d daemonset.PodDelete) bool { return d.Reason == daemonset.PullEnded })
	l.applyPods(plan)
}

func (l *timeline) applyPods(plan daemonset.Plan) {
	for _, c := range plan.Creates {
		if l.changed = true; !l.noPods && (l.refuses == nil || !l.refuses(c.Node, plan.Pod(c))) { // a controller repeats a refused create
			p := plan.Pod(c).DeepCopy()
			p.Name = fmt.Sprintf("agent-%05d", l.serial)
			l.create(p, c.Node)
			l.note("create", c.Node)
		}
	}
	for _, d := range plan.Deletes {
		require.Equal(l.t, l.pods[d.Pod.Name].UID, d.Pod.UID)
		l.deletePod(l.pods[d.Pod.Name])
		if d.Reason == daemonset.PullEnded {
			l.note("delete pull", d.Node)
		} else {
			l.note("delete", d.Node)
		}
	}
}

func (l *timeline) applyMethods() {
	for _, pull := range l.plan.Pulls {
		if l.changed = true; !l.noPulls {
			l.create(pull.Pod.DeepCopy(), pull.Node)
			l.note("pull", pull.Node)
		}
	}
	for _, r := range l.plan.Requests {
		l.patch(r.Pod.Name, r.Patch)
		require.Equal(l.t, r.Token, l.pods[r.Pod.Name].Labels[rollout.RequestLabel])
		l.note(verbOf(r), r.Node)
	}
	for _, u := range l.plan.Updates {
		l.patch(u.Pod.Name, u.Patch)
		l.note("patch", u.Node)
	}
}

func verbOf(r daemonset.GateRequest) string {
	if r.Token == "" {
		return "withdraw"
	}
	return "request"
}

// patch also checks that the patch applies only to the pod that the plan has seen.
func (l *timeline) patch(name string, patch []byte) {
	old := l.pods[name]
	require.Contains(l.t, string(patch), `"resourceVersion":"`+old.ResourceVersion+`","uid":"`+string(old.UID)+`"`)
	text, err := json.Marshal(old)
	require.NoError(l.t, err)
	text, err = strategicpatch.StrategicMergePatch(text, patch, old)
	require.NoError(l.t, err)
	var p corev1.Pod
	require.NoError(l.t, json.Unmarshal(text, &p))
	p.Generation += int64(strings.Count(string(patch), `"spec":`))
	l.putPod(&p)
}
