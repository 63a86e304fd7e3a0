package explain

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// maxValues limits the values in a sentence and in a Label, because a requirement can accept thousands.
const maxValues = 8

var (
	// fixedNodeKey matches the keys with which Kubernetes and clouds say what a node is, such as its system or place.
	fixedNodeKey = regexp.MustCompile(`^(topology|failure-domain\.beta)\.kubernetes\.io/|^virtual-kubelet\.io/|amazonaws\.com/compute-type$|` +
		`(^|\.)kubernetes\.io/(os|arch|hostname|windows-build|instance-type|control-?plane|master)$`)
	// roleKey matches the keys that say what a node is for, or is. Users set them too.
	roleKey = regexp.MustCompile(`^node-role\.kubernetes\.io/|(^|/)(os|arch|role|control-?plane|master)$`)
	// programKey matches the keys with which clouds and programs describe a node.
	programKey = regexp.MustCompile(`^[^/]*(feature\.node\.kubernetes\.io|(nvidia|google|amazonaws|azure)\.com|karpenter\.[^/]+)/`)
	// pauseValue matches the values with which operators keep their pods off a node while they work on it.
	pauseValue = regexp.MustCompile(`(?i)pause|upgrad|draining`)
)

// explainRequirement explains a requirement of the node selector or node affinity that the node does not meet.
func (f *Finding) explainRequirement(r corev1.NodeSelectorRequirement, node *corev1.Node, prefixes *labelPrefixes) {
	if strings.Contains(f.Field, ".matchFields[") {
		f.explainNameRequirement(r, node)
		return
	}
	label, values, condition := "the node label "+r.Key, alternatives(r.Values), "to exist"
	f.Label = &Label{Key: r.Key}
	switch r.Operator {
	case corev1.NodeSelectorOpIn:
		condition = "to be " + values
		f.Label.Values = slices.Clone(r.Values[:min(len(r.Values), maxValues)])
		f.Remedy = "set " + label + " to " + values
	case corev1.NodeSelectorOpNotIn:
		condition = "not to be " + values
		f.Label.Absent = true
		f.Remedy = "remove " + label + " or set it to a value other than " + values
	case corev1.NodeSelectorOpExists:
		f.Remedy = "add " + label
	case corev1.NodeSelectorOpDoesNotExist:
		condition = "not to exist"
		f.Label.Absent = true
		f.Remedy = "remove " + label
	case corev1.NodeSelectorOpGt, corev1.NodeSelectorOpLt:
		bound := "greater than " + values
		if r.Operator == corev1.NodeSelectorOpLt {
			bound = "less than " + values
		}
		condition, f.Label = "to be "+bound, nil
		f.Remedy = "set " + label + " to an integer " + bound
	}
	source := "node affinity"
	if f.Code == placement.NodeSelectorMismatch {
		source = "node selector"
	}
	f.Problem = fmt.Sprintf("the %s requires %s %s", source, label, condition)
	f.Has = labelText(r.Key, node)
	f.adviseLabel(r, cmp.Or(node, &corev1.Node{}), source, prefixes)
}

// adviseLabel turns the change of a label in Remedy into advice. Only the owner of a label may change it.
func (f *Finding) adviseLabel(r corev1.NodeSelectorRequirement, node *corev1.Node, source string, prefixes *labelPrefixes) {
	value, exists := node.Labels[r.Key]
	otherWay := " If the pod must run here, change the " + source + " in the pod template."
	switch {
	case strings.HasPrefix(r.Key, "topology.kubernetes.io/") && prefixes.isUnused(r.Key):
		f.Label, f.Remedy = nil, "No node has a label with this prefix. In a cloud, install or repair the cloud controller manager. "+
			"Elsewhere, label each node with its true location."+otherWay
	case fixedNodeKey.MatchString(r.Key), r.Key == "type" && slices.Contains(r.Values, "virtual-kubelet"):
		f.Label, f.Remedy = nil, "Do not change this label, because it describes the platform, role or location of the node."+otherWay
	case pauseValue.MatchString(value):
		f.Remedy = "An operator has probably paused the node with this label. Check that operator, because a change by hand overrides its pause."
	case programKey.MatchString(r.Key):
		f.Remedy = programAdvice(r.Key, f.Remedy, node, prefixes) + otherWay
	case exists || roleKey.MatchString(r.Key):
		f.Remedy = "Find out who owns this label, because an operator or other workloads can depend on it. If it is your own, " + f.Remedy + "."
	default:
		f.Remedy = "If an operator sets this label, check that operator. If it is your own, " + f.Remedy + "."
	}
}

// programAdvice is for a label that programs usually set. Only labels with the same prefix show that such a program is installed.
func programAdvice(key, change string, node *corev1.Node, prefixes *labelPrefixes) string {
	switch {
	case prefixes.isUnused(key):
		return "No node has a label with this prefix, so the program that sets such labels is probably missing or does not work. " +
			"Install or repair it, or " + change + " by hand."
	case prefixes == nil && !hasPrefixOf(key, node):
		return "A program usually sets this label. If it is installed, check it. Otherwise install it, or " + change + " by hand."
	}
	return "A program probably owns this label, so check that program instead of changing it."
}

// labelPrefixes knows which prefixes the labels of all nodes have. Nil means that the nodes are unknown.
type labelPrefixes struct {
	nodes  []*corev1.Node
	unused map[string]bool // by label; the results of isUnused
}

// isUnused reports whether it is known that no node has a label with the prefix of this key.
func (l *labelPrefixes) isUnused(key string) bool {
	if l == nil {
		return false
	}
	if _, ok := l.unused[key]; !ok {
		l.unused[key] = !slices.ContainsFunc(l.nodes, func(node *corev1.Node) bool { return node != nil && hasPrefixOf(key, node) })
	}
	return l.unused[key]
}

func hasPrefixOf(key string, node *corev1.Node) bool {
	prefix := key[:strings.Index(key, "/")+1]
	return slices.ContainsFunc(slices.Sorted(maps.Keys(node.Labels)), func(other string) bool { return strings.HasPrefix(other, prefix) })
}

// explainNameRequirement explains a match field, which can only be the node name.
func (f *Finding) explainNameRequirement(r corev1.NodeSelectorRequirement, node *corev1.Node) {
	condition := "to be "
	if r.Operator == corev1.NodeSelectorOpNotIn {
		condition = "not to be "
	}
	f.Problem = "the node affinity requires the node name " + condition + alternatives(r.Values)
	f.Remedy = "To resolve this, change the node affinity in the pod template."
	if node != nil {
		f.Has = "the node name is " + node.Name
	}
}

// explainTerms adds that the node must match only one term of the node affinity.
func (f *Finding) explainTerms(terms int) {
	if f.Code == placement.NodeAffinityMismatch && terms > 1 {
		f.Remedy += fmt.Sprintf(" The node must match only one of the %d terms.", terms)
	}
}

// labelText returns the value of a node label as text. If the node is nil, the text is empty.
func labelText(key string, node *corev1.Node) string {
	if node == nil {
		return ""
	}
	value, ok := node.Labels[key]
	if !ok {
		return "the node does not have this label"
	}
	return "the node has " + alternatives([]string{value})
}

// alternatives lists the first values, such as "a", "a or b" or "a, b or c".
func alternatives(values []string) string {
	shown := slices.Clone(values[:min(len(values), maxValues)])
	for i, value := range shown {
		if value == "" {
			shown[i] = `""`
		}
	}
	if more := len(values) - len(shown); more > 0 {
		shown = append(shown, fmt.Sprintf("%d more", more))
	}
	if len(shown) < 2 {
		return strings.Join(shown, "")
	}
	last := len(shown) - 1
	return strings.Join(shown[:last], ", ") + " or " + shown[last]
}

// requirementAt returns the requirement at the path of a finding. It returns false if there is none, for example
// because the path is that of a whole term or was cut.
func requirementAt(field string, spec *corev1.PodSpec) (r corev1.NodeSelectorRequirement, ok bool) {
	if key, found := strings.CutPrefix(field, "spec.nodeSelector["); found {
		key = strings.TrimSuffix(key, "]")
		value, ok := spec.NodeSelector[key]
		return corev1.NodeSelectorRequirement{Key: key, Operator: corev1.NodeSelectorOpIn, Values: []string{value}}, ok
	}
	var term, index uint
	_, path, _ := strings.Cut(field, ".nodeSelectorTerms")
	isExpression, _ := fmt.Sscanf(path, "[%d].matchExpressions[%d]", &term, &index)
	isField, _ := fmt.Sscanf(path, "[%d].matchFields[%d]", &term, &index)
	terms := kube.RequiredTerms(spec)
	if max(isExpression, isField) < 2 || term >= uint(len(terms)) {
		return r, false
	}
	requirements := terms[term].MatchExpressions
	if isField == 2 {
		requirements = terms[term].MatchFields
	}
	if index >= uint(len(requirements)) {
		return r, false
	}
	return requirements[index], true
}
