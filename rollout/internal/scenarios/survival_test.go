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

// toleratesOne is production as it acts on 50 nodes.
var toleratesOne = strings.Replace(production, "2%", "1", 1)

// byAge lets the age of each pod of v2 decide its status.
func (l *timeline) byAge(status func(p *corev1.Pod, age time.Duration) string) {
	l.status = func(p *corev1.Pod) string {
		if p.Spec.Containers[0].Image != "v2" {
			return "ready"
		}
		return status(p, l.now.Sub(p.CreationTimestamp.Time))
	}
}

// afterBake returns a cluster of twelve nodes, in which the canary n00 has baked, and n01 has an available pod of v2.
func afterBake(t *testing.T, fields string) *timeline {
	t.Helper()
	l := newTimeline(t, 12, 1, fields)
	l.release("v2")
	l.runUntil(3)
	return l
}

// restartCanary restarts the pod of n00 once, and waits until it is available again.
func (l *timeline) restartCanary() {
	l.statusOn("n00", "restarts", 10*time.Second)
	l.run(time.Minute)
}

// requireWait checks that the last node waits for a survivor, and that the status says until when.
func (l *timeline) requireWait() time.Duration {
	l.t.Helper()
	report := l.reportOf("n11")
	require.EqualValues(l.t, rollout.CauseUnclear, report.Reason, l.plan.Rollout.String())
	l.requirePhase(rollout.Updating, "waits until "+report.Until.Format(time.RFC3339))
	require.NotContains(l.t, l.plan.Rollout.String(), "baking")
	require.Zero(l.t, l.plan.Rollout.BakingUntil)
	return report.Until.Sub(l.now)
}

func TestSlowFaultStopsAtItsFirstSign(t *testing.T) {
	faults := map[string]func(age, limit time.Duration) string{
		"crash loop": func(time.Duration, time.Duration) string { return "crash" },
		"unready":    func(time.Duration, time.Duration) string { return "unready" },
		"restart": func(age, limit time.Duration) string {
			return map[bool]string{true: "restarts", false: "ready"}[age%limit == 0]
		},
	}
	for name, fault := range faults {
		for _, bake := range []time.Duration{10 * time.Minute, 25 * time.Minute, time.Hour} {
			for tolerance, fields := range map[string]string{"one": toleratesOne, "none": careful} {
				t.Run(name+"/"+bake.String()+"/"+tolerance, func(t *testing.T) {
					l, limit := newTimeline(t, 12, 1, strings.Replace(fields, "10m", bake.String(), 1)), bake+2*time.Minute
					reached := map[string]bool{}
					l.byAge(func(p *corev1.Pod, age time.Duration) string {
						if reached[p.Spec.NodeName] = true; age < limit {
							return "ready"
						}
						return fault(age, limit)
					})
					l.release("v2")
					l.run(4 * limit)
					require.True(t, l.rollback, l.plan.Rollout.String())
					require.Len(t, reached, 4, "the nodes that had started when the canary failed")
					require.Len(t, l.nodesWith("v1"), 12)
				})
			}
		}
	}
}

func TestUpdateContinuesOnceTheFailureIsOutlived(t *testing.T) {
	for name, tt := range map[string]struct {
		fail          func(*timeline)
		wait          time.Duration
		says, leftOut string
	}{
		"crash":   {func(l *timeline) { l.statusOn("n00", "crash", time.Hour) }, 15 * time.Minute, "on n00", "Tolerated=n00"},
		"restart": {func(l *timeline) { l.statusOn("n00", "restarts", 10*time.Second) }, 15 * time.Minute, "on n00", ""},
		"removal": {func(l *timeline) { l.removeNode("n00") }, 28 * time.Minute, "is gone", ""},
		"evicted": {func(l *timeline) { l.deletePod(l.podsOn("n00")[0]) }, 28 * time.Minute, "is gone", ""},
	} {
		t.Run(name, func(t *testing.T) {
			l := afterBake(t, toleratesOne)
			tt.fail(l)
			l.run(time.Minute)
			wait, before := l.requireWait(), l.nodesWith("v1")
			require.Contains(t, l.plan.Rollout.Message, tt.says)
			require.Equal(t, tt.wait, wait.Round(time.Minute))
			l.run(wait - 10*time.Second)
			require.Equal(t, before, l.nodesWith("v1"))
			l.run(10 * time.Minute)
			l.requireUnattended(tt.leftOut)
		})
	}
}

func TestSecondCanaryMustOutliveTheFirstByTheMargin(t *testing.T) {
	l := newTimeline(t, 12, 2, strings.NewReplacer("nodes: 1", "nodes: 2", "10m", "1h").Replace(toleratesOne))
	l.release("v2")
	l.runUntil(4)
	l.restartCanary()
	require.Equal(t, 29*time.Minute, l.requireWait().Round(time.Minute))
}

// With surge, the next pod is created in the second in which the canary passes.
func TestNextPodDoesNotStandInForAnEvictedCanary(t *testing.T) {
	for _, stages := range []string{"canary: {nodes: 1}", "steps: [1, 12]"} {
		l := newTimeline(t, 12, 1, strings.Replace(toleratesOne, "canary: {nodes: 1}", stages, 1))
		l.edit(withSurge)
		l.release("v2")
		l.runUntil(3)
		l.deletePod(l.podsOn("n00")[0])
		l.run(20 * time.Minute)
		require.Len(t, l.nodesWith("v2"), 3, stages)
	}
}

func TestAgeOfARemovedCanaryIsThatOfItsStage(t *testing.T) {
	for _, tt := range []struct{ pause, bake, wait time.Duration }{
		{0, time.Hour, 90 * time.Minute}, {12 * time.Hour, 10 * time.Minute, 30 * time.Minute},
	} {
		fields := strings.Replace(toleratesOne, "10m", tt.bake.String(), 1)
		l := newTimeline(t, 12, 1, fields+", paused: true")
		l.release("v2")
		l.run(10 * time.Second)
		l.now = l.now.Add(tt.pause)
		l.setPolicy(fields)
		l.runUntil(3)
		l.removeNode("n00")
		l.run(10 * time.Second)
		require.Equal(t, tt.wait, l.requireWait().Round(5*time.Minute))
	}
}

func TestOutlivedFailureNeedsNoWait(t *testing.T) {
	l := afterBake(t, toleratesOne)
	l.statusOn("n01", "crash", time.Hour)
	l.run(10 * time.Minute)
	l.requireUnattended("Tolerated=n01")
}

func TestLostCanaryCountsAtOnce(t *testing.T) {
	l := afterBake(t, toleratesOne)
	l.setNode("n00", corev1.ConditionUnknown)
	l.run(4 * time.Minute)
	l.requireWait()
	l.run(2 * time.Minute)
	require.True(t, l.rollback)
}

func TestRemovedCanaryHoldsEachLaterStage(t *testing.T) {
	for _, tt := range []struct {
		stages  string
		updated int
	}{{"steps: [1, 8]", 3}, {"steps: [1, 2, 8]", 4}, {"waves: [{wave: a}, {wave: b}]", 3}, {"canary: {nodes: 1}, waves: [{wave: a}, {wave: b}]", 3}} {
		t.Run(tt.stages, func(t *testing.T) {
			l := newTimeline(t, 12, 1, strings.Replace(toleratesOne, "canary: {nodes: 1}", tt.stages, 1))
			for i, node := range numberedNodes(8) {
				l.label(node, "wave", map[bool]string{true: "a", false: "b"}[i == 0])
			}
			l.release("v2")
			l.runUntil(tt.updated)
			l.removeNode("n00")
			l.run(15 * time.Minute)
			require.Len(t, l.nodesWith("v2"), tt.updated-1)
			l.run(35 * time.Minute) // the wait does not begin again
			l.requireUnattended("")
		})
	}
}

func TestWaitEndsAlthoughNoPodGetsOldEnough(t *testing.T) {
	l := afterBake(t, toleratesOne)
	l.statusOn("n00", "crash", 2*time.Hour)
	for range 4 {
		l.run(5 * time.Minute)
		l.deletePod(l.podsOn("n01")[0])
		l.deletePod(l.podsOn("n02")[0])
	}
	l.run(10 * time.Minute)
	l.requireUnattended("Tolerated=n00")
}

func TestWaitEndsAlthoughTheCanaryKeepsRestarting(t *testing.T) {
	l := afterBake(t, toleratesOne)
	for range 15 {
		l.restartCanary()
		l.run(3 * time.Minute)
	}
	l.requireUnattended("Tolerated=n00")
}

func TestOldCanaryHoldsNoUpdateForDays(t *testing.T) {
	awaitsApproval := func(d time.Duration) *timeline {
		l := newTimeline(t, 12, 1, toleratesOne+", approval: manual")
		l.release("v2")
		l.run(11 * time.Minute)
		l.now = l.now.Add(d)
		return l
	}
	l := awaitsApproval(16 * time.Hour)
	l.restartCanary()
	l.approve()
	l.run(21 * time.Minute) // the restart begins a new bake
	l.requireUnattended("")

	l = awaitsApproval(72 * time.Hour)
	l.approve()
	l.runUntil(3)
	l.restartCanary()
	l.run(10 * time.Minute)
	l.requireUnattended("")
}

func TestWaitHoldsNoFixAndNoUndo(t *testing.T) {
	l := afterBake(t, toleratesOne)
	l.restartCanary()
	l.crashOn(func(node, image string) bool { return node == "n07" && image == "v1" })
	l.run(2 * time.Minute)
	l.requireWait()
	require.Equal(t, []string{"n00", "n01", "n02", "n07"}, l.nodesWith("v2"))

	l.crashImages()
	l.release("v1")
	l.run(5 * time.Minute)
	require.Empty(t, l.nodesWith("v2"))
}

func TestReleaseStaysOnTrialDuringTheWait(t *testing.T) {
	for _, nodes := range []int{2, 3} {
		l := newTimeline(t, nodes, 1, production)
		l.release("v2")
		l.runUntil(nodes)
		l.restartCanary()
		l.run(5 * time.Minute)
		l.requirePhase(rollout.Updating, "waits until")
		require.False(t, l.plan.Rollout.WayBack)
		l.run(15 * time.Minute)
		l.requireUnattended("")
	}
}

func TestBadNodeCanFailBeforeTheFirstPodWorks(t *testing.T) {
	for slowPodWorks, status := range map[bool]string{true: "ready", false: "crash"} {
		l := newTimeline(t, 6, 2, rollsBack+", tolerateFailed: 1")
		l.byAge(func(p *corev1.Pod, age time.Duration) string {
			switch {
			case p.Spec.NodeName == "n00":
				return "crash"
			case age < 2*time.Minute:
				return "ContainerCreating"
			}
			return status
		})
		l.release("v2")
		l.run(2 * time.Minute)
		require.Equal(t, []string{"n00", "n01"}, l.nodesWith("v2"))
		l.run(15 * time.Minute)
		require.Equal(t, !slowPodWorks, l.rollback)
		require.Equal(t, slowPodWorks, slices.Contains(l.nodesWith("v2"), "n05"))
	}
}

func TestImageThatCannotBePulledStaysWithinTheBudget(t *testing.T) {
	for _, cause := range []string{"not found", "unauthorized", "i/o timeout"} {
		for _, image := range []string{"v1", "v3"} { // an undo, and an urgent fix
			l := withStableV2(t, 6, 1)
			l.setPolicy(rollsBack + ", tolerateFailed: 2%, keepSpec: true")
			l.keepsRejected = true
			broken := map[string]bool{}
			l.status = func(p *corev1.Pod) string {
				if p.Spec.Containers[0].Image != image {
					return "ready"
				}
				broken[p.Spec.NodeName] = true
				return "ErrImagePull: " + cause
			}
			l.release(image)
			l.run(15 * time.Minute)
			require.Len(t, broken, 1, "%s: %s", image, cause)
			require.True(t, l.plan.Rollout.Stalled)
		}
	}
}
