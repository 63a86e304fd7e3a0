package scenarios_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// runWithinBudget lets time pass, and checks after each step that at most one node lacks an available pod.
func (l *timeline) runWithinBudget(d time.Duration) {
	l.t.Helper()
	for range d / (10 * time.Second) {
		l.run(10 * time.Second)
		require.GreaterOrEqual(l.t, l.available(), len(l.nodes)-1, l.plan.Rollout.String())
	}
}

func TestFullNodeUpdatesOnceTheReleaseWorksElsewhere(t *testing.T) {
	for _, fields := range []string{
		"prePull: true",
		"prePull: true, gate: drained",
		"prePull: true, " + rollsBack,
		"prePull: true, tolerateFailed: 2, " + rollsBack,
		"prePull: true, waves: [{matchLabels: {wave: first}}], " + rollsBack,
		"prePull: true, canary: {nodes: 1}, " + rollsBack,
		"inPlace: true, canary: {nodes: 1}, " + rollsBack,
		"prePull: true, canary: {nodes: 1}, gate: drained, " + rollsBack,
		"prePull: true, canary: {nodes: 1}, tolerateFailed: 1, " + rollsBack,
	} {
		t.Run(fields, func(t *testing.T) {
			l := newTimeline(t, 4, 1, fields)
			l.label("n00", "wave", "first")
			l.label("n01", "wave", "first")
			l.pullsEndIn(pullRejected("OutOfpods"), "n00", "n02")
			l.release("v2")
			l.runWithinBudget(30 * time.Minute)
			require.Len(t, l.nodesWith("v2"), 4, l.plan.Rollout.Message)
			l.requireUnattended("")
		})
	}
}

func TestOnlyALackOfRoomSkipsThePull(t *testing.T) {
	for reason, updated := range map[string]int{"OutOfcpu": 3, "OutOfmemory": 3, "OutOfephemeral-storage": 2, "Evicted": 2} {
		l := newTimeline(t, 3, 1, "prePull: true")
		l.pullsEndIn(pullRejected(reason), "n00")
		l.release("v2")
		l.runWithinBudget(15 * time.Minute)
		require.Len(t, l.nodesWith("v2"), updated, reason)
	}
}

func TestFullNodeKeepsItsPodIfTheReleaseCrashesElsewhere(t *testing.T) {
	l := newTimeline(t, 2, 2, "prePull: true")
	l.pullsEndIn(pullRejected("OutOfpods"), "n00")
	l.crashImages("v2")
	l.release("v2")
	l.run(15 * time.Minute)
	require.Equal(t, []string{"n00"}, l.nodesWith("v1"))
}

func TestFullNodeKeepsItsPodIfPressureBeginsAfterTheRejection(t *testing.T) {
	for _, key := range []string{corev1.TaintNodeDiskPressure, corev1.TaintNodeMemoryPressure, corev1.TaintNodePIDPressure} {
		l := newTimeline(t, 3, 1, "prePull: true")
		l.pullsEndIn(pullRejected("OutOfpods"), "n00")
		l.release("v2")
		l.runUntil(1)
		require.Contains(t, l.plan.Rollout.Message, "Node n00 rejects its pull pod (OutOfpods)")
		l.changeNode("n00", func(n *corev1.Node) { n.Spec.Taints = []corev1.Taint{{Key: key, Effect: corev1.TaintEffectNoSchedule}} })
		l.runWithinBudget(15 * time.Minute)
		require.Equal(t, []string{"n00"}, l.nodesWith("v1"), key)

		l.changeNode("n00", func(n *corev1.Node) { n.Spec.Taints = nil })
		l.runWithinBudget(5 * time.Minute)
		require.Len(t, l.nodesWith("v2"), 3, key)
	}
}

func TestReleaseThatCrashesOnAFullNodeGoesBack(t *testing.T) {
	for _, keepSpec := range []bool{false, true} {
		t.Run(fmt.Sprint("keepSpec ", keepSpec), func(t *testing.T) {
			l := newTimeline(t, 4, 1, fmt.Sprint(pullsAndRollsBack, ", canary: {nodes: 1}, keepSpec: ", keepSpec))
			l.keepsRejected = keepSpec
			l.pullsEndIn(pullRejected("OutOfpods"), "n01")
			l.crashOn(func(node, image string) bool { return node == "n01" && image == "v2" })
			l.release("v2")
			l.runWithinBudget(30 * time.Minute)
			require.True(t, l.rollback || l.plan.Rollout.IsRejected(), l.plan.Rollout.String())
			require.Len(t, l.nodesWith("v1"), 4)
			require.Equal(t, 4, l.available())

			// The hotfix prefers the node on which v2 has failed. What v2 has shown elsewhere says nothing about its image.
			l.release("v3")
			for range 180 {
				l.runWithinBudget(10 * time.Second)
				require.NotEqual(t, []string{"n01"}, l.nodesWith("v3"))
			}
			l.requirePhase(rollout.Complete)
			require.Len(t, l.nodesWith("v3"), 4)
		})
	}
}

func TestUndoAnnouncesWhenAMissingPullPodCountsAsRefused(t *testing.T) {
	l := newTimeline(t, 2, 1, "prePull: true")
	l.release("v2")
	l.run(5 * time.Minute)
	l.noPulls = true
	l.release("v1")
	l.sync()
	l.sync() // this plan reads the entry of the first one
	require.NotEmpty(t, l.plan.Pulls)
	require.WithinDuration(t, l.now.Add(10*time.Second), l.plan.NextChange, 0)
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
