package scenarios_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// refuseCreatesOn deletes the pod of a node, and refuses each new one there.
func (l *timeline) refuseCreatesOn(node string) {
	l.refuses = func(on string, _ *corev1.Pod) bool { return on == node }
	l.removePod(l.podsOn(node)[0].Name)
}

func TestNodeWhoseCreateHasLongFailedIsSick(t *testing.T) {
	for _, fields := range []string{production, production + ", keepStable: true", production + ", prePull: true", "tolerateFailed: 0"} {
		for _, nodes := range []int{2, 3, 10} {
			t.Run(fmt.Sprint(fields, nodes), func(t *testing.T) {
				l := newTimeline(t, nodes, 1, fields)
				l.refuseCreatesOn("n00")
				l.run(10 * time.Minute)
				for _, image := range []string{"v2", "v3"} {
					l.release(image)
					l.run(30 * time.Minute)
					l.requirePhase(rollout.Complete, "n00 (Sick")
					require.Empty(t, l.stalled)
					require.Len(t, l.nodesWith(image), nodes-1)
				}
			})
		}
	}
}

func TestBadReleaseAndItsHotfixBesideNodeWithoutPod(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	l.keepsRejected = true
	l.refuseCreatesOn("n00")
	l.crashImages("v2")
	l.release("v2")
	l.run(15 * time.Minute)
	require.True(t, l.plan.Rollout.IsRejected())
	require.Equal(t, []string{"n01", "n02"}, l.nodesWith("v1"))

	l.release("v3")
	l.run(30 * time.Minute)
	l.requirePhase(rollout.Complete, "n00 (Sick")
}

func TestPodThatWasJustDeletedExcusesNoRelease(t *testing.T) {
	l := newTimeline(t, 1, 1, production)
	l.removePod(l.podsOn("n00")[0].Name)
	l.crashImages("v2")
	l.release("v2")
	l.run(5 * time.Minute)
	require.True(t, l.rollback)
}

func TestReleasesWhosePodsAreRefusedStayWithinTheBudget(t *testing.T) {
	l := newTimeline(t, 4, 1, "canary: {nodes: 1}, tolerateFailed: 0, maxFailed: {pods: 1, deadline: 5m}")
	l.refuses = func(_ string, p *corev1.Pod) bool { return p.Spec.Containers[0].Image != "v1" }
	for _, image := range []string{"v2", "v3", "v4"} {
		l.release(image)
		l.run(15 * time.Minute)
		l.requirePhase(rollout.Phase(rollout.TooManyFailed), "These nodes get no pod: n00.")
		require.Len(t, l.nodesWith("v1"), 3)
	}
}

// The create begins to fail during an update, which looks like a bad release. The return shows that the node is the cause.
func TestFailingCreateRejectsOnlyOneRelease(t *testing.T) {
	for _, budget := range []int{1, 2} {
		l := newTimeline(t, 4, budget, production)
		l.keepsRejected = true
		l.release("v2")
		l.run(2 * time.Minute)
		l.refuseCreatesOn("n00")
		l.run(20 * time.Minute)
		require.True(t, l.plan.Rollout.IsRejected())

		l.release("v3")
		l.run(30 * time.Minute)
		l.requirePhase(rollout.Complete, "n00 (Sick")
	}
}

func TestUndoNamesAndPassesFailingCreate(t *testing.T) {
	l := newTimeline(t, 4, 2, "partition: 1, "+rollsBack)
	l.release("v2")
	l.run(5 * time.Minute)
	l.refuses = func(node string, _ *corev1.Pod) bool { return node == "n00" }
	l.release("v1")
	l.run(15 * time.Minute)
	l.requirePhase(rollout.ProgressDeadlineExceeded, "These nodes get no pod: n00.")
	require.Empty(t, l.nodesWith("v2"))
}

func TestUndoPassesSeveralFailingCreates(t *testing.T) {
	l := newTimeline(t, 6, 3, "partition: 1, "+rollsBack)
	l.release("v2")
	l.run(5 * time.Minute)
	l.refuses = func(node string, _ *corev1.Pod) bool { return node < "n02" }
	l.release("v1")
	l.run(15 * time.Minute)
	l.requirePhase(rollout.ProgressDeadlineExceeded, "These nodes get no pod: n00, n01.")
	require.Empty(t, l.nodesWith("v2"))
}

func TestSickNodeThatLosesItsPodDoesNotSlowTheUpdate(t *testing.T) {
	l := newTimeline(t, 10, 1, production)
	l.sicken("n09")
	l.release("v2")
	l.run(time.Minute)
	l.refuseCreatesOn("n09")
	l.run(30 * time.Minute)
	l.requireUnattended("Sick=n09")
}
