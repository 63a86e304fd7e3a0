package scenarios_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

const gateAndTolerance = "gate: drained, tolerateFailed: 0"

func TestSickNodeLeavesPartitionToWorkingNodes(t *testing.T) {
	l := newTimeline(t, 4, 1, gateAndTolerance+", partition: 2, perGroup: {nodeLabel: zone, maxUnavailable: 1}")
	for _, node := range []string{"n01", "n02", "n03"} { // the group of n00 comes first
		l.label(node, "zone", "west")
	}
	l.sicken("n00")
	l.release("v2")
	l.run(10 * time.Minute)
	require.Equal(t, []string{"n01", "n02"}, l.nodesWith("v2"))
	l.requirePhase(rollout.Phase(rollout.PartitionReached))
}

func TestSickNodeThatIsDownGetsItsRequestFirst(t *testing.T) {
	l := newTimeline(t, 4, 1, gateAndTolerance)
	l.sicken("n00")
	l.setPolicy(gateAndTolerance + ", paused: true")
	l.release("v2")
	l.run(time.Minute)
	l.setNode("n00", corev1.ConditionFalse)
	l.setPolicy(gateAndTolerance)
	l.run(time.Minute)
	require.NotEmpty(t, l.nodes["n00"].Labels["drained"], "it fills the budget, so no working node can go first")
}

func TestPreparedRepairNeedsNoBudget(t *testing.T) {
	l := newTimeline(t, 6, 2, "gate: drained")
	l.release("v2")
	l.runUntil(2)
	l.setPolicy("gate: drained, paused: true, maxUnavailable: 1")
	l.run(2 * time.Minute)
	l.sicken("n05") // it fills the budget
	l.setNode("n00", corev1.ConditionFalse)
	l.setNode("n01", corev1.ConditionFalse)
	l.setPolicy("gate: drained, maxUnavailable: 1")
	l.release("v1")

	l.sync() // without the kubelets, the pods on the nodes that are down stay ready
	l.runGate()
	l.sync()
	require.Len(t, l.plan.Deletes, 1)
	require.Empty(t, l.plan.Requests, "a withdrawal would drain the node again and again")
}

func TestHeldNodeThatGoesDownNeedsHelp(t *testing.T) {
	for name, hold := range map[string]func(*timeline){
		"by its request": (*timeline).sync,
		"by its label":   func(l *timeline) { l.label("n00", "drained", "an-old-token") },
	} {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, 4, 1, "gate: drained, skipDownNodes: true")
			l.release("v2")
			hold(l)
			l.setNode("n00", corev1.ConditionUnknown)
			l.changeNode("n00", func(n *corev1.Node) {
				n.Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeUnreachable, Effect: corev1.TaintEffectNoSchedule}}
			})
			l.sync()
			require.Equal(t, []string{"n00"}, l.plan.Rollout.NeedHelp, "it keeps its place in the budget")
			require.Empty(t, l.plan.Rollout.LeftOut)
		})
	}
}

func TestHeldNodeGetsItsFirstPodBeforeItsTurn(t *testing.T) {
	l := newTimeline(t, 4, 1, "gate: drained, keepStable: true, canary: {nodeSelector: {canary: 'yes'}}")
	l.label("n00", "canary", "yes")
	l.join("new")
	l.label("new", "drained", "an-old-token")
	l.changeNode("new", func(n *corev1.Node) {
		n.Spec.Taints = []corev1.Taint{{Key: "gpu", Effect: corev1.TaintEffectNoSchedule}}
	})
	l.edit(func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Key: "gpu", Operator: corev1.TolerationOpExists}}
	})
	l.release("v2")
	l.run(15 * time.Minute)
	l.requireUnattended("")
}

func TestPreparedNodeDoesNotYieldToNodeThatIsLeftOut(t *testing.T) {
	l := newTimeline(t, 4, 1, "gate: drained, skipDownNodes: true")
	l.setNode("n03", corev1.ConditionUnknown)
	l.run(time.Hour)
	l.release("v2")
	l.sync()
	l.join("new") // it fills the budget until its pod is available
	l.run(20 * time.Second)
	require.NotEmpty(t, l.podsOn("n00")[0].Labels[rollout.RequestLabel], "a withdrawal would drain the node twice")
}

func TestSickNodeWaitsWhileReachedNodesFillBudget(t *testing.T) {
	l := newTimeline(t, 4, 1, gateAndTolerance+", paused: true")
	l.sicken("n00", "n01", "n02", "n03")
	l.release("v2")
	l.join("new")
	l.run(10 * time.Second)
	l.setPolicy(gateAndTolerance)
	l.sync()
	require.Empty(t, l.plan.Requests)
}
