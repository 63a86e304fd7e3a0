package fit

import (
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/internal/text"
)

// checkConditions returns a finding for each condition of the node that prevents a new pod.
func (m *Matcher) checkConditions(node *corev1.Node) []placement.Finding {
	var findings []placement.Finding
	check := func(kind corev1.NodeConditionType, code placement.Code) {
		if detail := conditionProblem(node, kind); detail != "" {
			findings = append(findings, placement.Finding{Code: code, Detail: detail})
		}
	}
	// The kubelet of Kubernetes v1.37.2 admits critical pods under any pressure.
	if !m.critical || m.options.NodeConditions {
		if m.stoppedByMemoryPressure {
			check(corev1.NodeMemoryPressure, placement.NodeMemoryPressure)
		}
		check(corev1.NodeDiskPressure, placement.NodeDiskPressure)
		check(corev1.NodePIDPressure, placement.NodePIDPressure)
	}
	if m.options.NodeConditions {
		if !m.hostNetwork {
			check(corev1.NodeNetworkUnavailable, placement.NodeNetworkUnavailable)
		}
		check(corev1.NodeReady, placement.NodeNotReady)
	}
	return findings
}

// conditionProblem returns how the condition prevents a new pod, or "". Ready must be True, and
// other conditions must not be True.
func conditionProblem(node *corev1.Node, kind corev1.NodeConditionType) string {
	at := slices.IndexFunc(node.Status.Conditions, func(c corev1.NodeCondition) bool { return c.Type == kind })
	if at < 0 {
		if kind == corev1.NodeReady {
			return "the node has no condition Ready"
		}
		return ""
	}
	condition := &node.Status.Conditions[at]
	if (condition.Status == corev1.ConditionTrue) == (kind == corev1.NodeReady) {
		return ""
	}
	detail := "the node's condition " + string(kind) + " is " + strconv.Quote(string(condition.Status))
	if condition.Reason != "" {
		detail += ", " + condition.Reason
	}
	return text.Limit(detail)
}

// toleratesMemoryPressure reports whether a daemon pod tolerates the taint of a node with little memory. The kubelet then
// admits the pod, even if it is best-effort.
func toleratesMemoryPressure(spec *corev1.PodSpec, options placement.Options) bool {
	taint := corev1.Taint{Key: corev1.TaintNodeMemoryPressure, Effect: corev1.TaintEffectNoSchedule}
	node := &corev1.Node{Spec: corev1.NodeSpec{Taints: []corev1.Taint{taint}}}
	return placement.NewMatcher(&corev1.PodSpec{Tolerations: spec.Tolerations}, options).Decide(node) == placement.Run
}

// isBestEffort reports whether a pod has neither requests nor limits for CPU and memory. The
// kubelet evicts such pods first when a node has little memory.
func isBestEffort(spec *corev1.PodSpec) bool {
	total := corev1.ResourceList{}
	for _, container := range slices.Concat(spec.InitContainers, spec.Containers) {
		add(total, container.Resources.Requests)
		add(total, container.Resources.Limits)
	}
	if spec.Resources != nil {
		add(total, spec.Resources.Requests)
		add(total, spec.Resources.Limits)
	}
	return total.Cpu().IsZero() && total.Memory().IsZero()
}
