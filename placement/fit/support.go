package fit

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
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

// neededFeatures returns the features that a node must declare in Kubernetes v1.38. None of them has a last version yet.
// The other features of that version concern running pods or resource claims.
func neededFeatures(spec *corev1.PodSpec) []need {
	var needs []need
	require := func(name, field string, needed bool) {
		if needed {
			needs = append(needs, need{name, field})
		}
	}
	containers := slices.Concat(spec.InitContainers, spec.Containers)
	isSet := func(path string) bool {
		return slices.ContainsFunc(containers, func(c corev1.Container) bool { return kube.Field(c, path).IsValid() })
	}
	_, limitsPIDs := cmp.Or(spec.Resources, &corev1.ResourceRequirements{}).Limits["pids"]

	require("RestartAllContainersOnContainerExits", "spec.containers.restartPolicyRules", slices.ContainsFunc(containers, restartsAll))
	require("UserNamespacesHostNetworkSupport", "spec.hostUsers", spec.HostNetwork && spec.HostUsers != nil && !*spec.HostUsers)
	require("VolumeBindMountOptions", "spec.containers.volumeMounts", slices.ContainsFunc(containers, hasBindMountOptions))
	require("PodCertificateMLDSA", "spec.volumes.projected", slices.ContainsFunc(spec.Volumes, hasMLDSAKey))
	require("PerPodPIDLimit", "spec.resources.limits", limitsPIDs)
	require("CgroupOptions", "spec.containers.securityContext.cgroupOptions", isSet(".SecurityContext.CgroupOptions.MountMode"))
	require("CgroupNamespacesSupport", "spec.containers.hostCgroupNamespace", isSet(".HostCgroupNamespace"))
	require("NetworkIsolatedPods", "spec.podNetwork", kube.Field(spec, ".PodNetwork").String() == "Isolated")
	require("SecurityProfileOCI", "spec.securityContext.seccompProfile", hasOCIProfile(*spec) || slices.ContainsFunc(containers, hasOCIProfile))
	return needs
}

func restartsAll(c corev1.Container) bool {
	return slices.ContainsFunc(c.RestartPolicyRules, func(rule corev1.ContainerRestartRule) bool {
		return rule.Action == corev1.ContainerRestartRuleActionRestartAllContainers
	})
}

func hasBindMountOptions(c corev1.Container) bool {
	return slices.ContainsFunc(c.VolumeMounts, func(mount corev1.VolumeMount) bool {
		options := kube.Field(mount, ".BindMountOptions")
		return options.IsValid() && options.Len() > 0
	})
}

func hasMLDSAKey(v corev1.Volume) bool {
	return v.Projected != nil && slices.ContainsFunc(v.Projected.Sources, func(source corev1.VolumeProjection) bool {
		return source.PodCertificate != nil && strings.HasPrefix(source.PodCertificate.KeyType, "MLDSA")
	})
}

// hasOCIProfile is false for a missing field, because the text of an invalid Value is "<invalid Value>".
func hasOCIProfile[T corev1.PodSpec | corev1.Container](of T) bool {
	return kube.Field(of, ".SecurityContext.SeccompProfile.Type").String() == "OCI"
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
