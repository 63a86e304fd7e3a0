package scenarios_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

const noSpace = "write /var/lib/containerd/x: no space left on device"

// newPodsOn gives a status to all pods on a node that do not have v1. An empty name stands for all nodes.
func (l *timeline) newPodsOn(node, status string) {
	l.status = func(p *corev1.Pod) string {
		if (node == "" || p.Spec.NodeName == node) && p.Spec.Containers[0].Image != "v1" {
			return status
		}
		return "ready"
	}
}

func TestFullDiskVetoesNoRelease(t *testing.T) {
	for _, nodes := range []int{3, 10} {
		for _, tolerance := range []string{"2%", "1"} {
			l := newTimeline(t, nodes, 1, careful+", keepSpec: true, tolerateFailed: "+tolerance)
			l.newPodsOn("n00", "ErrImagePull: "+noSpace)
			l.release("v2")
			l.run(30 * time.Minute)
			l.requireUnattended("Tolerated=n00")
			l.release("v3")
			l.run(30 * time.Minute)
			l.requireUnattended("Sick=n00")
		}
	}
}

func TestAnotherCanaryIsChosenOnce(t *testing.T) {
	for _, tt := range []struct {
		nodes    int
		give     string
		wantHarm int
	}{
		{nodes: 10, give: "ErrImagePull: " + noSpace, wantHarm: 2},
		{nodes: 2, give: "ErrImagePull: " + noSpace, wantHarm: 2},
		{nodes: 1, give: "ErrImagePull: " + noSpace, wantHarm: 1},
		{nodes: 10, give: "ErrImagePull: not found", wantHarm: 1},
		{nodes: 10, give: "pending", wantHarm: 1},
	} {
		t.Run(fmt.Sprint(tt), func(t *testing.T) {
			l, harm := newTimeline(t, tt.nodes, 3, careful+", keepSpec: true, tolerateFailed: 5"), 0
			l.newPodsOn("", tt.give)
			l.release("v2")
			for range 60 {
				l.run(10 * time.Second)
				harm = max(harm, len(l.nodesWith("v2")))
			}
			require.True(t, l.rollback)
			require.Equal(t, tt.wantHarm, harm)
		})
	}
}

func TestSickNodeIsNoOtherCanary(t *testing.T) {
	l := newTimeline(t, 2, 1, production)
	l.sicken("n01")
	l.release("v2")
	l.statusOn("n00", "ErrImagePull: "+noSpace, time.Hour)
	l.run(2 * time.Minute)
	require.True(t, l.rollback)
}

func TestCanaryThatFillsTheDiskCounts(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	l.release("v2")
	l.run(3 * time.Minute)
	p := l.podsOn("n00")[0].DeepCopy()
	p.Status.Phase, p.Status.Reason, p.Status.Message = corev1.PodFailed, "Evicted", "The node was low on resource: ephemeral-storage."
	l.setReady(p, corev1.ConditionFalse)
	l.putPod(p)
	l.sync()
	l.sync()
	require.True(t, l.rollback)
	require.Contains(t, l.plan.Rollout.Message, "a full disk")
}

func TestNodeOfTheLastFailureIsTheLastChoice(t *testing.T) {
	for name, tt := range map[string]struct{ fields, status string }{
		"after a rollback":                   {production, "crash"},
		"after a rollback of the template":   {careful, "crash"},
		"with a pod that never ran":          {"canary: {nodes: 1}, maxFailed: {pods: 1, deadline: 5m}", "ErrImagePull: unauthorized"},
		"with a crash that can be tolerated": {"canary: {nodes: 1}, maxFailed: {pods: 1, deadline: 5m}, tolerateFailed: 1", "crash"},
	} {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, 3, 2, tt.fields)
			l.newPodsOn("n00", tt.status)
			l.release("v2")
			l.run(5 * time.Minute)
			require.NotEmpty(t, l.stalled)
			l.release("v3")
			l.run(20 * time.Second)
			require.Equal(t, []string{"n01"}, l.nodesWith("v3"))

			l.crashImages()
			l.run(30 * time.Minute)
			l.requirePhase(rollout.Complete)
			l.release("v4")
			l.run(20 * time.Second)
			require.Equal(t, []string{"n00"}, l.nodesWith("v4"), "the order by name returns")
		})
	}
}

func TestPercentageRoundsUpIfTheFailurePointsAtTheNode(t *testing.T) {
	for status, rollback := range map[string]bool{
		"pending": false, "ErrImagePull: unauthorized": false, "CreateContainerError: " + noSpace: false,
		"CreateContainerError: no such device": true, "ErrImagePull: no match for platform in manifest": true, "unready": true, "crash": true,
	} {
		l := newTimeline(t, 3, 1, production)
		l.newPodsOn("n01", status)
		l.release("v2")
		l.run(30 * time.Minute)
		if require.Equal(t, rollback, l.rollback, status); !rollback {
			l.requireUnattended("Tolerated=n01")
		}
	}
}

func TestCanaryThatIsLostLongAfterItsBakeIsReplaced(t *testing.T) {
	l := newTimeline(t, 4, 1, production+", approval: manual")
	l.release("v2")
	l.run(time.Hour)
	l.setNode("n00", corev1.ConditionUnknown)
	l.run(20 * time.Minute)
	l.requirePhase(rollout.AwaitingApproval)
	require.Equal(t, []string{"n00", "n01"}, l.nodesWith("v2"))
	require.Empty(t, l.stalled)
}

func TestCanaryWithoutImagesIsReplacedOnce(t *testing.T) {
	for rollback, nodes := range map[bool][]string{false: {"n00"}, true: numberedNodes(3)} {
		l := newTimeline(t, 3, 1, production+", prePull: true")
		l.pullsEndIn(pullError("ErrImagePull", resolving+"401 Unauthorized"), nodes...)
		l.release("v2")
		l.run(7 * time.Minute)
		if require.Equal(t, rollback, l.rollback); !rollback {
			l.run(10 * time.Minute)
			l.requireUnattended("Tolerated=n00")
		}
	}
}

// TestPodThatNeverRanTakesNoNodeDown plays a graceful shutdown, in which the old pod ends, and its successor has the new template.
func TestPodThatNeverRanTakesNoNodeDown(t *testing.T) {
	for status, rollback := range map[string]bool{"pending": false, "ready": true} {
		l := newTimeline(t, 4, 1, production)
		l.release("v2")
		l.run(time.Minute)
		l.newPodsOn("n03", status)
		l.removePod(l.podsOn("n03")[0].Name)
		l.run(time.Minute)
		l.setNode("n03", corev1.ConditionUnknown)
		l.run(30 * time.Minute)
		if require.Equal(t, rollback, l.rollback, status); !rollback {
			l.requireUnattended("NodeDown=n03")
		}
	}
}

func TestReleaseThatBreaksTheOnlyWorkingNodeGoesBack(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	l.crashOn(func(node, image string) bool { return node != "n02" || image == "v2" })
	l.run(time.Minute)
	l.release("v2")
	l.run(10 * time.Minute)
	require.True(t, l.rollback)
}

func TestCanaryThatIsLostAfterItsStageCounts(t *testing.T) {
	l := newTimeline(t, 10, 1, production)
	l.release("v2")
	l.runUntil(4)
	l.setNode("n00", corev1.ConditionUnknown)
	l.run(6 * time.Minute)
	require.True(t, l.rollback)
}

func TestNodeThatMissedAReleaseAndReturnsBrokenIsSick(t *testing.T) {
	l := newTimeline(t, 5, 1, production)
	l.setNode("n04", corev1.ConditionUnknown)
	l.release("v2")
	l.run(30 * time.Minute)
	l.requireUnattended("NodeDown=n04")

	l.release("v3")
	l.run(time.Minute)
	l.crashOn(func(node, _ string) bool { return node == "n04" })
	l.setNode("n04", corev1.ConditionTrue)
	require.Equal(t, []string{"n04"}, l.nodesWith("v1"))
	l.run(30 * time.Minute)
	l.requireUnattended("Sick=n04")
}

func TestToleratedNodeIsNoCanaryOfTheReleaseThatOvertakes(t *testing.T) {
	l := newTimeline(t, 8, 2, careful+", steps: [4], tolerateFailed: 1")
	l.newPodsOn("n02", "crash")
	l.release("v2")
	l.run(16 * time.Minute)
	require.Equal(t, rollout.Tolerated, l.plan.Rollout.WhyLeftOut("n02"))

	l.release("v3")
	l.run(40 * time.Minute)
	l.requireUnattended("Tolerated=n02")
}
