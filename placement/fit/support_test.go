package fit_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/placement"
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

// decodeOrSkip skips the test if this version of k8s.io/api lacks a field. The step "newest" of .ci/run has them all.
func decodeOrSkip(t *testing.T, text string, into any) {
	t.Helper()
	err := yaml.UnmarshalStrict([]byte(text), into)
	if err != nil && strings.Contains(err.Error(), "unknown field") {
		t.Skip(err)
	}
	require.NoError(t, err)
}

func TestNewerFeaturesMustBeDeclared(t *testing.T) {
	for text, want := range map[string]string{
		"containers: [{volumeMounts: [{bindMountOptions: [noexec]}]}]":                      "VolumeBindMountOptions",
		"containers: [{volumeMounts: [{bindMountOptions: []}]}]":                            "",
		"volumes: [{}, {projected: {sources: [{}, {podCertificate: {keyType: MLDSA65}}]}}]": "PodCertificateMLDSA",
		"volumes: [{projected: {sources: [{podCertificate: {keyType: ED25519}}]}}]":         "",
		"resources: {limits: {pids: 2048}}":                                                 "PerPodPIDLimit",
		"resources: {limits: {cpu: 1}}":                                                     "",
		"securityContext: {seccompProfile: {type: OCI}}":                                    "SecurityProfileOCI",
		"initContainers: [{securityContext: {seccompProfile: {type: OCI}}}]":                "SecurityProfileOCI",
		"containers: [{securityContext: {seccompProfile: {type: RuntimeDefault}}}]":         "",
		"containers: [{}, {securityContext: {cgroupOptions: {mountMode: ReadOnly}}}]":       "CgroupOptions",
		"containers: [{securityContext: {cgroupOptions: {}}}]":                              "",
		"initContainers: [{hostCgroupNamespace: false}]":                                    "CgroupNamespacesSupport",
		"podNetwork: Isolated": "NetworkIsolatedPods",
		"podNetwork: Default":  "",
	} {
		t.Run(text, func(t *testing.T) {
			var spec corev1.PodSpec
			decodeOrSkip(t, text, &spec)
			matcher, n := fit.NewMatcher(&spec, fit.Options{}), node("a", nil)
			n.Status.NodeInfo.KubeletVersion, n.Status.Allocatable = "v1.36.0", list("cpu", "1", "pods", "1")
			if findings := matcher.Evaluate(n, nil).Findings; want != "" {
				require.Len(t, findings, 1)
				require.Equal(t, placement.NodeFeatureMissing, findings[0].Code)
				n.Status.DeclaredFeatures = []string{want}
			}
			require.Empty(t, matcher.Evaluate(n, nil).Findings)
		})
	}
}
