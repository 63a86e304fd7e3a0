package rollout

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Totals adds up what all nodes need from an update. The zero value is that of no nodes.
type Totals struct {
	usesBudget int       // nodes that use the budget
	available  int       // nodes with an available pod; only updates with surge count them
	buckets    []*bucket // by rank and group

	// These fields count eligible nodes, and only with a policy. All except progress leave out exempt nodes.
	progress    Progress
	started     int            // nodes on which the update has started
	unavailable int            // nodes that Pace.Budget limits
	reserved    int            // those of them that count only because of Terms.UsesBudget
	groupSizes  map[string]int // by Terms.Group; buckets forget complete nodes

	evidence // only with an Attempt

	// Select sets these fields.
	selected   int  // its result, without the steps of limitPull
	gates      int  // how many more nodes can be held
	yields     bool // see Yields
	pace       Pace
	keepReason Reason // why ineligible nodes keep their outdated pods; empty if they lose them
}

// bucket counts the nodes with the same Terms.Rank and Terms.Group.
type bucket struct {
	rank         int
	group        string
	incomplete   int            // nodes for which higher ranks can wait
	pending      int            // incomplete nodes that become complete by themselves
	pendingUntil time.Time      // when the last of them becomes complete; Remove does not change it
	unavailable  int            // nodes that Pace.PerGroup limits
	reserved     int            // as in Totals
	disrupted    int            // reached nodes that are not complete
	steps        [numLimits]int // nodes that need a step
	ineligible   [numLimits]int // nodes in steps that are not eligible; see NodeUpdate.leavesIneligible

	// Select sets these fields.
	allowed [numLimits]int    // nodes that can take their step now
	waits   [numLimits]Reason // why the others wait
}

// Add adds a node.
func (t *Totals) Add(u *NodeUpdate) { t.count(u, 1) }

// Remove reverses Add.
func (t *Totals) Remove(u *NodeUpdate) { t.count(u, -1) }

func (t *Totals) count(u *NodeUpdate, by int) {
	if p := u.policy; p != nil {
		t.progress.add(&p.progress, by)
		t.evidence.count(p, by)
		if p.eligible && !p.terms.Exempt {
			b := t.bucketOf(u)
			t.started += by * (1 - p.progress.Outdated)
			if b.group != "" {
				countKey(&t.groupSizes, b.group, by)
			}
			b.incomplete += by * (1 - p.progress.Complete)
			b.pending += by * p.progress.Pending
			if p.progress.Pending > 0 && p.terms.Until.After(b.pendingUntil) {
				b.pendingUntil = p.terms.Until
			}
			unavailable := by * max(p.progress.Unavailable, toInt(u.UsesBudget)) // a node with a surge pod uses the budget
			b.disrupted += by * toInt(p.facts.has(isDisrupted))
			b.reserved += by * toInt(p.reserved)
			t.reserved += by * toInt(p.reserved)
			b.unavailable += unavailable
			t.unavailable += unavailable
		}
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
	rank, group := u.Terms().Rank, u.Terms().Group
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

// leavesIneligible reports whether the step deletes a pod from an ineligible node, and the policy can prevent that.
func (u *NodeUpdate) leavesIneligible() bool {
	return u.policy != nil && !u.policy.eligible && u.Limit != LimitNone && u.Limit != LimitRepair && u.Limit != LimitRequested
}
