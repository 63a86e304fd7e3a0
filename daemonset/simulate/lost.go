package simulate

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/internal/lifecycle"
	"github.com/daemonplan/daemonplan/placement"
)

// lostNodes returns Result.Lost.
func (s *simulation) lostNodes() []LostNode {
	if s.result.Outcome == RolledBack && !s.restores { // the simulation ends before the pods return
		return nil
	}
	var lost []LostNode
	for _, n := range s.nodes {
		if n.removed() || n.desired || !n.hasLostItsPods() {
			continue
		}
		if result := s.matcher.Evaluate(recovered(n.obj)); !result.Decision.ShouldRun() {
			details := inspect.Texts(result.Findings, func(f placement.Finding) string { return f.Detail })
			lost = append(lost, LostNode{Node: n.obj.Name, Cause: strings.Join(details, "; ")})
		}
	}
	return lost
}

// hasLostItsPods reports whether the node had pods, and all of them are terminating or deleted.
func (n *node) hasLostItsPods() bool {
	hadPod := len(n.pods) > 0 || slices.ContainsFunc(n.result.Events, func(e Event) bool { return e.Type == Gone })
	return hadPod && n.count.total() == 0
}

// recovered returns a copy of a node without the taints of an outage.
func recovered(obj *corev1.Node) *corev1.Node {
	obj = obj.DeepCopy()
	lifecycle.SetReady(obj, corev1.ConditionTrue, metav1.Time{})
	return obj
}
