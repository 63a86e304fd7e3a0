package trim

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// ForScheduling is [Object] for a cache whose readers also ask where pods fit: a Driver with Options.Scheduling or Options.Surge, or
// a scheduler that uses package placement/fit. It also keeps what each pod uses, and what each node offers.
//
// The first container of a pod has the requests and host ports of the whole pod. Such a pod can be added to an Occupancy, but it
// lacks the fields from which fit.NewMatcher would learn what the pod needs. A pod with an extended resource from a device class stays complete.
// A node loses its annotations and images.
func ForScheduling(obj any) (any, error) {
	switch o := obj.(type) {
	case *corev1.Pod:
		if o.Status.ExtendedResourceClaimStatus != nil { // package fit then needs the requests with and without a resize
			return o, nil
		}
		return withUsage(trimPod(o), o), nil
	case *corev1.Node:
		return withAllocatable(trimNode(o), o), nil
	}
	return Object(obj)
}

// withUsage adds to a trimmed pod where it runs, and what it uses there.
func withUsage(trimmed, pod *corev1.Pod) *corev1.Pod {
	trimmed.CreationTimestamp, trimmed.DeletionTimestamp = pod.CreationTimestamp, pod.DeletionTimestamp
	trimmed.Status.Phase, trimmed.Status.Conditions = pod.Status.Phase, onlyReady(pod)
	trimmed.Spec.NodeName, trimmed.Spec.Affinity = pod.Spec.NodeName, affinityUntilBound(pod)
	if kube.Finished(pod) {
		return trimmed
	}
	if len(trimmed.Spec.Containers) == 0 {
		trimmed.Spec.Containers = make([]corev1.Container, 1)
	}
	first := &trimmed.Spec.Containers[0]
	first.Resources.Requests, first.Ports = fit.PodRequests(pod), hostPorts(&pod.Spec)
	trimmed.Spec.HostNetwork, trimmed.Spec.Volumes = pod.Spec.HostNetwork, kube.WithoutLocalVolumes(pod.Spec.Volumes)
	return trimmed
}

// hostPorts returns the ports that a running pod takes on its node.
func hostPorts(spec *corev1.PodSpec) (ports []corev1.ContainerPort) {
	for _, c := range kube.RunningContainers(spec) {
		for _, port := range c.Ports {
			if port.HostPort != 0 || spec.HostNetwork {
				ports = append(ports, port)
			}
		}
	}
	return ports
}

// withAllocatable adds to a trimmed node what decides whether a pod fits there.
func withAllocatable(trimmed, node *corev1.Node) *corev1.Node {
	status := &trimmed.Status
	if status.Allocatable = node.Status.Allocatable; status.Allocatable == nil {
		status.Capacity = node.Status.Capacity
	}
	status.NodeInfo.OperatingSystem = node.Status.NodeInfo.OperatingSystem
	status.Conditions = make([]corev1.NodeCondition, len(node.Status.Conditions))
	for i, c := range node.Status.Conditions {
		status.Conditions[i] = corev1.NodeCondition{Type: c.Type, Status: c.Status, Reason: c.Reason, LastTransitionTime: c.LastTransitionTime}
	}
	return trimmed
}
