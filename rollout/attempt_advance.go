package rollout

import (
	"cmp"
	"iter"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"
)

// advance is one call of Totals.Advance. This file contains what its rules read. They never modify the lists of the old record.
type advance struct {
	*Totals
	in      *Input
	attempt *Attempt
	all     iter.Seq[*NodeUpdate]
	next    Record
}

// worksOnMostNodes reports whether no working node is outdated or unproven, and most nodes are updated.
func (a *advance) worksOnMostNodes() bool {
	nodes := &a.nodes.details
	if nodes[isOutdated]+nodes[isUnproven] > 0 || 2*a.nodes.updated() <= nodes[isCounted] {
		return false
	}
	// A stable revision needs no approval or partition, so a short outage of the waiting nodes would release them.
	waits := a.attempt.openStage() != nil || a.pace.Partition > 0
	return !waits || nodes[isUnchanged] == 0 || !a.attempt.onTrial()
}

// hasDoneHarm reports whether the update is rejected, has failed, or has added to many broken nodes. The user must then be able to go back.
func (a *advance) hasDoneHarm() bool {
	canGoBack := a.next.Stable != "" && a.attempt.onTrial()
	return a.attempt.isRejected() || canGoBack && (len(a.next.Failed) > 0 || a.count(inTolerated, stays) > 0 && a.nodes.manyExcused())
}

// failureLimit returns how many failed nodes stop the update. The first stage can be too small to reach the limit of the rules.
func (a *advance) failureLimit() int {
	limit, stage := a.attempt.Rules.MaxFailed.Pods, a.attempt.openStage()
	switch {
	case stage == nil || a.next.Passed > 0:
	case stage.chooses():
		largest := 0
		for p := range a.poolsOf(a.attempt) {
			largest = max(largest, p.needed())
		}
		limit = min(limit, largest)
	default:
		limit = min(limit, a.nodes.members())
	}
	return max(limit, 1)
}

// tolerance returns how many nodes Rules.Tolerate allows now. An invalid value allows none.
func (a *advance) tolerance() int {
	limit, all := a.attempt.Rules.Tolerate, a.nodes.details[isCounted]
	// New and broken nodes update early, and their number depends on the size of the cluster.
	nodes, _ := Scale(limit, 0, max(a.nodes.updated(), all/5))
	if limit.Type == intstr.String { // 2% of ten nodes is no node
		percent, _ := Scale(limit, 0, 100)
		nodes = min(nodes, min(percent, 100)*all/100)
	}
	return min(nodes, maxListed)
}

// count returns how many nodes have this entry.
func (a *advance) count(l list, e entry) int { return a.nodes.entries[l][e] }

// withEntry returns the nodes that have this entry.
func (a *advance) withEntry(l list, e entry) []*policyResult {
	if a.count(l, e) == 0 {
		return nil
	}
	return a.with(func(n *answers) bool { return n.entries[l] == e })
}

// with returns the nodes that match. It visits all nodes, so rules look at the counts first.
func (a *advance) with(matches func(*answers) bool) (nodes []*policyResult) {
	for u := range a.all {
		if u.policy != nil && matches(&u.policy.answers) {
			nodes = append(nodes, u.policy)
		}
	}
	return nodes
}

// firstByName sorts the nodes, and returns at most this many.
func firstByName(nodes []*policyResult, most int) []*policyResult {
	slices.SortFunc(nodes, func(x, y *policyResult) int { return strings.Compare(x.name, y.name) })
	return nodes[:min(len(nodes), max(most, 0))]
}

// addUpTo returns a copy of the set with as many nodes as fit into the size. Nodes of Record.Sick come first, and otherwise the name decides.
func addUpTo(set []Digest, nodes []*policyResult, size int) []Digest {
	slices.SortFunc(nodes, func(x, y *policyResult) int {
		return cmp.Or(trueFirst(x.wasSick(), y.wasSick()), strings.Compare(x.name, y.name))
	})
	return changeSet(set, nil, nodes[:min(len(nodes), size-len(set))])
}

// changeSet returns a copy of the set with some nodes removed and others added.
func changeSet(set, removed []Digest, added []*policyResult) []Digest {
	return sortedSet(append(without(set, removed), digestsOf(added)...))
}

// without returns a copy of the set without the elements of another set.
func without(set, removed []Digest) []Digest {
	return slices.DeleteFunc(slices.Clone(set), func(d Digest) bool { return inSet(removed, d) })
}

func digestsOf(nodes []*policyResult) []Digest {
	var set []Digest
	for _, n := range nodes {
		set = append(set, DigestOf(n.name))
	}
	return sortedSet(set)
}

// planTime returns a time as the record contains it.
func planTime(t time.Time) time.Time { return t.UTC().Truncate(time.Second) }
