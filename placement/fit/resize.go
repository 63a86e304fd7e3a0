package fit

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// While the kubelet resizes a pod in place, the spec, the allocated resources and the running
// containers have different requests. The scheduler of Kubernetes v1.38 counts the largest of
// them. It ignores the spec if the resize is infeasible.

// resizeContainers updates the requests of the containers, which come from the spec.
func resizeContainers(pod *corev1.Pod, requests corev1.ResourceList) {
	status, infeasible := &pod.Status, isResizeInfeasible(pod)
	if infeasible {
		clear(requests)
	}
	if status.AllocatedResources != nil && status.Resources != nil && status.Resources.Requests != nil {
		raise(requests, reportedTotals(pod))
		return
	}
	allocated := func(container *corev1.Container) corev1.ResourceList {
		if s := containerStatus(status, container.Name); s != nil && s.AllocatedResources != nil {
			return s.AllocatedResources
		}
		if infeasible {
			return nil
		}
		return kube.ContainerRequests(container)
	}
	running := func(container *corev1.Container) corev1.ResourceList {
		if s := containerStatus(status, container.Name); s != nil && s.Resources != nil && s.Resources.Requests != nil {
			return s.Resources.Requests
		}
		return allocated(container)
	}
	total := containerRequests(&pod.Spec, allocated)
	add(total, kube.DeviceRequests(status))
	raise(requests, total)
	raise(requests, containerRequests(&pod.Spec, running))
}

// resizePod updates the requests of the pod as a whole, which come from the spec.
func resizePod(pod *corev1.Pod, requests corev1.ResourceList) {
	if len(requests) == 0 || pod.Status.Resources == nil && pod.Status.AllocatedResources == nil {
		return
	}
	if isResizeInfeasible(pod) {
		clear(requests)
	}
	raise(requests, reportedTotals(pod))
	keepPodLevel(requests)
}

// reportedTotals returns the largest requests that the kubelet reports for the whole pod, without the overhead that they include.
// The scheduler of Kubernetes v1.37.2 does not subtract it, and so counts it twice.
func reportedTotals(pod *corev1.Pod) corev1.ResourceList {
	totals := corev1.ResourceList{}
	raise(totals, pod.Status.AllocatedResources)
	if pod.Status.Resources != nil {
		raise(totals, pod.Status.Resources.Requests)
	}
	for _, name := range names(totals) {
		total := totals[name]
		if total.Sub(pod.Spec.Overhead[name]); total.Sign() < 0 {
			total.Set(0)
		}
		totals[name] = total
	}
	return totals
}

func isResizeInfeasible(pod *corev1.Pod) bool {
	pending := kube.PodCondition(pod, corev1.PodResizePending)
	return pending != nil && pending.Reason == corev1.PodReasonInfeasible
}

func containerStatus(status *corev1.PodStatus, container string) *corev1.ContainerStatus {
	for _, list := range [][]corev1.ContainerStatus{status.ContainerStatuses, status.InitContainerStatuses} {
		for i := range list {
			if list[i].Name == container {
				return &list[i]
			}
		}
	}
	return nil
}
