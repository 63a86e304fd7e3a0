package scenarios_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

const (
	pullsAndRollsBack = "prePull: true, " + rollsBack
	pullFailed        = rollout.Phase(rollout.PullFailed)
	resolving         = `failed to pull and unpack image "docker.io/library/v2": failed to resolve reference "docker.io/library/v2": `
)

// hindrance is something that keeps a pull from running, and what the message must say about it.
type hindrance struct {
	start func(*timeline)
	says  string
}

func hindrances() map[string]hindrance {
	status := func(s corev1.PodStatus) func(*timeline) { return func(l *timeline) { l.pullsEndIn(s) } }
	failure := func(cause string) hindrance {
		return hindrance{status(pullError("ErrImagePull", resolving+cause)), "Node n00 cannot pull v2 (" + cause + ")"}
	}
	return map[string]hindrance{
		"full node":       {status(pullRejected("OutOfpods")), "Node n00 rejects its pull pod (OutOfpods)"},
		"disk pressure":   {status(pullRejected("Evicted")), "Node n00 rejects its pull pod (Evicted)"},
		"refused create":  {func(l *timeline) { l.noPulls = true }, "The pull pod for node n00 cannot be created"},
		"no sandbox":      {status(pullError("ContainerCreating", "")), "The pull pod on node n00 has no result"},
		"silent kubelet":  {status(corev1.PodStatus{Phase: corev1.PodPending}), "The pull pod on node n00 has no result"},
		"broken runtime":  {status(pullError("ImageInspectError", "")), "(ImageInspectError)"},
		"registry reason": {status(pullError("RegistryUnavailable", "")), "(RegistryUnavailable)"},
		"registry outage": failure("unexpected status from HEAD request: 503 Service Unavailable"),
		"rate limit":      failure("toomanyrequests: You have reached your pull rate limit"),
		"DNS outage":      failure("dial tcp: lookup registry.example on 10.0.0.2:53: server misbehaving"),
		"unknown cause":   failure("stream error: stream ID 7; INTERNAL_ERROR"),
		"full disk":       failure("write /var/lib/containerd/ingest/data: no space left on device"),
	}
}

func TestPullThatCannotRunFailsNoRelease(t *testing.T) {
	for name, h := range hindrances() {
		t.Run(name, func(t *testing.T) {
			l := newTimeline(t, 4, 1, pullsAndRollsBack)
			h.start(l)
			l.release("v2")
			l.run(4 * time.Minute)
			require.Empty(t, l.stalled, "the problem can still end by itself")
			l.run(2 * time.Minute)
			for range 60 { // also between two pull pods
				l.run(10 * time.Second)
				require.Equal(t, pullFailed, l.plan.Rollout.Phase)
				require.True(t, l.plan.Rollout.Stalled)
				require.Contains(t, l.plan.Rollout.Message, h.says)
			}
			require.False(t, l.rollback)
			require.Zero(t, l.plan.Rollout.Failed)
			require.Len(t, l.nodesWith("v1"), 4)

			l.noPulls = false
			l.pullsEndIn(pullDone())
			l.run(10 * time.Minute)
			l.requirePhase(rollout.Complete)
			require.Len(t, l.nodesWith("v2"), 4)
		})
	}
}

func TestOnlyALastingImageErrorRollsBack(t *testing.T) {
	for _, status := range []corev1.PodStatus{
		pullError("ErrImagePull", resolving+"docker.io/library/v2: not found"),
		pullError("ImagePullBackOff", `Back-off pulling image "v2"`),
		pullError("ErrImagePull", resolving+"no match for platform in manifest: not found"),
		pullError("ErrImagePull", "the registry has no image v2"),
		pullError("InvalidImageName", ""),
	} {
		l := newTimeline(t, 4, 1, pullsAndRollsBack)
		l.pullsEndIn(status)
		l.release("v2")
		l.run(time.Minute)
		require.Empty(t, l.stalled)
		require.Contains(t, l.plan.Rollout.Message, "Node n00 cannot pull v2 (")
		require.NotContains(t, l.plan.Rollout.Message, "failed to resolve")
		l.run(4 * time.Minute)
		l.requirePhase(pullFailed, "kubectl dsplan abort --namespace demo agent "+l.plan.Revision.Hash)
		require.False(t, l.rollback)
		require.Equal(t, l.now.Add(10*time.Second), l.plan.NextChange)
		l.run(10 * time.Second)
		require.True(t, l.rollback)
		require.Len(t, l.nodesWith("v1"), 4)
	}
}

func TestImageErrorAfterADelayGetsAWholeDeadline(t *testing.T) {
	for _, name := range []string{"no sandbox", "registry outage"} {
		for _, delay := range []time.Duration{290 * time.Second, 20 * time.Minute} {
			l := newTimeline(t, 4, 1, pullsAndRollsBack)
			hindrances()[name].start(l)
			l.release("v2")
			l.run(delay)
			l.pullsEndIn(pullError("ErrImagePull", resolving+"401 Unauthorized"))
			l.run(5 * time.Minute)
			require.False(t, l.rollback, name)
			l.run(10 * time.Second)
			require.True(t, l.rollback, name)
		}
	}
}

// Between two tries, kubelets before v1.32 do not repeat the cause.
func TestBackOffWithoutCauseContinuesARegistryOutage(t *testing.T) {
	l := newTimeline(t, 4, 1, pullsAndRollsBack)
	l.release("v2")
	for range 3 {
		hindrances()["registry outage"].start(l)
		l.run(20 * time.Second)
		l.pullsEndIn(pullError("ImagePullBackOff", `Back-off pulling image "v2"`))
		l.run(6 * time.Minute)
	}
	require.False(t, l.rollback)
	l.requirePhase(pullFailed)
}

func TestBriefPullErrorNeedsNoHelp(t *testing.T) {
	l := newTimeline(t, 4, 1, pullsAndRollsBack)
	l.pullsEndIn(pullError("ErrImagePull", ""))
	l.release("v2")
	l.run(40 * time.Second)
	l.pullsEndIn(pullDone())
	l.run(10 * time.Minute)
	l.requireUnattended("")
}

func TestOutageOfTheNodeRestartsTheDeadlineOfItsPull(t *testing.T) {
	l := newTimeline(t, 4, 1, pullsAndRollsBack)
	l.pullsEndIn(pullError("ErrImagePull", "401 Unauthorized"))
	l.release("v2")
	l.run(20 * time.Second)
	l.now = l.now.Add(time.Hour)
	l.setNode("n00", corev1.ConditionFalse)
	l.setNode("n00", corev1.ConditionTrue)
	l.run(50 * time.Second)
	require.Empty(t, l.stalled)
}

func TestSlowPullHasNoDeadlineWithoutMaxFailed(t *testing.T) {
	l := newTimeline(t, 2, 2, "prePull: true")
	l.pullsEndIn(pullError("ContainerCreating", ""))
	l.release("v2")
	l.run(30 * time.Minute)
	l.pullsEndIn(pullDone())
	l.run(5 * time.Minute)
	l.requireUnattended("")
}

func TestFinishedPullCountsAfterAStopOfTheController(t *testing.T) {
	for _, older := range []bool{false, true} {
		l := newTimeline(t, 4, 1, pullsAndRollsBack)
		l.release("v2")
		l.sync()
		if older { // released programs note the pull as a create
			l.editRevision(l.plan.Revision.Hash, func(c *appsv1.ControllerRevision) {
				r, err := rollout.ParseRecord([]byte(c.Annotations[daemonset.RecordAnnotation]))
				require.NoError(t, err)
				r.PullWaits, r.Awaited = nil, map[string]time.Time{"n00": l.now}
				text, err := json.Marshal(r)
				require.NoError(t, err)
				c.Annotations[daemonset.RecordAnnotation] = string(text)
			})
		}
		l.now = l.now.Add(time.Hour)
		l.run(10 * time.Minute)
		l.requireUnattended("")
		require.Len(t, l.nodesWith("v2"), 4)
	}
}

func TestNodeUnderPressureLetsOtherNodesUpdate(t *testing.T) {
	l := newTimeline(t, 6, 1, pullsAndRollsBack)
	l.pullsEndIn(pullRejected("Evicted"), "n00")
	l.release("v2")
	for range 120 {
		l.run(10 * time.Second)
		require.GreaterOrEqual(t, l.available(), 5)
	}
	l.requirePhase(pullFailed, "Make room for one more pod", "remove prePull")
	require.Equal(t, []string{"n00"}, l.nodesWith("v1"))
	require.Equal(t, []string{"n00"}, l.plan.Rollout.NeedHelp)
}

func TestToleranceCoversNodesUnderPressure(t *testing.T) {
	for nodes, full := range map[int]int{6: 1, 120: 12} {
		l := newTimeline(t, nodes, nodes/6, fmt.Sprint(pullsAndRollsBack, ", tolerateFailed: ", full))
		names := l.nodesWith("v1")[:full]
		l.pullsEndIn(pullRejected("Evicted"), names...)
		l.release("v2")
		l.run(15 * time.Minute)
		l.requireUnattended("Tolerated=" + strings.Join(names, ","))
		require.Contains(t, l.plan.Rollout.Message, "rejects its pull pod (Evicted)")
		for range 12 { // through a retry
			l.run(10 * time.Second)
			require.Equal(t, rollout.Complete, l.plan.Rollout.Phase)
		}
		require.Equal(t, names, l.nodesWith("v1"))

		l.pullsEndIn(pullDone())
		l.run(3 * time.Minute)
		l.requireUnattended("")
		require.Len(t, l.nodesWith("v2"), nodes)
	}
}

func TestToleratedNodeKeepsItsPodDuringASlowPull(t *testing.T) {
	l := newTimeline(t, 6, 1, pullsAndRollsBack+", tolerateFailed: 1")
	l.pullsEndIn(pullError("ContainerCreating", ""), "n00")
	l.release("v2")
	l.run(30 * time.Minute)
	l.requireUnattended("Tolerated=n00")
	require.Equal(t, []string{"n00"}, l.nodesWith("v1"))
}

func TestCanaryThatRejectsItsPullPodGivesUpItsPlace(t *testing.T) {
	l := newTimeline(t, 6, 1, pullsAndRollsBack+", canary: {nodes: 1}, approval: manual")
	l.pullsEndIn(pullRejected("Evicted"), "n00", "n01")
	l.release("v2")
	l.run(30 * time.Minute)
	require.Empty(t, l.stalled)
	l.requirePhase(rollout.AwaitingApproval)
	require.Equal(t, []string{"n02"}, l.nodesWith("v2"))
}

func TestCanaryStallsIfAllNodesRejectTheirPullPods(t *testing.T) {
	for _, nodes := range []int{1, 2, 20} {
		l := newTimeline(t, nodes, 1, pullsAndRollsBack+", canary: {nodes: 1}")
		l.pullsEndIn(pullRejected("SysctlForbidden"))
		l.release("v2")
		l.run(6 * time.Minute)
		for range 30 {
			l.run(10 * time.Second)
			require.Equal(t, pullFailed, l.plan.Rollout.Phase, nodes)
		}
		l.pullsEndIn(pullDone())
		l.run(time.Duration(nodes+2) * 2 * time.Minute)
		l.requirePhase(rollout.Complete)
	}
}

func TestRefusedPullsUseUpTheTolerance(t *testing.T) {
	l := newTimeline(t, 4, 1, pullsAndRollsBack+", tolerateFailed: 1")
	l.noPulls = true
	l.release("v2")
	l.run(16 * time.Minute)
	l.requirePhase(pullFailed, "node n01 cannot be created")
}

func TestManyRejectedPullsStallTheUpdate(t *testing.T) {
	l := newTimeline(t, 130, 20, pullsAndRollsBack+", tolerateFailed: 130")
	l.pullsEndIn(pullRejected("SysctlForbidden"))
	l.release("v2")
	tried := map[string]bool{}
	for range 40 {
		l.run(10 * time.Second)
		for _, p := range l.plan.Pulls {
			tried[p.Node] = true
		}
	}
	require.InDelta(t, 110, len(tried), 10, "100 nodes step aside, and the others keep their place in the budget")
	l.requirePhase(pullFailed)
}

func TestPauseEndsTheWaitForAPull(t *testing.T) {
	l := newTimeline(t, 4, 1, pullsAndRollsBack)
	l.pullsEndIn(pullRejected("OutOfpods"))
	l.release("v2")
	l.run(time.Minute)
	l.setPolicy(pullsAndRollsBack + ", paused: true")
	l.run(10 * time.Minute)
	l.pullsEndIn(pullDone())
	l.setPolicy(pullsAndRollsBack)
	l.run(10 * time.Minute)
	l.requireUnattended("")
}

func TestUndoWaitsForNoPullThatCannotRun(t *testing.T) {
	// The plain undo of three nodes takes three minutes here.
	for name, within := range map[string]time.Duration{"disk pressure": 4 * time.Minute, "refused create": 4 * time.Minute, "no sandbox": 19 * time.Minute} {
		for _, method := range []string{"prePull: true", "inPlace: true", "prePull: true, gate: drained"} {
			t.Run(fmt.Sprint(name, ", ", method), func(t *testing.T) {
				l := newTimeline(t, 4, 1, method+", partition: 1")
				l.release("v2")
				l.run(10 * time.Minute)
				require.Len(t, l.nodesWith("v2"), 3)
				hindrances()[name].start(l)
				l.release("v1")
				for range (within + time.Minute) / (10 * time.Second) {
					l.run(10 * time.Second)
					require.GreaterOrEqual(t, l.available(), 3)
				}
				require.Empty(t, l.nodesWith("v2"))
				l.run(time.Minute)
				l.requireUnattended("")
			})
		}
	}
}

func TestAbortWaitsForNoPullThatCannotRun(t *testing.T) {
	for _, name := range []string{"disk pressure", "refused create"} {
		l := newTimeline(t, 4, 1, "prePull: true, partition: 1, keepSpec: true")
		l.keepsRejected = true
		l.release("v2")
		l.run(10 * time.Minute)
		require.Len(t, l.nodesWith("v2"), 3)
		hindrances()[name].start(l)
		l.order("reject", l.plan.Revision.Hash)
		l.run(5 * time.Minute)
		require.Len(t, l.nodesWith("v1"), 4, name)
	}
}

func TestEvictionDuringAnUndoIsNoRefusedPull(t *testing.T) {
	l := newTimeline(t, 4, 1, "prePull: true, partition: 1")
	l.release("v2")
	l.run(10 * time.Minute)
	l.release("v1")
	l.sync()
	for _, p := range l.podsOn(l.plan.Pulls[0].Node) {
		l.removePod(p.Name)
	}
	l.pullsEndIn(pullError("ErrImagePull", "not found"))
	l.run(3 * time.Minute)
	require.Len(t, l.nodesWith("v2"), 2)
}

func TestHeldNodeThatRejectsItsPullPodStallsBeforeItsTurn(t *testing.T) {
	l := newTimeline(t, 4, 1, "prePull: true, gate: drained")
	l.label("n03", "first", "yes")
	l.pullsEndIn(pullRejected("OutOfpods"))
	l.crashOn(func(node, _ string) bool { return node == "n00" })
	l.run(10 * time.Second)
	l.setPolicy("prePull: true, gate: drained, canary: {nodeSelector: {first: 'yes'}}")
	l.release("v2")
	l.sync()
	require.Len(t, l.plan.Requests, 1, "the broken pod needs no pull")
	l.crashOn(func(string, string) bool { return false })
	l.run(7 * time.Minute)
	l.requirePhase(pullFailed, "Node n00 rejects")
}

func TestRepairWaitsForNoRejectedPull(t *testing.T) {
	l := newTimeline(t, 1, 1, pullsAndRollsBack)
	l.pullsEndIn(pullRejected("OutOfpods"))
	l.release("v2")
	l.run(6 * time.Minute)
	l.crashImages("v1")
	l.run(time.Minute)
	require.Len(t, l.nodesWith("v2"), 1)
}
