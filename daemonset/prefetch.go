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

// prefetchPods does the same for readPods.
func prefetchPods(nodes []*node) {
	sum := 0
	for _, n := range nodes {
		for i := range n.pods {
			pod := n.pods[i].obj
			sum += firstByte(n.name) + len(pod.Name) + len(pod.UID) + len(pod.Annotations) + len(pod.Status.Conditions)
		}
	}
	for _, n := range nodes {
		for i := range n.pods {
			for j, conditions := 0, n.pods[i].obj.Status.Conditions; j < len(conditions); j++ {
				sum += len(conditions[j].Type)
			}
		}
	}
	runtime.KeepAlive(sum)
}

// prefetchStatuses does the same for a rollout policy, which also reads the nodes and the containers.
func prefetchStatuses(nodes []*node) {
	sum := 0
	for _, n := range nodes {
		for i := range n.pods {
			sum += len(n.pods[i].obj.Status.InitContainerStatuses) + cap(n.pods[i].obj.Status.ContainerStatuses) + len(n.pods[i].obj.Labels)
		}
		if n.obj != nil {
			sum += len(n.obj.Status.Conditions) + n.obj.CreationTimestamp.Nanosecond()
		}
	}
	for _, n := range nodes {
		for i := range n.pods {
			sum += len(hashOf(n.pods[i].obj.Labels))
			for j, containers := 0, n.pods[i].obj.Status.ContainerStatuses; j < len(containers); j++ {
				sum += int(containers[j].RestartCount) + toInt(containers[j].State.Waiting != nil)
			}
		}
		for j := 0; n.obj != nil && j < len(n.obj.Status.Conditions); j++ {
			sum += len(n.obj.Status.Conditions[j].Type)
		}
	}
	runtime.KeepAlive(sum)
}

// prefetchNodes reads what the evaluation of the next nodes needs.
func (e *evaluator) prefetchNodes(nodes []*node) {
	if len(nodes) < prefetchSize {
		return
	}
	prefetchPods(nodes[:prefetchSize])
	if e.rollout.Attempt != nil {
		prefetchStatuses(nodes[:prefetchSize])
	}
}

func firstByte(s string) int {
	if s == "" {
		return 0
	}
	return int(s[0])
}
