package fit

import (
	"cmp"
	"reflect"
	"slices"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/internal/text"
)

// need is an operating system or a feature, and the field of the template that requires it.
type need struct{ name, field string }

// neededSystems returns the operating systems that the kubelet compares with its own.
func neededSystems(spec *corev1.PodSpec, labels map[string]string) []need {
	var needs []need
	if name, found := labels[corev1.LabelOSStable]; found {
		needs = append(needs, need{name, "metadata.labels"})
	}
	if spec.OS != nil {
		needs = append(needs, need{string(spec.OS.Name), "spec.os"})
	}
	return needs
}

// neededFeatures returns the features that a node must declare in Kubernetes v1.37.2. None of them has a last version yet.
// The other features of that version concern running pods or resource claims.
func neededFeatures(spec *corev1.PodSpec) []need {
	var needs []need
	containers := slices.Concat(spec.InitContainers, spec.Containers)
	if slices.ContainsFunc(containers, restartsAll) {
		needs = append(needs, need{"RestartAllContainersOnContainerExits", "spec.containers.restartPolicyRules"})
	}
	if spec.HostNetwork && spec.HostUsers != nil && !*spec.HostUsers {
		needs = append(needs, need{"UserNamespacesHostNetworkSupport", "spec.hostUsers"})
	}
	if slices.ContainsFunc(containers, hasBindMountOptions) {
		needs = append(needs, need{"VolumeBindMountOptions", "spec.containers.volumeMounts"})
	}
	return needs
}

func restartsAll(c corev1.Container) bool {
	return slices.ContainsFunc(c.RestartPolicyRules, func(rule corev1.ContainerRestartRule) bool {
		return rule.Action == corev1.ContainerRestartRuleActionRestartAllContainers
	})
}

// hasBindMountOptions uses reflection, because k8s.io/api has the field only since v0.37.
func hasBindMountOptions(c corev1.Container) bool {
	return slices.ContainsFunc(c.VolumeMounts, func(mount corev1.VolumeMount) bool {
		options := reflect.ValueOf(mount).FieldByName("BindMountOptions")
		return options.Kind() == reflect.Slice && options.Len() > 0
	})
}

// checkSupport returns a finding for each operating system and feature that the pod needs in vain.
func (m *Matcher) checkSupport(node *corev1.Node) []placement.Finding {
	var findings []placement.Finding
	// The kubelet reports its system in both places, but users can change the label for a moment.
	system := cmp.Or(node.Status.NodeInfo.OperatingSystem, node.Labels[corev1.LabelOSStable])
	for _, n := range m.systems {
		if system != "" && system != n.name {
			detail := n.field + " requires the operating system " + strconv.Quote(text.Limit(n.name)) +
				", but the node has " + strconv.Quote(text.Limit(system))
			findings = append(findings, placement.Finding{Code: placement.OSMismatch, Field: n.field, Detail: detail})
		}
	}
	for _, n := range m.features {
		if slices.Contains(node.Status.DeclaredFeatures, n.name) {
			continue
		}
		f := placement.Finding{Code: placement.NodeFeatureMissing, Field: n.field, Detail: "the node does not declare the feature " + n.name}
		if len(node.Status.DeclaredFeatures) == 0 && node.Status.NodeInfo.KubeletVersion == "" {
			f.Code, f.Detail = placement.FitUnknown, "no kubelet has reported whether the node has the feature "+n.name
		}
		findings = append(findings, f)
	}
	return findings
}
