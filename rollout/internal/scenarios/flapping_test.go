package scenarios_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// flapInTurn makes the pods of these images unready on the nodes, one node after the other for a minute. The image "bad" crashes.
func (l *timeline) flapInTurn(nodes []string, images ...string) {
	l.status = func(p *corev1.Pod) string {
		switch image := p.Spec.Containers[0].Image; {
		case image == "bad":
			return "crash"
		case slices.Contains(images, image) && p.Spec.NodeName == nodes[int(l.now.Unix()/60)%len(nodes)]:
			return "unready"
		}
		return "ready"
	}
}

// withFlappingOldPods returns a cluster with a budget of one, which the last nodes fill in turn. The first node is the first wave.
func withFlappingOldPods(t *testing.T, nodes, flapping int, fields string) *timeline {
	t.Helper()
	l := newTimeline(t, nodes, 1, fields)
	l.label("n00", "wave", "first")
	l.flapInTurn(numberedNodes(nodes)[nodes-flapping:], "v1")
	l.run(3 * time.Minute)
	return l
}

const firstWave = "waves: [{matchLabels: {wave: first}}], bakeTime: 10m"

func TestFixForFlappingDaemonRollsOut(t *testing.T) {
	for _, fields := range []string{
		production, careful, "canary: {nodes: 1}", "canary: {nodes: 2}, prePull: true",
		firstWave, firstWave + ", tolerateFailed: 2%, " + rollsBack,
	} {
		for _, size := range [][2]int{{2, 2}, {3, 2}, {12, 4}, {12, 11}} {
			t.Run(fmt.Sprint(fields, size), func(t *testing.T) {
				l := withFlappingOldPods(t, size[0], size[1], fields)
				l.release("v2")
				l.run(90 * time.Minute)
				l.requireUnattended("")
				require.Len(t, l.nodesWith("v2"), size[0])
			})
		}
	}
}

func TestFlappingOldPodsFillTheBudgetOfThePolicy(t *testing.T) {
	for _, limit := range []string{"maxUnavailable: 1", "perGroup: {nodeLabel: zone, maxUnavailable: 1}"} {
		l := newTimeline(t, 6, 3, careful+", "+limit)
		l.flapInTurn(numberedNodes(6)[3:], "v1")
		l.run(3 * time.Minute)
		l.release("v2")
		l.run(time.Hour)
		l.requireUnattended("")
	}
}

func TestOnlyTheCanaryGetsTheFixForFlappingPodsBeforeTheApproval(t *testing.T) {
	for fields, canaries := range map[string][]string{production: {"n00"}, careful: {"n08", "n09", "n10", "n11"}} {
		l := withFlappingOldPods(t, 12, 4, fields+", approval: manual")
		l.release("v2")
		l.run(time.Hour)
		l.requirePhase(rollout.AwaitingApproval)
		require.Len(t, l.nodesWith("v2"), 1)
		require.Subset(t, canaries, l.nodesWith("v2"))
	}
}

func TestFlappingNodeTakesThePlaceOfAWaitingCanary(t *testing.T) {
	l, flapping := newTimeline(t, 12, 1, careful+", approval: manual"), numberedNodes(12)[8:]
	l.flapInTurn([]string{"n08"}, "v1")
	l.run(10 * time.Second)
	l.flapInTurn([]string{"n08"})
	l.run(10 * time.Second) // its pod is ready when the canary is chosen, but still fills the budget
	l.release("v2")
	l.sync()
	l.flapInTurn(flapping, "v1")
	l.run(5 * time.Minute)
	require.Empty(t, l.nodesWith("v2"))
	l.run(time.Hour)
	l.requirePhase(rollout.AwaitingApproval)
	require.Len(t, l.nodesWith("v2"), 1)
	require.Subset(t, flapping, l.nodesWith("v2"))
}

func TestBadReleaseForFlappingDaemonBreaksOneNode(t *testing.T) {
	for _, fields := range []string{production, careful + ", keepSpec: true"} {
		l := withFlappingOldPods(t, 12, 4, fields)
		l.keepsRejected = true
		l.release("bad")
		for range 60 {
			l.run(time.Minute)
			require.LessOrEqual(t, len(l.nodesWith("bad")), 1)
		}
		require.True(t, l.plan.Rollout.IsRejected(), l.plan.Rollout.String())

		l.release("v2")
		l.run(90 * time.Minute)
		l.requirePhase(rollout.Complete)
	}
}

func TestUpdatedPodsThatFillTheBudgetInTurnStallTheUpdate(t *testing.T) {
	l := newTimeline(t, 8, 1, production)
	l.release("v2")
	l.runUntil(4)
	l.setPolicy(production + ", paused: true")
	l.run(10 * time.Minute)
	l.flapInTurn(numberedNodes(3), "v2")
	l.run(time.Minute)
	l.setPolicy(production)
	l.run(15 * time.Minute)
	for range 60 { // the phase stays while the pods take turns
		l.run(10 * time.Second)
		l.requirePhase(rollout.ProgressDeadlineExceeded, "lose their readiness again and again")
	}
	require.False(t, l.rollback)

	l.flapInTurn(numberedNodes(3))
	l.run(15 * time.Minute)
	l.requirePhase(rollout.Complete)
}

func TestUndoPassesStablePodsThatFlap(t *testing.T) {
	l := newTimeline(t, 6, 1, production)
	l.release("v2")
	l.run(2 * time.Minute)
	l.flapInTurn(numberedNodes(6)[3:], "v1")
	l.run(time.Minute)
	l.release("v1")
	l.run(20 * time.Minute)
	require.Empty(t, l.nodesWith("v2"), l.plan.Rollout.String())
}

func TestOldPodThatIsUnreadyTwiceDoesNotFlap(t *testing.T) {
	l := newTimeline(t, 3, 1, firstWave+", approval: manual")
	l.label("n00", "wave", "first")
	l.release("v2")
	for range 2 {
		l.flapInTurn([]string{"n02"}, "v1")
		l.run(time.Minute)
		l.flapInTurn([]string{"n02"})
		l.run(20 * time.Minute)
	}
	l.requirePhase(rollout.AwaitingApproval)
	require.Equal(t, []string{"n00"}, l.nodesWith("v2"))
}
