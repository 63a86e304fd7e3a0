package simulate

import (
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// poolOf returns the same text for all nodes of a pool.
func poolOf(v *view, stage *rollout.Stage) string {
	if value, ok := v.obj.Labels[stage.PerLabel]; ok && stage.PerLabel != "" {
		return "=" + value
	}
	return ""
}

// nextStage returns the first stage that has not passed. The attempt and the result can be nil.
func (a *attempt) nextStage() *rollout.Stage {
	if a == nil || a.passed >= len(a.Rules.Stages) {
		return nil
	}
	return a.Rules.Stages[a.passed]
}

// noteMembership sets the facts that show whether a stage has its evidence.
func (a *attempt) noteMembership(v *view, stage *rollout.Stage) {
	f, isMember := &v.facts, v.counts() && !v.excused && a.isMember(v, stage)
	f[isFailing] = v.failing
	f[isBakedMember] = isMember && v.baked() && !a.lacksVerdict(v)
	f[isAwaitedMember] = isMember && !f[isBakedMember] && a.waitsFor(v, stage)
}

// notePool sets the facts for the number of a stage. With Stage.PerLabel, only working nodes are needed.
func (a *attempt) notePool(v *view, stage *rollout.Stage) { //nolint:cyclop // one table
	f, counts := &v.facts, v.counts() && !v.excused
	v.pool = poolOf(v, stage)
	f[isInPool] = stage.Selector == nil && (stage.PerLabel == "" || !v.removed() && f[isDesired])
	f[isNeeded] = counts && v.eligible && (stage.PerLabel == "" || !v.down && !v.sick && !placement.IsShuttingDown(v.obj))
	f[isSickChoice] = v.chosen && v.sick
	f[takesRoom] = counts && (v.reached || v.requested) && (v.chosen || !a.recorded && !a.isNew(v) && !v.removed())
	f[takesRoomAsNew] = f[takesRoom] && a.recorded && (v.removed() || v.obj.CreationTimestamp.After(a.Record.Opened))
}

// openStage returns the first stage without evidence, or nil. A stage that has had its evidence stays passed.
func (s *simulation) openStage() *rollout.Stage {
	a := s.attempt
	switch {
	case a.IsWayBack():
		return nil
	case !a.IsApproved(a.Rules.Approval):
		s.setPassed(0)
		return a.nextStage()
	}
	for a.nextStage() != nil && s.hasEvidence(a.nextStage()) {
		s.setPassed(a.passed + 1)
	}
	return a.nextStage()
}

func (s *simulation) setPassed(stages int) {
	if s.attempt.passed != stages {
		s.attempt.passed = stages
		s.census.mark(s.nodes...)
		s.takeCensus()
	}
}

// hasEvidence reports whether no node fails, and enough members have baked in each pool.
func (s *simulation) hasEvidence(stage *rollout.Stage) bool {
	c := &s.census
	if c.all[isFailing]+c.all[isAwaitedMember] > 0 || !s.attempt.Record.Disturbed.IsZero() || c.all[isBakedMember] < toInt(s.attempt.passed == 0) {
		return false
	}
	return !slices.ContainsFunc(slices.Sorted(maps.Keys(c.pools)), func(id string) bool {
		pool := c.pools[id]
		return pool[isBakedMember] < min(size(stage, pool), pool[isNeeded])
	})
}

// size returns the number of a stage for these nodes.
func size(stage *rollout.Stage, pool *tally) int {
	nodes, _ := rollout.Scale(&stage.Nodes, 0, pool[isDesired]) // an invalid number allows no node
	return nodes
}

// isMember reports whether a node belongs to a stage. Without a record, any reached node can have been chosen.
func (a *attempt) isMember(v *view, stage *rollout.Stage) bool {
	if stage.Selector != nil {
		return !v.removed() && stage.Selector.Matches(labels.Set(v.obj.Labels))
	}
	return v.chosen || !a.recorded && v.reached
}

// waitsFor reports whether a stage must wait for a member that has not baked.
func (a *attempt) waitsFor(v *view, stage *rollout.Stage) bool {
	if stage.Selector == nil {
		chooses := func(later *rollout.Stage) bool { return later.Selector == nil }
		return a.recorded && !slices.ContainsFunc(a.Rules.Stages[a.passed+1:], chooses) // such a stage can have chosen the node
	}
	yields := a.tolerates() && v.sick && a.Rules.Method.Gate != "" // its gate would wait for a working pod
	return !yields && (v.count.outdated > 0 || !a.isNew(v))
}

// isNew reports whether the node can have joined during the attempt.
func (a *attempt) isNew(v *view) bool { return v.obj.CreationTimestamp.After(a.Record.Started) }

func (a *attempt) belongsToAny(v *view, stages []*rollout.Stage) bool {
	return slices.ContainsFunc(stages, func(stage *rollout.Stage) bool { return a.isMember(v, stage) })
}

// checkStages checks that nodes get the new template only in their turn.
func (s *simulation) checkStages(a *audit) []Violation {
	stage := s.openStage()
	if stage == nil {
		return nil
	}
	// The record does not say which step chose a node, so the size of the open step limits all of them.
	passed := slices.DeleteFunc(slices.Clone(a.Rules.Stages[:a.passed]), func(p *rollout.Stage) bool { return p.Selector == nil && stage.Selector == nil })
	var others []string
	members := map[string][]string{}           // by pool
	early := toInt(a.count[awaitsResult] == 0) // one broken pod at a time can get a fix, or free the budget
	for _, v := range a.starting {
		switch {
		case a.repairs(v), a.belongsToAny(v, passed), v.blocksGate():
		case v.broken && early > 0 && !a.isMember(v, stage):
			early--
		case a.canJoin(v, stage):
			members[v.pool] = append(members[v.pool], v.obj.Name)
		default:
			others = append(others, v.obj.Name)
		}
	}
	others = append(others, namesOf(a.filled, a.isFilledEarly)...)
	return append(s.violation(PolicyWait, 0, len(others), others), s.checkPools(a, stage, members)...)
}

// blocksGate reports whether the gate of an earlier attempt waits for a working pod on the node, which therefore needs no turn.
func (v *view) blocksGate() bool { return v.held && v.broken }

// checkPools checks that each pool has room for its members that start.
func (s *simulation) checkPools(a *audit, stage *rollout.Stage, members map[string][]string) (violations []Violation) {
	if stage.Selector != nil {
		return nil
	}
	for _, id := range slices.Sorted(maps.Keys(members)) {
		violations = append(violations, s.violation(PolicyWait, a.room(stage, id, s.census.pools[id], members[id]), len(members[id]), members[id])...)
	}
	return violations
}

func (a *attempt) canJoin(v *view, stage *rollout.Stage) bool {
	return a.isMember(v, stage) || stage.Selector == nil && !a.recorded
}

// isFilledEarly reports whether a node without a pod gets the new template, although keepStable promises the stable one.
func (a *audit) isFilledEarly(v *view) bool {
	return !v.downBefore && !listed(a.Record.Early, v.obj.Name) &&
		!slices.ContainsFunc(a.Rules.Stages[:a.passed+1], func(stage *rollout.Stage) bool { return a.canJoin(v, stage) })
}

// room returns how many more members of a pool can start. Removed members are replaced only up to twice its size.
func (a *audit) room(stage *rollout.Stage, id string, pool *tally, starting []string) int {
	chosen, wanted := len(a.Record.Chosen), size(stage, pool)
	if stage.PerLabel != "" {
		chosen = len(a.Record.Pools[rollout.DigestOf(id)])
	}
	chosen -= pool[isSickChoice] // the template has not harmed a sick node
	// A percentage can have been more nodes, and an earlier choice can have replaced sick nodes that are now removed.
	if stage.Nodes.StrVal == "" && len(a.Record.Chosen) > len(a.chosen) && chosen-wanted > wanted {
		return 0
	}
	// A pool that has shrunk keeps one waiting member if only new nodes have started. It cannot choose one for that.
	isNewChoice := func(node string) bool { return !listed(a.chosen, node) }
	if wanted > 0 && pool[takesRoom] == pool[takesRoomAsNew] && !slices.ContainsFunc(starting, isNewChoice) {
		return max(1, wanted-pool[takesRoom])
	}
	return max(0, wanted-pool[takesRoom])
}

// tooManyFailed reports whether maxFailed stops the update. A removed node stays failed.
func (s *simulation) tooManyFailed(a *audit) bool {
	if a.Rules.MaxFailed == nil || a.IsWayBack() {
		return false
	}
	failed, limit := a.count[countsAsFailed]+s.failedBefore(), a.Rules.MaxFailed.Pods
	if stage := s.openStage(); stage != nil && stage.Selector == nil && a.passed == 0 {
		limit = min(limit, size(stage, a.count))
	}
	return failed >= max(limit, 1) || len(a.Record.Failed) > 0
}

// failedBefore returns what the failed nodes of the last record add to those that fail now.
func (s *simulation) failedBefore() int {
	list := s.attempt.failed
	if len(list) == 0 {
		return 0
	}
	failed := len(list)
	for _, v := range s.views() {
		if listed(list, v.obj.Name) {
			failed -= toInt(v.facts[countsAsFailed]) + toInt(v.done() || v.count.outdated > 0 && s.hasPulled(v.node))
		}
	}
	return failed
}
