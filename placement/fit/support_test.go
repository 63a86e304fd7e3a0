package fit_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/placement/fit"
)

func TestOperatingSystem(t *testing.T) {
	windows := corev1.PodSpec{OS: &corev1.PodOS{Name: corev1.Windows}}
	system := func(status, label string) func(*corev1.Node) {
		return func(n *corev1.Node) {
			n.Status.NodeInfo.OperatingSystem, n.Labels[corev1.LabelOSStable] = status, label
		}
	}
	mismatch := []string{`OSMismatch: spec.os requires the operating system "windows", but the node has "linux"`}
	evaluateAll(t, suspendedByFindings([]evaluation{
		{name: "same", why: "the systems are equal", spec: windows, node: system("windows", "windows")},
		{name: "none", why: "a pod without a system runs on all", node: system("windows", "windows")},
		{name: "label", why: "a trimmed node has only the label", spec: windows, node: system("", "linux"), findings: mismatch},
		{name: "wrong label", why: "the kubelet ignores the label", spec: windows, node: system("linux", "windows"), findings: mismatch},
		{name: "unknown", why: "a node template can lack both", spec: windows},
		{
			name: "label of the pod", why: "the kubelet compares it too", node: system("linux", "linux"),
			opts:     fit.Options{PodLabels: set{corev1.LabelOSStable: "windows"}},
			findings: []string{`OSMismatch: metadata.labels requires the operating system "windows", but the node has "linux"`},
		},
	}))
}

// The module examples/upstream tests bindMountOptions, because the field is newer than the lowest k8s.io/api.
func TestDeclaredFeatures(t *testing.T) {
	const restart, users = "RestartAllContainersOnContainerExits", "UserNamespacesHostNetworkSupport"
	rule := func(action corev1.ContainerRestartRuleAction) []corev1.Container {
		return []corev1.Container{{RestartPolicyRules: []corev1.ContainerRestartRule{{Action: action}}}}
	}
	declares := func(version string, features ...string) func(*corev1.Node) {
		return func(n *corev1.Node) { n.Status.NodeInfo.KubeletVersion, n.Status.DeclaredFeatures = version, features }
	}
	const missing = "NodeFeatureMissing: the node does not declare the feature "
	restarts := corev1.PodSpec{Containers: rule("RestartAllContainers")}
	both := corev1.PodSpec{InitContainers: restarts.Containers, HostNetwork: true, HostUsers: ptr.To(false), PriorityClassName: "system-node-critical"}
	evaluateAll(t, suspendedByFindings([]evaluation{
		{name: "declared", why: "the node has both", spec: both, node: declares("v1.37.2", restart, users)},
		{name: "one of two", why: "the list shows the answer", spec: both, node: declares("", restart), findings: []string{missing + users}},
		{name: "old kubelet", why: "it declares nothing", spec: both, node: declares("v1.35.0"), findings: []string{missing + restart, missing + users}},
		{name: "no need", why: "only some values need a feature", spec: corev1.PodSpec{Containers: rule("Restart"), HostUsers: ptr.To(false)}, node: declares("v1.35.0")},
		{
			name: "no kubelet", why: "a node template does not show its features", spec: restarts,
			findings: []string{"FitUnknown: no kubelet has reported whether the node has the feature " + restart},
		},
	}))
}
