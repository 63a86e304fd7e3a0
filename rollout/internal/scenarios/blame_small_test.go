package scenarios_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
)

func TestOnlyNodeBakesAndRollsBack(t *testing.T) {
	l := newTimeline(t, 1, 1, production)
	l.release("v2")
	l.run(8 * time.Minute)
	l.requirePhase(rollout.Updating)
	l.statusOn("n00", "crash", time.Hour)
	l.run(2 * time.Minute)
	require.True(t, l.rollback)
	require.Equal(t, []string{"n00"}, l.nodesWith("v1"))
}

func TestLastStageBakesAndRollsBack(t *testing.T) {
	l := newTimeline(t, 3, 2, production+", steps: [100%]")
	l.release("v2")
	l.runUntil(3)
	l.run(8 * time.Minute)
	l.statusOn("n02", "crash", time.Hour)
	l.run(2 * time.Minute)
	require.True(t, l.rollback)
}

func TestNoRollbackToRevisionThatWasBrokenOnMostNodes(t *testing.T) {
	l := newTimeline(t, 3, 1, rollsBack)
	l.crashOn(func(node, image string) bool { return (image == "v2") == (node == "n02") })
	l.run(time.Minute)
	l.release("v2")
	l.run(20 * time.Minute)
	require.False(t, l.rollback)
	l.requirePhase("TooManyFailed", "no automatic rollback")
}

func TestPercentageRoundsUpForLostNodeFromTwentyNodes(t *testing.T) {
	for nodes, rollback := range map[int]bool{19: true, 20: false} {
		l := newTimeline(t, nodes, 2, production)
		l.release("v2")
		l.runUntil(3)
		l.setNode("n01", corev1.ConditionUnknown)
		l.run(30 * time.Minute)
		require.Equal(t, rollback, l.rollback, nodes)
	}
}

func TestCrashesOnUnreadyNodeGetADeadline(t *testing.T) {
	for _, podFirst := range []bool{false, true} {
		l := newTimeline(t, 3, 1, production)
		l.release("v2")
		l.run(3 * time.Minute)
		if podFirst {
			l.statusOn("n00", "unready", time.Hour)
			l.run(20 * time.Second)
		}
		l.statusOn("n00", "crash", 90*time.Second)
		l.setNode("n00", corev1.ConditionFalse)
		l.run(10 * time.Second)
		p := l.podsOn("n00")[0].DeepCopy()
		l.runContainer(p)
		l.putPod(p)
		l.run(time.Minute)
		l.setNode("n00", corev1.ConditionTrue)
		l.run(30 * time.Minute)
		l.requireUnattended("")
	}
}

func TestOutageInTheLastBatchIsNoFailure(t *testing.T) {
	l := newTimeline(t, 30, 1, production)
	l.release("v2")
	l.runUntil(30)
	l.cutOff([]string{"n01", "n02", "n03", "n04", "n29"}, 20*time.Minute)
	l.requireUnattended("")
}

func TestOutageIsRecognizedWhileMostPodsAreYoung(t *testing.T) {
	l := newTimeline(t, 30, 9, production)
	l.release("v2")
	l.runUntil(28)
	zone := []string{"n05", "n15", "n25", "n29"} // only n29 has its old pod
	l.cutOff(zone, 20*time.Minute)
	l.requireUnattended("")
}

func TestBatchThatGoesDownAtTheSameAgeIsNoOutage(t *testing.T) {
	l := newTimeline(t, 20, 2, "tolerateFailed: 0, "+rollsBack)
	l.release("v2")
	l.run(6 * time.Minute)
	l.cutOff([]string{"n00", "n01"}, 6*time.Minute)
	require.True(t, l.rollback)
}

func TestFewNodesThatGoDownTogetherAreNoOutage(t *testing.T) {
	l := newTimeline(t, 30, 1, "tolerateFailed: 0, "+rollsBack)
	l.release("v2")
	l.runUntil(20)
	l.cutOff([]string{"n00", "n05"}, 6*time.Minute)
	require.True(t, l.rollback)
}

func TestCanariesDoNotExcuseEachOther(t *testing.T) {
	l := newTimeline(t, 10, 1, "canary: {nodes: 4}, bakeTime: 20m, tolerateFailed: 0, "+rollsBack)
	l.release("v2")
	l.run(12 * time.Minute)
	l.cutOff([]string{"n00", "n03"}, 6*time.Minute)
	require.True(t, l.rollback)
}

// cutOff makes the nodes unreachable for some time. Then they get ten minutes to recover.
func (l *timeline) cutOff(nodes []string, d time.Duration) {
	for _, node := range nodes {
		l.setNode(node, corev1.ConditionUnknown)
	}
	l.run(d)
	for _, node := range nodes {
		l.setNode(node, corev1.ConditionTrue)
	}
	l.run(10 * time.Minute)
}

func TestCanaryIsTheNodeWithFewestRestarts(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	l.sicken("n00")
	l.sicken()
	l.run(10 * time.Minute)
	l.release("v2")
	l.run(time.Minute)
	require.Equal(t, []string{"n01"}, l.nodesWith("v2"))
}

func TestNodeWithRequestStaysTheCanaryWithoutRecord(t *testing.T) {
	l := newTimeline(t, 3, 2, "canary: {nodes: 1}, gate: drained")
	l.setNode("n00", corev1.ConditionUnknown) // otherwise its name would make it the canary
	l.release("v2")
	l.sync()
	require.Len(t, l.plan.Requests, 1)
	require.Equal(t, "n01", l.plan.Requests[0].Node)

	l.setNode("n00", corev1.ConditionTrue)
	for _, r := range l.planner.Snapshot().Objects.Revisions {
		r = r.DeepCopy()
		delete(r.Annotations, daemonset.RecordAnnotation)
		l.planner.PutRevision(r)
	}
	l.sync()
	require.Empty(t, l.plan.Requests)
}

func TestPercentageRoundsUpForNewNodeButNotForOldOne(t *testing.T) {
	for node, rollback := range map[string]bool{"new": false, "n10": true} {
		l := newTimeline(t, 20, 2, production)
		l.crashOn(func(name, image string) bool { return name == node && image == "v2" })
		l.release("v2")
		l.runUntil(3)
		l.join("new")
		l.run(30 * time.Minute)
		require.Equal(t, rollback, l.rollback, node)
	}
}

func TestOneNodeWithoutImagesIsLeftOutOfSmallCluster(t *testing.T) {
	for name, status := range map[string]corev1.PodStatus{
		"broken credentials": pullError("ErrImagePull", resolving+"401 Unauthorized"),
		"disk pressure":      pullRejected("Evicted"),
	} {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, 5, 1, production+", prePull: true")
			l.pullsEndIn(status, "n02")
			l.release("v2")
			l.run(40 * time.Minute)
			l.requireUnattended("Tolerated=n02")
			require.Equal(t, []string{"n02"}, l.nodesWith("v1"))
		})
	}
}

func TestFirstNodeWithoutImagesIsLeftOutOfSmallCluster(t *testing.T) {
	l := newTimeline(t, 3, 1, "prePull: true, tolerateFailed: 2%")
	l.pullsEndIn(pullError("ErrImagePull", registryOutage), "n00")
	l.release("v2")
	l.run(20 * time.Minute)
	l.requireUnattended("Tolerated=n00")
}

func TestFixGoesToTheBrokenNodeIfPercentageIsNoNode(t *testing.T) {
	l := newTimeline(t, 5, 3, "canary: {nodes: 1}, tolerateFailed: 2%, maxFailed: {pods: 1, deadline: 5m}")
	l.statusOn("n02", "crash", time.Hour)
	l.release("v2")
	l.run(10 * time.Minute)
	l.release("v3")
	l.run(20 * time.Second)
	require.Equal(t, []string{"n02"}, l.nodesWith("v3"))
}

func TestPoolsThatComeAndGoDoNotFillTheRecord(t *testing.T) {
	gen.SkipInSmallRun(t)
	l := newTimeline(t, 1, 2, "canary: {nodes: 1, perLabel: pool}, bakeTime: 10m, approval: manual")
	l.release("v2")
	for i := range 1100 {
		name := fmt.Sprint("new", i)
		l.join(name)
		l.label(name, "pool", name)
		l.run(10 * time.Second)
		l.removeNode(name)
	}
	for _, r := range l.planner.Snapshot().Objects.Revisions {
		record, err := rollout.ParseRecord([]byte(r.Annotations[daemonset.RecordAnnotation]))
		require.NoError(t, err)
		require.LessOrEqual(t, len(record.Chosen), 1001)
	}
}
