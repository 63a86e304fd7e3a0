package rollout

import (
	"cmp"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// This file lets the Pace of a policy restrict the quotas of Select.

// Pace returns the result of Policy.Update in the last call of Select. It includes the stop of a failed or rejected attempt.
func (t *Totals) Pace() Pace { return t.pace }

// readPace asks the policy for its pace. An attempt can stop the update, whatever that pace is.
func (t *Totals) readPace(in *Input) {
	t.pace, t.inWindow, t.survival = Pace{}, Pace{}, survivalWait{}
	if t.unjudged > 0 {
		t.pace = Pace{Partition: AllNodes, Reason: IncompleteInput}
		return
	}
	if in.Policy.Update != nil {
		progress := t.progress
		progress.Attempt = in.Attempt
		t.pace = in.Policy.Update(progress, in.Now)
		t.pace.Reason = cmp.Or(t.pace.Reason, PartitionReached)
		if t.pace.Reason == OutsideWindow && in.Attempt != nil { // the window hides a partition from the attempt
			t.inWindow = in.Policy.Update(progress, kube.Later(in.Now, t.pace.Until))
			t.inWindow.Reason = cmp.Or(t.inWindow.Reason, PartitionReached)
		}
	}
	if in.Attempt != nil {
		t.stopIfFailed(in.Attempt)
		t.survival, t.fixDue = t.findSurvivalWait(in), in.Attempt.fixDue()
	}
}

// applyPace restricts the quotas of Kubernetes.
func (t *Totals) applyPace(in *Input, q *quotas) {
	t.readPace(in)
	q.lowest = slices.IndexFunc(t.buckets, func(b *bucket) bool { return b.incomplete > 0 })
	if t.pace.Partition > 0 {
		q.start.restrict(t.progress.Outdated-t.pace.Partition, t.pace.Reason)
	}
	if t.progress.Complete < t.pace.Canary && q.lowest >= 0 { // there can be fewer nodes than canaries
		q.start.restrict(t.pace.Canary-t.started, CanaryIncomplete)
	}
	if t.hasRefusedCreate() {
		q.working.restrict(0, otherPodsFirst)
	} else if t.pace.OnlyRepairs != "" {
		q.ordinary.restrict(0, t.pace.OnlyRepairs)
	}
	if t.survival.applies() {
		q.working.restrict(0, CauseUnclear)
	}
	t.keepReason = q.start.reason
	left := q.remaining.all.nodes
	q.remaining = t.budgetOf(left, t.unavailable, func(b *bucket) int { return b.unavailable })
	if in.Budget.MaxSurge > 0 && t.pace.Budget > 0 && t.progress.Unavailable >= t.pace.Budget { // maxSurge can be full too
		q.remaining.all.reason = TooManyUnavailable
	}
	if t.reserved+t.nodes.count(heldNodes) > 0 {
		q.forReserved = t.budgetOf(left+t.reserved, t.unavailable-t.reserved, func(b *bucket) int { return b.unavailable - b.reserved })
	}
}

// budgetOf restricts what the update strategy leaves by Pace.Budget and Pace.PerGroup.
func (t *Totals) budgetOf(left, unavailable int, unavailableIn func(*bucket) int) budget {
	result := budget{all: quota{left, BudgetExhausted}}
	if t.pace.Budget > 0 {
		result.all.restrict(t.pace.Budget-unavailable, TooManyUnavailable)
	}
	if t.pace.PerGroup == 0 && t.pace.PerGroupPercent <= 0 {
		return result
	}
	result.groups = map[string]*quota{}
	for _, b := range t.buckets {
		if b.group != "" {
			result.groups[b.group] = cmp.Or(result.groups[b.group], &quota{t.pace.groupLimit(t.groupSizes[b.group]), GroupLimitReached})
			result.groups[b.group].nodes -= unavailableIn(b)
		}
	}
	return result
}

// rankQuota returns the quota for the nodes of a bucket that start to update.
func (t *Totals) rankQuota(q *quotas, b *bucket) *quota {
	switch {
	case !t.pace.InOrder || t.pace.Partition == AllNodes || q.lowest < 0 || b.rank <= t.buckets[q.lowest].rank:
		return &q.start
	case t.buckets[q.lowest].rank < 0:
		return &quota{0, CanaryIncomplete}
	}
	return &quota{0, LowerRanksFirst}
}

// keeps reports whether the pod stays because its node is not eligible.
func (t *Totals) keeps(u *NodeUpdate) bool { return t.keepReason != "" && u.leavesIneligible() }

// until returns when a wait for other nodes or for the pace ends by itself.
func (t *Totals) until(u *NodeUpdate, reason Reason) time.Time {
	switch {
	case reason == t.pace.Reason && t.pace.Partition == AllNodes, reason == OutsideWindow: // otherwise a pause can start at Until
		return t.pace.Until
	case reason == CauseUnclear:
		return t.survival.until
	case reason != CanaryIncomplete && reason != LowerRanksFirst:
	case !u.Limit.isBeforeTurn():
		return t.pendingUntil(u.Terms().Rank)
	case t.nodes.onlyBakes() && t.nodes.byStanding[memberWithoutVerdict] == 0:
		return t.endOfWait(u)
	}
	return time.Time{}
}

// pendingUntil returns when a wait for canaries and lower ranks ends by itself. Zero means that a change in the cluster must end it.
func (t *Totals) pendingUntil(rank int) (until time.Time) {
	canaries := t.pace.Canary - t.progress.Complete // how many must still become complete
	if canaries > 0 && canaries != t.progress.Pending {
		return time.Time{}
	}
	for _, b := range t.buckets {
		isLower := t.pace.InOrder && b.rank < rank
		if isLower && b.incomplete > b.pending {
			return time.Time{}
		}
		if (isLower || canaries > 0) && b.pendingUntil.After(until) {
			until = b.pendingUntil
		}
	}
	return until
}
