package scenarios_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/rollout"
)

func TestCanaryThatBakedBesideFailingNodeCountsWhenRemoved(t *testing.T) {
	l := newTimeline(t, 8, 3, "canary: {nodes: 1}, bakeTime: 10m")
	l.crashOn(func(node, _ string) bool { return node == "new" })
	l.release("v2")
	l.run(20 * time.Second)
	l.join("new")
	for _, canary := range []string{"n00", "n01"} {
		l.run(12 * time.Minute)
		l.requirePhase(rollout.Phase(rollout.CanaryIncomplete))
		require.Equal(t, []string{canary, "new"}, l.nodesWith("v2"))
		l.removeNode(canary)
	}
	l.run(time.Minute)
	l.requirePhase(rollout.Phase(rollout.CanariesLost))
}

func TestEvictedPodWasCreatedAlthoughRecordStillAwaitsIt(t *testing.T) {
	l := newTimeline(t, 4, 1, careful)
	l.release("v2")
	l.runUntil(1)
	awaiting := l.planner.Snapshot().Objects.Revisions
	l.run(6 * time.Minute)
	for _, r := range awaiting { // as if all later writes had failed
		l.planner.PutRevision(r)
	}
	evicted := l.podsOn("n00")[0].DeepCopy()
	evicted.DeletionTimestamp = &metav1.Time{Time: l.now}
	l.putPod(evicted)
	l.sync()
	l.run(20 * time.Minute)
	require.False(t, l.rollback)
	l.requireUnattended("")
}

func TestOutageOfNodeThatWasToleratedForItsPullIsNotStillBroken(t *testing.T) {
	l := newTimeline(t, 4, 1, "prePull: true, tolerateFailed: 1")
	l.pullsEndIn(pullError("ErrImagePull", registryOutage), "n03")
	l.release("v2")
	l.run(30 * time.Minute)
	l.requireUnattended("Tolerated=n03")
	for _, node := range []string{"n00", "n01", "n02", "n03"} {
		l.setNode(node, corev1.ConditionUnknown)
	}
	l.run(time.Minute)
	l.requirePhase(rollout.Updating)
}

func TestOutageReplacesNoApprovalIfStableRevisionIsDeleted(t *testing.T) {
	l := newTimeline(t, 4, 3, "canary: {nodes: 3}, approval: manual, keepStable: true")
	stable := l.plan.Revision
	l.release("v2")
	l.run(5 * time.Minute)
	l.planner.RemoveRevision(types.NamespacedName{Namespace: "demo", Name: stable.Name})
	l.requirePhase(rollout.AwaitingApproval)
	taint := corev1.Taint{Key: corev1.TaintNodeNotReady, Effect: corev1.TaintEffectNoSchedule}
	l.setNode("n03", corev1.ConditionFalse)
	l.changeNode("n03", func(n *corev1.Node) { n.Spec.Taints = []corev1.Taint{taint} })
	l.run(time.Minute)
	require.Equal(t, stable.Hash, l.plan.Rollout.Stable)

	l.setNode("n03", corev1.ConditionTrue)
	l.changeNode("n03", func(n *corev1.Node) { n.Spec.Taints = nil })
	l.run(time.Minute)
	l.requirePhase(rollout.AwaitingApproval)
	require.Equal(t, []string{"n03"}, l.nodesWith("v1"))
}

func TestCanaryThatGoesDownKeepsItsPlaceWithoutStableRevision(t *testing.T) {
	l := newTimeline(t, 4, 2, "canary: {nodes: 1}, keepStable: true")
	stable := types.NamespacedName{Namespace: "demo", Name: l.plan.Revision.Name}
	l.release("v2")
	l.sync()
	l.planner.RemoveRevision(stable)
	l.now = l.now.Add(time.Second)
	l.setNode("n00", corev1.ConditionUnknown)
	l.changeNode("n00", func(n *corev1.Node) {
		n.Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeUnreachable, Effect: corev1.TaintEffectNoSchedule}}
	})
	l.run(2 * time.Minute)
	require.Equal(t, []string{"n01", "n02", "n03"}, l.nodesWith("v1"))
}
