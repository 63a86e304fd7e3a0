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

func firstByte(s string) int {
	if s == "" {
		return 0
	}
	return int(s[0])
}
