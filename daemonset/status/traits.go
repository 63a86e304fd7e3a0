package status

import (
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// traitKind says what a trait describes. Earlier kinds take precedence.
type traitKind int

const (
	osTrait traitKind = iota
	archTrait
	taintTrait
	groupTrait // a pool, a zone or a version, which a few failing nodes can share by chance
)

// trait is a property in which nodes can differ.
type trait struct {
	kind    traitKind
	prefix  string                    // of the value, in a sentence
	valueOn func(*corev1.Node) string // empty if the node has none
}

var (
	poolLabel = regexp.MustCompile(`(?i)(pool|group|(instance|compute)-type)(-name)?$|^topology.kubernetes.io/zone$`)
	// stateTaint matches the taints that come and go. They are often a result of the fault, and not its cause.
	stateTaint = regexp.MustCompile(`(?i)^node\.kubernetes\.io/|autoscaler$|(\b|not|un)read(y|iness)|startup|uninitialized|unregistered|` +
		`disrupt|shutdown|reboot|terminat|drain|evict|maintenance|upgrad`)
)

// traitsOf returns the traits to compare. The keys of labels and taints come from a sample of the nodes.
func traitsOf(nodes []*corev1.Node) []trait {
	const samples = 16
	labels, taints := map[string]string{}, map[string]bool{}
	for sample := range slices.Chunk(nodes, (len(nodes)+samples-1)/samples) {
		maps.Copy(labels, sample[0].Labels)
		for _, t := range sample[0].Spec.Taints {
			if isLasting(t) {
				taints[t.Key] = true
			}
		}
	}
	traits := []trait{
		{osTrait, corev1.LabelOSStable + "=", func(n *corev1.Node) string {
			return orLabel(n.Status.NodeInfo.OperatingSystem, n, corev1.LabelOSStable)
		}},
		{archTrait, corev1.LabelArchStable + "=", func(n *corev1.Node) string { return orLabel(n.Status.NodeInfo.Architecture, n, corev1.LabelArchStable) }},
	}
	for _, key := range slices.Sorted(maps.Keys(taints)) {
		traits = append(traits, trait{taintTrait, "the taint ", func(n *corev1.Node) string { return taintText(n, key) }})
	}
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		if poolLabel.MatchString(key) && !strings.HasPrefix(key, "beta.") { // Kubernetes sets such labels twice
			traits = append(traits, trait{groupTrait, key + "=", func(n *corev1.Node) string { return n.Labels[key] }})
		}
	}
	return append(traits,
		trait{groupTrait, "", lacksTaints},
		trait{groupTrait, "the kernel ", func(n *corev1.Node) string { return n.Status.NodeInfo.KernelVersion }},
		trait{groupTrait, "the runtime ", func(n *corev1.Node) string { return n.Status.NodeInfo.ContainerRuntimeVersion }},
		trait{groupTrait, "the kubelet ", func(n *corev1.Node) string { return n.Status.NodeInfo.KubeletVersion }})
}

func isLasting(t corev1.Taint) bool {
	return t.Effect != corev1.TaintEffectPreferNoSchedule && !stateTaint.MatchString(t.Key)
}

// orLabel reads the label only if it is needed, because that takes time.
func orLabel(value string, node *corev1.Node, key string) string {
	if value == "" {
		return node.Labels[key]
	}
	return value
}

func taintText(node *corev1.Node, key string) string {
	if i := slices.IndexFunc(node.Spec.Taints, func(t corev1.Taint) bool { return t.Key == key }); i >= 0 {
		return node.Spec.Taints[i].ToString()
	}
	return ""
}

func lacksTaints(node *corev1.Node) string {
	if slices.ContainsFunc(node.Spec.Taints, isLasting) {
		return ""
	}
	return "no taints"
}
