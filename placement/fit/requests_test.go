package fit_test

import (
	"maps"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// requestsOf returns the requests of a template.
func requestsOf(spec *corev1.PodSpec) map[string]string {
	n := node("n", nil)
	n.Status.Allocatable = list("pods", "1")
	got := map[string]string{}
	for _, f := range fit.NewMatcher(spec, fit.Options{}).Evaluate(n, nil).Findings {
		if f.Contention != nil {
			got[f.Contention.Subject] = f.Contention.Requested.String()
		}
	}
	return got
}

// usedBy returns the CPU, memory and huge pages that a pod on a node uses.
func usedBy(pod *corev1.Pod) map[string]string {
	n := node("n", nil)
	n.Status.Allocatable = list("pods", "10")
	probe := requesting("cpu", "1", "memory", "1", "hugepages-2Mi", "1")
	got := map[string]string{}
	for _, f := range fit.NewMatcher(&probe, fit.Options{}).Evaluate(n, fit.NewOccupancy(pod)).Findings {
		for _, h := range f.Contention.Holders {
			got[f.Contention.Subject] = h.Amount.String()
		}
	}
	return got
}

func initContainer(sidecar bool, pairs ...string) corev1.Container {
	c := corev1.Container{Resources: requests(pairs...)}
	if sidecar {
		c.RestartPolicy = ptr.To(corev1.ContainerRestartPolicyAlways)
	}
	return c
}

func limited(c corev1.Container, pairs ...string) corev1.Container {
	c.Resources.Limits = list(pairs...)
	return c
}

// TestRequests checks the requests of templates and of running pods.
func TestRequests(t *testing.T) {
	one := corev1.Container{Resources: requests("cpu", "1")}
	tests := []struct {
		name, why string
		give      corev1.PodSpec
		want      map[string]string
	}{
		{"containers", "they run together", corev1.PodSpec{Containers: []corev1.Container{one, one}}, map[string]string{"cpu": "2"}},
		{"large init container", "it runs before the containers", corev1.PodSpec{Containers: []corev1.Container{one}, InitContainers: []corev1.Container{initContainer(false, "cpu", "3"), initContainer(false, "cpu", "2")}}, map[string]string{"cpu": "3"}},
		{"small init container", "the containers need more", corev1.PodSpec{Containers: []corev1.Container{one, one}, InitContainers: []corev1.Container{initContainer(false, "cpu", "1")}}, map[string]string{"cpu": "2"}},
		{"sidecar", "it runs with the containers", corev1.PodSpec{Containers: []corev1.Container{one}, InitContainers: []corev1.Container{initContainer(true, "cpu", "2")}}, map[string]string{"cpu": "3"}},
		{"sidecar before", "it also runs with later init containers", corev1.PodSpec{Containers: []corev1.Container{one}, InitContainers: []corev1.Container{initContainer(true, "cpu", "2"), initContainer(false, "cpu", "4")}}, map[string]string{"cpu": "6"}},
		{"sidecar after", "it does not run with earlier init containers", corev1.PodSpec{Containers: []corev1.Container{one}, InitContainers: []corev1.Container{initContainer(false, "cpu", "4"), initContainer(true, "cpu", "2")}}, map[string]string{"cpu": "4"}},
		{"resource by resource", "each resource has its own maximum", corev1.PodSpec{Containers: []corev1.Container{{Resources: requests("cpu", "2", "memory", "1")}}, InitContainers: []corev1.Container{initContainer(false, "cpu", "1", "memory", "2")}}, map[string]string{"cpu": "2", "memory": "2"}},
		{"overhead", "it is added to the requests of the containers", corev1.PodSpec{Containers: []corev1.Container{one}, Overhead: list("cpu", "500m", "memory", "1Mi")}, map[string]string{"cpu": "1500m", "memory": "1Mi"}},
		{"limits", "the API server uses them as default for requests", corev1.PodSpec{Containers: []corev1.Container{limited(one, "cpu", "5", "memory", "1Gi")}}, map[string]string{"cpu": "1", "memory": "1Gi"}},
		{"rounding", "containers are rounded up to thousandths, pods to whole units", corev1.PodSpec{Containers: []corev1.Container{initContainer(false, "cpu", "1500u", "memory", "100m"), initContainer(false, "cpu", "1500u", "memory", "100m")}}, map[string]string{"cpu": "4m", "memory": "1"}},
		{"pod level", "they replace the requests of the containers, but not the overhead", corev1.PodSpec{Containers: []corev1.Container{{Resources: requests("cpu", "2", "memory", "1")}}, Resources: &corev1.ResourceRequirements{Requests: list("cpu", "1")}, Overhead: list("cpu", "1")}, map[string]string{"cpu": "2", "memory": "1"}},
		{"pod level, other resource", "a pod can request only CPU, memory and huge pages as a whole", corev1.PodSpec{Containers: []corev1.Container{{Resources: requests("ephemeral-storage", "2Gi")}}, Resources: &corev1.ResourceRequirements{Requests: list("ephemeral-storage", "1Gi")}}, map[string]string{"ephemeral-storage": "2Gi"}},
		{"pod level limits", "they are the default for resources that no container requests", corev1.PodSpec{Containers: []corev1.Container{one}, Resources: &corev1.ResourceRequirements{Limits: list("cpu", "7", "memory", "3")}}, map[string]string{"cpu": "1", "memory": "3"}},
		{"pod level huge pages", "the request equals the limit", corev1.PodSpec{Containers: []corev1.Container{{Resources: requests("hugepages-2Mi", "2Mi")}}, Resources: &corev1.ResourceRequirements{Limits: list("hugepages-2Mi", "8Mi")}}, map[string]string{"hugepages-2Mi": "8Mi"}},
		{"zero", "a request of zero is no request", corev1.PodSpec{Containers: []corev1.Container{initContainer(false, "cpu", "0", "example.com/gpu", "0")}}, map[string]string{}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			assert.Equal(t, tt.want, requestsOf(&tt.give), tt.why)
			inPod := usedBy(podOf("a", &tt.give))
			for _, name := range []string{"cpu", "memory", "hugepages-2Mi"} {
				assert.Equal(t, tt.want[name], inPod[name], "a running pod uses its requests")
			}
		})
	}
}

// TestResize checks the requests of a pod that the kubelet resizes in place.
func TestResize(t *testing.T) {
	status := func(allocated, actual string) corev1.PodStatus {
		s := corev1.ContainerStatus{Name: "c"}
		if allocated != "" {
			s.AllocatedResources = list("cpu", allocated)
		}
		if actual != "" {
			s.Resources = &corev1.ResourceRequirements{Requests: list("cpu", actual)}
		}
		return corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{s}}
	}
	pending := func(s corev1.PodStatus, reason string) corev1.PodStatus {
		s.Conditions = []corev1.PodCondition{{Type: corev1.PodResizePending, Reason: reason}}
		return s
	}
	wholePod := corev1.PodStatus{AllocatedResources: list("cpu", "5"), Resources: &corev1.ResourceRequirements{Requests: list("cpu", "4")}}
	tests := []struct {
		name, why string
		status    corev1.PodStatus
		pod       *corev1.ResourceRequirements
		want      string
	}{
		{"complete", "", status("2", "2"), nil, "2"},
		{"growing", "the desired requests count", status("1", "1"), nil, "2"},
		{"shrinking", "the requests of the running container count", status("2", "3"), nil, "3"},
		{"allocated", "the allocated resources count", status("3", "2"), nil, "3"},
		{"infeasible", "the kubelet never applies the desired requests", pending(status("1", "1"), corev1.PodReasonInfeasible), nil, "1"},
		{"infeasible without status", "the current requests are unknown", pending(status("", ""), corev1.PodReasonInfeasible), nil, ""},
		{"deferred", "the kubelet can still apply the desired requests", pending(status("1", "1"), corev1.PodReasonDeferred), nil, "2"},
		{"pod status", "it contains the sum of the containers", wholePod, nil, "5"},
		{"pod level", "the largest value counts", corev1.PodStatus{AllocatedResources: list("cpu", "5"), Resources: &corev1.ResourceRequirements{}}, &corev1.ResourceRequirements{Requests: list("cpu", "3")}, "5"},
		{"pod level, growing", "", corev1.PodStatus{Resources: &corev1.ResourceRequirements{Requests: list("cpu", "1")}}, &corev1.ResourceRequirements{Requests: list("cpu", "3")}, "3"},
		{"pod level, infeasible", "", pending(corev1.PodStatus{Resources: &corev1.ResourceRequirements{Requests: list("cpu", "1")}}, corev1.PodReasonInfeasible), &corev1.ResourceRequirements{Requests: list("cpu", "3")}, "1"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			pod := container("a", "cpu", "2")
			pod.Spec.Resources = tt.pod
			pod.Status = tt.status
			assert.Equal(t, tt.want, usedBy(pod)["cpu"], tt.why)
		})
	}
}

func TestPodRequests(t *testing.T) {
	pod := container("web", "cpu", "1")
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: pod.Spec.Containers[0].Name, AllocatedResources: list("cpu", "2")}}
	ofPod, ofSpec := fit.PodRequests(pod), fit.Requests(&pod.Spec)
	assert.Equal(t, "2", ofPod.Cpu().String(), "the container has yet to shrink")
	assert.Equal(t, "1", ofSpec.Cpu().String())
	assert.Equal(t, fit.Requests(nil), fit.PodRequests(nil))
}

// The kubelet includes the overhead of a RuntimeClass in the totals that it reports.
func TestOverheadCountsOnce(t *testing.T) {
	totals := func(cpu string) corev1.PodStatus {
		return corev1.PodStatus{AllocatedResources: list("cpu", cpu), Resources: &corev1.ResourceRequirements{Requests: list("cpu", cpu)}}
	}
	podLevel := &corev1.ResourceRequirements{Requests: list("cpu", "2")}
	for _, tt := range []struct {
		name   string
		pod    *corev1.ResourceRequirements
		status corev1.PodStatus
		want   string
	}{
		{"no totals yet", nil, corev1.PodStatus{}, "1500m"},
		{"running", nil, totals("1500m"), "1500m"},
		{"shrinking", nil, totals("3"), "3"},
		{"growing", nil, totals("100m"), "1500m"},
		{"pod level", podLevel, totals("2500m"), "2500m"},
		{"pod level, only allocated", podLevel, corev1.PodStatus{AllocatedResources: list("cpu", "4")}, "4"},
	} {
		pod := container("sandboxed", "cpu", "1")
		pod.Spec.Overhead, pod.Spec.Resources, pod.Status = list("cpu", "500m"), tt.pod, tt.status
		before := pod.DeepCopy()
		assert.Equal(t, tt.want, usedBy(pod)["cpu"], tt.name)
		assert.Equal(t, before, pod, tt.name)
	}
}

func TestSwapAndPIDLimitsAreNoRequests(t *testing.T) {
	limits := corev1.ResourceRequirements{Limits: list("cpu", "1", "swap", "1Gi", "pids", "100")}
	for name, spec := range map[string]*corev1.PodSpec{
		"container":      {Containers: []corev1.Container{{Resources: limits}}},
		"init container": {InitContainers: []corev1.Container{{Resources: limits}}},
		"pod":            {Resources: &limits},
	} {
		assert.ElementsMatch(t, []corev1.ResourceName{"cpu", "pods"}, slices.Collect(maps.Keys(fit.Requests(spec))), name)
	}
	spec := corev1.PodSpec{Containers: []corev1.Container{{Resources: limits}}}
	n := node("a", nil)
	n.Status.Allocatable = list("cpu", "1", "pods", "1")
	assert.Empty(t, fit.NewMatcher(&spec, fit.Options{}).Evaluate(n, nil).Findings)
}

func TestClaimsCanUseCPU(t *testing.T) {
	const extra = `extraNodeAllocatableResources: [{containerName: c, requests: {cpu: 1}}, {containerName: "", requests: {cpu: 2}}]`
	for status, want := range map[string]string{
		"": "3",
		"containerStatuses: [{name: c, allocatedResources: {cpu: 2}}]":  "4",
		"allocatedResources: {cpu: 3}\nresources: {requests: {cpu: 3}}": "3", // the totals include them
	} {
		pod := container("a", "cpu", "1")
		decodeOrSkip(t, extra+"\n"+status, &pod.Status)
		assert.Equal(t, want, usedBy(pod)["cpu"], status)
	}
}
