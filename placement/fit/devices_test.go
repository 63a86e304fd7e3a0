package fit_test

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// classes returns options with all device classes of a cluster, from pairs of name and extended resource.
func classes(pairs ...string) fit.Options {
	all := []*resourcev1.DeviceClass{nil}
	for i := 0; i < len(pairs); i += 2 {
		class := &resourcev1.DeviceClass{}
		class.Name = pairs[i]
		if pairs[i+1] != "" {
			class.Spec.ExtendedResourceName = &pairs[i+1]
		}
		all = append(all, class)
	}
	return fit.Options{DeviceClasses: all}
}

// claiming returns a pod that has got the first of its requests from a device class.
func claiming(phase corev1.PodPhase, pairs ...string) []*corev1.Pod {
	pod := container("a", pairs...)
	pod.Status.Phase = phase
	pod.Status.ExtendedResourceClaimStatus = &corev1.PodExtendedResourceClaimStatus{
		RequestMappings: []corev1.ContainerExtendedResourceRequest{{ContainerName: "c", ResourceName: pairs[0]}},
	}
	return []*corev1.Pod{nil, pod}
}

func TestDeviceClasses(t *testing.T) {
	const fpga, gpu, implicit = "example.com/fpga", "example.com/gpu", "deviceclass.resource.kubernetes.io/fast"
	unknown := func(name string) []string {
		return []string{"FitUnknown: the node lists no " + name + ", but a device class can supply it"}
	}
	none := func(name string) []string {
		return []string{"InsufficientResources: " + name + ": 1 requested, 0 free of 0"}
	}
	kubelet := func(version string) func(*corev1.Node) {
		return func(n *corev1.Node) { n.Status.NodeInfo.KubeletVersion = version }
	}
	one, holder := requesting(fpga, "1"), claiming(corev1.PodRunning, fpga, "1")
	zero := func(n *corev1.Node) { n.Status.Allocatable[fpga] = *quantity("0") }
	rows := []evaluation{
		{name: "first install", why: "nothing shows whether a class exists", spec: one, findings: unknown(fpga)},
		{name: "implicit", why: "the class can be missing", spec: requesting(implicit, "1"), findings: unknown(implicit)},
		{name: "zero", why: "a removed device plugin leaves a zero", spec: one, node: zero, findings: unknown(fpga)},
		{name: "no request", why: "the pod needs no device", spec: requesting(fpga, "0")},
		{name: "native", why: "no class can have this name", spec: requesting("a.kubernetes.io/b", "1"), findings: none("a.kubernetes.io/b")},
		{name: "huge pages", why: "they are no devices", spec: requesting("hugepages-1Gi", "1"), findings: none("hugepages-1Gi")},
		{name: "old kubelet", why: "it has no such devices", spec: one, node: kubelet("v1.33.4-eks-1"), findings: none(fpga)},
		{name: "first kubelet", why: "it can have such devices", spec: one, node: kubelet("v1.34.0"), findings: unknown(fpga)},
		{name: "class", why: "the class names the resource", spec: one, node: zero, opts: classes("fast", fpga)},
		{name: "implicit class", why: "each class has this name", spec: requesting(implicit, "1"), opts: classes("fast", "")},
		{name: "other class", why: "the list is complete", spec: one, opts: classes("fast", "", "slow", gpu), findings: none(fpga)},
		{name: "replaced", why: "the old pod leaves its device", spec: one, pods: holder, own: holder},
		{name: "larger", why: "a second device is unknown", spec: requesting(fpga, "2"), own: holder, findings: unknown(fpga)},
		{name: "pending", why: "its claim can be gone", spec: one, own: claiming(corev1.PodPending, fpga, "1"), findings: unknown(fpga)},
		{name: "other claim", why: "it is for another resource", spec: one, own: claiming(corev1.PodRunning, gpu, "1", fpga, "1"), findings: unknown(fpga)},
		{name: "neighbor", why: "it can have the last device", spec: one, pods: holder, findings: unknown(fpga)},
		{name: "class is gone", why: "the list counts more than a pod", spec: one, own: holder, opts: classes(), findings: none(fpga)},
		{
			name: "device plugin", why: "the scheduler uses only the listed devices, and counts every pod against them",
			spec: requesting(gpu, "2"), opts: classes("fast", gpu), pods: claiming(corev1.PodRunning, gpu, "1"),
			findings: []string{"InsufficientResources: example.com/gpu: 2 requested, 1 free of 2; used by ns/a 1"},
		},
	}
	evaluateAll(t, suspendedByFindings(rows))
}

// suspendedByFindings sets the decision that each row wants.
func suspendedByFindings(rows []evaluation) []evaluation {
	for i := range rows {
		rows[i].want = placement.Run
		if len(rows[i].findings) > 0 {
			rows[i].want = placement.Suspend
		}
	}
	return rows
}

// Callers ignore unknown devices, so the limit on findings must not hide a shortage among them.
func TestManyUnknownDevices(t *testing.T) {
	spec := requesting("memory", "1E")
	for i := range 20 {
		spec.Containers[0].Resources.Requests[corev1.ResourceName(fmt.Sprint("example.com/d", i))] = *quantity("1")
	}
	findings := fit.NewMatcher(&spec, fit.Options{}).Evaluate(largeNode("n"), nil).Findings
	assert.Len(t, findings, 12)
	assert.Equal(t, placement.InsufficientResources, findings[0].Code)
}
