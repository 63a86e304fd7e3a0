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
	case len(r.Failures) == 0 && r.Undone == "":
		return ""
	case r.Cause != "" || len(r.Failures) == 0:
		return r.Cause
	}
	name := failedNodes(r)[0]
	n, why := a.index[name], r.Failures[name]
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
	cause := pod.Status.Reason
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if ended := c.State.Terminated; kube.WaitOf(&c).IsError() {
			cause = cmp.Or(cause, c.State.Waiting.Reason)
		} else if rollout.PatchOf(pod).Restarts(&c) > 1 || ended != nil && ended.ExitCode != 0 && pod.Labels[PullLabel] == "" {
			cause = cmp.Or(cause, advice.Crash)
		}
	}
	if pod.Spec.NodeName == "" {
		return corev1.PodReasonUnschedulable
	}
	return cmp.Or(kube.NodeProblem(pod), cause, advice.NotReady)
}
