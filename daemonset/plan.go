package daemonset

import (
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// Plan lists the changes of one sync and their reasons. Callers apply the changes in the order of the
// fields Claims to Events. Equal snapshots give equal plans, byte for byte as text and as JSON. A plan
// shares no memory with its snapshot.
//
// With a rollout policy, callers must apply all of these fields. Without Pulls, Requests or Updates, an update that uses them
// stays in the phase Updating for ever. Without Revisions, there is no record and no stable revision, so nothing is rolled back.
type Plan struct {
	DaemonSetRef Ref                     `json:"for"`
	Owner        metav1.GroupVersionKind `json:"owner,omitzero"`     // Options.Owner
	Revision     Revision                `json:"revision,omitzero"`  // the current revision; zero if the DaemonSet is skipped
	Template     *corev1.PodTemplateSpec `json:"template,omitempty"` // of new pods, without their node, like CreatePodTemplate of Kubernetes; see Pod
	// EqualHashes are the hashes of other revisions with the current template, which another Kubernetes version wrote.
	// Their pods count as updated.
	EqualHashes []string `json:"equalHashes,omitempty"`

	Claims    []Claim                 `json:"claims,omitempty"`   // pods by name, then revisions by name
	Relabels  []Relabel               `json:"relabels,omitempty"` // by pod name
	Revisions []RevisionChange        `json:"revisions,omitempty"`
	Creates   []PodCreate             `json:"creates,omitempty"` // the most urgent first, then by rank and name of the node
	Pulls     []PodPull               `json:"pulls,omitempty"`   // only with a rollout.Method, as the next two
	Requests  []GateRequest           `json:"requests,omitempty"`
	Updates   []PodUpdate             `json:"updates,omitempty"`
	Deletes   []PodDelete             `json:"deletes,omitempty"`  // in the order of Creates, and then pull pods
	Failures  []backoff.Key           `json:"failures,omitempty"` // failed pods that Deletes contains; each advances the backoff of its node
	Rollback  *Rollback               `json:"rollback,omitempty"` // only if Options.Policy requests it
	Status    *appsv1.DaemonSetStatus `json:"status,omitempty"`   // nil if the status is up to date
	Events    []Event                 `json:"events,omitempty"`

	Suspended    []Suspension `json:"suspended,omitempty"`    // by node name, for the next Snapshot
	SurgeBlocked []string     `json:"surgeBlocked,omitempty"` // nodes that update when other pods leave them; see Options.Surge

	// Rollout is nil if no rollout policy applies, or if the plan has a Reason.
	Rollout *Rollout `json:"rollout,omitempty"`

	Nodes    []NodeReport `json:"nodes,omitempty"`    // all nodes, by name; nil for plans of a Planner
	Warnings []Warning    `json:"warnings,omitempty"` // irregular input that Kubernetes ignores silently
	Deferred Deferred     `json:"deferred,omitzero"`  // changes beyond Options.Burst, for later plans
	Reason   Reason       `json:"reason,omitempty"`   // why the plan creates and deletes no pods at all; empty otherwise
	// NextChange is the time at which callers must plan again if no event comes first. Zero means never.
	// Callers that publish Rollout also plan at Rollout.Recheck, or it can miss nodes that need help.
	NextChange time.Time `json:"next,omitzero"`
}

// Empty reports whether there is nothing to apply. Callers must still plan again at NextChange.
func (p Plan) Empty() bool {
	return len(p.Claims) == 0 && len(p.Revisions) == 0 && len(p.Relabels) == 0 &&
		len(p.Creates) == 0 && len(p.Deletes) == 0 && len(p.Failures) == 0 && len(p.Pulls)+len(p.Requests)+len(p.Updates) == 0 &&
		p.Rollback == nil && p.Status == nil && len(p.Events) == 0
}

// Node returns the report on a node. It returns false if there is none, as in the plans of a Planner.
func (p Plan) Node(name string) (NodeReport, bool) {
	i, ok := slices.BinarySearchFunc(p.Nodes, name, func(r NodeReport, name string) int {
		return strings.Compare(r.Name, name)
	})
	if !ok {
		return NodeReport{}, false
	}
	return p.Nodes[i], true
}

// LostNodes returns the names of the nodes that lose the daemon: their pods are deleted, and they are not eligible for another.
// It includes deferred deletes, but not nodes that are only down. It reads Plan.Nodes, so it returns nil for the plans of a Planner.
func (p Plan) LostNodes() []string {
	var names []string
	for i := range p.Nodes {
		if n := &p.Nodes[i]; n.losesPod() && slices.ContainsFunc(n.Placement.Findings, outlastsOutage) {
			names = append(names, n.Name)
		}
	}
	return names
}

func (n *NodeReport) losesPod() bool {
	if n.Reason == BurstExceeded {
		return !n.Placement.Decision.ShouldContinueRunning()
	}
	return !n.Placement.Decision.ShouldRun() && removesLastPod(n.Reason)
}

// removesLastPod reports whether a delete for this reason leaves an ineligible node without a pod.
func removesLastPod(reason Reason) bool {
	return slices.Contains([]Reason{NodeUnsuitable, LeftIneligibleNode, Outdated, OutdatedUnavailable}, reason)
}

func outlastsOutage(f placement.Finding) bool {
	return f.Taint.Key != corev1.TaintNodeNotReady && f.Taint.Key != corev1.TaintNodeUnreachable
}

// Ref identifies an object. The UID prevents a write to a recreated object of the same name.
type Ref struct {
	Namespace string    `json:"namespace,omitempty"`
	Name      string    `json:"name"`
	UID       types.UID `json:"uid,omitempty"`
}

// Revision is the current revision of the template.
type Revision struct {
	Name   string `json:"name"`   // of the ControllerRevision
	Hash   string `json:"hash"`   // its controller-revision-hash label, and that of its pods; like ComputeHash of Kubernetes for a new revision
	Number int64  `json:"number"` // after this plan
}

// PodCreate is a pod to create. Plan.Pod returns the object.
type PodCreate struct {
	Node   string `json:"node"`
	Reason Reason `json:"reason"`
	Bind   bool   `json:"bind,omitempty"` // with Options.Scheduling: set spec.nodeName instead of an affinity
	// Template replaces Plan.Template for this pod, and shares memory with it. It is nil without
	// Options.CustomizePod, unless the reason is StablePod.
	Template *corev1.PodTemplateSpec `json:"template,omitempty"`
	// Stable is the template for Plan.WithoutUpdate. It is nil unless the policy keeps the stable template. It is also nil
	// on a node that a gate has prepared.
	Stable *corev1.PodTemplateSpec `json:"stable,omitempty"`
}

// PodDelete is a pod to delete, if its UID still matches.
type PodDelete struct {
	Node   string `json:"node"`
	Pod    Ref    `json:"pod"`
	Reason Reason `json:"reason"`
}

// NodeReport explains what a plan does on one node.
type NodeReport struct {
	Name      string           `json:"name"`
	Placement placement.Result `json:"verdict"`
	Pods      []PodReport      `json:"pods,omitempty"`     // only the first pod counts in the status
	Reason    Reason           `json:"reason,omitempty"`   // of the change, or why the node waits
	Until     time.Time        `json:"until,omitzero"`     // when the wait ends by itself; zero means that only a change in the cluster ends it
	Exempt    bool             `json:"exempt,omitempty"`   // Options.Policy leaves the node out of the update; see rollout.Terms
	Method    *NodeMethod      `json:"method,omitempty"`   // nil without a rollout.Method or an outdated pod
	Analysis  rollout.Phase    `json:"analysis,omitempty"` // AwaitingAnalysis, AnalysisFailed or empty
}

// PodReport contains what a plan reads of one pod.
type PodReport struct {
	Ref     Ref            `json:"ref"`
	Updated bool           `json:"updated"` // the pod has the current revision or template generation, like IsPodUpdated of Kubernetes
	Health  rollout.Health `json:"health"`
	State   PodState       `json:"state"`
}

// PodState is the state of a pod in its lifecycle.
type PodState string

// The pod states.
const (
	Live        PodState = "Live"        // pending, running or unknown
	Failed      PodState = "Failed"      // all containers ended, at least one with an error
	Succeeded   PodState = "Succeeded"   // all containers ended without an error
	Terminating PodState = "Terminating" // the pod has a deletion timestamp
)

// Kind is the kind of an object in a Claim or Warning.
type Kind string

// The kinds.
const (
	PodKind       Kind = "Pod"
	RevisionKind  Kind = "ControllerRevision"
	DaemonSetKind Kind = "DaemonSet"
)

// Claim changes the owner of an object. Adopting sets the controller reference, and releasing removes
// it. The same plan already counts an adopted pod as a pod of the DaemonSet.
type Claim struct {
	Kind   Kind   `json:"kind"`
	Ref    Ref    `json:"ref"`
	Adopt  bool   `json:"adopt"` // false releases
	Reason Reason `json:"reason"`
}

// RevisionOp is the operation on a revision.
type RevisionOp string

// The operations on a revision.
const (
	CreateRevision RevisionOp = "create"
	UpdateRevision RevisionOp = "update"
	DeleteRevision RevisionOp = "delete"
)

// RevisionChange creates, updates or deletes a revision. Revision is the new object. For a delete, it is
// the old object without its data.
type RevisionChange struct {
	Op       RevisionOp                 `json:"op"`
	Revision *appsv1.ControllerRevision `json:"revision"`
	Reasons  []Reason                   `json:"reasons"` // several if one update has several causes
}

// Rollback returns the DaemonSet to the template of the stable revision, as kubectl rollout undo does.
type Rollback struct {
	Revision *appsv1.ControllerRevision `json:"revision"` // the stable revision
	Event    Event                      `json:"event"`    // to publish after the write
}

// Relabel gives a pod the hash of the kept revision, before its duplicates are deleted. With Objects.StoredTemplate, a pod
// of an equal revision also gets the hash if kube-controller-manager would replace it otherwise.
type Relabel struct {
	Pod  Ref    `json:"pod"`
	Hash string `json:"hash"` // the new value of the controller-revision-hash label
}

// The reasons of events, as in Kubernetes v1.37.2.
const (
	EventSelectingAll       = "SelectingAll"
	EventFailedDaemonPod    = "FailedDaemonPod"
	EventSucceededDaemonPod = "SucceededDaemonPod"
	EventFailedPlacement    = "FailedPlacement" // as in Kubernetes v1.12
	EventInvalidPolicy      = "InvalidPolicy"   // not in Kubernetes; see Options.Policy
	EventRolledBack         = "RolledBack"      // not in Kubernetes; see Plan.Rollback

	EventUnknownTemplateFields = "UnknownTemplateFields" // not in Kubernetes; see Objects.StoredTemplate
)

// Event is a Kubernetes event about the DaemonSet.
type Event struct {
	Type   string `json:"type"` // corev1.EventTypeNormal or corev1.EventTypeWarning
	Reason string `json:"reason"`
	Note   string `json:"note"`
}

// Warning describes irregular input that Kubernetes ignores silently.
type Warning struct {
	Kind   Kind   `json:"kind"`
	Ref    Ref    `json:"ref"`
	Reason Reason `json:"reason"`
	Detail string `json:"detail,omitempty"`
}

// Deferred counts the changes beyond Options.Burst.
type Deferred struct {
	Creates int `json:"creates,omitempty"`
	Deletes int `json:"deletes,omitempty"`
}
