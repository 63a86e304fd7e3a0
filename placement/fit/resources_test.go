package fit_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

func TestResources(t *testing.T) {
	evaluateAll(t, []evaluation{
		{name: "empty", why: "a pod without requests fits on an empty node", want: placement.Run},
		{name: "exactly", why: "a pod can request everything that is free", spec: requesting("cpu", "1"), pods: []*corev1.Pod{container("a", "cpu", "3")}, want: placement.Run},
		{
			name: "1m too much", why: "the finding lists the pods that use the most",
			spec: requesting("cpu", "1001m"), pods: []*corev1.Pod{container("a", "cpu", "1"), container("b", "cpu", "2")},
			want:     placement.Suspend,
			findings: []string{"InsufficientResources: cpu: 1001m requested, 1 free of 4; used by ns/b 2, ns/a 1"},
		},
		{
			name: "many pods", why: "the finding lists three pods, by amount and name",
			spec:     requesting("memory", "1Gi"),
			pods:     []*corev1.Pod{container("e", "memory", "2Gi"), container("d", "memory", "1Gi"), container("c", "memory", "2Gi"), container("b", "memory", "2Gi"), container("a", "memory", "1Gi")},
			want:     placement.Suspend,
			findings: []string{"InsufficientResources: memory: 1Gi requested, 0 free of 8Gi; used by ns/b 2Gi, ns/c 2Gi, ns/e 2Gi, and 2 more"},
		},
		{
			name: "every kind", why: "there is one finding for each resource, sorted by name",
			spec: requesting("example.com/gpu", "3", "hugepages-2Mi", "128Mi", "ephemeral-storage", "21Gi", "memory", "9Gi", "cpu", "5"),
			node: func(n *corev1.Node) { n.Status.Allocatable["pods"] = *quantity("1") },
			pods: []*corev1.Pod{container("a")},
			want: placement.Suspend,
			findings: []string{
				"InsufficientResources: cpu: 5 requested, 4 free of 4",
				"InsufficientResources: ephemeral-storage: 21Gi requested, 20Gi free of 20Gi",
				"InsufficientResources: example.com/gpu: 3 requested, 2 free of 2",
				"InsufficientResources: hugepages-2Mi: 128Mi requested, 64Mi free of 64Mi",
				"InsufficientResources: memory: 9Gi requested, 8Gi free of 8Gi",
				"InsufficientResources: pods: 1 requested, 0 free of 1; used by ns/a 1",
			},
		},
		{
			name: "unknown to the node", why: "without device classes, a node without an entry for a resource has none of it",
			spec: requesting("example.com/fpga", "1"), opts: classes(), want: placement.Suspend,
			findings: []string{"InsufficientResources: example.com/fpga: 1 requested, 0 free of 0"},
		},
		{
			name: "negative allocatable", why: "it matters only for resources that the pod requests",
			spec: requesting("cpu", "100m", "memory", "0"),
			node: func(n *corev1.Node) {
				n.Status.Allocatable["cpu"], n.Status.Allocatable["memory"] = *quantity("-1"), *quantity("-1")
			},
			want:     placement.Suspend,
			findings: []string{"InsufficientResources: cpu: 100m requested, -1 free of -1"},
		},
		{
			name: "overcommitted", why: "the free amount can be negative",
			spec: requesting("cpu", "1"), pods: []*corev1.Pod{container("a", "cpu", "6")}, want: placement.Suspend,
			findings: []string{"InsufficientResources: cpu: 1 requested, -2 free of 4; used by ns/a 6"},
		},
		{
			name: "nothing allocatable", why: "a node without a limit for pods runs none",
			node: func(n *corev1.Node) { n.Status.Allocatable = nil }, want: placement.Suspend,
			findings: []string{"InsufficientResources: pods: 1 requested, 0 free of 0"},
		},
		{
			name: "capacity only", why: "the API server uses the capacity as default, and node templates have nothing else",
			spec: requesting("cpu", "4"),
			node: func(n *corev1.Node) { n.Status.Capacity, n.Status.Allocatable = n.Status.Allocatable, nil },
			want: placement.Run,
		},
		{
			name: "negative request", why: "the API server rejects it",
			spec: requesting("cpu", "-1"), want: placement.Suspend,
			findings: []string{"InvalidRequest: cpu has a negative request"},
		},
		{
			name: "too large", why: "the request must not overflow to a small number",
			spec: requesting("memory", "1e40", "cpu", "9223372036854775807"), want: placement.Suspend,
			findings: []string{
				"InvalidRequest: cpu has a request that is too large",
				"InvalidRequest: memory has a request that is too large",
			},
		},
		{
			name: "unknown resource", why: "the scheduler ignores it, and the API server rejects the pod",
			spec: requesting("gpu", "1", "requests.example.com/x", "1"), want: placement.Suspend,
			findings: []string{
				"InvalidRequest: gpu is not a resource that containers can request",
				"InvalidRequest: requests.example.com/x is not a resource that containers can request",
			},
		},
		{
			name: "more than the limit", why: "sums must not overflow",
			spec: requesting("memory", "1Gi"), node: func(n *corev1.Node) { n.Status.Allocatable["memory"] = *quantity("1e30") },
			pods: []*corev1.Pod{container("a", "memory", "8Ei"), container("b", "memory", "8Ei")}, want: placement.Suspend,
			findings: []string{"InsufficientResources: memory: 1Gi requested, -2Ei free of 2Ei; used by ns/a 2Ei, ns/b 2Ei"},
		},
	})
}

func TestCriticalPods(t *testing.T) {
	large := requesting("cpu", "100", "gpu", "1")
	full := func(n *corev1.Node) { n.Status.Allocatable = list("pods", "0") }
	rows := []evaluation{{
		name: "ordinary", why: "the node must have free resources", spec: large, node: full, want: placement.Suspend,
		findings: []string{
			"InsufficientResources: cpu: 100 requested, 0 free of 0",
			"InvalidRequest: gpu is not a resource that containers can request",
			"InsufficientResources: pods: 1 requested, 0 free of 0",
		},
	}}
	for _, class := range []string{"system-node-critical", "system-cluster-critical"} {
		critical := *large.DeepCopy()
		critical.PriorityClassName = class
		rows = append(rows, evaluation{name: class, why: "resources have no effect", spec: critical, node: full, want: placement.Run})
	}
	byNumber := *large.DeepCopy()
	byNumber.Priority = ptr.To(int32(2_000_000_000))
	rows = append(rows, evaluation{name: "priority", why: "admission sets the priority from the class", spec: byNumber, node: full, want: placement.Run})
	below := *large.DeepCopy()
	below.Priority = ptr.To(int32(1_999_999_999))
	rows = append(rows, evaluation{name: "below", why: "critical pods have a priority of at least two billion", spec: below, node: full, want: placement.Suspend, findings: rows[0].findings})
	ports := *byNumber.DeepCopy()
	ports.Containers[0].Ports = []corev1.ContainerPort{{HostPort: 80}}
	rows = append(rows, evaluation{
		name: "host port", why: "the other checks apply to critical pods too", spec: ports, node: full, want: placement.Exclude,
		pods:     []*corev1.Pod{listening("a", corev1.ContainerPort{HostPort: 80})},
		findings: []string{"HostPortTaken: host port TCP 0.0.0.0:80 is used by ns/a"},
	})
	evaluateAll(t, rows)
}

// TestContention checks the fields that programs read.
func TestContention(t *testing.T) {
	spec := listening("", corev1.ContainerPort{HostPort: 80}).Spec
	spec.Containers[0].Resources = requests("memory", "5Gi")
	n := largeNode("n")
	n.Status.Allocatable["memory"] = *quantity("6Gi")
	other := container("a", "memory", "2Gi")
	other.Spec.Containers[0].Ports = []corev1.ContainerPort{{HostPort: 80}}
	result := fit.NewMatcher(&spec, fit.Options{}).Evaluate(n, fit.NewOccupancy(other))
	require.Len(t, result.Findings, 2)

	memory := result.Findings[0].Contention
	assert.Equal(t, "memory", memory.Subject)
	assert.Equal(t, "5Gi 4Gi 6Gi", fmt.Sprint(memory.Requested.String(), " ", memory.Free.String(), " ", memory.Allocatable.String()))
	require.Len(t, memory.Holders, 1)
	assert.Equal(t, other.UID, memory.Holders[0].UID)
	assert.Equal(t, "2Gi", memory.Holders[0].Amount.String())

	port := result.Findings[1].Contention
	assert.Equal(t, "TCP 0.0.0.0:80", port.Subject)
	assert.Equal(t, "1 0 1", fmt.Sprint(port.Requested.String(), " ", port.Free.String(), " ", port.Allocatable.String()))
}

// TestLargeAmounts: sums of large requests do not overflow, and large resources are not cut.
func TestLargeAmounts(t *testing.T) {
	memory, full := requesting("memory", "1Mi"), &fit.Occupancy{}
	for i := range 1025 {
		full.Add(container(fmt.Sprint(i), "memory", "1E"))
	}
	allocatable := corev1.ResourceList{
		"memory": resource.MustParse("1Gi"), "example.com/bytes": resource.MustParse("21P"), "pods": resource.MustParse("5000"),
	}
	node := &corev1.Node{Status: corev1.NodeStatus{Allocatable: allocatable}}
	require.Equal(t, placement.Suspend, fit.NewMatcher(&memory, fit.Options{}).Decide(node, full))

	extended := requesting("example.com/bytes", "1P")
	other := fit.NewOccupancy(container("other", "example.com/bytes", "10P"))
	require.Equal(t, placement.Run, fit.NewMatcher(&extended, fit.Options{}).Decide(node, other))
}
