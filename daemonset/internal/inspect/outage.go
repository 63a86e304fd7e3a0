package inspect

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// OutageText describes the condition Ready of a node that is down.
func OutageText(ready *corev1.NodeCondition) string {
	return plain.Join(": ", "condition Ready of the node is "+string(ready.Status), ready.Reason)
}

// OutageAdvice says what to do about a node that is down.
func OutageAdvice(node *corev1.Node) string {
	const keep = " Delete it only if its machine is gone, because it can still run its pods."
	isCordon := func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeUnschedulable }
	switch {
	case RemovalSign(node) != "":
		return RemovalAdvice
	case node.Spec.Unschedulable, slices.ContainsFunc(node.Spec.Taints, isCordon):
		return "The node is cordoned, so ask who has it in maintenance before you repair it." + keep
	}
	return "Repair the node." + keep
}
