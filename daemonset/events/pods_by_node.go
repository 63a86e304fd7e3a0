package events

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// PodsByNode finds the pods that are bound or pinned to a node. Callers need it for
// [DaemonSetIndex.NodeChanged] if their informers have no such index. The zero value is empty.
// Update needs exclusive access.
type PodsByNode struct {
	nodes map[string]map[types.NamespacedName]*corev1.Pod
}

// Update updates the pods after an event.
func (p *PodsByNode) Update(prev, cur *corev1.Pod) {
	if node, ok := placement.TargetNode(prev); ok {
		delete(p.nodes[node], kube.KeyOf(prev))
		if len(p.nodes[node]) == 0 {
			delete(p.nodes, node)
		}
	}
	if node, ok := placement.TargetNode(cur); ok {
		if p.nodes == nil {
			p.nodes = map[string]map[types.NamespacedName]*corev1.Pod{}
		}
		if p.nodes[node] == nil {
			p.nodes[node] = map[types.NamespacedName]*corev1.Pod{}
		}
		p.nodes[node][kube.KeyOf(cur)] = cur
	}
}

// Get returns the pods on a node, by namespace and name. The caller owns the slice.
func (p *PodsByNode) Get(node string) []*corev1.Pod {
	return slices.SortedFunc(maps.Values(p.nodes[node]), func(a, b *corev1.Pod) int {
		return kube.CompareKeys(kube.KeyOf(a), kube.KeyOf(b))
	})
}
