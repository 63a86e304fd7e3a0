package rollout

import (
	"time"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// policyTotals counts eligible nodes, and only with a policy. All fields except progress leave out exempt nodes.
type policyTotals struct {
	progress    Progress
	started     int            // nodes on which the update has started
	unavailable int            // nodes that Pace.Budget limits
	reserved    int            // those of them that count only because of Terms.UsesBudget
	unjudged    int            // all nodes that wait with IncompleteInput, even ineligible ones; one of them stops the update
	groupSizes  map[string]int // by Terms.Group; buckets forget complete nodes
}

// policyBucket is the part of a bucket that only a policy fills.
type policyBucket struct {
	incomplete   int       // nodes for which higher ranks can wait
	pending      int       // incomplete nodes that become complete by themselves
	pendingUntil time.Time // when the last of them becomes complete; Remove does not change it
	unavailable  int       // nodes that Pace.PerGroup limits
	reserved     int       // as in policyTotals
	disrupted    int       // reached nodes that are not complete
}

// countTerms adds or removes what the policy says about a node.
func (t *Totals) countTerms(u *NodeUpdate, by int) {
	p := u.policy
	t.progress.add(&p.progress, by)
	t.unjudged += by * toInt(p.terms.Wait == IncompleteInput)
	if p.hasAnswers {
		t.countAnswers(p, by)
	}
	if !p.eligible || p.terms.Exempt {
		return
	}
	b := t.bucketOf(u)
	t.started += by * (1 - p.progress.Outdated)
	if b.group != "" {
		countKey(&t.groupSizes, b.group, by)
	}
	b.incomplete += by * (1 - p.progress.Complete)
	b.pending += by * p.progress.Pending
	if p.progress.Pending > 0 {
		b.pendingUntil = kube.Later(b.pendingUntil, p.terms.Until)
	}
	unavailable := by * max(p.progress.Unavailable, toInt(u.UsesBudget)) // a node with a surge pod uses the budget
	b.disrupted += by * toInt(p.isIn(disruptedNodes))
	b.reserved += by * toInt(p.reserved)
	t.reserved += by * toInt(p.reserved)
	b.unavailable += unavailable
	t.unavailable += unavailable
}

func (p *Progress) add(o *Progress, by int) {
	p.Desired += by * o.Desired
	p.Outdated += by * o.Outdated
	p.Complete += by * o.Complete
	p.Pending += by * o.Pending
	p.Unavailable += by * o.Unavailable
	p.Failed += by * o.Failed
	p.Canaries += by * o.Canaries
}

// countKey changes a count in a map, which can be nil. The map contains no zero.
func countKey[K comparable](counts *map[K]int, key K, by int) {
	if *counts == nil {
		*counts = map[K]int{}
	}
	if (*counts)[key] += by; (*counts)[key] == 0 {
		delete(*counts, key)
	}
}
