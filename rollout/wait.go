package rollout

import "time"

// Wait returns why a node does not take its step, and when the wait ends by itself. Zero means that only a change in the
// cluster ends it. The reason is empty if the node needs no step. Callers call Wait after Take.
func (t *Totals) Wait(u *NodeUpdate) (Reason, time.Time) {
	switch {
	case u.Step == StepWait && u.Reason == u.Terms().Wait, u.starts() && u.Terms().Wait != "":
		return u.Terms().Wait, u.Terms().Until
	case u.Step <= StepWait:
		return u.Reason, time.Time{}
	}
	reason := t.bucketOf(u).waits[u.Limit]
	if t.keeps(u) {
		reason = t.keepReason
	}
	return reason, t.until(u, reason)
}

// until returns when a wait for other nodes or for the pace ends by itself.
func (t *Totals) until(u *NodeUpdate, reason Reason) time.Time {
	switch {
	case reason == t.pace.Reason && t.pace.Partition == AllNodes, reason == OutsideWindow: // otherwise a pause can start at Until
		return t.pace.Until
	case reason != CanaryIncomplete && reason != LowerRanksFirst:
	case u.Limit != LimitTurn && u.Limit != LimitEarly:
		return t.pendingUntil(u.Terms().Rank)
	case t.nodes[isBaking] > 0 && t.nodes[isBaking] == t.nodes[isAwaited] && t.nodes[isFailing] == 0:
		return t.bakedAt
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
