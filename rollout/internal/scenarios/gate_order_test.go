package scenarios_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

func TestPercentageLimitsHeldNodesWhileNoNodeIsEligible(t *testing.T) {
	l := newTimeline(t, 4, 3, "gate: drained, maxUnavailable: 25%")
	for name := range l.nodes {
		l.setNode(name, corev1.ConditionFalse)
		l.changeNode(name, func(n *corev1.Node) {
			n.Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeNotReady, Effect: corev1.TaintEffectNoSchedule}}
		})
	}
	l.run(10 * time.Minute)
	l.release("v2")
	l.sync()
	require.Len(t, l.plan.Requests, 1)
}

func TestSickNodeThatARemovedStageHasChosenGoesLast(t *testing.T) {
	const fields = "gate: drained, tolerateFailed: 0"
	for _, stages := range []string{"", ", waves: [{kind: a}]"} {
		l := newTimeline(t, 4, 1, fields+", prePull: true, canary: {nodes: 1}")
		for name := range l.nodes {
			l.label(name, "kind", "a")
		}
		l.pull = func(*corev1.Pod) corev1.PodStatus { return corev1.PodStatus{Phase: corev1.PodPending} }
		l.release("v2")
		l.run(10 * time.Second) // n00 is the canary, and waits for its pull
		l.setPolicy(fields + ", canary: {nodes: 1}, paused: true")
		l.sicken("n00")
		l.setPolicy(fields + stages)
		l.runUntil(3)
		require.Equal(t, []string{"n01", "n02", "n03"}, l.nodesWith("v2"), stages)
	}
}

func TestHeldNodeGetsTheLastPlaceBeforeThePartition(t *testing.T) {
	l := newTimeline(t, 4, 1, "gate: drained")
	l.crashOn(func(node, image string) bool { return image == "v2" && node == "n01" })
	l.release("v2")
	l.run(10 * time.Minute)
	require.NotEmpty(t, l.nodes["n01"].Labels["drained"])

	l.crashOn(func(_, image string) bool { return image == "v2" }) // n00 is broken too, but can get no request
	l.setPolicy("gate: drained, partition: 3")
	l.release("v3")
	l.run(10 * time.Minute)
	require.Equal(t, []string{"n01"}, l.nodesWith("v3"))
	l.requirePhase("PartitionReached")
}

// TestSickNodeStaysCordoned follows the advice about a node whose gate waits for a pod that never works.
func TestSickNodeStaysCordoned(t *testing.T) {
	const advice = "can stay cordoned until their daemon works: n03."
	for reason, images := range map[string][]string{"Sick": {"v1", "v2"}, "Tolerated": {"v2"}} {
		l := newTimeline(t, 4, 1, "gate: drained, tolerateFailed: 1")
		l.crashOn(func(node, image string) bool { return node == "n03" && slices.Contains(images, image) })
		l.run(time.Hour)
		l.release("v2")
		l.runUntil(2)
		require.NotContains(t, l.plan.Rollout.Message, advice, reason)
		l.run(time.Hour)
		require.NotEmpty(t, l.nodes["n03"].Labels["drained"], reason)
		require.Contains(t, l.plan.Rollout.Message, advice, reason)

		l.changeNode("n03", func(n *corev1.Node) { delete(n.Labels, "drained") })
		l.run(time.Minute)
		l.requirePhase(rollout.Complete, "n03 ("+reason)
	}
}
