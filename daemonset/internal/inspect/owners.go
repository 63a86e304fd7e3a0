package inspect

// This file says who owns a DaemonSet or a node, so that advice does not work against that owner.

import (
	"regexp"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// RemovalAdvice is for a node with a [RemovalSign].
const RemovalAdvice = "The node is being removed, so it needs no repair and no pod. If it stays, check the program that removes it."

// removalTaint matches the taints of the cluster autoscaler, Karpenter, and the handlers for ending machines of AWS and Google.
var removalTaint = regexp.MustCompile(`(?i)tobedeleted|/disrupt(ed|ion)$|/spot-itn$|(node|lifecycle)-termination$`)

// Operator names the owner of a DaemonSet, such as "DriverSet gpus". It is empty if there is none. A deploy tool is no owner.
func Operator(ds *appsv1.DaemonSet) string {
	for _, owner := range ds.OwnerReferences {
		isCustom := strings.Contains(owner.APIVersion, ".") // other owners, such as a ConfigMap, only serve garbage collection
		if owner.Controller != nil && *owner.Controller || len(ds.OwnerReferences) == 1 && isCustom {
			return plain.Clip(owner.Kind + " " + owner.Name)
		}
	}
	managers := []string{ds.Labels["app.kubernetes.io/managed-by"]}
	for _, m := range ds.ManagedFields {
		managers = append(managers, m.Manager)
	}
	if i := slices.IndexFunc(managers, func(name string) bool { return strings.HasSuffix(name, "-operator") }); i >= 0 {
		return plain.Clip(managers[i])
	}
	return ""
}

// OperatorDeletes is the advice for outdated pods with OnDelete. Operators use that strategy to prepare each node first.
func OperatorDeletes(operator, pods string) string {
	return operator + " owns this DaemonSet, so an operator probably deletes " + pods + "; check that operator first, because a delete by hand skips its steps, such as a drain"
}

// RemovalSign returns what shows that a node is being removed; empty if nothing does. A cordon or a soft taint does not show it.
func RemovalSign(node *corev1.Node) string {
	if node.DeletionTimestamp != nil {
		return "the deletion time " + plain.Time(node.DeletionTimestamp.Time)
	}
	for _, t := range node.Spec.Taints {
		if t.Effect != corev1.TaintEffectPreferNoSchedule && removalTaint.MatchString(t.Key) {
			return "the taint " + plain.Clip(t.ToString())
		}
	}
	return ""
}

// VirtualSign returns the taint or label that shows that a node has no machine of its own; empty if there is none.
func VirtualSign(node *corev1.Node) string {
	for _, t := range node.Spec.Taints {
		if strings.Contains(t.Key, "virtual-kubelet") || strings.Contains(t.Key, "virtual-node") || t.Value == "fargate" {
			return "the taint " + plain.Clip(t.ToString())
		}
	}
	for _, key := range [...]string{"type", "eks.amazonaws.com/compute-type", "liqo.io/type"} {
		if value := node.Labels[key]; value == "virtual-kubelet" || value == "virtual-node" || value == "fargate" {
			return "the label " + key + "=" + value
		}
	}
	return ""
}
