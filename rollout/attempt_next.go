package rollout

import (
	"iter"
	"maps"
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
	for _, rule := range [...]func(){
		a.forgetEarly, a.noteRemovedPods, a.noteSick, a.noteSuspects, a.noteOutage, a.noteUnsteady, // what has happened on the nodes
		a.forgetBaked, a.choose, a.tolerate, a.rememberFailures, a.pass, a.noteBaked, a.promote, // what follows from it
	} {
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
	return sortedSet(append(without(set, digestsOf(remove)), digestsOf(add)...))
}

// without returns a copy of the set without the elements of another set.
func without(set, removed []Digest) []Digest {
	return slices.DeleteFunc(slices.Clone(set), func(d Digest) bool { return inSet(removed, d) })
}

// prefer orders the node first for which the fact is true.
func prefer(f fact, x, y *policyResult) int { return toInt(y.facts.has(f)) - toInt(x.facts.has(f)) }

// planTime returns a time as the record contains it.
func planTime(t time.Time) time.Time { return t.UTC().Truncate(time.Second) }

func digestsOf(nodes []*policyResult) []Digest {
	var set []Digest
	for _, n := range nodes {
		set = append(set, n.digest)
	}
	return sortedSet(set)
}

// promote makes the current revision stable when no working node is outdated or unproven, and most nodes are updated.
func (a *advance) promote() {
	attempt, r := a.in.Attempt, &a.next
	if attempt.isStable() || a.nodes[isOutdated]+a.nodes[isUnproven] > 0 || 2*a.nodes[isUpdated] <= a.nodes[isCounted] || a.hasDoneHarm() {
		return
	}
	// A stable revision needs no approval or partition, so a short outage of the waiting nodes would release them.
	waits := attempt.openStage() != nil || a.pace.Partition > 0
	if waits && a.nodes[isUnchanged] > 0 && !attempt.IsWayBack() {
		return
	}
	r.Stable, r.Previous, r.Promoted = attempt.Hashes[0], r.Stable, attempt.needsPulls()
	r.Chosen, r.Pools, r.Baked, r.PodRemoved = nil, nil, nil, nil
	if attempt.IsWayBack() { // a revision that was undone needs its stages again
		r.Previous = ""
	}
}

// hasDoneHarm reports whether the update is rejected, has failed, or has added to many broken nodes. The user must then be able to go back.
func (a *advance) hasDoneHarm() bool {
	canGoBack := a.next.Stable != "" && !a.in.Attempt.IsWayBack()
	return a.in.Attempt.isRejected() || canGoBack && (len(a.next.Failed) > 0 || a.nodes[staysTolerated] > 0 && a.areMany(a.excused()))
}

func (a *advance) forgetEarly() {
	if a.nodes[isEarly] < len(a.next.Early) {
		a.next.Early = digestsOf(a.with(isEarly))
	}
}

// noteRemovedPods leaves nodes without a pod, unless the partition or a pause needs their outdated pods.
func (a *advance) noteRemovedPods() {
	if r := &a.next; a.nodes[losesPodNewly] > 0 && a.progress.Outdated >= a.pace.Partition {
		r.PodRemoved = sortedSet(slices.Concat(r.PodRemoved, firstDigests(a.with(losesPodNewly), maxListed-len(r.PodRemoved))))
	}
}

// rememberFailures keeps the failed nodes while they reach the limit. Only a working pod clears a node.
func (a *advance) rememberFailures() {
	attempt, r := a.in.Attempt, &a.next
	added, removed := a.nodes[failsNewly], a.nodes[isRecovered]
	switch {
	case attempt.Rules.MaxFailed == nil || attempt.IsWayBack() || len(r.Failed)+added-removed < a.failureLimit():
		r.Failed, r.Failures = nil, nil
	case removed > 0 || added > 0 && len(r.Failed) < max(maxListed, a.failureLimit()):
		a.changeFailed(without(r.Failed, digestsOf(a.with(isRecovered))), a.with(failsNewly))
	}
}

// changeFailed sets Record.Failed to the kept nodes and as many new ones as fit. Record.Failures names the first of them.
func (a *advance) changeFailed(kept []Digest, added []*policyResult) {
	slices.SortFunc(added, func(x, y *policyResult) int { return strings.Compare(x.name, y.name) })
	added = added[:min(len(added), max(0, max(maxListed, a.failureLimit())-len(kept)))]
	failures := map[string]Reason{}
	for _, name := range slices.Sorted(maps.Keys(a.next.Failures)) {
		if inSet(kept, DigestOf(name)) {
			failures[name] = a.next.Failures[name]
		}
	}
	for _, n := range added[:min(len(added), max(0, maxFailures-len(failures)))] {
		failures[n.name] = n.why
	}
	a.next.Failed, a.next.Failures = changeSet(kept, nil, added), failures
}

// failureLimit returns how many failed nodes stop the update. The first stage can be too small to reach the limit of the rules.
func (a *advance) failureLimit() int {
	limit := a.in.Attempt.Rules.MaxFailed.Pods
	if stage := a.in.Attempt.openStage(); stage != nil && a.next.Passed == 0 {
		limit = min(limit, a.largestPool(a.in.Attempt))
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
	r.Passed, r.Opened, r.Pools, r.Baked = r.Passed+1, planTime(a.in.Now), nil, nil
}
