package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// Rules are the parts of a [Policy] that depend on the [Record]. They apply only with an [Attempt], which package daemonset
// always supplies; [Decide] says what happens without one. The zero value changes nothing.
//
// Some rules are pointers, so that a function of a policy can recognize its own rule in Attempt.Rules.
type Rules struct {
	Stages    []*Stage      // in the order in which they update; all other nodes update last
	Approval  *Approval     // if it is nil, stages need no approval
	MaxFailed *FailureLimit // if it is nil, a failing node only uses the budget and keeps its stage open
	Method    Method
	// Tolerate leaves out sick nodes, and this number of other failing nodes. A percentage is of the nodes on which the update works,
	// or of a fifth of all nodes if that is more. It is capped at that share of all nodes, rounded down. There is no cap if the
	// failures point at their nodes, or if these are new or down among at least 20 nodes.
	// If Tolerate is nil, the update waits for all these nodes.
	Tolerate *intstr.IntOrString

	Analysis       bool // a stage passes only if the pods of its members have PassedLabel
	SkipDown       bool // leave out nodes that are down, unless the update has reached them
	SkipIneligible bool // leave out nodes that would get no new pod, unless the update has reached them
	KeepStable     bool // nodes keep the stable template until it is their turn; see StableRole
	KeepSpec       bool // a rollback only rejects the revision, and leaves the template to its owner
	// LimitDamage makes briefly unready outdated pods wait for the budget, and repairs nodes that a broken pod took down.
	// Unavailable reached nodes then also use maxSurge. All ready-made policies set it.
	LimitDamage bool

	Approved []string // these values count for every Approval; see policy.WithApprovals
	Notes    Notes
}

// Stage is a canary, a step or a wave. Later nodes wait until the update is complete on its members.
type Stage struct {
	Selector labels.Selector    // selects the members by their labels; if it is nil, the stage chooses its members
	Nodes    intstr.IntOrString // the number or percentage of members to choose, including those of earlier such stages
	Canary   bool               // the stage comes before all waves
	// PerLabel is the key of a node label. If it is not empty, Nodes applies to each pool of nodes with the same value. Nodes without
	// the label are one pool, too.
	PerLabel string
}

// chooses reports whether there is a stage, and it chooses its members.
func (s *Stage) chooses() bool { return s != nil && s.Selector == nil }

// Approval lists what users have approved. HASH/NUMBER approves one attempt. HASH approves a revision, unless it was in the
// list when the revision returned.
type Approval struct {
	Approved []string
}

// FailureLimit stops an update while too many nodes fail.
type FailureLimit struct {
	Pods     int           // the number of failing nodes at which the update stops
	Deadline time.Duration // how long a pod can be not ready, or not created
	Rollback bool          // whether the DaemonSet then returns to the stable revision
}

// Method says how a node updates once the update has chosen it. The zero value deletes the outdated pod at once. No other value
// works with surge. Package daemonset plans the first thing that is missing: the pull, the gate, then the patch or delete.
type Method struct {
	PrePull bool   `json:"prePull,omitempty"` // the outdated pod stays until the node has the new images
	Gate    string `json:"gate,omitempty"`    // the key of a node label; see RequestLabel
	InPlace bool   `json:"inPlace,omitempty"` // patch the images of the pod where that is safe; it includes PrePull
}

func (m Method) and(o Method) Method {
	return Method{PrePull: m.PrePull || o.PrePull, Gate: cmp.Or(m.Gate, o.Gate), InPlace: m.InPlace || o.InPlace}
}

// The labels for verdicts. See Rules.Analysis.
const (
	// PassedLabel is a label of an updated pod that gives the verdict "passed". A program or "kubectl dsplan verdict" sets it to the
	// controller-revision-hash of the pod. Other values have no effect.
	PassedLabel = "daemonplan.dev/passed"
	// FailedLabel is a label of an updated pod that gives the verdict "failed". A program or "kubectl dsplan verdict" sets it to the
	// controller-revision-hash of the pod. Other values have no effect. It takes precedence over the verdict "passed".
	FailedLabel = "daemonplan.dev/failed"
)

// DefaultDeadline is how long a pod can be not ready without a FailureLimit, before it counts as broken.
const DefaultDeadline = 5 * time.Minute

func (r *Rules) isZero() bool {
	return len(r.Stages) == 0 && r.Approval == nil && r.MaxFailed == nil && !r.SkipDown && !r.SkipIneligible && !r.KeepStable && !r.LimitDamage &&
		!r.Analysis && !r.KeepSpec && r.Tolerate == nil && r.Method == Method{} && r.Notes == Notes{}
}

func (r *Rules) and(o *Rules) Rules {
	stages := slices.Concat(r.Stages, o.Stages)
	slices.SortStableFunc(stages, func(a, b *Stage) int { return trueFirst(a.Canary, b.Canary) })
	return Rules{
		Stages: stages, Approval: cmp.Or(r.Approval, o.Approval), MaxFailed: cmp.Or(r.MaxFailed, o.MaxFailed),
		SkipDown: r.SkipDown || o.SkipDown, SkipIneligible: r.SkipIneligible || o.SkipIneligible,
		KeepStable: r.KeepStable || o.KeepStable, KeepSpec: r.KeepSpec || o.KeepSpec, LimitDamage: r.LimitDamage || o.LimitDamage,
		Analysis: r.Analysis || o.Analysis, Method: r.Method.and(o.Method), Tolerate: cmp.Or(r.Tolerate, o.Tolerate),
		Approved: slices.Concat(r.Approved, o.Approved), Notes: r.notesWith(o),
	}
}

// trueFirst orders true before false.
func trueFirst(x, y bool) int { return toInt(y) - toInt(x) }

func (r *Rules) deadline() time.Duration {
	if r.MaxFailed == nil {
		return DefaultDeadline
	}
	return r.MaxFailed.Deadline
}

// stagesDigest returns the value of Record.Stages. A change of its text would open all stages of running updates again.
func (r *Rules) stagesDigest() Digest {
	var text strings.Builder
	for _, s := range r.Stages {
		switch {
		case s.Selector != nil:
			fmt.Fprintln(&text, "labels", s.Selector)
		case s.PerLabel != "":
			fmt.Fprintln(&text, "nodes", s.Nodes.String(), "per", s.PerLabel)
		default:
			fmt.Fprintln(&text, "nodes", s.Nodes.String())
		}
	}
	return DigestOf(text.String())
}

// size returns how many members a stage without a selector chooses. An invalid number chooses none, so that the update waits.
func (s *Stage) size(desired int) int {
	nodes, _ := Scale(&s.Nodes, 0, desired)
	return nodes
}
