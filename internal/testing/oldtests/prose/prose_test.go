package prose_test

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/daemonplan/daemonplan/internal/testing/oldtests/prose"
)

func TestSame(t *testing.T) {
	const paused = "status   Paused: The update is paused. To continue, run: kubectl"
	for _, tt := range []struct {
		in        prose.Package
		want, got string
		same      bool
	}{
		{"daemonset", paused, "status   Paused: A user has paused it.", true},
		{"daemonset", paused, "status   Updating: The update is paused.", false},
		{"daemonset", paused, paused + "\ndelete  a  p1", false},
		{"daemonset", "The update is complete.", "", false},
		{"daemonset", "error: the selector is empty", "nothing to do", false},
		{"daemonset", "node  a  (NodeDown the node is down)", "node  a  (NodeDown it does not answer)", true},
		{"daemonset", "node  a  (NodeDown the node is down)", "node  a  (NodeFull the node is down)", false},
		{"daemonset", "node  a  (NodeDown the node is down)", "node  b  (NodeDown the node is down)", false},
		{"daemonset", "node  a  [p1 outdated Live Available]", "node  a  [p1 updated Live Available]", false},
		{"daemonset", "node  a  [old outdated Live Available Kept]", "node  a  [old updated Live Available Kept]", false},
		{"daemonset", "create pod on a: done", "create pod on b: done", false},
		{"daemonset", "delete a b c d", "delete a b c", false},
		{"daemonset", "delete n00; roll back to agent-v1", "delete n01; roll back to agent-v1", false},
		{"daemonset", "crash the pod on a -> Complete", "crash the pod on a -> Rejected", false},
		{"status", "Stalled (Idle): 1 node updated\n  next: wait", "Stalled: one node", true},
		{"status", "Stalled (Idle): 1 node updated", "Complete (Idle): 1 node updated", false},
		{"status", "CrashLoop", "NotReady", false},
		{"status", "check the node", "", false},
	} {
		assert.Equal(t, tt.same, tt.in.Same(tt.want, tt.got), "%+v", tt)
	}
}

func TestExcuses(t *testing.T) {
	type event struct{ reason, note string }
	want := []event{{"Paused", "The update is paused."}}
	assert.True(t, prose.Equal(want, []event{{"Paused", "It waits."}}))
	assert.False(t, prose.Equal(want, []event{{"Rejected", "The update is paused."}}))
	assert.False(t, prose.Equal(want, []event{}))

	assert.True(t, prose.Contains("The update is paused.", "has paused"))
	assert.False(t, prose.Contains("The update is paused.", "n01"))
	assert.False(t, prose.Contains("", "has paused"))
	assert.False(t, prose.Contains([]string{"create pod"}, "delete pod"))

	assert.True(t, prose.ErrorContains(errors.New("no selector"), "is empty"))
	assert.False(t, prose.ErrorContains(nil, "is empty"))
}
