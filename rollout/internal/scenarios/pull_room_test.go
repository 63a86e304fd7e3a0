package scenarios_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/rollout"
)

func TestFullNodeUpdatesOnceTheReleaseWorksElsewhere(t *testing.T) {
	for _, fields := range []string{
		"prePull: true, canary: {nodes: 1}",
		"inPlace: true, canary: {nodes: 1}",
		"prePull: true, canary: {nodes: 1}, gate: drained",
		"prePull: true, canary: {nodes: 1}, tolerateFailed: 1",
	} {
		t.Run(fields, func(t *testing.T) {
			l := newTimeline(t, 4, 1, fields+", "+rollsBack)
			l.pullsEndIn(pullRejected("OutOfpods"), "n00", "n02")
			l.release("v2")
			for range 180 {
				l.run(10 * time.Second)
				require.GreaterOrEqual(t, l.available(), 3)
			}
			l.requirePhase(rollout.Complete)
			require.Len(t, l.nodesWith("v2"), 4, l.plan.Rollout.Message)
		})
	}
}

func TestFullNodeKeepsItsPodWhileNothingShowsThatTheReleaseWorks(t *testing.T) {
	for nodes := 1; nodes <= 3; nodes++ {
		l := newTimeline(t, nodes, 1, pullsAndRollsBack+", canary: {nodes: 1}")
		l.pullsEndIn(pullRejected("OutOfpods"))
		l.release("v2")
		l.run(30 * time.Minute)
		l.requirePhase(pullFailed, "Make room for one more pod")
		require.True(t, l.plan.Rollout.Stalled)
		require.Empty(t, l.nodesWith("v2"))
	}
}

func TestNodeUnderPressureKeepsItsPod(t *testing.T) {
	l := newTimeline(t, 4, 1, pullsAndRollsBack+", canary: {nodes: 1}")
	l.pullsEndIn(pullRejected("Evicted"), "n02")
	l.release("v2")
	l.run(30 * time.Minute)
	require.Equal(t, []string{"n02"}, l.nodesWith("v1"))
}

func TestEndOfARejectedPullIsAnnounced(t *testing.T) {
	l := newTimeline(t, 4, 1, "prePull: true, canary: {nodes: 1}, approval: manual")
	l.pullsEndIn(pullRejected("Evicted"), "n00")
	l.release("v2")
	l.run(110 * time.Second)
	require.Contains(t, l.plan.Rollout.Message, "rejects its pull pod")
	l.run(2 * time.Minute)
	require.NotContains(t, l.plan.Rollout.Message, "rejects its pull pod")
}
