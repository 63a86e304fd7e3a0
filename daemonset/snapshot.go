package daemonset

import (
	"encoding/json"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/expectations"
)

// Snapshot is the input of a plan. A bug report needs its JSON form and the Options.
type Snapshot struct {
	Objects Objects `json:"objects"`
	// Pending are writes that Objects may not show yet. Until they are satisfied, the plan
	// creates and deletes no pods.
	Pending expectations.Pending `json:"pending,omitzero"`
	// Backoff contains the delays after earlier Plan.Failures. backoff.Store.View returns them.
	Backoff backoff.Entries `json:"backoff,omitempty"`
	// Suspended is Plan.Suspended of the previous plan. If it is nil, users get the events again.
	Suspended []Suspension `json:"suspended,omitempty"`
	// Now is the time of the plan. If it is zero, Compute returns an error.
	Now time.Time `json:"now"`
}

// Objects are the Kubernetes objects of a snapshot, in any order. The library only reads them, so they
// can come from a shared cache.
type Objects struct {
	// DaemonSet may have no UID if it is new and controls no pods or revisions. To plan a change, pass the result of
	// diff.Apply. It also changes what the API server changes, such as the annotation with the template generation.
	// Otherwise existing pods can count as updated.
	DaemonSet *appsv1.DaemonSet `json:"daemonSet"`
	Nodes     []*corev1.Node    `json:"nodes,omitempty"`
	// Pods must contain all pods that the DaemonSet owns, its pull pods, and the orphans in its namespace that its
	// selector matches. Other pods count as if they were in OtherPods; a pod in both lists counts once.
	// The selector does not match pull pods, and their controller is the outdated pod. List them by PullLabel, with the UID of
	// the DaemonSet as its value. Without them, an update with prePull or inPlace never continues.
	Pods []*corev1.Pod `json:"pods,omitempty"`
	// Revisions must contain all revisions that the DaemonSet owns, and the matching orphans in its
	// namespace. Revisions of other owners show which names are taken.
	Revisions []*appsv1.ControllerRevision `json:"controllerRevisions,omitempty"`
	// OtherPods are the pods of other owners in all namespaces. Only plans with Options.Scheduling or
	// Options.Surge read them, and only if Options.Occupancy is nil. A plan cannot tell an empty node from
	// missing pods: with Options.Scheduling, it then binds pods to full nodes.
	// With either option, a Driver logs one warning if OtherPods is nil and Pods has no pod of another namespace.
	OtherPods []*corev1.Pod `json:"others,omitempty"`
	// Events are optional, and plans never read them. The packages status and explain find causes in them.
	Events []*corev1.Event `json:"events,omitempty"`
	// PriorityClasses are optional, and plans never read them. The packages simulate and diff find in them which pods a new pod
	// preempts. If a name occurs twice, the first counts. A list with system-node-critical and system-cluster-critical counts as
	// complete, so that the API server refuses a pod whose class is missing.
	PriorityClasses []*schedulingv1.PriorityClass `json:"priorityClasses,omitempty"`
	// StoredTemplate is spec.template of this generation of the DaemonSet, in the JSON of the API server. It shows the
	// fields that the Go types lack; see UnknownTemplateFields. New revisions get its bytes, so that kube-controller-manager
	// of the same cluster recognizes them. If it is nil, only the newest revision can show unknown fields.
	StoredTemplate json.RawMessage `json:"storedTemplate,omitempty"`
}

// ControllerState is the part of a Snapshot that a controller keeps between syncs. The fields have the
// same meaning as in Snapshot.
type ControllerState struct {
	Now       time.Time
	Pending   expectations.Pending
	Backoff   backoff.Entries
	Suspended []Suspension
}

// InvalidError reports a part of the snapshot that makes a plan impossible. An API server would not
// have stored it, or the caller built the snapshot incorrectly.
type InvalidError struct {
	Field string // path in the snapshot, such as "daemonSet.spec.selector" or "nodes[3]"
	Err   error
}

// Error returns the field and its problem.
func (e *InvalidError) Error() string { return "daemonset: invalid " + e.Field + ": " + e.Err.Error() }

// Unwrap returns Err.
func (e *InvalidError) Unwrap() error { return e.Err }
