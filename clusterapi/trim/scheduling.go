package trim

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// ForScheduling is [Object] for a cache whose readers also ask where pods fit: a Driver with Options.Scheduling or Options.Surge, or
// a scheduler that uses package placement/fit. It also keeps what each pod uses, and what each node offers.
//
// The first container of a pod has the requests and host ports of the whole pod; see [fit.Usage]. Such a pod can be added to an
// Occupancy, but it lacks the fields from which fit.NewMatcher would learn what the pod needs.
func ForScheduling(obj any) (any, error) {
	switch o := obj.(type) {
	case *corev1.Pod:
		return withUsage(trimPod(o), o), nil
	case *corev1.Node:
		return withRoom(trimNode(o), o), nil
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
	usage := fit.Usage(pod)
	trimmed.Spec.Volumes, trimmed.Status.ExtendedResourceClaimStatus = usage.Volumes, pod.Status.ExtendedResourceClaimStatus
	if containers := trimmed.Spec.Containers; len(containers) > 0 {
		containers[0].Resources, containers[0].Ports = usage.Containers[0].Resources, usage.Containers[0].Ports
	} else {
		trimmed.Spec.Containers = usage.Containers
	}
	return trimmed
}

// withRoom adds to a trimmed node what decides whether a pod fits there.
func withRoom(trimmed, node *corev1.Node) *corev1.Node {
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
