// Package kube answers the questions about objects and their times that several packages ask. The answers are those of Kubernetes v1.37.2.
package kube

import (
	"cmp"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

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

// PodCondition returns a pointer to a condition in the pod. It returns nil if the pod has no such condition.
func PodCondition(pod *corev1.Pod, kind corev1.PodConditionType) *corev1.PodCondition {
	for i := range pod.Status.Conditions {
		if c := &pod.Status.Conditions[i]; c.Type == kind {
			return c
		}
	}
	return nil
}

// IsReady reports whether the Ready condition of a pod is true.
func IsReady(pod *corev1.Pod) bool {
	ready := PodCondition(pod, corev1.PodReady)
	return ready != nil && ready.Status == corev1.ConditionTrue
}

// KeyOf returns the namespace and the name of an object.
func KeyOf(object metav1.Object) types.NamespacedName {
	return types.NamespacedName{Namespace: object.GetNamespace(), Name: object.GetName()}
}

// CompareKeys orders by namespace, and then by name.
func CompareKeys(a, b types.NamespacedName) int {
	return cmp.Or(strings.Compare(a.Namespace, b.Namespace), strings.Compare(a.Name, b.Name))
}

// DaemonSetCondition returns an empty condition if the DaemonSet lacks the type.
func DaemonSetCondition(ds *appsv1.DaemonSet, t appsv1.DaemonSetConditionType) appsv1.DaemonSetCondition {
	for _, c := range ds.Status.Conditions {
		if c.Type == t {
			return c
		}
	}
	return appsv1.DaemonSetCondition{}
}

// OwnerKind returns the kind that a value of Options.Owner means. The empty kind stands for a DaemonSet.
func OwnerKind(owner schema.GroupVersionKind) schema.GroupVersionKind {
	return cmp.Or(owner, appsv1.SchemeGroupVersion.WithKind("DaemonSet"))
}

// IsCustomOwner reports whether the owner of daemon pods is a custom resource. It is the only way to ask that, because
// a DaemonSet has two spellings.
func IsCustomOwner(kind schema.GroupVersionKind) bool {
	return OwnerKind(kind).GroupKind() != schema.GroupKind{Group: appsv1.GroupName, Kind: "DaemonSet"}
}
