// Package kube answers the questions about pods, nodes and their times that several packages ask. The answers are those of Kubernetes v1.37.2.
package kube

import corev1 "k8s.io/api/core/v1"

// CriticalPriority is the lowest priority of a critical pod.
const CriticalPriority = 2_000_000_000

// SystemPriority returns the priority of a built-in priority class. It is zero for other classes.
func SystemPriority(class string) int32 {
	switch class {
	case "system-node-critical":
		return CriticalPriority + 1000
	case "system-cluster-critical":
		return CriticalPriority
	}
	return 0
}

// Finished reports whether a pod has failed or succeeded.
func Finished(pod *corev1.Pod) bool {
	return pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded
}

// ReadyCondition returns a pointer to the Ready condition in the node. It returns nil if the node is nil or has no such condition.
func ReadyCondition(node *corev1.Node) *corev1.NodeCondition {
	for i := 0; node != nil && i < len(node.Status.Conditions); i++ {
		if c := &node.Status.Conditions[i]; c.Type == corev1.NodeReady {
			return c
		}
	}
	return nil
}
