package scenarios_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

const registryOutage = resolving + "503 Service Unavailable"

func TestUpdateEndsWithoutToleratedNodeWhosePullFails(t *testing.T) {
	l := newTimeline(t, 6, 2, "prePull: true, tolerateFailed: 1")
	l.pullsEndIn(pullError("ErrImagePull", registryOutage), "n05")
	l.release("v2")
	l.run(30 * time.Minute)
	l.requireUnattended("Tolerated=n05")
	require.Equal(t, []string{"n05"}, l.nodesWith("v1"))
}

func TestSickNodeWhosePullFailsHasOneReason(t *testing.T) {
	l := newTimeline(t, 4, 1, "prePull: true, tolerateFailed: 0")
	l.pullsEndIn(pullError("ErrImagePull", registryOutage), "n00")
	l.release("v2")
	l.run(time.Minute)
	l.sicken("n00")
	l.run(10 * time.Minute)
	require.Equal(t, []rollout.NodeGroup{{Reason: rollout.PullFailed, Nodes: []string{"n00"}}}, l.plan.Rollout.NeedHelpBy)
	require.Empty(t, l.plan.Rollout.LeftOut)
}

func TestToleratedNodeWithoutImagesKeepsBrieflyUnreadyPod(t *testing.T) {
	l := newTimeline(t, 20, 1, pullsAndRollsBack+", tolerateFailed: 1")
	l.pullsEndIn(pullError("ContainerCreating", ""), "n00")
	l.release("v2")
	l.run(6 * time.Minute)
	require.Equal(t, rollout.Tolerated, l.plan.Rollout.WhyLeftOut("n00"), l.plan.Rollout.String())
	l.status = func(p *corev1.Pod) string {
		return map[bool]string{true: "unready", false: "ready"}[p.Spec.NodeName == "n00"]
	}
	l.run(time.Minute)
	require.Contains(t, l.nodesWith("v1"), "n00")
}

func TestHeldNodeWhosePullFailsIsNotTolerated(t *testing.T) {
	l := newTimeline(t, 6, 1, "prePull: true, gate: drained, tolerateFailed: 1")
	l.pullsEndIn(pullError("ErrImagePull", registryOutage))
	l.status = func(p *corev1.Pod) string {
		return map[bool]string{true: "unready", false: "ready"}[p.Spec.NodeName == "n00"]
	}
	l.run(10 * time.Second)
	l.release("v2")
	l.sync() // the unready pod gets its request without a pull
	l.sicken()
	l.run(20 * time.Minute)
	l.requirePhase(pullFailed, "n00")
}
