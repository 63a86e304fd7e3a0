package explain

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/internal/holders"
	"github.com/daemonplan/daemonplan/internal/kube"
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
	// it must be a number. It is also nil for a label of Kubernetes or a cloud that says what the node is, such as its
	// operating system. Remedy says whether a program may own the label or the taint.
	Label *Label `json:"label,omitempty"`
}

// Label describes a node label that resolves a finding. Without Values, every value does.
type Label struct {
	Key    string   `json:"key"`
	Values []string `json:"values,omitempty"` // at most eight of the possible values
	Absent bool     `json:"absent,omitempty"` // the node must not have the label
}

// OfFinding explains a finding about a node and a pod template. If spec or node is nil, the explanation has fewer
// details. [Nodes] gives more exact advice about labels, because it knows those of the other nodes.
func OfFinding(f placement.Finding, spec *corev1.PodSpec, node *corev1.Node) Finding {
	return ofFinding(f, spec, node, nil)
}

func ofFinding(f placement.Finding, spec *corev1.PodSpec, node *corev1.Node, prefixes *labelPrefixes) Finding {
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
		explained.explainRequirement(requirement, node, prefixes)
		explained.explainTerms(len(kube.RequiredTerms(spec)))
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
	explained.Remedy = cmp.Or(whyNoPod(node, f.Taint), explained.Remedy)
	return explained
}

// whyNoPod returns why the node is better left without a pod; usually nothing. Without the node, the taint can show that.
func whyNoPod(node *corev1.Node, taint corev1.Taint) string {
	node = cmp.Or(node, &corev1.Node{Spec: corev1.NodeSpec{Taints: []corev1.Taint{taint}}})
	switch {
	case inspect.RemovalSign(node) != "":
		return inspect.RemovalAdvice
	case inspect.VirtualSign(node) != "":
		return "Leave this as it is, because the node is virtual, and runs no daemons."
	}
	return ""
}

func (f *Finding) explainTaint(taint corev1.Taint) {
	f.Problem = "taint " + taint.ToString() + " is not tolerated"
	f.Toleration = &corev1.Toleration{Key: taint.Key, Operator: corev1.TolerationOpExists, Effect: taint.Effect}
	owner, tolerate := taintOwner(taint.Key)
	if f.Remedy = owner; tolerate != "" {
		f.Remedy += fmt.Sprintf(" %s, which replaces all pods: {key: %s, operator: Exists, effect: %s}", tolerate, taint.Key, taint.Effect)
	}
}

// startTaint matches the taints that keep pods off a node until a program, such as a network or storage plugin, has prepared it.
var startTaint = regexp.MustCompile(`(?i)(not|un)[-_]?(ready|initiali[sz]ed|registered)|readiness|start-?up|bootstrap|cluster-autoscaler\.kubernetes\.io/`)

// taintOwner says who removes a taint, and offers a toleration. The second result is empty if a toleration is never right.
func taintOwner(key string) (owner, tolerate string) {
	const meanwhile = "To run before that, add a toleration"
	switch key {
	case corev1.TaintNodeNotReady:
		return "Kubernetes removes the taint when the node is ready.", meanwhile
	case corev1.TaintNodeUnreachable:
		return "Kubernetes removes the taint when the kubelet reports the status of the node again. Until then, no pod can start there.", ""
	case corev1.TaintNodeUnschedulable:
		return "Someone has cordoned the node. The taint goes when they end their maintenance.", meanwhile
	case corev1.TaintNodeMemoryPressure, corev1.TaintNodeDiskPressure, corev1.TaintNodePIDPressure:
		return "Kubernetes removes the taint when the pressure ends.", meanwhile
	case corev1.TaintNodeNetworkUnavailable:
		return "Kubernetes removes the taint when the network of the node is available.", meanwhile
	case corev1.TaintNodeOutOfService, "node.cloudprovider.kubernetes.io/shutdown":
		return "The node is marked as shut down, so no pod can run there. Whoever has set the taint removes it when the node is back in service.", ""
	case "node.cloudprovider.kubernetes.io/uninitialized":
		return "The cloud controller manager removes the taint when it has initialized the node. " + checkProgram, meanwhile
	}
	switch {
	case startTaint.MatchString(key):
		return "A program probably removes the taint when it has prepared the node. " + checkProgram, meanwhile
	case fixedNodeKey.MatchString(key), roleKey.MatchString(key):
		return "Do not remove this taint of a platform or role.", "If the pod works on such nodes, add a toleration"
	}
	return "Removing the taint admits other pods, so ask its owner.", "Or add a toleration for all such nodes"
}

const checkProgram = "If it stays, check that program; a removal by hand skips its work."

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
