package scenarios_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/rollout"
)

// withStableV2 returns a cluster in which v2 has followed v1 on all nodes.
func withStableV2(t *testing.T, nodes, budget int) *timeline {
	t.Helper()
	l := newTimeline(t, nodes, budget, production)
	l.keepsRejected = true
	l.release("v2")
	l.run(20 * time.Minute)
	l.requireUnattended("")
	return l
}

func TestFailedUndoAndBadFixesShareOneBudget(t *testing.T) {
	for _, c := range []struct{ nodes, budget int }{{1, 1}, {2, 1}, {3, 1}, {3, 2}, {10, 3}} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			l := withStableV2(t, c.nodes, c.budget)
			v2 := l.plan.Revision.Hash
			l.crashImages("v1", "v3", "v4")
			for _, image := range []string{"v1", "v3", "v4"} {
				l.release(image)
				l.run(12 * time.Minute)
				require.Equal(t, c.nodes-c.budget, l.available(), image)
				require.True(t, l.plan.Rollout.Stalled, l.plan.Rollout.String())
				require.Equal(t, v2, l.plan.Rollout.Stable)
			}
			l.release("v5")
			l.run(20 * time.Minute)
			l.requirePhase(rollout.Complete)
			require.Equal(t, c.nodes, l.available())
		})
	}
}

func TestUndoCannotBeAborted(t *testing.T) {
	l, v2 := duringUndo(t, production)
	_, err := control.Abort(l.snapshotNow())
	require.ErrorContains(t, err, "an undo cannot be aborted; to return to the stable revision "+v2)
}

func TestUndoReplacesAllCrashingPodsAtOnce(t *testing.T) {
	l := withStableV2(t, 6, 1)
	l.crashImages("v2")
	l.run(time.Minute)
	l.release("v1")
	l.run(20 * time.Second)
	require.Len(t, l.nodesWith("v1"), 6)
}

func TestUndoTriesOneOfManyUnreadyPodsFirst(t *testing.T) {
	for status, want := range map[string]int{"ready": 6, "crash": 1} {
		l := withStableV2(t, 6, 1)
		l.status = func(p *corev1.Pod) string {
			return map[string]string{"v1": status, "v2": "unready"}[p.Spec.Containers[0].Image]
		}
		l.run(10 * time.Second)
		l.release("v1")
		l.run(90 * time.Second)
		require.Len(t, l.nodesWith("v1"), want, status)
	}
}

func TestUndoKeepsThePodOfANodeThatRejectsPullPods(t *testing.T) {
	for name, v3Runs := range map[string]time.Duration{"of a canary": 2 * time.Minute, "of a complete update": 30 * time.Minute} {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, 4, 1, careful+", prePull: true, tolerateFailed: 1")
			l.pullsEndIn(pullRejected("Evicted"), "n00")
			l.release("v2")
			l.run(30 * time.Minute)
			l.release("v3")
			l.run(v3Runs)
			require.NotEmpty(t, l.nodesWith("v3"))

			l.pullsEndIn(pullRejected("Evicted")) // the undo must not wait where v3 runs
			l.release("v2")
			l.run(4 * time.Minute)
			require.Empty(t, l.nodesWith("v3"))
			l.run(10 * time.Minute)
			l.requirePhase(rollout.Complete, "n00 (Tolerated")
			require.Equal(t, []string{"n00"}, l.nodesWith("v1"))

			l.pullsEndIn(pullDone())
			l.run(5 * time.Minute)
			require.Len(t, l.nodesWith("v2"), 4)
		})
	}
}

// TestPodsOfAnEarlierAttemptFreeNoBudget undoes an unfinished update, and applies it again. Both templates no longer start.
func TestPodsOfAnEarlierAttemptFreeNoBudget(t *testing.T) {
	for _, c := range []struct{ nodes, updated, budget int }{{3, 2, 1}, {10, 6, 2}, {20, 9, 3}} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			l := newTimeline(t, c.nodes, c.budget, fmt.Sprintf("%s, partition: %d", production, c.nodes-c.updated))
			l.keepsRejected = true
			l.release("v2")
			l.run(20 * time.Minute)
			require.Len(t, l.nodesWith("v2"), c.updated)

			broken := l.now
			l.status = func(p *corev1.Pod) string {
				if p.CreationTimestamp.Time.Before(broken) {
					return "ready"
				}
				return "crash"
			}
			l.release("v1")
			l.setPolicy(production)
			l.run(12 * time.Minute)
			require.Equal(t, c.nodes-c.budget, l.available())
			l.release("v2")
			l.run(12 * time.Minute)
			require.Equal(t, c.nodes-c.budget, l.available())
			require.True(t, l.plan.Rollout.Stalled, l.plan.Rollout.String())
		})
	}
}
