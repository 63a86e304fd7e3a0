package daemonset

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/rollout"
)

// nextCause returns the value of Record.Cause. It keeps the first cause, because the pod that shows it is soon replaced.
func (a *attempt) nextCause(r *rollout.Record) string {
	switch {
	case len(r.Failures) > 0 && r.Cause == "":
		first := failedNodes(r)[0]
		return a.causeOn(a.index[first], r.Failures[first])
	case len(r.Failures) > 0:
		return r.Cause
	case r.Undone != "": // until the next release, the status says why the last one was given up
		return r.Cause
	}
	return ""
}

// causeOn returns why a node has failed, in more detail if its pod still shows that. The node is nil if it was removed.
func (a *attempt) causeOn(n *node, why rollout.Reason) string {
	if pull := a.pullOn(n); why == rollout.PullFailed && pull != nil {
		return causeOf(pull)
	}
	if why == rollout.PodBroken && n != nil {
		if i := slices.IndexFunc(n.pods, func(p pod) bool { return p.updated }); i >= 0 {
			return causeOf(n.pods[i].obj)
		}
	}
	return string(why)
}

// causeOf returns why a pod does not work, in the words of the kubelet if it has any.
func causeOf(pod *corev1.Pod) string {
	if pod.Spec.NodeName == "" {
		return corev1.PodReasonUnschedulable
	}
	// A problem of the node comes first, because a full disk also shows as an error of a container.
	if cause := cmp.Or(kube.NodeProblem(pod), pod.Status.Reason); cause != "" {
		return cause
	}
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		switch {
		case kube.WaitOf(&c).IsError():
			return c.State.Waiting.Reason
		case hasCrashed(pod, &c):
			return advice.Crash
		}
	}
	return advice.NotReady
}

// hasCrashed recognizes a crash while the kubelet does not report CrashLoopBackOff.
func hasCrashed(pod *corev1.Pod, c *corev1.ContainerStatus) bool {
	switch {
	case rollout.PatchOf(pod).Restarts(c) >= kube.CrashLoopRestarts:
		return true
	case pod.Labels[PullLabel] != "": // the command of a pull pod does not exist, so its exit code shows no crash
		return false
	}
	ended := c.State.Terminated
	return ended != nil && ended.ExitCode != 0
}
