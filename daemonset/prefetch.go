package daemonset

import (
	"runtime"

	corev1 "k8s.io/api/core/v1"
)

// prefetchSize is a number of pods whose fields fit in the fastest cache of a processor.
const prefetchSize = 32

// prefetch reads the memory that addPod needs next, and has no other effect. The pods of an informer are scattered in memory.
// In a short loop, the processor waits for many of them at the same time. Each loop follows the pointers that the last one read.
func prefetch(pods []*corev1.Pod) {
	sum := 0
	for _, p := range pods {
		if p == nil {
			return
		}
		sum += len(p.Name) + len(p.Namespace) + len(p.OwnerReferences) + len(p.Spec.NodeName) + len(p.Status.Phase)
	}
	for _, p := range pods {
		sum += len(p.Labels) + firstByte(p.Name) + firstByte(p.Spec.NodeName)
		if len(p.OwnerReferences) > 0 {
			owner := &p.OwnerReferences[0]
			sum += len(owner.Kind) + toInt(owner.Controller != nil && *owner.Controller)
		}
	}
	for _, p := range pods {
		sum += len(hashOf(p.Labels))
	}
	runtime.KeepAlive(sum) // otherwise the compiler removes the reads
}

// prefetchStatus does the same for the evaluation of nodes, which reads the conditions. Only a policy reads the node, and the containers.
func prefetchStatus(nodes []*node, forPolicy bool) { //nolint:revive // the loops are the same
	sum := 0
	for _, n := range nodes {
		for i := range n.pods {
			pod := n.pods[i].obj
			sum += len(pod.Name) + len(pod.Annotations) + len(pod.Status.Conditions) + len(pod.Status.ContainerStatuses)
		}
		if forPolicy && n.obj != nil {
			sum += len(n.obj.Status.Conditions) + n.obj.CreationTimestamp.Nanosecond()
		}
	}
	for _, n := range nodes {
		for i := range n.pods {
			status := &n.pods[i].obj.Status
			for j := range status.Conditions {
				sum += len(status.Conditions[j].Type)
			}
			for j := 0; forPolicy && j < len(status.ContainerStatuses); j++ {
				sum += int(status.ContainerStatuses[j].RestartCount) + toInt(status.ContainerStatuses[j].State.Waiting != nil)
			}
		}
		for j := 0; forPolicy && n.obj != nil && j < len(n.obj.Status.Conditions); j++ {
			sum += len(n.obj.Status.Conditions[j].Type)
		}
	}
	runtime.KeepAlive(sum)
}

func firstByte(s string) int {
	if s == "" {
		return 0
	}
	return int(s[0])
}
