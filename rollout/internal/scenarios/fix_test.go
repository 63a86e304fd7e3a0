package scenarios_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

var longBake = strings.Replace(production, "bakeTime: 10m", "bakeTime: 2h", 1)

// afterFailedUndo returns a cluster of six nodes, in which an undo from v2 to v1 has broken the first ones.
func afterFailedUndo(t *testing.T, broken int) *timeline {
	t.Helper()
	l := withStableV2(t, 6, broken)
	l.crashImages("v1")
	l.release("v1")
	l.run(time.Minute)
	require.Len(t, l.nodesWith("v1"), broken)
	return l
}

// TestDamageWaitsTwoDeadlinesForTheFix lets an undo break three nodes. One becomes the canary of the fix, whose stage stays open.
func TestDamageWaitsTwoDeadlinesForTheFix(t *testing.T) {
	for phase, fields := range map[rollout.Phase]string{
		rollout.AwaitingApproval:                production + ", approval: manual",
		rollout.Phase(rollout.CanaryIncomplete): longBake,
	} {
		for name, crashesAfter := range map[string]time.Duration{"good fix": 0, "bad fix": time.Nanosecond, "late crash": 8 * time.Minute} {
			t.Run(string(phase)+"/"+name, func(t *testing.T) {
				l := afterFailedUndo(t, 3)
				l.setPolicy(fields)
				l.release("v3")
				crashes := l.now.Add(crashesAfter)
				l.crashOn(func(node, image string) bool { // n05 is sick, and the fix does not help there
					return node == "n05" || image == "v1" || image == "v3" && crashesAfter > 0 && l.now.After(crashes)
				})
				l.run(9 * time.Minute)
				before := l.nodesWith("v3")
				l.run(10 * time.Minute)
				if crashesAfter > 0 {
					require.Equal(t, []string{"n03", "n04", "n05"}, l.nodesWith("v2"))
					require.Equal(t, before, l.nodesWith("v3"))
					require.True(t, l.plan.Rollout.Stalled, l.plan.Rollout.String())
					return
				}
				require.Len(t, before, 1)
				require.Equal(t, []string{"n03", "n04"}, l.nodesWith("v2"))
				require.Empty(t, l.nodesWith("v1"))
				l.requirePhase(phase)
				require.False(t, l.plan.Rollout.Stalled)
			})
		}
	}
}

func TestDamageIsRepairedOneNodeAtATime(t *testing.T) {
	l := afterFailedUndo(t, 4)
	l.setPolicy(longBake)
	l.release("v3")
	l.run(9 * time.Minute)
	canaries, starts := l.nodesWith("v3"), l.status
	l.status = func(p *corev1.Pod) string {
		if p.Spec.Containers[0].Image == "v3" && l.now.Sub(p.CreationTimestamp.Time) < 3*time.Minute {
			return "unready"
		}
		return starts(p)
	}
	l.run(3 * time.Minute)
	require.Len(t, l.nodesWith("v3"), len(canaries)+1)
	l.run(10 * time.Minute)
	require.Empty(t, l.nodesWith("v1"))
}

func TestDamagedNodeReportsTheEndOfItsWait(t *testing.T) {
	l := afterFailedUndo(t, 3)
	l.setPolicy(longBake)
	l.release("v3")
	l.run(5 * time.Minute)
	left := map[string]time.Duration{}
	for _, n := range l.compute().Nodes {
		left[n.Name] = n.Until.Sub(l.now).Round(time.Minute)
	}
	require.Equal(t, 5*time.Minute, left[l.nodesWith("v1")[0]])
	require.Greater(t, left[l.nodesWith("v2")[0]], time.Hour)
}

func TestDamageWaitsForALateCanary(t *testing.T) {
	l := afterFailedUndo(t, 3)
	l.setPolicy(longBake + ", paused: true")
	l.release("v3")
	l.run(time.Hour)
	require.Empty(t, l.nodesWith("v3"))
	l.setPolicy(longBake)
	l.run(5 * time.Minute)
	require.Len(t, l.nodesWith("v1"), 2)
	l.run(3 * time.Minute)
	require.Empty(t, l.nodesWith("v1"))
}

func TestDamageWaitsWhileTheUpdateIsStopped(t *testing.T) {
	for name, stop := range map[string]func(*timeline){
		"pause":     func(l *timeline) { l.setPolicy(longBake + ", paused: true") },
		"partition": func(l *timeline) { l.setPolicy(longBake + ", partition: 6") },
	} {
		t.Run(name, func(t *testing.T) {
			l := afterFailedUndo(t, 3)
			l.setPolicy(longBake)
			l.release("v3")
			l.run(9 * time.Minute)
			stop(l)
			l.run(time.Hour)
			require.Len(t, l.nodesWith("v1"), 2)
			l.setPolicy(longBake)
			l.run(3 * time.Minute)
			require.Empty(t, l.nodesWith("v1"))
		})
	}
}

func TestDamageWaitsWhileANewPodIsReadyBetweenCrashes(t *testing.T) {
	l := afterFailedUndo(t, 4)
	l.setPolicy("canary: {nodes: 2}, bakeTime: 2h, maxFailed: {pods: 2, deadline: 5m}")
	l.release("v3")
	l.run(time.Minute)
	l.join("n09")
	l.run(8 * time.Minute)
	damaged := l.nodesWith("v1")
	require.NotEmpty(t, damaged)
	l.crashOn(func(node, image string) bool { return image == "v1" || node == "n09" })
	l.run(10 * time.Second)
	l.crashImages("v1")
	l.run(4 * time.Minute)
	require.Equal(t, damaged, l.nodesWith("v1"))
	l.run(20 * time.Minute)
	require.Empty(t, l.nodesWith("v1"))
}

func TestCrashingStablePodsGetTheFixBeforeTheirStage(t *testing.T) {
	for _, fields := range []string{longBake, production + ", approval: manual"} {
		for _, nodes := range []int{2, 3, 12} {
			l := newTimeline(t, nodes, 1, fields)
			l.crashImages("v1")
			l.run(time.Minute)
			l.release("v2")
			l.run(9 * time.Minute)
			require.Equal(t, 1, l.available())
			require.Contains(t, l.plan.Rollout.Message, "If this is an urgent fix")
			l.run(12 * time.Minute)
			require.Equal(t, nodes, l.available())
			require.NotContains(t, l.plan.Rollout.Message, "urgent")
		}
	}
}

func TestNodeThatStaysSickHoldsNoFix(t *testing.T) {
	l := newTimeline(t, 6, 1, careful+", approval: manual")
	l.crashOn(func(node, image string) bool { return image == "v1" || node == "n00" })
	l.run(time.Minute)
	l.release("v2")
	l.run(12 * time.Minute)
	l.requireCleanSimulation()
	l.run(15 * time.Minute)
	require.Equal(t, 5, l.available())
}

func TestGateHoldsNoFixWhenAllPodsCrash(t *testing.T) {
	for sick, want := range map[int]int{6: 6, 2: 1} {
		l := newTimeline(t, 6, 1, longBake+", gate: drained")
		l.crashOn(func(node, image string) bool { return image == "v1" && slices.Contains(numberedNodes(sick), node) })
		l.run(time.Minute)
		l.release("v2")
		l.run(30 * time.Minute)
		require.Len(t, l.nodesWith("v2"), want, "%d sick nodes", sick)
	}
}

func TestAdviceForAnUrgentFixWorks(t *testing.T) {
	l := newTimeline(t, 12, 1, longBake)
	l.sicken("n11")
	l.release("v2")
	l.run(2 * time.Minute)
	require.NotContains(t, l.plan.Rollout.Message, "urgent", "one sick node is normal")

	l = newTimeline(t, 12, 1, longBake)
	l.crashImages("v1")
	l.run(time.Minute)
	l.release("v2")
	l.run(2 * time.Minute)
	l.setPolicy(strings.TrimPrefix(longBake, "canary: {nodes: 1}, bakeTime: 2h, "))
	l.run(time.Minute)
	require.Equal(t, 12, l.available())
}
