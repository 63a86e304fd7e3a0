package rollout

import (
	"cmp"
	"slices"
	"strings"
)

// Totals adds up what all nodes need from an update. The zero value is that of no nodes.
//
// Callers use it as [Decide] does: Add or Remove nodes, call Select once, Take the steps in order of node name, and then read the result.
// An [Attempt] also needs a stored record, which package daemonset keeps.
type Totals struct {
	usesBudget int       // nodes that use the budget
	available  int       // nodes with an available pod; only updates with surge count them
	buckets    []*bucket // by rank and group; without a policy, there is one

	policyTotals
	attemptTotals
	selection
}

// bucket counts the nodes with the same Terms.Rank and Terms.Group.
type bucket struct {
	rank       int
	group      string
	steps      [numLimits]int // nodes that need a step
	ineligible [numLimits]int // nodes in steps that are not eligible; see NodeUpdate.leavesIneligible
	policyBucket

	// Select sets these fields.
	allowed [numLimits]int    // nodes that can take their step now
	waits   [numLimits]Reason // why the others wait
}

// Add adds a node.
func (t *Totals) Add(u *NodeUpdate) { t.count(u, 1) }

// Remove reverses Add.
func (t *Totals) Remove(u *NodeUpdate) { t.count(u, -1) }

func (t *Totals) count(u *NodeUpdate, by int) {
	if u.policy != nil {
		t.countTerms(u, by)
	}
	for ; u != nil; u = u.More {
		t.usesBudget += by * toInt(u.UsesBudget)
		t.available += by * toInt(u.Available)
		if u.Step > StepWait {
			b := t.bucketOf(u)
			b.steps[u.Limit] += by
			b.ineligible[u.Limit] += by * toInt(u.leavesIneligible())
		}
	}
}

// bucketOf returns the bucket of a node.
func (t *Totals) bucketOf(u *NodeUpdate) *bucket {
	terms := &u.result().terms
	rank, group := terms.Rank, terms.Group
	if len(t.buckets) > 0 && t.buckets[0].rank == rank && t.buckets[0].group == group { // always true without a policy
		return t.buckets[0]
	}
	i, found := slices.BinarySearchFunc(t.buckets, rank, func(b *bucket, rank int) int {
		return cmp.Or(cmp.Compare(b.rank, rank), strings.Compare(b.group, group))
	})
	if !found {
		t.buckets = slices.Insert(t.buckets, i, &bucket{rank: rank, group: group})
	}
	return t.buckets[i]
}

// toInt returns 1 for true.
func toInt(b bool) int { //nolint:revive // the parameter is a value, not a control flag
	if b {
		return 1
	}
	return 0
}
