package simulate

import (
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/placement"
)

// Result is the result of a simulation. Equal inputs give results that are equal byte for byte, as text ([Describe]) and as
// JSON. All times are durations since Start.
type Result struct {
	DaemonSetRef daemonset.Ref      `json:"for"`
	Revision     daemonset.Revision `json:"revision,omitzero"` // the current revision; the stable one if the pods return from a rejected template
	Start        time.Time          `json:"start"`             // Snapshot.Now in UTC
	Seed         uint64             `json:"seed"`
	Model        Model              `json:"model"`

	Outcome  Outcome       `json:"outcome"`
	Duration time.Duration `json:"duration"` // until the last change
	Syncs    int           `json:"passes"`
	Rollback string        `json:"rollback,omitempty"` // describes the rollback that ended the simulation

	// Rollout is the rollout status at the end, with the phase and the next step. It is nil without a rollout policy or steering.
	Rollout *daemonset.Rollout `json:"rollout,omitempty"`
	// BrokenNodes is the number of nodes that the update broke during the simulation, including removed ones; see Node.Broken.
	BrokenNodes int `json:"brokenNodes,omitempty"`
	// RecordWrites counts the updates of only the record of the rollout. Writes and Syncs leave them out.
	RecordWrites int `json:"recordWrites,omitempty"`

	Desired  int    `json:"desired"`  // nodes that should run a pod at the end, including those that a new pod took down
	Complete int    `json:"settled"`  // of these, nodes with one available updated pod and no other at the end
	PeakPods int    `json:"peakPods"` // most pods of the DaemonSet at a time, including terminating ones
	Worst    Outage `json:"worst"`
	Zones    []Zone `json:"zones"` // by name

	Writes []Write     `json:"writes"` // by resource and verb
	Audit  AuditResult `json:"audit"`
	Waits  []Wait      `json:"waits,omitempty"` // why nodes are not complete at the end, by reason

	Nodes []Node  `json:"nodes"` // by name
	Curve []Point `json:"curve"` // by time; one for each time at which a number changed

	// Capacity says where the pod does not fit. The JSON of a Result omits it, so that golden files stay valid. Marshal it separately.
	Capacity Capacity `json:"-"`

	// Lost contains the nodes that lose the daemon for good, by name. Like Capacity, it is not in the JSON of a Result.
	Lost []LostNode `json:"-"`

	// Final is the state at the end. It shares objects with the snapshot at the start, so callers must not modify them.
	Final daemonset.Snapshot `json:"-"`
}

// LostNode is a node that had a pod, has none at the end, and gets no other. Nodes that are removed or only down do not
// count, and neither do nodes to which a rollback returns the pod.
type LostNode struct {
	Node  string `json:"node"`
	Cause string `json:"cause"` // why the node is not eligible
}

// Capacity describes the room for new pods. [Report] returns it as text.
type Capacity struct {
	Stuck       []StuckNode  `json:"stuck,omitempty"`       // by name
	Preemptions []Preemption `json:"preemptions,omitempty"` // by node
	Notes       []string     `json:"notes,omitempty"`       // sentences about what the snapshot did not show
}

// StuckNode is a node on which the pod does not fit at the end.
type StuckNode struct {
	Node     string              `json:"node"`
	Reached  bool                `json:"reached"`            // the pod exists; false if the update ended before this node
	Rejected bool                `json:"rejected,omitempty"` // the kubelet fails each pod; otherwise the pod stays pending
	Refused  bool                `json:"refused,omitempty"`  // the API server refuses the pod; the simulation counts it as pending
	Cause    string              `json:"cause"`              // the findings as text
	Findings []placement.Finding `json:"findings"`
}

// Preemption contains the pods that new pods have preempted on a node.
type Preemption struct {
	Node string   `json:"node"`
	Pods []string `json:"pods"` // NAMESPACE/NAME, sorted
}

// Outcome is how a simulation ended.
type Outcome string

// The outcomes.
const (
	Complete     Outcome = "Complete"     // every node is complete, or the rollout policy leaves it out
	Stalled      Outcome = "Stalled"      // no more changes can happen, but nodes are not complete; see Result.Waits
	LimitReached Outcome = "LimitReached" // the simulation reached Options.Limit or Options.Work
	RolledBack   Outcome = "RolledBack"   // the update failed, and the DaemonSet returns to the previous revision; see Result.Rollback
	Stopped      Outcome = "Stopped"      // the caller stopped the simulation
)

// Outage is the first time at which most nodes were unavailable.
type Outage struct {
	At          time.Duration `json:"at"`
	Unavailable int           `json:"unavailable"`       // nodes that should run a pod and have no available one
	Desired     int           `json:"desired,omitempty"` // nodes that should run a pod then; zero if the number is the same at the end
}

// Zone contains the nodes with the same label topology.kubernetes.io/zone.
type Zone struct {
	Name    string `json:"name"` // empty for nodes without the label
	Nodes   int    `json:"nodes"`
	Desired int    `json:"desired"`
	Worst   Outage `json:"worst"`
}

// Write counts the writes that a controller would send to the API server. The simulation needs fewer syncs than a
// controller, so the number of status updates is a minimum.
type Write struct {
	Resource string `json:"resource"` // "pods", "controllerrevisions", "daemonsets/status" or "events"
	Verb     string `json:"verb"`     // as in RBAC: "create", "update", "patch" or "delete"
	Count    int    `json:"count"`
}

// AuditResult is the result of [Audit] for all plans.
type AuditResult struct {
	Budget     Budget      `json:"budget"`
	Plans      int         `json:"steps"` // plans that create, delete or update pods
	Violations []Violation `json:"violations,omitempty"`
}

// Budget is the update strategy as numbers of nodes, at the start. Both are zero for OnDelete.
type Budget struct {
	MaxUnavailable int `json:"maxUnavailable"`
	MaxSurge       int `json:"maxSurge"`
}

// Passed reports whether all plans followed the rules.
func (r AuditResult) Passed() bool { return len(r.Violations) == 0 }

// Wait contains the nodes that wait for the same reason.
type Wait struct {
	Reason daemonset.Reason `json:"reason"` // empty if the plan gives none
	Nodes  []string         `json:"nodes"`  // by name
}

// Node describes what happened on one node.
type Node struct {
	Name     string        `json:"name"`
	Zone     string        `json:"zone,omitempty"`
	Eligible bool          `json:"eligible"`       // the node should run a pod
	Slow     bool          `json:"slow,omitempty"` // see Model.SlowRate
	States   []StatePeriod `json:"spans"`          // by time; the first starts at 0, and each lasts until the next
	Events   []Event       `json:"story,omitempty"`

	// Broken is true if a new pod took the node down, or is stuck, has failed or still crashes. For a removed node, this
	// is the state at its removal.
	Broken  bool          `json:"broken,omitempty"`
	Joined  time.Duration `json:"joined,omitempty"`  // zero for a node of the snapshot; the node is Idle before
	Removed time.Duration `json:"removed,omitempty"` // zero if the node exists at the end; the node is Idle afterwards
}

// StatePeriod is a time during which the state of a node does not change.
type StatePeriod struct {
	From  time.Duration `json:"from"`
	State State         `json:"state"`
}

// Event is a change of a pod.
type Event struct {
	At     time.Duration    `json:"at"`
	Type   EventType        `json:"what"`
	Pod    string           `json:"pod"`
	Reason daemonset.Reason `json:"reason,omitempty"` // why the plan creates, deletes or adopts the pod
}

// EventType is the type of an Event.
type EventType string

// The event types.
const (
	Created   EventType = "Created"
	Bound     EventType = "Bound" // to its node, by the scheduler
	Ready     EventType = "Ready"
	Available EventType = "Available" // ready for minReadySeconds; there is no such event if that is zero
	Failed    EventType = "Failed"
	Deleted   EventType = "Deleted" // the pod starts to terminate
	Gone      EventType = "Gone"    // the pod no longer exists
	Adopted   EventType = "Adopted"
	Crashed   EventType = "Crashed"  // see Model.CrashRate and Model.CrashImages
	NotReady  EventType = "NotReady" // see Model.UnreadyRate

	Pulling   EventType = "Pulling"   // a pull pod is created
	Pulled    EventType = "Pulled"    // the pull pod has its images
	Requested EventType = "Requested" // the pod gets a request for the gate
	Patched   EventType = "Patched"   // the pod is updated in place
)

// Point contains the numbers of pods and nodes at one time, after all changes at this time.
type Point struct {
	At        time.Duration `json:"at"`
	Available int           `json:"available"` // nodes that should run a pod and have an available one
	Complete  int           `json:"settled"`   // see Result.Complete
	Pods      int           `json:"pods"`      // of the DaemonSet, including terminating ones
}
