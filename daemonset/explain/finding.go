package explain

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/holders"
	"github.com/daemonplan/daemonplan/placement"
)

// Finding explains one thing that prevents new pods of the DaemonSet on a node.
type Finding struct {
	Code  placement.Code `json:"code"`
	Field string         `json:"field,omitempty"` // path in the pod template

	Problem string `json:"problem"`       // what the pod requires; the same on all nodes with this problem
	Has     string `json:"has,omitempty"` // what this node has instead; empty if there is nothing to add
	Remedy  string `json:"lift"`          // how to resolve the problem; other findings can remain

	// Toleration resolves the problem if the user adds it to the pod template. It is nil if the problem is no taint.
	Toleration *corev1.Toleration `json:"toleration,omitempty"`

	// Label resolves the problem if the user changes the node. It is nil if a label cannot resolve the problem, or if
	// it must be a number. It is also nil for a label that says what the node is, such as its operating system or role.
	Label *Label `json:"label,omitempty"`
}

// Label describes a node label that resolves a finding. Without Values, every value does.
type Label struct {
	Key    string   `json:"key"`
	Values []string `json:"values,omitempty"` // at most eight of the possible values
	Absent bool     `json:"absent,omitempty"` // the node must not have the label
}

// OfFinding explains a finding about a node and a pod template. If spec or node is nil, the explanation has fewer
// details.
func OfFinding(f placement.Finding, spec *corev1.PodSpec, node *corev1.Node) Finding {
	meaning, _ := OfCode(f.Code)
	explained := Finding{Code: f.Code, Field: f.Field, Problem: clause(meaning.Means), Remedy: meaning.Next}
	if spec == nil {
		spec = &corev1.PodSpec{}
	}
	requirement, found := requirementAt(f.Field, spec)
	switch {
	case f.Taint != (corev1.Taint{}):
		explained.explainTaint(f.Taint)
	case f.Code == placement.NodeNameMismatch && spec.NodeName != "":
		explained.Problem = "spec.nodeName of the pod template is " + spec.NodeName
	case found && f.Code != placement.InvalidNodeAffinity:
		explained.explainRequirement(requirement, node)
		explained.explainTerms(len(termsOf(spec)))
	case f.Contention != nil:
		explained.Problem += ": " + f.Contention.Subject
		explained.Has = holders.Amounts(f.Contention)
		if slices.Contains([]placement.Code{placement.HostPortTaken, placement.VolumeConflict}, f.Code) {
			explained.Has = holders.Users(f.Contention)
		}
	case f.Field == "" && f.Code.Decision() == placement.Suspend: // the detail is a condition of this node
		explained.Has = f.Detail
	case f.Detail != "":
		explained.Problem += ": " + f.Detail
	}
	return explained
}

func (f *Finding) explainTaint(taint corev1.Taint) {
	f.Problem = "taint " + taint.ToString() + " is not tolerated"
	f.Toleration = &corev1.Toleration{Key: taint.Key, Operator: corev1.TolerationOpExists, Effect: taint.Effect}
	f.Remedy = fmt.Sprintf("%s To ignore it, add a toleration to the pod template: key %s, operator Exists, effect %s.",
		taintRemoval(taint.Key), taint.Key, taint.Effect)
}

// taintRemoval says when or how a taint is removed from the node.
func taintRemoval(key string) string {
	switch key {
	case corev1.TaintNodeNotReady:
		return "Kubernetes removes the taint when the node is ready."
	case corev1.TaintNodeUnreachable:
		return "Kubernetes removes the taint when the kubelet reports the status of the node again."
	case corev1.TaintNodeUnschedulable:
		return "To remove the taint, uncordon the node."
	case corev1.TaintNodeMemoryPressure, corev1.TaintNodeDiskPressure, corev1.TaintNodePIDPressure:
		return "Kubernetes removes the taint when the pressure ends."
	case corev1.TaintNodeNetworkUnavailable:
		return "Kubernetes removes the taint when the network of the node is available."
	case corev1.TaintNodeOutOfService:
		return "Remove the taint when the node is back in service."
	}
	if fixedNodeKey.MatchString(key) {
		return "Do not remove this taint, because it describes the platform or role of the node."
	}
	return "To resolve this, remove the taint from the node."
}

// clause returns a sentence as a part of another one.
func clause(sentence string) string {
	if sentence == "" {
		return ""
	}
	return strings.ToLower(sentence[:1]) + strings.TrimSuffix(sentence[1:], ".")
}

// Text returns the problem, what the node has, and the code, in one line.
func (f Finding) Text() string {
	text := f.Problem
	if f.Has != "" {
		text += "; " + f.Has
	}
	return text + " (" + string(f.Code) + ")"
}
