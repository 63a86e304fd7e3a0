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

// TestNewGenerationEndsBackoff changes the spec while a failed pod is in its backoff. The status write ends that, and triggers a sync.
func TestNewGenerationEndsBackoff(t *testing.T) {
	s := cluster(1, strategy{})
	ds := s.Objects.DaemonSet
	s.Objects.Pods[0].Status = corev1.PodStatus{Phase: corev1.PodFailed}
	var store backoff.Store
	store.Record(backoff.Key{Owner: ds.UID, Generation: ds.Status.ObservedGeneration, Node: "node-00000"}, s.Now)
	s.Backoff = store.View(ds.UID)
	ds.Generation++

	r := run(t, s, faulty(simulate.Model{}))
	assert.Equal(t, simulate.Complete, r.Outcome)
	assert.Zero(t, r.Nodes[0].Events[0].At)
	checkResult(t, r, 0)
}

// TestAuditOfShrunkenStage shrinks a canary from two nodes to one after the first has started. The second member stays
// only if the first is a new node.
func TestAuditOfShrunkenStage(t *testing.T) {
	for _, isNew := range []bool{true, false} {
		o := faulty(simulate.Model{})
		o.Limit = time.Second
		s := run(t, update(strategy{}, "canary: {nodes: 20%}\nbakeTime: 10m"), o).Final
		s.Objects.Nodes = s.Objects.Nodes[:5]
		s.Objects.Pods = slices.DeleteFunc(s.Objects.Pods, func(p *corev1.Pod) bool { return p.Spec.NodeName >= "node-00005" })
		if isNew {
			s.Objects.Nodes[0] = s.Objects.Nodes[0].DeepCopy()
			s.Objects.Nodes[0].CreationTimestamp.Time = noon.Add(time.Second)
		}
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

// TestClosingWindowDoesNotHideApproval ends a simulation that waits for a user while the window is open.
func TestClosingWindowDoesNotHideApproval(t *testing.T) {
	o := faulty(simulate.Model{})
	o.Limit = 6 * time.Hour
	r := run(t, update(strategy{}, "canary: {nodes: 1}\napproval: manual\nwindow: {start: \"11:00\", end: \"13:00\"}"), o)
	assert.NotEqual(t, simulate.LimitReached, r.Outcome)
	assert.Equal(t, rollout.AwaitingApproval, r.Rollout.Phase)
}
