package scenarios_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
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

func steeredTimeline(t *testing.T, nodes int) *timeline {
	t.Helper()
	ds := plantest.DaemonSet("demo/agent", plantest.Image("v1"), plantest.OnDelete(), plantest.Policy("{"+production+"}"))
	l := install(t, ds, daemonset.Options{Steer: true}, numberedNodes(nodes))
	l.runForADay()
	return l
}

func TestSteeringPromptsTheControllerWhileAnotherCreateFails(t *testing.T) {
	l := steeredTimeline(t, 3)
	l.refuseCreatesOn("n00")
	l.noPods = true // the controller skips the other creates after the first failure
	l.release("v2")
	l.run(2 * time.Minute)
	require.Empty(t, l.podsOn("n01"))
	for range 3 {
		l.step()
		require.Len(t, l.compute().Revisions, 1)
		l.sync()
		require.Equal(t, l.now.Add(time.Second), l.plan.NextChange)
	}

	l.noPods = false
	l.run(time.Minute)
	l.step()
	require.Empty(t, l.compute().Revisions, "only the sick node is without a pod")
}

func TestSteeringUpdatesSmallClusterBesideFailingCreate(t *testing.T) {
	l := steeredTimeline(t, 50)
	l.refuseCreatesOn("n07")
	l.release("v2")
	l.run(time.Hour)
	l.requirePhase(rollout.Complete, "n07 (Sick")
}

func TestSteeringStallsLargeClusterBesideFailingCreate(t *testing.T) {
	for _, bad := range []bool{false, true} {
		l := steeredTimeline(t, 51)
		l.refuseCreatesOn("n07")
		l.crashOn(func(_, image string) bool { return bad && image == "v2" })
		l.release("v2")
		for _, d := range []time.Duration{70 * time.Second, 20 * time.Minute} {
			l.run(d)
			l.requirePhase(rollout.ProgressDeadlineExceeded, "while it fails for these nodes: n07.")
			require.True(t, l.plan.Rollout.Stalled)
			require.Len(t, l.nodesWith("v1"), 50)
		}

		l.refuses = nil
		l.run(time.Hour)
		l.requirePhase(rollout.Complete)
		require.Len(t, l.nodesWith(map[bool]string{false: "v2", true: "v1"}[bad]), 51)
	}
}

func TestSteeringUpdatesSmallPoolOfLargeClusterBesideFailingCreate(t *testing.T) {
	ds := plantest.DaemonSet("demo/agent", plantest.Image("v1"), plantest.OnDelete(), plantest.Policy("{"+production+"}"), plantest.Select("pool", "small"))
	l := install(t, ds, daemonset.Options{Steer: true}, numberedNodes(51))
	for _, name := range numberedNodes(10) {
		l.changeNode(name, func(node *corev1.Node) { node.Labels = map[string]string{"pool": "small"} })
	}
	l.runForADay()
	l.refuseCreatesOn("n07")
	l.release("v2")
	l.run(70 * time.Second)
	require.False(t, l.compute().Rollout.Stalled)
	l.run(time.Hour)
	require.Len(t, l.nodesWith("v2"), 9)
}
