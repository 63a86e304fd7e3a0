package rollout

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"strings"
)

// This file chooses the members of stages without a selector.

// maxPools is the most values of Stage.PerLabel. With more, the stage chooses no node, because the record would be too large.
const maxPools = 1000

// pool contains the nodes from which the open stage chooses its number of members. Without Stage.PerLabel, these are all nodes.
type pool struct {
	id     Digest // zero without Stage.PerLabel
	nodes  factCounts
	size   int // how many members it should have
	chosen int // how many nodes it has chosen, including removed ones
}

// poolsOf returns the pools of the open stage, which must have no selector.
func (t *Totals) poolsOf(a *Attempt) iter.Seq[pool] {
	return func(yield func(pool) bool) {
		switch stage := a.openStage(); {
		case stage.PerLabel == "":
			yield(pool{nodes: t.nodes, size: stage.size(t.progress.Desired), chosen: len(a.Record.Chosen)})
		case len(t.pools) <= maxPools:
			for _, id := range slices.Sorted(maps.Keys(t.pools)) {
				if nodes := t.pools[id]; !yield(pool{id, *nodes, stage.size(nodes[isDesired]), len(a.Record.Pools[id])}) {
					return
				}
			}
		}
	}
}

// needed returns how many members the pool must have. It can be smaller than the stage.
func (p pool) needed() int { return min(p.size, p.nodes[isNeeded]) }

// sickChoicesLeft returns how many more sick nodes the pool can choose. In all, it chooses at most twice its size.
func (p pool) sickChoicesLeft() int {
	const largest = 1 << 29 // prevents an overflow
	return 2*min(p.size, largest) - p.chosen
}

// choicesLeft returns how many more working nodes the pool can choose. Sick members that still fail do not count, because the
// update has not harmed them.
func (p pool) choicesLeft() int { return p.sickChoicesLeft() + p.nodes[isSickMember] }

// hasOnlySickLeft reports whether the pool has tried enough sick nodes, and has no other node to choose.
func (p pool) hasOnlySickLeft() bool {
	return p.sickChoicesLeft() <= 0 && p.nodes[isSickSpare] > 0 && p.nodes[isSickSpare] == p.nodes[isSpare]
}

// take returns the first candidates that the pool needs and can choose.
func (p pool) take(candidates []*policyResult) (taken []*policyResult) {
	for _, n := range candidates {
		left := p.choicesLeft()
		if n.facts.has(isSick) {
			left = p.sickChoicesLeft()
		}
		if len(taken) < min(left, p.size-p.nodes[isMember]) {
			taken = append(taken, n)
		}
	}
	return taken
}

// choose gives each pool its number of members. Removed nodes stay in the record, and limit their replacements.
func (a *advance) choose() {
	switch stage := a.in.Attempt.openStage(); {
	case stage == nil || stage.Selector != nil:
	case a.nodes[isUnfit] > 0:
		a.changeChosen(digestsOf(a.with(isUnfit)), nil)
	default:
		a.fillPools()
	}
}

func (a *advance) fillPools() {
	spare := isSpare
	if a.pace.Partition == AllNodes { // the loss of nodes during a long pause must not use up the replacements
		spare = isReachedSpare
	}
	var removed, added []*policyResult
	var unstarted, spares map[Digest][]*policyResult
	for p := range a.poolsOf(a.in.Attempt) {
		keep := toInt(p.nodes[isOldAndStarted] == 0 && p.size > 0) // new nodes alone prove little
		switch missing := p.size - p.nodes[isMember]; {
		case missing < 0 && p.nodes[isUnstarted] > keep:
			members := a.best(&unstarted, isUnstarted)[p.id]
			removed = append(removed, members[max(keep, len(members)+missing):]...)
		case missing > 0 && p.nodes[spare] > 0 && p.choicesLeft() > 0 && !p.hasOnlySickLeft():
			added = append(added, p.take(a.best(&spares, spare)[p.id])...)
		}
	}
	if len(removed)+len(added) > 0 {
		a.changeChosen(unshared(removed, a.with(isMember)), added)
	}
}

// unshared returns the digests of the removed members that no other member has. Otherwise that member would be chosen again and again.
func unshared(removed, members []*policyResult) []Digest {
	count := map[Digest]int{}
	for _, n := range members {
		count[n.digest]++
	}
	for _, n := range removed {
		count[n.digest]--
	}
	return slices.DeleteFunc(digestsOf(removed), func(d Digest) bool { return count[d] > 0 })
}

// best returns the nodes of a fact by pool, with the best members first. It fills the cache once.
//
// A new node proves little. A sick node cannot show that the template is bad, so it comes last, unless no working node can update
// because the budget is full. A pod that another release has broken has nothing to lose. Its node still comes late if the update
// could tolerate it, because a canary is never tolerated.
func (a *advance) best(cache *map[Digest][]*policyResult, f fact) map[Digest][]*policyResult {
	if *cache != nil {
		return *cache
	}
	const first, last = 1, -1
	nodes, sick, broken := a.with(f), last, first
	switch tolerates, full := a.in.Attempt.Rules.Tolerate != nil, a.usesBudget >= a.in.budget(); {
	case full && !tolerates:
		sick = first
	case !full && tolerates && a.tolerance() > 0:
		broken = last
	}
	slices.SortFunc(nodes, func(x, y *policyResult) int {
		return cmp.Or(last*prefer(isNew, x, y), prefer(isReached, x, y), sick*prefer(isSick, x, y), prefer(isKnownSick, x, y),
			sick*prefer(isDoubtful, x, y), broken*prefer(isBroken, x, y), cmp.Compare(x.terms.Rank, y.terms.Rank), strings.Compare(x.name, y.name))
	})
	*cache = map[Digest][]*policyResult{}
	for _, n := range nodes {
		(*cache)[n.pool] = append((*cache)[n.pool], n)
	}
	return *cache
}

// changeChosen changes Record.Chosen, and Record.Pools with it.
func (a *advance) changeChosen(removed []Digest, added []*policyResult) {
	r := &a.next
	pools := map[Digest][]Digest{}
	for _, id := range slices.Sorted(maps.Keys(r.Pools)) {
		if left := without(r.Pools[id], removed); len(left) > 0 {
			pools[id] = left
		}
	}
	for _, n := range added {
		if n.pool != 0 {
			pools[n.pool] = sortedSet(append(pools[n.pool], n.digest))
		}
	}
	r.Chosen, r.Pools = sortedSet(append(without(r.Chosen, removed), digestsOf(added)...)), pools
}

// noteBaked updates Record.Baked while the stage waits for an approval or a verdict, which can take days.
func (a *advance) noteBaked() {
	attempt, r := a.in.Attempt, &a.next
	awaitsVerdict := a.nodes[isUnripe] == 0 && a.nodes[needsVerdict] > 0
	switch {
	case a.nodes[losesBake] > 0:
		r.Baked = without(r.Baked, digestsOf(a.with(losesBake)))
	case a.nodes[bakedNewly] > 0 && len(r.Baked)+a.nodes[bakedNewly] <= maxListed && (!attempt.IsApproved(attempt.Rules.Approval) || awaitsVerdict):
		r.Baked = changeSet(r.Baked, nil, a.with(bakedNewly))
	}
}

// forgetBaked forgets removed members that had baked, so that other nodes can take their place.
func (a *advance) forgetBaked() {
	if r := &a.next; a.nodes[inBaked] < len(r.Baked) {
		present := digestsOf(a.with(inBaked))
		a.changeChosen(without(r.Baked, present), nil)
		r.Baked = present
	}
}

// poolOf returns the pool of the node in the open stage. It is zero without Stage.PerLabel, and for a removed node.
func (s *nodeState) poolOf() Digest {
	stage := s.attempt.openStage()
	if stage == nil || stage.Selector != nil || stage.PerLabel == "" || s.Object == nil {
		return 0
	}
	if value, ok := s.Object.Labels[stage.PerLabel]; ok {
		return DigestOf("=" + value)
	}
	return DigestOf("")
}

func (s *nodeState) addChoiceFacts(f *facts, stage *Stage) {
	fit := s.testsTemplate() && (s.reached || s.requested || s.canStart() && !s.hasJustRejectedPull())
	f.set(isChosen, s.chosen)
	f.set(isDesired, s.Eligible || s.reached)
	f.set(isNeeded, s.isNeeded(stage))
	f.set(isUnfit, !fit && s.chosen && !s.isExcused())
	f.set(isDoubtful, s.isDoubtful())
	if fit && !s.chosen {
		f.set(isSpare, true)
		f.set(isSickSpare, s.sick)
		f.set(isReachedSpare, s.reached && !s.Missing && !s.isNew())
	}
}

// testsTemplate is false for a node that only loses its pod.
func (s *nodeState) testsTemplate() bool {
	return s.takesPart() && !s.isExcused() && (s.Role != OnlyStable || s.desired == 0)
}

// isNeeded is true for all nodes that test the template. In a pool, only members and working nodes count, so that a pool
// without them does not block.
func (s *nodeState) isNeeded(stage *Stage) bool {
	return s.testsTemplate() && (stage.PerLabel == "" || s.chosen || s.works() && !s.sick && !s.ShuttingDown)
}

func (s *nodeState) isDoubtful() bool {
	return s.works() && s.outdated != nil && s.outdated.Health == NotReady && s.isStable(s.outdated)
}

// addBakeFacts needs the facts about members.
func (s *nodeState) addBakeFacts(f *facts) {
	listed, harmed := inSet(s.attempt.Record.Baked, s.digest), s.fails() || s.isExcused() || s.wentDownEarly()
	f.set(inBaked, listed)
	f.set(losesBake, listed && harmed)
	f.set(bakedNewly, !listed && !harmed && f.has(isChosen) && (f.has(isBaked) || f.has(needsVerdict)))
}

// canStart reports whether an update of the node would tell something about the new template.
func (s *nodeState) canStart() bool {
	if s.terms.Wait != "" || s.ShuttingDown || s.SurgeFit == DoesNotFit || s.unreachable() {
		return false
	}
	if s.outage == nil {
		return true
	}
	if s.outdated == nil { // a chosen node is being repaired
		return s.chosen
	}
	return s.broken && !s.isStable(s.outdated)
}
