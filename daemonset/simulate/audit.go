package simulate

import (
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/rollout"
)

// Rule is a rule that every plan must follow.
type Rule string

// The rules. Nodes that the rollout policy exempts do not count in MaxUnavailable, MaxSurge and PolicyBudget. A node starts
// to update when the plan deletes its only pod, which is outdated, or creates another pod next to it.
// A patch in place counts as a delete. With a gate, the request is the start. Pull pods do not count.
//
// With a policy, a node that the update has reached counts even if it is tainted. A pod that can have taken its node down is
// repaired without a stage or a budget. With tolerateFailed, sick and tolerated nodes use no budget while their pod is broken.
const (
	// MaxUnavailable: a plan that deletes the only available pod of eligible nodes leaves at most maxUnavailable of them
	// without an available pod. With surge or OnDelete it deletes no such pod. With daemonset.SurgeOrReplace, the limit is
	// maxSurge.
	MaxUnavailable Rule = "MaxUnavailable"
	// MaxSurge: after a plan that creates pods next to available ones, at most maxSurge nodes are updating. Such a node has an
	// outdated pod, and an updated one that is not available yet.
	MaxSurge Rule = "MaxSurge"
	// OnePod: no pod is created on a node that has one. With surge, outdated pods do not count.
	OnePod Rule = "OnePod"
	// RightNode: no pod is created on a node that does not exist or is not eligible.
	RightNode Rule = "RightNode"
	// PolicyWait: no node with Terms.Wait starts, and no more nodes than Pace.Partition and Pace.Canary allow. No node
	// starts while too many have failed, or before the earlier stages have their evidence and approval. With keepStable, nodes
	// without a pod get no updated one before their turn. No node starts to update to a rejected revision.
	PolicyWait Rule = "PolicyWait"
	// PolicyBudget: if nodes with an available pod start, at most Pace.Budget nodes are then unavailable or have a surge pod.
	// In each group, Pace.PerGroup is the limit. Briefly unready pods wait while reached nodes fill the budget. The record
	// tolerates no more nodes than tolerateFailed allows.
	PolicyBudget Rule = "PolicyBudget"
	// PolicyMethod: an available pod stays until its node has pulled the new images, and any outdated pod until its gate is open.
	// An undo needs no pull that cannot run. Nor does a full node, once the release works elsewhere.
	// After a request, at most maxUnavailable nodes are held.
	PolicyMethod Rule = "PolicyMethod"
	// WayBack: in an undo to a stable revision, a plan without changes of pods leaves no broken pod that it can replace.
	WayBack Rule = "WayBack"
)

// Violation is a rule that a plan does not follow.
type Violation struct {
	At    time.Duration `json:"at"`
	Sync  int           `json:"pass"` // number of the sync, from 1
	Rule  Rule          `json:"rule"`
	Limit int           `json:"limit"`
	Got   int           `json:"got"`
	Nodes []string      `json:"nodes"` // that the plan changes against the rule, by name
}

// Audit checks any plan for a snapshot against the rules. It returns nil if the plan follows them. Audit counts pods and
// nodes itself. It reads only the changes of pods and the current revision of the plan, and with o.Scheduling also which
// nodes are eligible. From the record of a rollout it takes the start, the stable revisions, the outages, and the
// chosen, sick and tolerated nodes. It checks the evidence for each stage that the plan passes. It finds rejections
// itself, in the stored records and in the order of the DaemonSet.
//
// Nodes that lost their pod without the plan count as unavailable, but they alone are no violation.
//
// [daemonset.Compute] must accept the snapshot.
func Audit(s daemonset.Snapshot, plan daemonset.Plan, o daemonset.Options) []Violation {
	if s.Objects.DaemonSet == nil {
		return nil
	}
	if o.Scheduling != nil { // the reports say which nodes are eligible
		plan = inspect.WithReports(s, plan, o)
	}
	sim := newSimulation(s, Options{Plan: o}.forDaemonSet(s.Objects.DaemonSet), plan)
	sim.result.Syncs = 1
	violations := sim.audit(plan)
	if !s.Pending.Satisfied(s.Now) { // the plan can wait for its earlier writes
		violations = append([]Violation(nil), slices.DeleteFunc(violations, func(v Violation) bool { return v.Rule == WayBack })...)
	}
	return violations
}

// audit contains what the rules compare.
type audit struct {
	*attempt // nil without a rollout policy and without steering

	count   *tally         // of all nodes before the plan
	budget  rollout.Budget // for the nodes that are eligible now, or for one node if there is none
	idle    bool           // the plan changes no pod, and gives no reason for that
	changes []nodeChange   // by node

	// These fields contain nodes that the plan changes.
	unavailable []string // nodes that lose their only available pod
	surge       []string // nodes that get a pod next to an available one
	occupied    []string // nodes that get a pod although they have one
	ineligible  []string // nodes that get a pod although they are not eligible
	starting    []*view  // nodes that start to update
	filled      []*view  // nodes without a pod that get an updated one under keepStable

	excess  int // nodes that lose their only available pod, but had two pods
	settled int // nodes that no longer use maxSurge
}

// nodeChange contains the changes of a plan on one node.
type nodeChange struct {
	node    *node
	creates int
	stable  bool   // a new pod has the stable template
	deletes []*pod // including patched pods
	request bool   // the outdated pod gets a request for the gate
}

// audit checks the next plan against the rules.
func (s *simulation) audit(plan daemonset.Plan) []Violation {
	s.followAttempt(plan)
	a := audit{attempt: s.attempt, count: &s.census.all}
	a.idle = len(plan.Creates)+len(plan.Deletes)+methodWrites(plan) == 0 && plan.Reason == "" && plan.Rollout != nil &&
		plan.Rollout.Phase != rollout.Phase(daemonset.UnreadableRecord) && plan.Rollout.Phase != rollout.Phase(daemonset.InvalidPolicy)
	s.addChanges(&a, &plan)
	s.takeCensus()
	a.budget, _ = rollout.BudgetFor(s.strategy, max(a.count[isEligible], 1)) // valid, because a plan exists
	for _, change := range a.changes {
		v := &change.node.view
		a.addDeletes(v, s.countPods(v.node, change.deletes))
		a.addCreates(v, change)
		a.addStart(v, change)
	}
	return slices.Concat(s.checkPolicy(&a), s.checkMethod(&a), s.checkStrategy(&a))
}

// followAttempt keeps simulation.attempt current.
func (s *simulation) followAttempt(plan daemonset.Plan) {
	if !s.hasAttempt() || plan.Revision.Hash == "" {
		return
	}
	var retried time.Time
	if s.attempt != nil {
		retried = s.attempt.Record.RetriedAt
	}
	if s.attempt == nil || s.attempt.Hashes[0] != plan.Revision.Hash {
		s.attempt = s.loadAttempt(s.planner.Snapshot().Objects.Revisions, plan)
		s.census.mark(s.nodes...)
	}
	before := *s.attempt
	if s.attempt.follow(plan); len(plan.Revisions) > 0 || !before.recorded {
		s.markAffected(&before)
	}
	if !retried.Equal(s.attempt.Record.RetriedAt) { // the failed pods count as outdated now
		for _, n := range s.nodes {
			s.noteChange(n)
		}
	}
}

// addChanges groups the changes of a plan by node, and notes pods on missing nodes. The changed nodes always get a new view.
func (s *simulation) addChanges(a *audit, plan *daemonset.Plan) {
	changeOf := func(n *node) *nodeChange {
		i, found := slices.BinarySearchFunc(a.changes, n, func(c nodeChange, n *node) int { return compareNodes(c.node, n) })
		if !found {
			a.changes = slices.Insert(a.changes, i, nodeChange{node: n})
			s.census.mark(n)
		}
		return &a.changes[i]
	}
	for _, c := range plan.Creates {
		n := s.node(c.Node)
		if n == nil {
			a.ineligible = append(a.ineligible, c.Node)
			continue
		}
		change := changeOf(n)
		change.creates++
		change.stable = a.keepsStable() && c.Template != nil && hashOf(c.Template.Labels) != plan.Revision.Hash
	}
	for _, p := range s.stoppedPods(plan) {
		change := changeOf(p.node)
		change.deletes = append(change.deletes, p)
	}
	for _, r := range plan.Requests {
		if n := s.node(r.Node); n != nil && r.Token != "" {
			changeOf(n).request = true
		}
	}
}

// stoppedPods returns the pods on nodes that a plan deletes or patches.
func (s *simulation) stoppedPods(plan *daemonset.Plan) (pods []*pod) {
	for _, d := range plan.Deletes {
		pods = append(pods, s.pods[d.Pod.Name])
	}
	for _, u := range plan.Updates {
		pods = append(pods, s.pods[u.Pod.Name])
	}
	return slices.DeleteFunc(pods, func(p *pod) bool { return p == nil || p.node == nil })
}

func (a *attempt) keepsStable() bool { return a != nil && a.stable != nil }

// needsBudget reports whether the node can lose its available pod only within the budget.
func (a *audit) needsBudget(v *view) bool {
	return v.wanted && !v.terms.Exempt && (a.attempt == nil || !a.repairs(v))
}

// addDeletes adds the effect of deleted pods. The argument after counts the pods that stay.
func (a *audit) addDeletes(v *view, after podCount) {
	if !a.needsBudget(v) || !v.eligible && v.hasUpdated() {
		return
	}
	losesAvailable := v.count.available() && !after.available()
	switch hasExcess := v.count.updated+v.count.outdated > 1; {
	case !losesAvailable:
	case hasExcess: // the plan can choose which pod it keeps
		a.excess++
	case v.eligible || a.budget.MaxSurge == 0: // a node that the new template excludes cannot surge
		a.unavailable = append(a.unavailable, v.obj.Name)
	}
	a.settled += toInt(v.count.surging() && !after.surging())
}

// addCreates adds the effect of new pods.
func (a *audit) addCreates(v *view, change nodeChange) {
	pods, eligible := v.count.updated, v.eligible
	if a.budget.MaxSurge == 0 || change.stable {
		pods += v.count.outdated
	}
	if change.stable {
		eligible = v.stableRuns
	}
	switch {
	case change.creates == 0:
	case !eligible:
		a.ineligible = append(a.ineligible, v.obj.Name)
	case change.creates+pods > 1:
		a.occupied = append(a.occupied, v.obj.Name)
	case v.count.available() && a.needsBudget(v):
		a.surge = append(a.surge, v.obj.Name)
	}
}

// addStart adds a changed node if the update starts there.
func (a *audit) addStart(v *view, change nodeChange) {
	switch {
	case v.requested: // it has started already
	case v.wanted && v.count.total() == 1 && v.count.outdated == 1:
		a.starting = append(a.starting, v)
	case a.keepsStable() && v.count.total() == 0 && change.creates > 0 && !change.stable:
		a.filled = append(a.filled, v)
	}
}

// checkStrategy checks the rules of the update strategy.
func (s *simulation) checkStrategy(a *audit) []Violation {
	budget := a.budget
	limit, unavailable := budget.MaxUnavailable, a.count[usesMaxUnavailable]+a.excess+len(a.unavailable)
	switch {
	case budget.MaxSurge == 0:
	case s.options.Plan.Surge == daemonset.SurgeOrReplace:
		limit = budget.MaxSurge
	default:
		limit, unavailable = 0, len(a.unavailable)
	}
	return slices.Concat(
		s.violation(MaxUnavailable, limit, unavailable, a.unavailable),
		s.violation(MaxSurge, budget.MaxSurge, a.count[usesMaxSurge]-a.settled+len(a.surge), a.surge),
		s.violation(OnePod, 0, len(a.occupied), a.occupied),
		s.violation(RightNode, 0, len(a.ineligible), a.ineligible),
	)
}

// violation returns a violation if the plan changes nodes and exceeds the limit.
func (s *simulation) violation(rule Rule, limit, got int, nodes []string) []Violation {
	if len(nodes) == 0 || got <= limit {
		return nil
	}
	slices.Sort(nodes)
	return []Violation{{At: s.now, Sync: s.result.Syncs, Rule: rule, Limit: limit, Got: got, Nodes: nodes}}
}
