package placement

import (
	corev1 "k8s.io/api/core/v1"
)

// The conditions of a node that is shutting down. k8s.io/api v0.35 does not define them.
const (
	shutdownInProgress corev1.NodeConditionType = "GracefulNodeShutdownInProgress"
	drainInProgress    corev1.NodeConditionType = "DrainInProgress"
)

// IsShuttingDown reports whether the conditions GracefulNodeShutdownInProgress and DrainInProgress of a
// node are both True. A nil node is not shutting down.
//
// In Kubernetes v1.37.2, only an administrator sets and clears these conditions, and the kubelet ignores them. If they
// remain after a restart, the node gets no new pod until one of them is cleared.
//
// KEP-6249 proposes this meaning. The draft of
// September 2026 also has a later phase for critical pods, which this function does not know.
func IsShuttingDown(node *corev1.Node) bool {
	isTrue := func(kind corev1.NodeConditionType) bool {
		for i := range node.Status.Conditions {
			if c := &node.Status.Conditions[i]; c.Type == kind && c.Status == corev1.ConditionTrue {
				return true
			}
		}
		return false
	}
	return node != nil && isTrue(shutdownInProgress) && isTrue(drainInProgress)
}
