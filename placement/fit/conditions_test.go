package fit_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

func TestConditions(t *testing.T) {
	with := func(conditions ...corev1.NodeCondition) func(*corev1.Node) {
		return func(n *corev1.Node) { n.Status.Conditions = conditions }
	}
	is := func(kind corev1.NodeConditionType, status corev1.ConditionStatus) corev1.NodeCondition {
		return corev1.NodeCondition{Type: kind, Status: status}
	}
	limited := corev1.PodSpec{Containers: []corev1.Container{{Resources: corev1.ResourceRequirements{Limits: list("memory", "1Gi")}}}}
	whole := corev1.PodSpec{Resources: &corev1.ResourceRequirements{Requests: list("cpu", "1")}}
	unhealthy := with(is(corev1.NodePIDPressure, "True"), is(corev1.NodeReady, "Unknown"), is(corev1.NodeNetworkUnavailable, "True"))
	checked := fit.Options{NodeConditions: true}
	intolerant := fit.Options{Placement: placement.Options{OmitTolerations: []string{corev1.TaintNodeMemoryPressure}}}
	tolerant := corev1.PodSpec{Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}}}
	critical := corev1.PodSpec{PriorityClassName: "system-node-critical"}
	pressed := with(is(corev1.NodeReady, "True"), is(corev1.NodeMemoryPressure, "True"), is(corev1.NodeDiskPressure, "True"), is(corev1.NodePIDPressure, "True"))
	disk, pid := `NodeDiskPressure: the node's condition DiskPressure is "True"`, `NodePIDPressure: the node's condition PIDPressure is "True"`
	memory := []string{`NodeMemoryPressure: the node's condition MemoryPressure is "True"`}
	evaluateAll(t, []evaluation{
		{name: "none", why: "a missing condition has no effect", want: placement.Run},
		{name: "memory, best-effort", why: "the kubelet would evict the pod first", node: with(is(corev1.NodeMemoryPressure, "True")), opts: intolerant, want: placement.Suspend, findings: memory},
		{name: "memory, storage only", why: "only CPU and memory determine the QoS class", spec: requesting("ephemeral-storage", "1Gi", "cpu", "0"), node: with(is(corev1.NodeMemoryPressure, "True")), opts: intolerant, want: placement.Suspend, findings: memory},
		{name: "memory, request", why: "not best-effort", spec: requesting("memory", "1"), node: with(is(corev1.NodeMemoryPressure, "True")), opts: intolerant, want: placement.Run},
		{name: "memory, limit", why: "not best-effort", spec: limited, node: with(is(corev1.NodeMemoryPressure, "True")), opts: intolerant, want: placement.Run},
		{name: "memory, pod level", why: "not best-effort", spec: whole, node: with(is(corev1.NodeMemoryPressure, "True")), opts: intolerant, want: placement.Run},
		{name: "disk", why: "every pod needs disk space", spec: limited, node: with(is(corev1.NodeDiskPressure, "True")), want: placement.Suspend, findings: []string{`NodeDiskPressure: the node's condition DiskPressure is "True"`}},
		{name: "unknown pressure", why: "only True counts", node: with(is(corev1.NodeDiskPressure, "Unknown"), is(corev1.NodeMemoryPressure, "False")), want: placement.Run},
		{name: "not checked", why: "daemon pods tolerate these", node: with(is(corev1.NodeReady, "Unknown"), is(corev1.NodeNetworkUnavailable, "True")), want: placement.Run},
		{name: "memory, daemon pod", why: "the kubelet respects the added toleration", node: with(is(corev1.NodeMemoryPressure, "True")), want: placement.Run},
		{name: "memory, own toleration", why: "the kubelet respects it", spec: tolerant, node: with(is(corev1.NodeMemoryPressure, "True")), opts: intolerant, want: placement.Run},
		{name: "disk and PID", why: "the kubelet ignores tolerations for them", spec: tolerant, node: pressed, want: placement.Suspend, findings: []string{disk, pid}},
		{name: "node-critical", why: "the kubelet admits it under any pressure", spec: critical, node: pressed, opts: intolerant, want: placement.Run},
		{name: "cluster-critical", why: "also critical", spec: corev1.PodSpec{PriorityClassName: "system-cluster-critical"}, node: pressed, want: placement.Run},
		{name: "critical, checked", why: "the option is stricter than the kubelet", spec: critical, node: pressed, opts: checked, want: placement.Suspend, findings: []string{memory[0], disk, pid}},
		{
			name: "checked", why: "the option makes a new pod wait", node: unhealthy, opts: checked, want: placement.Suspend,
			findings: []string{
				`NodePIDPressure: the node's condition PIDPressure is "True"`,
				`NodeNetworkUnavailable: the node's condition NetworkUnavailable is "True"`,
				`NodeNotReady: the node's condition Ready is "Unknown"`,
			},
		},
		{name: "ready", why: "the node is healthy", node: with(is(corev1.NodeReady, "True"), is(corev1.NodePIDPressure, "False")), opts: checked, want: placement.Run},
		{name: "no Ready", why: "a node without the condition is not ready", opts: checked, want: placement.Suspend, findings: []string{"NodeNotReady: the node has no condition Ready"}},
		{name: "host network", why: "the pod does not need the pod network", spec: corev1.PodSpec{HostNetwork: true}, node: with(is(corev1.NodeReady, "True"), is(corev1.NodeNetworkUnavailable, "True")), opts: checked, want: placement.Run},
	})
}
