// Package lifecycle contains what the node lifecycle controller of Kubernetes does to a node, and the kubelet to a pod
// that crashes. The packages simulate, plantest and fake share it.
package lifecycle

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// SetReady sets the taints that belong to a status of the Ready condition. It also sets the condition, if the node has one.
func SetReady(node *corev1.Node, status corev1.ConditionStatus, now metav1.Time) {
	node.Spec.Taints = slices.DeleteFunc(node.Spec.Taints, func(taint corev1.Taint) bool {
		return slices.Contains([]string{corev1.TaintNodeUnschedulable, corev1.TaintNodeNotReady, corev1.TaintNodeUnreachable}, taint.Key)
	})
	addTaint := func(key string, effects ...corev1.TaintEffect) {
		for _, effect := range effects {
			node.Spec.Taints = append(node.Spec.Taints, corev1.Taint{Key: key, Effect: effect})
		}
	}
	if node.Spec.Unschedulable {
		addTaint(corev1.TaintNodeUnschedulable, corev1.TaintEffectNoSchedule)
	}
	switch status {
	case corev1.ConditionTrue:
	case corev1.ConditionFalse:
		addTaint(corev1.TaintNodeNotReady, corev1.TaintEffectNoSchedule, corev1.TaintEffectNoExecute)
	case corev1.ConditionUnknown:
		addTaint(corev1.TaintNodeUnreachable, corev1.TaintEffectNoSchedule, corev1.TaintEffectNoExecute)
	}
	if ready := kube.ReadyCondition(node); ready != nil && ready.Status != status {
		ready.Status, ready.LastTransitionTime = status, now
	}
}
