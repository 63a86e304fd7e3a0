package scenarios_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
)

// TestRejectionNamesItsCause checks each stalled message, because a deploy tool prints the first one that it sees.
func TestRejectionNamesItsCause(t *testing.T) {
	waits := func(status string) func(*timeline) { return func(l *timeline) { l.statusOn("n00", status, time.Hour) } }
	ends := func(reason, message string) func(*timeline) {
		return func(l *timeline) {
			p := l.podsOn("n00")[0].DeepCopy()
			p.Status = corev1.PodStatus{Phase: corev1.PodFailed, Reason: reason, Message: message}
			l.putPod(p)
			l.sync()
		}
	}
	exits := func(code int32) func(*timeline) {
		return func(l *timeline) {
			l.changePod(l.pod("n00"), func(p *corev1.Pod) {
				p.Status.Phase, p.Status.ContainerStatuses[0].State = corev1.PodFailed, corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code}}
				l.setReady(p, corev1.ConditionFalse)
			})
			l.sync()
		}
	}
	for _, tt := range []struct {
		give func(*timeline)
		want string
	}{
		{waits("crash"), "a crash of the new pod (CrashLoopBackOff)"},
		{exits(1), "a crash of the new pod (CrashLoopBackOff)"},
		{exits(0), "a new pod that was not ready in time (NotReady)"},
		{waits("unready"), "a new pod that was not ready in time (NotReady)"},
		{waits("ErrImagePull: not found"), "an image that could not be pulled (ErrImagePull)"},
		{waits("CreateContainerConfigError: secret not found"), "a new pod that could not run (CreateContainerConfigError)"},
		{waits("ErrImagePull: " + noSpace), "a full disk (DiskPressure)"},
		{ends("Evicted", "Pod was rejected: The node had condition: [DiskPressure]. "), "a full disk (DiskPressure)"},
		{ends("OutOfcpu", "Pod was rejected: Node didn't have enough resource: cpu"), "a node that lacked resources for the new pod (OutOfcpu)"},
		{func(l *timeline) { l.setNode("n00", corev1.ConditionUnknown) }, "a node that went down after its update (NodeLost)"},
	} {
		t.Run(tt.want, func(t *testing.T) {
			l := newTimeline(t, 3, 1, careful+", keepSpec: true")
			l.keepsRejected = true
			l.release("v2")
			l.run(6 * time.Minute)
			tt.give(l)
			l.run(8 * time.Minute)
			l.requirePhase(rejected, "For details, run", "If the release was not to blame")
			for _, message := range l.stalled {
				_, message, _ = strings.Cut(message, ": ")
				require.Regexp(t, `^Revision \w+ failed on n00, and is rejected( until a retry)?\. The cause was `, message)
				require.Contains(t, message, tt.want)
			}
			blamesNode := strings.Contains(tt.want, "DiskPressure") || strings.Contains(tt.want, "OutOfcpu")
			require.Equal(t, blamesNode, strings.Contains(l.plan.Rollout.Message, "other resources on n00"), l.plan.Rollout.Message)
			require.Equal(t, !blamesNode, strings.Contains(l.plan.Rollout.Message, "another template"), l.plan.Rollout.Message)
			l.crashImages()
			l.setNode("n00", corev1.ConditionTrue)
			l.release("v3")
			l.run(time.Minute)
			require.NotContains(t, l.plan.Rollout.Message, "The cause")
		})
	}
}

func TestPodThatNoSchedulerBindsIsTheCause(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	l.release("v2")
	l.runUntil(1)
	l.changePod(l.pod("n00"), func(p *corev1.Pod) { p.Spec.NodeName = "" }) // its affinity still names the node
	l.run(6 * time.Minute)
	require.Contains(t, l.stalled[0], "(Unschedulable)")
}

func TestInitContainerIsTheFirstCause(t *testing.T) {
	l := newTimeline(t, 3, 1, production)
	l.release("v2")
	l.runUntil(1)
	l.statusOn("n00", "CreateContainerError", time.Hour)
	l.changePodOn("n00", func(p *corev1.Pod) {
		p.Status.InitContainerStatuses = pullError("ErrImagePull", "not found").ContainerStatuses
	})
	l.run(2 * time.Minute)
	require.Contains(t, l.stalled[0], "(ErrImagePull)")
}
