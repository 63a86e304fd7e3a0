package scenarios_test

import (
	"fmt"
	"strconv"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
)

func TestRetryUnderSteeringGetsNewPods(t *testing.T) {
	const notFound = "ErrImagePull: not found"
	for _, c := range []struct {
		nodes, budget  int
		fields, status string
	}{
		{1, 1, production, "crash"},
		{2, 1, production, notFound},
		{3, 1, production + ", prePull: true", notFound},
		{3, 1, production + ", inPlace: true", "crash"},
		{3, 1, production + ", gate: drained", "crash"},
		{14, 12, rollsBack + ", keepSpec: true", "crash"}, // more failures than the record names
	} {
		t.Run(fmt.Sprint(c), func(t *testing.T) {
			ds := plantest.DaemonSet("demo/agent", plantest.Image("v1"), plantest.MaxUnavailable(strconv.Itoa(c.budget)), plantest.OnDelete(), plantest.Policy("{"+c.fields+"}"))
			l := install(t, ds, daemonset.Options{Steer: true}, numberedNodes(c.nodes))
			l.keepsRejected = true
			l.runForADay()
			l.newPodsOn("", c.status)
			if c.status == notFound {
				l.pullsEndIn(pullError("ErrImagePull", "not found"))
			}
			l.release("v2")
			for range 2 { // the first retry comes before the repair
				l.run(7 * time.Minute)
				require.True(t, l.plan.Rollout.IsRejected(), l.plan.Rollout.String())
				require.GreaterOrEqual(t, len(l.nodesWith("v1")), c.nodes-c.budget)
				l.stalled = nil
				l.order("retry", l.plan.Revision.Hash)
			}
			l.newPodsOn("", "ready")
			l.pullsEndIn(pullDone())
			l.run(15 * time.Minute)
			l.requireUnattended("")
		})
	}
}

func TestReadyPodRecoversAfterTwiceItsLastRun(t *testing.T) {
	for lastRun, want := range map[time.Duration]time.Duration{
		5 * time.Second:  5 * time.Minute,
		8 * time.Minute:  16 * time.Minute,
		15 * time.Minute: 20 * time.Minute, // one deadline for each restart is the most
		24 * time.Hour:   5 * time.Minute,  // the earlier restarts are long ago
	} {
		l := newTimeline(t, 2, 1, "canary: {nodes: 1}, approval: manual, maxFailed: {pods: 1, deadline: 5m}")
		l.release("v2")
		l.runForADay()
		l.changePod(l.podsOn("n00")[0], func(p *corev1.Pod) {
			now, c := metav1.NewTime(l.now), &p.Status.ContainerStatuses[0]
			p.Status.Conditions[0].LastTransitionTime, c.RestartCount = now, 4
			c.LastTerminationState.Terminated = &corev1.ContainerStateTerminated{ExitCode: 1, StartedAt: metav1.NewTime(l.now.Add(-lastRun)), FinishedAt: now}
		})
		l.now = l.now.Add(want - time.Second)
		l.requirePhase(rollout.Phase(rollout.TooManyFailed))
		l.now = l.now.Add(time.Second)
		l.requirePhase(rollout.AwaitingApproval)
	}
}
