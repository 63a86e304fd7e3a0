package diff

import (
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/placement"
)

// Effect is what a change does on one node.
type Effect string

// The effects, in the order in which reports list them.
const (
	Added            Effect = "Added"            // the node gets a pod and had none
	NowEligible      Effect = "NowEligible"      // the node has a pod and becomes eligible
	Removed          Effect = "Removed"          // the pod is deleted, and the node gets no other
	NoLongerEligible Effect = "NoLongerEligible" // the node is no longer eligible; an existing pod stays
	Replaced         Effect = "Replaced"         // the pod will now be replaced
	Patched          Effect = "Patched"          // the pod will now be updated in place
	Outdated         Effect = "Outdated"         // the pod becomes outdated, and OnDelete leaves it until a user or an operator deletes it
	Kept             Effect = "Kept"             // the pod would have been replaced or deleted, and now stays
	Delayed          Effect = "Delayed"          // a change that would have happened now must wait
	StartsNow        Effect = "StartsNow"        // a change that had to wait happens now
	Changed          Effect = "Changed"          // the node has other pods or another method, or waits for another reason
)

// Report says what a change does.
type Report struct {
	DaemonSetRef daemonset.Ref `json:"set"`
	Spec         []Field       `json:"spec,omitempty"`   // the changed fields, sorted by path
	Policy       []Field       `json:"policy,omitempty"` // the same for the rollout policy; an added or removed one has the path "policy"
	Template     Template      `json:"template"`
	Before       Strategy      `json:"before"`
	After        Strategy      `json:"after"`
	Nodes        []Node        `json:"nodes,omitempty"` // the nodes with an effect, sorted by name
	Unchanged    int           `json:"unchanged"`       // the number of other nodes
	// StillNeeded has the kinds and names of the ConfigMaps and Secrets that an update with a rollout policy stops using, sorted.
	// The old pods and a rollback need them, so a deploy tool must not prune them.
	StillNeeded []corev1.ObjectReference `json:"stillNeeded,omitempty"`
}

// Template compares the pod templates.
type Template struct {
	Changed  bool   `json:"changed"`            // false if only default values were added or removed
	Before   string `json:"before,omitempty"`   // name of the old revision
	After    string `json:"after,omitempty"`    // name of the new revision
	Rollback bool   `json:"rollback,omitempty"` // the new revision is in the history, and is not rejected
	Rejected bool   `json:"rejected,omitempty"` // the new revision is rejected, so no node updates to it
	Replaced int    `json:"replaced"`           // nodes with the effect Replaced
	Patched  int    `json:"patched,omitempty"`  // nodes with the effect Patched
	Outdated int    `json:"outdated,omitempty"` // nodes with the effect Outdated
	// SkipsStages is true for a new DaemonSet whose rollout policy has stages, because they do not apply to a first install.
	SkipsStages bool `json:"skipsStages,omitempty"`
}

// Strategy is the update strategy, with numbers instead of percentages.
type Strategy struct {
	Type            string `json:"type,omitempty"` // empty if the DaemonSet does not exist
	Desired         int    `json:"desired"`        // eligible nodes
	MaxUnavailable  int    `json:"maxUnavailable"`
	MaxSurge        int    `json:"maxSurge"`
	MinReadySeconds int32  `json:"minReadySeconds,omitempty"`
	Steered         bool   `json:"steered,omitempty"`  // a program deletes the outdated pods; see package steer
	Operator        string `json:"operator,omitempty"` // with OnDelete and no steering, the owner of the DaemonSet, which probably deletes them
}

// Node is a node on which the change has an effect.
type Node struct {
	Name    string             `json:"name"`
	Effect  Effect             `json:"effect"`
	Before  placement.Decision `json:"before"` // Undecided if the node did not exist
	After   placement.Decision `json:"after"`  // Undecided if the node does not exist any more
	Pods    []string           `json:"pods,omitempty"`
	Because []string           `json:"because,omitempty"` // why the node is not eligible, before or after the change
	Now     bool               `json:"now"`               // the next sync changes the node
	Reason  daemonset.Reason   `json:"reason,omitempty"`  // in the plan after the change
	Was     daemonset.Reason   `json:"was,omitempty"`     // in the plan before the change
	Until   time.Time          `json:"until,omitzero"`    // when the wait ends by itself; zero if a change in the cluster must end it

	// Method says how the outdated pod is updated after the change. It is nil if the rollout policy has no method.
	Method *daemonset.NodeMethod `json:"method,omitempty"`
}

// Count is the number of nodes with an effect.
type Count struct {
	Effect Effect `json:"effect"`
	Nodes  int    `json:"nodes"`
	Now    int    `json:"now"` // the nodes that the next sync changes
}

// Counts returns the number of nodes for each effect that occurs, in the order of the constants.
func (r Report) Counts() []Count {
	var counts []Count
	for _, effect := range []Effect{Added, NowEligible, Removed, NoLongerEligible, Replaced, Patched, Outdated, Kept, Delayed, StartsNow, Changed} {
		c := Count{Effect: effect}
		for i := range r.Nodes {
			if n := &r.Nodes[i]; n.Effect == effect {
				c.Nodes++
				if n.Now {
					c.Now++
				}
			}
		}
		if c.Nodes > 0 {
			counts = append(counts, c)
		}
	}
	return counts
}

// Empty reports whether the change has no effect on the spec, the rollout policy or a node.
func (r Report) Empty() bool {
	return len(r.Spec)+len(r.Policy)+len(r.Nodes) == 0 && !r.Template.Changed
}
