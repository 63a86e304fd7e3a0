package rollout

import (
	"iter"
	"slices"
	"strings"
	"time"
)

// This file has what the rules in attempt_next.go use to find nodes, and to list them in the record.

// advance is one call of Totals.Advance. Its rules never modify the lists of the old record.
type advance struct {
	*Totals
	in      *Input
	attempt *Attempt
	all     iter.Seq[*NodeUpdate]
	next    Record
}

func (a *advance) budgetIsFull() bool { return a.usesBudget >= a.in.budget() }

// countEntries returns how many nodes have this entry.
func (a *advance) countEntries(l list, e entry) int { return a.nodes.byEntry[l][e] }

// withEntry returns the nodes that have this entry.
func (a *advance) withEntry(l list, e entry) []*policyResult {
	if a.countEntries(l, e) == 0 {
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

// addUpTo returns a copy of the set with as many nodes as fit into the size. The name decides which ones.
func addUpTo(set []Digest, nodes []*policyResult, size int) []Digest {
	return changeSet(set, nil, firstByName(nodes, size-len(set)))
}

// recordTime returns a time as the record contains it.
func recordTime(t time.Time) time.Time { return t.UTC().Truncate(time.Second) }
