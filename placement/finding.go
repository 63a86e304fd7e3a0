package placement

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/placement/internal/text"
)

// Result says whether a pod can run on a node, and what prevents it. It shares no memory with the
// inputs.
type Result struct {
	Decision Decision `json:"decision"`

	// Findings contains everything that prevents a new pod from running on the node. It is empty
	// for Run and Undecided. Findings about the node name come first, then node selector, node
	// affinity, taints and the shutdown of the node. After ten findings about one part of the template,
	// a further one counts the rest.
	Findings []Finding `json:"findings,omitempty"`
}

// String returns the decision, followed by the findings in parentheses.
func (r Result) String() string {
	if len(r.Findings) == 0 {
		return r.Decision.String()
	}
	findings := make([]string, len(r.Findings))
	for i, f := range r.Findings {
		findings[i] = f.String()
	}
	return r.Decision.String() + " (" + strings.Join(findings, "; ") + ")"
}

// Finding is one thing that prevents a new pod from running on a node. A [Result] lists the first
// ten findings about a part of the template. If there are more, another finding has their number in
// Detail, and the path of the whole part in Field.
type Finding struct {
	Code Code `json:"code"`

	// Field is the path in the pod template to the part that the node does not meet.
	Field string `json:"field,omitempty"`

	// Taint is a copy of the taint that the pod does not tolerate. It is empty for other codes.
	Taint corev1.Taint `json:"taint,omitzero"`

	// Contention says which pods use the resource, host port or disk. It is nil for other codes.
	Contention *Contention `json:"contention,omitempty"`

	// Detail is a short text for people. It compares the template with the node. Do not parse it.
	Detail string `json:"detail,omitempty"`
}

// String returns the code and the detail.
func (f Finding) String() string {
	if f.Detail == "" {
		return string(f.Code)
	}
	return string(f.Code) + ": " + f.Detail
}

// Code is the machine-readable kind of a [Finding]. New versions can add codes, but never rename
// them.
type Code string

// The codes of package placement.
const (
	// NodeNameMismatch means that spec.nodeName of the template is another node.
	NodeNameMismatch Code = "NodeNameMismatch"

	// NodeSelectorMismatch means that the node does not have a label of spec.nodeSelector with the
	// same value. There is one finding for each label.
	NodeSelectorMismatch Code = "NodeSelectorMismatch"

	// NodeAffinityMismatch means that the node does not match a requirement of the required node
	// affinity. There is one finding for each requirement, and none if the node matches one of the
	// terms.
	NodeAffinityMismatch Code = "NodeAffinityMismatch"

	// InvalidNodeAffinity means that a requirement of the required node affinity is invalid. Its
	// term matches no node.
	InvalidNodeAffinity Code = "InvalidNodeAffinity"

	// UntoleratedNoScheduleTaint means that the node has a NoSchedule taint that the pod does not
	// tolerate.
	UntoleratedNoScheduleTaint Code = "UntoleratedNoScheduleTaint"

	// UntoleratedNoExecuteTaint means that the node has a NoExecute taint that the pod does not
	// tolerate.
	UntoleratedNoExecuteTaint Code = "UntoleratedNoExecuteTaint"

	// NodeShuttingDown means that the node is shutting down. See [IsShuttingDown].
	NodeShuttingDown Code = "NodeShuttingDown"
)

// The codes of package fit.
const (
	// InsufficientResources means that the pod requests more of a resource than is free on the
	// node. There is one finding for each resource, and the number of pods counts as a resource.
	InsufficientResources Code = "InsufficientResources"

	// InvalidRequest means that the API server rejects a request of the template. The quantity is
	// negative, or containers cannot request the resource.
	InvalidRequest Code = "InvalidRequest"

	// HostPortTaken means that another pod on the node uses a host port of the template.
	HostPortTaken Code = "HostPortTaken"

	// NodeLabelPresence means that the node does not have a required label, or has an excluded one.
	// Only the options of package fit require and exclude labels in this way.
	NodeLabelPresence Code = "NodeLabelPresence"

	// OSMismatch means that spec.os or the pod's label kubernetes.io/os names another operating system than
	// that of the node. The scheduler ignores this, and the kubelet rejects the pod.
	OSMismatch Code = "OSMismatch"

	// NodeFeatureMissing means that the pod needs a feature that is not in status.declaredFeatures of
	// the node. There is one finding for each feature.
	NodeFeatureMissing Code = "NodeFeatureMissing"

	// FitUnknown means that the input does not show whether the node has a device or a feature that
	// the pod needs. The pod may fit; see package fit.
	FitUnknown Code = "FitUnknown"

	// VolumeConflict means that another pod on the node uses the same disk, and they cannot share
	// it.
	VolumeConflict Code = "VolumeConflict"

	// VolumeZoneMismatch means that the node cannot reach a persistent volume of the template,
	// because of its zone labels or its node affinity.
	VolumeZoneMismatch Code = "VolumeZoneMismatch"

	// VolumeCountExceeded means that the node cannot attach all volumes of the template. There is
	// one finding for each kind of volume.
	VolumeCountExceeded Code = "VolumeCountExceeded"

	// NodeMemoryPressure means that the node has little memory. The kubelet would evict a
	// best-effort pod first. Daemon pods tolerate this by default; see package fit.
	NodeMemoryPressure Code = "NodeMemoryPressure"

	// NodeDiskPressure means that the node has little disk space.
	NodeDiskPressure Code = "NodeDiskPressure"

	// NodePIDPressure means that the node has few process IDs.
	NodePIDPressure Code = "NodePIDPressure"

	// NodeNotReady means that the Ready condition of the node is not True. Only an option of
	// package fit checks it.
	NodeNotReady Code = "NodeNotReady"

	// NodeNetworkUnavailable means that the pod needs the pod network, and the node has none. Only
	// an option of package fit checks it.
	NodeNetworkUnavailable Code = "NodeNetworkUnavailable"
)

// Decision returns the decision that follows from a finding with this code alone, as in Kubernetes
// v1.12. Of several findings the strictest one decides: Exclude, then Keep, then Suspend. An
// unknown code gives Exclude.
func (c Code) Decision() Decision {
	switch c {
	case NodeShuttingDown, InsufficientResources, InvalidRequest, VolumeConflict, VolumeZoneMismatch, VolumeCountExceeded,
		NodeMemoryPressure, NodeDiskPressure, NodePIDPressure, NodeNotReady, NodeNetworkUnavailable,
		OSMismatch, NodeFeatureMissing, FitUnknown:
		return Suspend
	case UntoleratedNoScheduleTaint:
		return Keep
	}
	return Exclude
}

// limitedFindings contains the first ten findings, and counts the others. A user can create a template
// with thousands of requirements, and a plan has findings for every node.
type limitedFindings struct {
	list []Finding
	more int
}

// add adds the finding that describe returns, or counts it.
func (l *limitedFindings) add(describe func() Finding) {
	if len(l.list) < text.MaxFindings {
		l.list = append(l.list, describe())
	} else {
		l.more++
	}
}

// withNumber returns the list. If there are more findings, one more contains their number.
func (l *limitedFindings) withNumber(field string) []Finding {
	if l.more > 0 {
		return append(l.list, Finding{Code: l.list[0].Code, Field: field, Detail: text.More(l.more)})
	}
	return l.list
}
