package simulate

import (
	"slices"

	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// countNodes returns the number of nodes that count for the limits, are not excused, and have a property.
func countNodes(nodes []view, has func(*view) bool) int {
	total := 0
	for i := range nodes {
		total += toInt(nodes[i].counts() && !nodes[i].excused && has(&nodes[i]))
	}
	return total
}

// pool contains the nodes to which the number of a stage applies. Without Stage.PerLabel, these are all nodes.
type pool struct {
	nodes []view
	size  int
}

// poolOf returns the same text for all nodes of a pool.
func poolOf(v *view, stage *rollout.Stage) string {
	if value, ok := v.obj.Labels[stage.PerLabel]; ok && stage.PerLabel != "" {
		return "=" + value
	}
	return ""
}

// pools returns the pools of a stage without a selector.
func (a *audit) pools(stage *rollout.Stage) (pools []pool) {
	if stage.PerLabel == "" {
		return []pool{{a.nodes, a.size(stage)}}
	}
	existing := slices.DeleteFunc(slices.Clone(a.nodes), func(v view) bool { return v.removed() || !v.wanted && !v.reached })
	for _, nodes := range inspect.GroupBy(existing, func(v *view) string { return poolOf(v, stage) }) {
		size, _ := rollout.Scale(&stage.Nodes, 0, len(nodes)) // an invalid number allows no node
		pools = append(pools, pool{nodes, size})
	}
	return pools
}

// openStage returns the first stage without evidence, or nil. A stage that has had its evidence stays passed.
func (a *audit) openStage() *rollout.Stage {
	switch {
	case a.IsWayBack() || len(a.Rules.Stages) == 0:
		return nil
	case !a.IsApproved(a.Rules.Approval):
		a.passed = 0
		return a.Rules.Stages[0]
	}
	for ; a.passed < len(a.Rules.Stages); a.passed++ {
		if stage := a.Rules.Stages[a.passed]; !a.hasEvidence(stage) {
			return stage
		}
	}
	return nil
}

// hasEvidence reports whether no node fails, and the members of the stage have baked.
func (a *audit) hasEvidence(stage *rollout.Stage) bool {
	baked, awaited := 0, 0
	for i := range a.nodes {
		switch v := &a.nodes[i]; {
		case v.failing:
			return false
		case !v.counts() || v.excused || !a.isMember(v, stage):
		case v.baked() && !a.lacksVerdict(v):
			baked++
		default:
			awaited += toInt(a.waitsFor(v, stage))
		}
	}
	return awaited == 0 && baked >= toInt(a.passed == 0) && !a.lacksMembers(stage)
}

// lacksMembers reports whether too few members have baked in a pool. With Stage.PerLabel, only working nodes are needed.
func (a *audit) lacksMembers(stage *rollout.Stage) bool {
	isNeeded := func(v *view) bool {
		return v.eligible && (stage.PerLabel == "" || !v.down && !v.sick && !placement.IsShuttingDown(v.obj))
	}
	hasBaked := func(v *view) bool { return a.isMember(v, stage) && v.baked() && !a.lacksVerdict(v) }
	return stage.Selector == nil && slices.ContainsFunc(a.pools(stage), func(p pool) bool {
		return countNodes(p.nodes, hasBaked) < min(p.size, countNodes(p.nodes, isNeeded))
	})
}

func (a *audit) size(stage *rollout.Stage) int {
	size, _ := rollout.Scale(&stage.Nodes, 0, a.progress.Desired) // an invalid number allows no node
	return size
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
	stage := a.openStage()
	if stage == nil {
		return nil
	}
	// The record does not say which step chose a node, so the size of the open step limits all of them.
	passed := slices.DeleteFunc(slices.Clone(a.Rules.Stages[:a.passed]), func(p *rollout.Stage) bool { return p.Selector == nil && stage.Selector == nil })
	var others []string
	members := map[string][]string{} // by pool
	early := toInt(a.disrupted == 0) // one broken pod can free the budget
	for _, v := range a.starting {
		switch {
		case a.repairs(v) || a.belongsToAny(v, passed):
		case v.broken && early > 0 && !a.isMember(v, stage):
			early--
		case a.canJoin(v, stage):
			members[poolOf(v, stage)] = append(members[poolOf(v, stage)], v.obj.Name)
		default:
			others = append(others, v.obj.Name)
		}
	}
	others = append(others, a.filledEarly()...)
	return append(s.violation(PolicyWait, 0, len(others), others), s.checkPools(a, stage, members)...)
}

// checkPools checks that each pool has room for its members that start.
func (s *simulation) checkPools(a *audit, stage *rollout.Stage, members map[string][]string) (violations []Violation) {
	if stage.Selector != nil || len(members) == 0 {
		return nil
	}
	for _, p := range a.pools(stage) {
		starting := members[poolOf(&p.nodes[0], stage)]
		violations = append(violations, s.violation(PolicyWait, a.room(stage, p), len(starting), starting)...)
	}
	return violations
}

func (a *attempt) canJoin(v *view, stage *rollout.Stage) bool {
	return a.isMember(v, stage) || stage.Selector == nil && !a.recorded
}

// filledEarly returns the nodes without a pod that get the new template, although keepStable promises the stable one.
func (a *audit) filledEarly() (names []string) {
	for _, v := range a.filled {
		if !v.downBefore && !listed(a.Record.Early, v.obj.Name) &&
			!slices.ContainsFunc(a.Rules.Stages[:a.passed+1], func(stage *rollout.Stage) bool { return a.canJoin(v, stage) }) {
			names = append(names, v.obj.Name)
		}
	}
	return names
}

// room returns how many more members of a pool can start. Removed members are replaced only up to twice its size.
func (a *audit) room(stage *rollout.Stage, p pool) int {
	chosen := len(a.Record.Chosen)
	if stage.PerLabel != "" {
		chosen = len(a.Record.Pools[rollout.DigestOf(poolOf(&p.nodes[0], stage))])
	}
	for i := range p.nodes { // the template has not harmed a sick node
		chosen -= toInt(p.nodes[i].chosen && p.nodes[i].sick)
	}
	// A percentage can have been more nodes, and an earlier choice can have replaced sick nodes that are now removed.
	if stage.Nodes.StrVal == "" && len(a.Record.Chosen) > a.chosen && chosen-p.size > p.size {
		return 0
	}
	return max(0, p.size-countNodes(p.nodes, func(v *view) bool {
		return (v.reached || v.requested) && (v.chosen || !a.recorded && !a.isNew(v) && !v.removed())
	}))
}

// tooManyFailed reports whether maxFailed stops the update. A removed node stays failed.
func (a *audit) tooManyFailed() bool {
	if a.Rules.MaxFailed == nil || a.IsWayBack() {
		return false
	}
	added := countNodes(a.nodes, func(v *view) bool { return v.failing && !listed(a.failed, v.obj.Name) })
	failed, limit := len(a.failed)+added, a.Rules.MaxFailed.Pods
	for i := range a.nodes {
		failed -= toInt((a.nodes[i].done() || a.nodes[i].pulled && a.nodes[i].count.outdated > 0) && listed(a.failed, a.nodes[i].obj.Name))
	}
	if stage := a.openStage(); stage != nil && stage.Selector == nil && a.passed == 0 {
		limit = min(limit, a.size(stage))
	}
	return failed >= max(limit, 1) || len(a.Record.Failed) > 0
}
