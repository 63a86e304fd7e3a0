package simulate_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/rollout"
)

// TestNewGenerationEndsBackoff changes the spec while a backoff delays the creation of a pod. The first sync writes only the status.
// That ends the backoff and triggers the next sync, so the curve must have one point for both.
func TestNewGenerationEndsBackoff(t *testing.T) {
	s := cluster(1, strategy{})
	ds := s.Objects.DaemonSet
	s.Objects.Pods = nil
	var store backoff.Store
	store.Record(backoff.Key{Owner: ds.UID, Generation: ds.Status.ObservedGeneration, Node: "node-00000", Create: true}, s.Now)
	s.Backoff = store.View(ds.UID)
	ds.Generation++

	r := run(t, s, faulty(simulate.Model{}))
	assert.Equal(t, simulate.Complete, r.Outcome)
	assert.Zero(t, r.Nodes[0].Events[0].At)
	checkResult(t, r, 0)
}

// shrunkenStage returns a cluster whose canary has shrunk from two nodes to one after the first has started.
func shrunkenStage(t *testing.T, firstIsNew bool) daemonset.Snapshot {
	t.Helper()
	o := faulty(simulate.Model{})
	o.Limit = time.Second
	s := run(t, update(strategy{}, "canary: {nodes: 20%}\nbakeTime: 10m"), o).Final
	s.Objects.Nodes = s.Objects.Nodes[:5]
	s.Objects.Pods = slices.DeleteFunc(s.Objects.Pods, func(p *corev1.Pod) bool { return p.Spec.NodeName >= "node-00005" })
	if firstIsNew {
		s.Objects.Nodes[0] = s.Objects.Nodes[0].DeepCopy()
		s.Objects.Nodes[0].CreationTimestamp.Time = noon.Add(time.Second)
	}
	return s
}

// TestAuditOfShrunkenStage checks that the second member stays only if the first is a new node.
func TestAuditOfShrunkenStage(t *testing.T) {
	for _, isNew := range []bool{true, false} {
		s, o := shrunkenStage(t, isNew), faulty(simulate.Model{})
		o.Limit = 5 * time.Minute
		r := run(t, s, o)
		assert.Empty(t, r.Audit.Violations)
		require.Equal(t, isNew, len(r.Nodes[1].Events) > 0, "the second member updates")

		// No further node can start, even if the record lists it.
		s = r.Final
		plan, err := daemonset.Compute(s, annotated)
		require.NoError(t, err)
		const next = "node-00002"
		i := slices.IndexFunc(s.Objects.Pods, func(p *corev1.Pod) bool { return p.Spec.NodeName == next })
		plan.Deletes = []daemonset.PodDelete{{Node: next, Pod: daemonset.Ref{Name: s.Objects.Pods[i].Name}}}
		changeRecord(t, s, &plan, func(r *rollout.Record) { r.Chosen = append(r.Chosen, rollout.DigestOf(next)) })
		assert.Len(t, simulate.Audit(s, plan, annotated), 1)
	}
}

// TestAuditOfExchangedMember lets another node start in place of the waiting member that a shrunken stage keeps.
func TestAuditOfExchangedMember(t *testing.T) {
	s := shrunkenStage(t, true)
	s.Objects.DaemonSet = s.Objects.DaemonSet.DeepCopy()
	s.Objects.DaemonSet.Spec.UpdateStrategy = strategy{unavailable: "2"}.api() // only the stage limits the second node
	for node, violations := range map[string]int{"node-00001": 0, "node-00002": 1} {
		plan, err := daemonset.Compute(s, annotated)
		require.NoError(t, err)
		i := slices.IndexFunc(s.Objects.Pods, func(p *corev1.Pod) bool { return p.Spec.NodeName == node })
		plan.Deletes = []daemonset.PodDelete{{Node: node, Pod: daemonset.Ref{Name: s.Objects.Pods[i].Name}}}
		changeRecord(t, s, &plan, func(r *rollout.Record) {
			r.Chosen = slices.Sorted(slices.Values([]rollout.Digest{rollout.DigestOf("node-00000"), rollout.DigestOf(node)}))
		})
		assert.Len(t, simulate.Audit(s, plan, annotated), violations, node)
	}
}

// TestClosingWindowDoesNotHideApproval ends a simulation that waits for a user while the window is open.
func TestClosingWindowDoesNotHideApproval(t *testing.T) {
	o := faulty(simulate.Model{})
	o.Limit = 6 * time.Hour
	r := run(t, update(strategy{}, "canary: {nodes: 1}\napproval: manual\nwindow: {start: \"11:00\", end: \"13:00\"}"), o)
	assert.NotEqual(t, simulate.LimitReached, r.Outcome)
	assert.Equal(t, rollout.AwaitingApproval, r.Rollout.Phase)
}

func TestAuditExcusesPullOnlyOnFullNodeWithoutPressure(t *testing.T) {
	o := faulty(simulate.Model{})
	o.Limit = 5 * time.Minute
	s := run(t, update(strategy{}, "prePull: true\npartition: 9"), o).Final
	const last = "node-00009"
	isViolation := func() bool {
		plan, err := daemonset.Compute(s, annotated)
		require.NoError(t, err)
		i := slices.IndexFunc(s.Objects.Pods, func(p *corev1.Pod) bool { return p.Spec.NodeName == last })
		plan.Deletes = []daemonset.PodDelete{{Node: last, Pod: daemonset.Ref{Name: s.Objects.Pods[i].Name}}}
		changeRecord(t, s, &plan, func(r *rollout.Record) {
			r.PullWaits = map[string]rollout.PullWait{last: {Since: s.Now, Rejection: "OutOfpods"}}
		})
		return slices.ContainsFunc(simulate.Audit(s, plan, annotated), func(v simulate.Violation) bool { return v.Rule == simulate.PolicyMethod })
	}
	assert.False(t, isViolation())
	s.Objects.Nodes[9] = s.Objects.Nodes[9].DeepCopy()
	s.Objects.Nodes[9].Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeDiskPressure, Effect: corev1.TaintEffectNoSchedule}}
	assert.True(t, isViolation())
}
