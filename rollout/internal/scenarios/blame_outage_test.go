package scenarios_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/rollout"
)

// restart restarts the containers on these nodes, and lets ten seconds pass.
func (l *timeline) restart(nodes ...string) {
	for _, node := range nodes {
		p := l.podsOn(node)[0].DeepCopy()
		p.Status.ContainerStatuses[0].RestartCount++
		l.setReady(p, corev1.ConditionFalse)
		l.putPod(p)
	}
	l.sync()
	l.run(10 * time.Second)
}

func TestUpdateWaitsWhileOldPodsFailToo(t *testing.T) {
	for _, fields := range []string{production, careful + ", keepSpec: true"} {
		for _, nodes := range []int{2, 3, 30} {
			for _, bad := range []bool{false, true} {
				t.Run(fmt.Sprint(fields, nodes, bad), func(t *testing.T) {
					l := newTimeline(t, nodes, 3, fields)
					l.release("v2")
					l.run(3 * time.Minute)
					l.crashOn(func(string, string) bool { return true })
					l.run(10 * time.Minute)
					l.requirePhase("CanaryIncomplete", "Old pods have begun to fail", "kubectl dsplan abort")
					require.Empty(t, l.stalled)

					l.run(20 * time.Minute) // the release can have broken the old pods too
					l.requirePhase(rollout.ProgressDeadlineExceeded, "such as a ConfigMap", "kubectl dsplan abort")
					require.True(t, l.plan.Rollout.Stalled)
					require.False(t, l.rollback)
					require.Equal(t, rollout.CauseUnclear, l.plan.Rollout.Reason)
					require.Equal(t, []string{"n00"}, l.nodesWith("v2"))

					l.crashOn(func(_, image string) bool { return bad && image == "v2" })
					l.run(6 * time.Minute)
					require.False(t, l.plan.Rollout.Stalled)
					l.stalled = nil
					l.run(19 * time.Minute)
					if require.Equal(t, bad, l.rollback); !bad {
						l.requireUnattended("")
					}
				})
			}
		}
	}
}

func TestOutageIsNotBlamedForAStuckPod(t *testing.T) {
	l := newTimeline(t, 6, 1, production)
	l.stuck = "n01"
	l.release("v2")
	l.run(30 * time.Minute)
	l.crashOn(func(_, image string) bool { return image == "v1" })
	l.run(3 * time.Minute)
	l.requirePhase(rollout.ProgressDeadlineExceeded, "does not terminate on these nodes: n01")
	require.Equal(t, rollout.CauseUnclear, l.plan.Rollout.Reason)
	require.NotContains(t, l.plan.Rollout.Message, "new pods have failed")
}

func TestOldPodsCanFailAMomentAfterTheNewOne(t *testing.T) {
	for delay, rollback := range map[time.Duration]bool{10 * time.Second: false, time.Minute: true} {
		l := newTimeline(t, 3, 1, production)
		l.release("v2")
		l.run(3 * time.Minute)
		l.restart("n00")
		l.restart("n00")
		l.requirePhase("CanaryIncomplete", "A new pod has begun to fail")
		l.run(delay)
		l.restart("n01", "n02")
		l.run(30 * time.Minute)
		require.Equal(t, rollback, l.rollback, delay)
	}
}

func TestSecondCrashLongAfterTheFirstCountsAtOnce(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	l.release("v2")
	l.run(6 * time.Minute)
	l.restart("n00")
	l.run(3 * time.Minute)
	l.restart("n00")
	require.True(t, l.rollback)
}

func TestTheseOldPodsWitnessNoOutage(t *testing.T) {
	for _, tt := range []struct {
		name           string
		nodes          int
		before, during []string // the nodes whose old pod crashes from then on
	}{
		{name: "one of several", nodes: 3, during: []string{"n02"}},
		{name: "less than a tenth", nodes: 30, during: []string{"n01", "n02"}},
		{name: "the only other node, which was sick", nodes: 2, before: []string{"n01"}},
		{name: "sick nodes", nodes: 10, before: []string{"n01", "n02", "n03"}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			l := newTimeline(t, tt.nodes, 3, production)
			l.sicken(tt.before...)
			l.release("v2")
			l.run(3 * time.Minute)
			l.sicken(slices.Concat(tt.before, tt.during, []string{"n00"})...)
			l.run(10 * time.Second)
			require.True(t, l.rollback)
		})
	}
}

func TestPodsOfAnEarlierBadReleaseWitnessNoOutage(t *testing.T) {
	l := newTimeline(t, 4, 1, "partition: 1, "+rollsBack)
	l.release("v2")
	l.run(10 * time.Minute)
	l.release("v3")
	l.run(20 * time.Second)
	l.crashImages("v2", "v3")
	l.run(20 * time.Second)
	require.True(t, l.rollback)
}

func TestOutageOfOnlyOldPodsDelaysTheUpdateByOneDeadline(t *testing.T) {
	l := newTimeline(t, 5, 1, production)
	l.release("v2")
	l.run(8 * time.Minute)
	l.crashOn(func(node, image string) bool { return node > "n02" && image == "v1" })
	l.run(4 * time.Minute)
	require.Equal(t, []string{"n00"}, l.nodesWith("v2"))
	l.run(5 * time.Minute)
	l.requireUnattended("")
}

func TestOutageOfTheNodesThatUpdatedFirst(t *testing.T) {
	const firstZone = "canary: {nodeSelector: {matchLabels: {zone: a}}}, bakeTime: 10m, approval: manual, keepSpec: true, " + rollsBack
	for _, down := range []corev1.ConditionStatus{corev1.ConditionUnknown, corev1.ConditionFalse} {
		for after, rollback := range map[time.Duration]bool{8 * time.Minute: true, time.Hour: false} {
			l, zone := newTimeline(t, 9, 3, firstZone), numberedNodes(3)
			for _, node := range zone {
				l.label(node, "zone", "a")
			}
			l.release("v2")
			l.run(after)
			for _, node := range zone {
				l.setNode(node, down)
			}
			l.run(20 * time.Minute)
			require.Equal(t, rollback, l.rollback, "%s after %s", down, after)
		}
	}
}

func TestOutageOfTheZoneThatUpdatesLast(t *testing.T) {
	l := newTimeline(t, 30, 2, production)
	l.release("v2")
	l.runUntil(30)
	zone := numberedNodes(30)[20:]
	for _, node := range zone {
		l.setNode(node, corev1.ConditionUnknown)
	}
	l.run(time.Hour)
	l.requirePhase(rollout.Updating, "went down in an outage")
	report, err := status.FromSnapshot(l.snapshotNow(), status.Options{Plan: l.options})
	require.NoError(t, err)
	require.Equal(t, status.Waiting, report.Phase, "a pipeline must not roll back: %s", report.Headline)
	l.cutOff(zone, 0)
	l.requireUnattended("")
}

func TestNoNodeStartsWhileNewPodCanKeepItsNodeDown(t *testing.T) {
	for down, rollback := range map[time.Duration]bool{4 * time.Minute: false, 6 * time.Minute: true} {
		l := newTimeline(t, 10, 3, production)
		l.release("v2")
		l.runUntil(4)
		l.run(20 * time.Second)
		l.setNode("n01", corev1.ConditionFalse)
		l.restart("n01")
		l.restart("n01")
		l.run(3 * time.Minute)
		l.requirePhase(rollout.Updating, "A new pod has begun to fail")
		require.Len(t, l.nodesWith("v2"), 4)
		l.run(down - 3*time.Minute)
		l.setNode("n01", corev1.ConditionTrue)
		l.run(10 * time.Minute)
		if require.Equal(t, rollback, l.rollback); !rollback {
			l.requireUnattended("")
		}
	}
}

func TestCrashingPodGetsNoDeadlineForEachFlapOfItsNode(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	l.release("v2")
	l.run(2 * time.Minute)
	l.setNode("n00", corev1.ConditionFalse)
	l.statusOn("n00", "crash", time.Hour)
	for range 4 {
		l.run(time.Minute)
		l.setNode("n00", corev1.ConditionTrue)
		l.run(time.Minute)
		l.setNode("n00", corev1.ConditionFalse)
	}
	require.True(t, l.rollback)
}

func TestRevisionIsNotStableWhileItsNodesShareAnOutage(t *testing.T) {
	l := newTimeline(t, 10, 5, production)
	l.release("v2")
	l.runUntil(10)
	l.run(20 * time.Second)
	for _, node := range []string{"n00", "n01"} {
		l.setNode(node, corev1.ConditionUnknown)
	}
	l.run(30 * time.Minute)
	require.Empty(t, l.stalled)
	require.NotEqual(t, l.plan.Revision.Hash, l.plan.Rollout.Stable)
}

func TestOutageExcusesNoPodThatNeverRan(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	l.release("v2")
	l.status = func(p *corev1.Pod) string {
		if p.Spec.Containers[0].Image == "v2" {
			return "ErrImagePull: not found"
		}
		return "ready"
	}
	l.run(40 * time.Second)
	l.restart("n01", "n02")
	require.Equal(t, rollout.CauseUnclear, l.plan.Rollout.Reason)
	l.run(time.Minute)
	require.True(t, l.rollback)
}

func TestOneOfThreeNodesCanBeAZone(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	l.release("v2")
	l.runUntil(2)
	l.cutOff([]string{"n00"}, 20*time.Minute)
	l.requireUnattended("")
}

func TestOutageInTheFirstMinuteOfAllPods(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	for _, node := range numberedNodes(3) {
		l.removePod(l.podsOn(node)[0].Name)
	}
	l.run(20 * time.Second)
	l.release("v2")
	l.run(30 * time.Second)
	l.restart("n00")
	l.restart("n00")
	l.restart("n01", "n02")
	l.run(30 * time.Minute)
	l.requireUnattended("")
}

func TestOldPodsThatStartWitnessNoOutage(t *testing.T) {
	l := newTimeline(t, 3, 1, production+", keepStable: true")
	l.release("v2")
	l.run(time.Minute)
	l.status = func(p *corev1.Pod) string {
		if p.Spec.NodeName > "n02" {
			return "pending"
		}
		return "ready"
	}
	l.join("n03")
	l.join("n04")
	for range 12 {
		l.run(10 * time.Second)
		require.NotEqual(t, rollout.CauseUnclear, l.plan.Rollout.Reason)
	}
}

func TestPausedUpdateDoesNotCallWorkingNodesDown(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	l.release("v2")
	l.run(3 * time.Minute)
	l.setPolicy(production + ", paused: true")
	l.crashOn(func(string, string) bool { return true })
	l.run(10 * time.Minute)
	l.requirePhase("Paused", "or their pods fail together with old pods: n00.")
	require.NotContains(t, l.plan.Rollout.Message, "removed")
}

func TestRecordKeepsTheNewestOutages(t *testing.T) {
	l := newTimeline(t, 3, 1, "canary: {nodes: 1}, approval: manual, "+rollsBack)
	l.release("v2")
	l.run(2 * time.Minute)
	for range 11 {
		l.cutOff([]string{"n00", "n01"}, 6*time.Minute)
	}
	require.False(t, l.rollback)
}

func TestStablePodsThatFailAtTheirStartExcuseNoCanary(t *testing.T) {
	l := newTimeline(t, 3, 1, production+", keepStable: true")
	l.release("v2")
	l.run(2 * time.Minute)
	statuses := map[string]string{"n00": "ready", "n01": "ready", "n02": "ready", "x1": "CrashLoopBackOff", "x2": "CrashLoopBackOff"}
	l.status = func(p *corev1.Pod) string { return statuses[p.Spec.NodeName] }
	l.join("x1")
	l.join("x2")
	l.run(2 * time.Minute)
	require.False(t, l.rollback)

	statuses["n00"] = "crash"
	l.run(time.Minute)
	require.True(t, l.rollback)
}

// Each node is ready again after 20 seconds, so the new pods of a zone have almost the same age. Such a loss looks like a release that
// takes down one pool. With minReadySeconds, the ages differ.
func TestZoneThatIsLostWithTheLastPod(t *testing.T) {
	for minReadySeconds, rollback := range map[int32]bool{0: true, 60: false} {
		l := newTimeline(t, 6, 1, production)
		l.edit(func(ds *appsv1.DaemonSet) { ds.Spec.MinReadySeconds = minReadySeconds })
		l.release("v2")
		l.runUntil(6)
		l.cutOff([]string{"n02", "n05"}, 10*time.Minute)
		require.Equal(t, rollback, l.rollback, minReadySeconds)
	}
}

func TestRollbackContinuesBesideLostNodes(t *testing.T) {
	l := newTimeline(t, 6, 1, production)
	l.release("v2")
	l.runUntil(6)
	l.setNode("n05", corev1.ConditionUnknown)
	l.run(30 * time.Minute)
	require.True(t, l.rollback)
	require.Equal(t, numberedNodes(5), l.nodesWith("v1"))
}
