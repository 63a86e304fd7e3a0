package rollout

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"
)

// Advance returns the next record of in.Attempt, and whether it differs. It applies one rule at a time. After a change, callers
// set the record, evaluate all nodes again, and repeat the call.
//
// The nodes are those of the totals, in any order. Advance reads them only if the record is about to change.
func (t *Totals) Advance(in *Input, nodes iter.Seq[*NodeUpdate]) (Record, bool) {
	t.readPace(in)
	a := advance{Totals: t, in: in, all: nodes, next: in.Attempt.Record}
	for _, rule := range [...]func(){a.forgetEarly, a.choose, a.rememberFailures, a.pass, a.promote} {
		if rule(); !a.next.Equal(&in.Attempt.Record) {
			return a.next, true
		}
	}
	return a.next, false
}

// advance computes the next record. Its rules never modify the lists of the old one.
type advance struct {
	*Totals
	in   *Input
	all  iter.Seq[*NodeUpdate]
	next Record
}

// with returns the nodes for which a fact is true.
func (a *advance) with(f fact) []*policyResult {
	if a.nodes[f] == 0 {
		return nil
	}
	list := make([]*policyResult, 0, a.nodes[f])
	for u := range a.all {
		if u.policy != nil && u.policy.facts.has(f) {
			list = append(list, u.policy)
		}
	}
	return list
}

// changeSet returns a copy of the set with some nodes removed and others added.
func changeSet(set []Digest, remove, add []*policyResult) []Digest {
	removed := digestsOf(remove)
	set = slices.DeleteFunc(slices.Clone(set), func(d Digest) bool { return inSet(removed, d) })
	return sortedSet(append(set, digestsOf(add)...))
}

func digestsOf(nodes []*policyResult) []Digest {
	var set []Digest
	for _, n := range nodes {
		set = append(set, n.digest)
	}
	return sortedSet(set)
}

// promote makes the current revision stable when no working node is outdated, and most nodes are updated.
func (a *advance) promote() {
	attempt, r := a.in.Attempt, &a.next
	if attempt.isStable() || a.nodes[isOutdated] > 0 || 2*a.nodes[isUpdated] <= a.nodes[isCounted] {
		return
	}
	// A stable revision needs no approval or partition, so a short outage of the waiting nodes would release them.
	waits := attempt.openStage() != nil || a.pace.Partition > 0
	if waits && a.nodes[isUnchanged] > 0 && !attempt.IsWayBack() {
		return
	}
	r.Stable, r.Previous, r.Chosen = attempt.Hashes[0], r.Stable, nil
	if attempt.IsWayBack() { // a revision that was undone needs its stages again
		r.Previous = ""
	}
}

func (a *advance) forgetEarly() {
	if a.nodes[isEarly] < len(a.next.Early) {
		a.next.Early = digestsOf(a.with(isEarly))
	}
}

// choose gives the open stage its number of members. Removed nodes stay in the record, and limit their replacements.
func (a *advance) choose() {
	stage, r := a.in.Attempt.openStage(), &a.next
	if stage == nil || stage.Selector != nil {
		return
	}
	size, spare := stage.size(a.progress.Desired), isSpare
	if a.pace.Partition == AllNodes { // the loss of nodes during a long pause must not use up the replacements
		spare = isReachedSpare
	}
	switch missing := size - a.nodes[isMember]; {
	case a.nodes[isUnfit] > 0:
		r.Chosen = changeSet(r.Chosen, a.with(isUnfit), nil)
	case missing < 0 && a.nodes[isUnstarted] > 0:
		members := a.best(isUnstarted)
		r.Chosen = changeSet(r.Chosen, members[max(0, len(members)+missing):], nil)
	case missing > 0 && a.nodes[spare] > 0 && choicesLeft(r, size) > 0:
		r.Chosen = changeSet(r.Chosen, nil, a.best(spare)[:min(missing, a.nodes[spare], choicesLeft(r, size))])
	}
}

// choicesLeft returns how many more nodes a stage can choose. The limit is twice its size.
func choicesLeft(r *Record, size int) int {
	const largest = 1 << 29 // prevents an overflow
	return 2*min(size, largest) - len(r.Chosen)
}

// best returns the nodes of a fact, with the best members first. A new node proves little, and a broken pod has nothing to lose.
func (a *advance) best(f fact) []*policyResult {
	nodes := a.with(f)
	slices.SortFunc(nodes, func(x, y *policyResult) int {
		prefer := func(f fact) int { return toInt(y.facts.has(f)) - toInt(x.facts.has(f)) }
		return cmp.Or(-prefer(isNew), prefer(isReached), prefer(isBroken), cmp.Compare(x.terms.Rank, y.terms.Rank), strings.Compare(x.name, y.name))
	})
	return nodes
}

// rememberFailures keeps the failed nodes while they reach the limit. Only a working pod clears a node.
func (a *advance) rememberFailures() {
	attempt, r := a.in.Attempt, &a.next
	added, removed := a.nodes[failsNewly], a.nodes[isRecovered]
	switch {
	case attempt.Rules.MaxFailed == nil || attempt.IsWayBack() || len(r.Failed)+added-removed < a.failureLimit():
		r.Failed = nil
	case added+removed > 0:
		r.Failed = changeSet(r.Failed, a.with(isRecovered), a.with(failsNewly))
	}
}

// failureLimit returns how many failed nodes stop the update. The first stage can be too small to reach the limit of the rules.
func (a *advance) failureLimit() int {
	limit := a.in.Attempt.Rules.MaxFailed.Pods
	if stage := a.in.Attempt.openStage(); stage != nil && a.next.Passed == 0 {
		limit = min(limit, a.neededMembers(stage))
	}
	return max(limit, 1)
}

// pass opens the next stage if nothing keeps the open one from passing.
func (a *advance) pass() {
	stage, r := a.in.Attempt.openStage(), &a.next
	if stage == nil || a.stagePhase(a.in.Attempt) != "" {
		return
	}
	if stage.Selector == nil {
		r.Chosen = digestsOf(a.with(isChosen))
	}
	r.Passed, r.Opened = r.Passed+1, a.in.Now.UTC().Truncate(time.Second)
}
