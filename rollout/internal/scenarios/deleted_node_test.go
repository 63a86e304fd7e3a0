package scenarios_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// beginDeletion deletes a node that has a finalizer.
func (l *timeline) beginDeletion(node string) {
	l.changeNode(node, func(n *corev1.Node) { n.DeletionTimestamp = &metav1.Time{Time: l.now} })
}

func TestNodeThatIsBeingDeletedIsTheLastChoiceForACanary(t *testing.T) {
	for nodes, canary := range map[int]string{1: "n00", 2: "n01", 10: "n01"} {
		l := newTimeline(t, nodes, 1, production)
		l.beginDeletion("n00")
		l.release("v2")
		l.run(2 * time.Minute)
		require.Equal(t, []string{canary}, l.nodesWith("v2"))
		l.run(30 * time.Minute)
		l.requireUnattended("")
	}
}

func TestCanaryThatEndsAfterItsDeletionIsReplaced(t *testing.T) {
	for _, fields := range []string{production, "canary: {nodes: 1}, bakeTime: 10m, " + rollsBack} {
		for _, nodes := range []int{2, 3, 10} {
			t.Run(fmt.Sprint(fields, nodes), func(t *testing.T) {
				l := newTimeline(t, nodes, 1, fields)
				l.release("v2")
				l.run(2 * time.Minute)
				l.beginDeletion("n00")
				l.run(time.Minute)
				l.setNode("n00", corev1.ConditionUnknown)
				l.run(7 * time.Minute)
				require.Equal(t, []string{"n00", "n01"}, l.nodesWith("v2"))
				require.Equal(t, rollout.NodeRemoved, l.plan.Rollout.WhyLeftOut("n00"))

				delete(l.nodes, "n00") // its pod stays until the garbage collection
				l.planner.RemoveNode("n00")
				l.run(time.Minute)
				l.removeNode("n00")
				l.run(30 * time.Minute)
				l.requireUnattended("")
			})
		}
	}
}

func TestUpdateEndsWhileAFinalizerKeepsADeadNode(t *testing.T) {
	l := newTimeline(t, 2, 1, "canary: {nodes: 1}, "+rollsBack)
	l.beginDeletion("n00")
	l.setNode("n00", corev1.ConditionUnknown)
	l.release("v2")
	l.run(10 * time.Minute)
	l.requirePhase(rollout.Complete, "n00 (NodeRemoved)")
	require.Equal(t, l.plan.Revision.Hash, l.plan.Rollout.Stable)
}

func TestNodeThatIsDeletedAfterTheReleaseBrokeItCounts(t *testing.T) {
	for name, harm := range map[string]func(*timeline){
		"down":    func(l *timeline) { l.setNode("n00", corev1.ConditionUnknown) },
		"network": func(l *timeline) { l.setNode("n00", corev1.ConditionFalse) },
		"unready": func(l *timeline) { l.statusOn("n00", "unready", time.Hour) },
	} {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, 10, 1, production)
			l.release("v2")
			l.run(2 * time.Minute)
			harm(l)
			l.run(time.Minute)
			l.beginDeletion("n00")
			l.run(time.Minute)
			if name != "down" { // the machine ends
				l.setNode("n00", corev1.ConditionUnknown)
			}
			l.run(6 * time.Minute)
			require.True(t, l.rollback)
		})
	}
}

func TestReleaseThatGetsItsNodesDeletedLosesTwoCanaries(t *testing.T) {
	l := newTimeline(t, 10, 1, production)
	l.release("v2")
	for _, node := range []string{"n00", "n01"} {
		l.run(2 * time.Minute)
		l.beginDeletion(node)
		l.setNode(node, corev1.ConditionUnknown)
	}
	l.run(30 * time.Minute)
	l.requirePhase(rollout.Phase(rollout.CanariesLost))
	require.Equal(t, []string{"n00", "n01"}, l.nodesWith("v2"))
}

func TestNodesThatAreBeingDeletedWitnessNoOutage(t *testing.T) {
	l := newTimeline(t, 10, 1, production)
	l.release("v2")
	l.run(2 * time.Minute)
	l.beginDeletion("n08")
	l.beginDeletion("n09")
	for _, node := range []string{"n00", "n08", "n09"} {
		l.setNode(node, corev1.ConditionUnknown)
	}
	l.run(6 * time.Minute)
	require.True(t, l.rollback)
}
