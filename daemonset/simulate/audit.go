package simulate

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

// Rule is a rule that every plan must follow.
type Rule string

// The rules. Nodes that the rollout policy exempts do not count in MaxUnavailable, MaxSurge and PolicyBudget. A node starts
// to update when the plan deletes its only pod, which is outdated, or creates another pod next to it.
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
	// PolicyWait: no node with Terms.Wait starts, and no more nodes than Pace.Partition and Pace.Canary allow.
	PolicyWait Rule = "PolicyWait"
	// PolicyBudget: if nodes with an available pod start, at most Pace.Budget nodes are then unavailable or have a surge pod.
	// In each group, Pace.PerGroup is the limit.
	PolicyBudget Rule = "PolicyBudget"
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
// nodes itself. It reads only the creates, the deletes and the current revision of the plan, and with o.Scheduling also which
// nodes are eligible.
//
// Nodes that lost their pod without the plan count as unavailable, but they alone are no violation.
//
// [daemonset.Compute] must accept the snapshot.
func Audit(s daemonset.Snapshot, plan daemonset.Plan, o daemonset.Options) []Violation {
	if s.Objects.DaemonSet == nil {
		return nil
	}
	sim := newSimulation(s, Options{Plan: o}, plan)
	sim.result.Syncs = 1
	return sim.audit(plan)
}

// audit contains what the rules compare.
type audit struct {
	// These fields count eligible nodes before the plan.
	progress rollout.Progress
	started  int            // nodes on which the update has started
	surging  int            // see podCount.surging
	used     map[string]int // unavailable or surging nodes by Terms.Group; all nodes are in the group ""

	// These fields contain the names of nodes that the plan changes.
	unavailable []string            // nodes that lose their only available pod
	surge       []string            // nodes that get a pod next to an available one
	occupied    []string            // nodes that get a pod although they have one
	ineligible  []string            // nodes that get a pod although they are not eligible
	starting    []string            // nodes that start to update
	waiting     []string            // nodes that start to update in spite of Terms.Wait
	updating    map[string][]string // nodes with an available pod that start to update, by Terms.Group

	excess int // nodes that lose their only available pod, but had two pods
}

// nodeChange contains the changes of a plan on one node.
type nodeChange struct {
	creates int
	deletes []*pod
}

// audit checks the next plan against the rules.
func (s *simulation) audit(plan daemonset.Plan) []Violation {
	a := audit{used: map[string]int{}, updating: map[string][]string{}}
	changes := map[*node]nodeChange{}
	for _, c := range plan.Creates {
		n := s.node(c.Node)
		if n == nil {
			a.ineligible = append(a.ineligible, c.Node)
			continue
		}
		change := changes[n]
		change.creates++
		changes[n] = change
	}
	for _, d := range plan.Deletes {
		if p := s.pods[d.Pod.Name]; p != nil && p.node != nil {
			change := changes[p.node]
			change.deletes = append(change.deletes, p)
			changes[p.node] = change
		}
	}
	for _, n := range s.nodes {
		var terms rollout.Terms
		if n.eligible {
			terms = s.terms(n)
			a.addNode(n, terms)
		}
		if change, ok := changes[n]; ok {
			a.addDeletes(n, terms, s.countPods(n, change.deletes))
			a.addCreates(n, terms, change.creates, s.result.Audit.Budget.MaxSurge > 0)
			if n.eligible && n.count.total() == 1 && n.count.outdated == 1 {
				a.addStart(n, terms)
			}
		}
	}
	return append(s.checkPolicy(&a), s.checkStrategy(&a)...)
}

// terms returns the terms of the rollout policy for a node.
func (s *simulation) terms(n *node) rollout.Terms {
	if s.policy.Node == nil {
		return rollout.Terms{}
	}
	attempt := &rollout.Attempt{Hashes: append([]string{s.result.Revision.Hash}, s.equal...)}
	pods := make([]rollout.Pod, len(n.pods))
	for i, p := range n.pods {
		health, _ := s.health(p)
		pods[i] = rollout.Pod{Name: p.obj.Name, UID: p.obj.UID, Updated: s.isUpdated(p), Health: health, Terminating: p.terminating(), Object: p.obj, Attempt: attempt}
	}
	return s.policy.Node(n.obj, pods, s.clock())
}

// addNode counts an eligible node before the plan.
func (a *audit) addNode(n *node, terms rollout.Terms) {
	hasUpdated := n.count.updated+n.count.finishedUpdated > 0
	isOutdated := n.count.total() > 0 && !hasUpdated
	a.progress.Desired++
	a.progress.Outdated += toInt(isOutdated)
	if terms.Exempt {
		return
	}
	isComplete := n.count.ready && hasUpdated && n.count.total() == 1
	a.progress.Complete += toInt(isComplete && !terms.Pending)
	a.progress.Pending += toInt(isComplete && terms.Pending)
	a.progress.Unavailable += toInt(!n.count.ready)
	a.progress.Failed += toInt(terms.Failed)
	a.progress.Canaries += toInt(terms.Rank < 0)
	a.started += toInt(!isOutdated)
	a.surging += toInt(n.count.surging())
	if !n.count.ready || n.count.surging() {
		for _, group := range groups(terms) {
			a.used[group]++
		}
	}
}

// groups returns the groups whose budget a node uses.
func groups(terms rollout.Terms) []string { return slices.Compact([]string{"", terms.Group}) }

// addDeletes adds the effect of deleted pods. The argument after counts the pods that stay.
func (a *audit) addDeletes(n *node, terms rollout.Terms, after podCount) {
	if !n.eligible || terms.Exempt {
		return
	}
	losesAvailable := n.count.available() && !after.available()
	switch hasExcess := n.count.updated+n.count.outdated > 1; {
	case losesAvailable && hasExcess: // the plan can choose which pod it keeps
		a.excess++
	case losesAvailable:
		a.unavailable = append(a.unavailable, n.obj.Name)
	}
	if n.count.surging() && !after.surging() {
		a.surging--
	}
}

// addCreates adds the effect of new pods.
func (a *audit) addCreates(n *node, terms rollout.Terms, creates int, hasSurge bool) { //nolint:revive // hasSurge is a value
	pods := n.count.updated
	if !hasSurge {
		pods += n.count.outdated
	}
	switch {
	case creates == 0:
	case !n.eligible:
		a.ineligible = append(a.ineligible, n.obj.Name)
	case creates+pods > 1:
		a.occupied = append(a.occupied, n.obj.Name)
	case n.count.available() && !terms.Exempt:
		a.surge = append(a.surge, n.obj.Name)
	}
}

// addStart adds a node that starts to update.
func (a *audit) addStart(n *node, terms rollout.Terms) {
	a.starting = append(a.starting, n.obj.Name)
	if terms.Wait != "" {
		a.waiting = append(a.waiting, n.obj.Name)
	}
	if n.count.ready && !terms.Exempt {
		for _, group := range groups(terms) {
			a.updating[group] = append(a.updating[group], n.obj.Name)
		}
	}
}

// checkStrategy checks the rules of the update strategy.
func (s *simulation) checkStrategy(a *audit) []Violation {
	budget := s.result.Audit.Budget
	limit, unavailable := budget.MaxUnavailable, a.progress.Unavailable+a.excess+len(a.unavailable)
	switch {
	case budget.MaxSurge == 0:
	case s.options.Plan.Surge == daemonset.SurgeOrReplace:
		limit = budget.MaxSurge
	default:
		limit, unavailable = 0, len(a.unavailable)
	}
	return slices.Concat(
		s.violation(MaxUnavailable, limit, unavailable, a.unavailable),
		s.violation(MaxSurge, budget.MaxSurge, a.surging+len(a.surge), a.surge),
		s.violation(OnePod, 0, len(a.occupied), a.occupied),
		s.violation(RightNode, 0, len(a.ineligible), a.ineligible),
	)
}

// checkPolicy checks the rules of the rollout policy.
func (s *simulation) checkPolicy(a *audit) []Violation {
	if s.policy.IsZero() {
		return nil
	}
	pace := rollout.All(s.policy).Update(a.progress, s.clock()) // All replaces a nil function
	allowed := a.progress.Outdated - pace.Partition
	if a.progress.Complete < pace.Canary {
		allowed = min(allowed, pace.Canary-a.started)
	}
	violations := slices.Concat(
		s.violation(PolicyWait, 0, len(a.waiting), a.waiting),
		s.violation(PolicyWait, max(allowed, 0), len(a.starting), a.starting),
	)
	for _, group := range slices.Sorted(maps.Keys(a.updating)) {
		limit, nodes := pace.PerGroup, a.updating[group]
		if group == "" {
			limit = pace.Budget
		}
		violations = append(violations, s.violation(PolicyBudget, cmp.Or(limit, math.MaxInt), a.used[group]+len(nodes), nodes)...)
	}
	return violations
}

// violation returns a violation if the plan changes nodes and exceeds the limit.
func (s *simulation) violation(rule Rule, limit, got int, nodes []string) []Violation {
	if len(nodes) == 0 || got <= limit {
		return nil
	}
	slices.Sort(nodes)
	return []Violation{{At: s.now, Sync: s.result.Syncs, Rule: rule, Limit: limit, Got: got, Nodes: nodes}}
}
