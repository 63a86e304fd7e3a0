package capacity

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// rivals leaves out the pods that cannot change the answer. Exact requests cost more time than the rest of a simulation,
// and on most nodes an upper bound shows that the resources are enough.
func (p *Pod) rivals(node *corev1.Node, pods []*corev1.Pod) []*corev1.Pod {
	for _, name := range p.resources {
		total := amount(p.requests, name)
		for _, pod := range pods {
			total += upperBound(pod, name)
		}
		if total > min(amount(node.Status.Allocatable, name), maxExact) {
			return pods
		}
	}
	return slices.DeleteFunc(pods, func(pod *corev1.Pod) bool { return !kube.HasHostPort(p.spec) || !kube.HasHostPort(&pod.Spec) })
}

// upperBound returns at least what a pod requests of a resource.
func upperBound(pod *corev1.Pod, name corev1.ResourceName) float64 {
	if name == corev1.ResourcePods {
		return 1
	}
	total := request(pod.Spec.Resources, name) + amount(kube.DeviceRequests(&pod.Status), name)
	add := func(containers []corev1.Container, statuses []corev1.ContainerStatus) {
		for i := range containers {
			most := request(&containers[i].Resources, name)
			for j := range statuses {
				if s := &statuses[j]; s.Name == containers[i].Name {
					most = max(most, amount(s.AllocatedResources, name), request(s.Resources, name))
				}
			}
			total += most
		}
	}
	add(pod.Spec.Containers, pod.Status.ContainerStatuses)
	add(pod.Spec.InitContainers, pod.Status.InitContainerStatuses)
	return max(total+amount(pod.Spec.Overhead, name), amount(pod.Status.AllocatedResources, name), request(pod.Status.Resources, name))
}

func request(r *corev1.ResourceRequirements, name corev1.ResourceName) float64 {
	if r == nil {
		return 0
	}
	if _, found := r.Requests[name]; found {
		return amount(r.Requests, name)
	}
	return amount(r.Limits, name)
}

// maxExact is a limit below which sums of amounts are exact.
const maxExact = 1e15

// amount rounds up as the scheduler does.
func amount(list corev1.ResourceList, name corev1.ResourceName) float64 {
	switch quantity := list[name]; {
	case quantity.Sign() <= 0:
		return 0
	case quantity.AsApproximateFloat64() > maxExact:
		return 2 * maxExact
	case name == corev1.ResourceCPU:
		return float64(quantity.MilliValue())
	default:
		return float64(quantity.Value())
	}
}
