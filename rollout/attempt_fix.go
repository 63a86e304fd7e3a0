package rollout

import (
	"time"

	"github.com/daemonplan/daemonplan/internal/recordmarks"
)

// A broken old pod has nothing to lose, and a bake or an approval can take days. Such a pod therefore gets the fix before its stage,
// whatever has broken it. It waits at first, because the fix can do worse, such as take its node down.

// fixDue returns from when broken pods can get the fix: when the attempt is two deadlines old. Zero means never.
func (a *Attempt) fixDue() time.Time {
	if a.Rules.MaxFailed == nil || recordmarks.IsUnstored(a.Record.Started) {
		return time.Time{}
	}
	return a.Record.Started.Add(a.Rules.deadline()).Add(a.Rules.deadline())
}

func (s *observed) hasWaitedForFix() bool {
	due := s.attempt.fixDue()
	return !due.IsZero() && s.hasCome(due)
}

// isWorthGoingEarly is false if the bake ends before a single repair would, as a bake of two deadlines does.
func (t *Totals) isWorthGoingEarly() bool {
	const usualRepair = time.Minute
	return !t.fixDue.IsZero() && t.bakedAt.Sub(t.fixDue) > usualRepair
}

// provesFix reports whether the updated pod has baked, or has been ready for a deadline when the broken pods have waited.
func (s *weighed) provesFix() bool {
	r := &s.attempt.Record
	switch {
	case s.stage == nil, s.attempt.fixDue().IsZero(): // no node waits for this answer
		return false
	case s.evidence != worksReached || s.updated == nil:
		return false
	case r.Passed > 0: // an earlier stage has tested the fix
		return true
	case !s.isInOpenStage(): // a new node has tested no upgrade
		return false
	case !s.terms.Pending:
		return true
	}
	ready := ReadyChanged(s.updated.Object)
	if !ready.After(r.Started.Add(s.deadline())) { // hasWaitedForFix covers the rest of its deadline, so the usual canary needs no timer
		return true
	}
	return !s.isWithinDeadline(ready) // a pause, a closed window or an outage has delayed the canary
}

// canFixEarly reports whether one more broken pod can get the fix. The reason is that of the nodes that wait for the stage.
func (t *Totals) canFixEarly(wait Reason) bool {
	switch {
	case wait != CanaryIncomplete && wait != LowerRanksFirst: // the update has stopped, for example with CanariesLost
		return false
	case t.selected > 0, t.nodes.count(unexcusedDisruptions) > 0, t.nodes.count(failingSuspects) > 0: // the last repair has yet to work
		return false
	case t.nodes.onlyBakes() && !t.isWorthGoingEarly():
		return false
	case t.nodes.againstRelease() > 0: // also below Rules.MaxFailed, and between two crashes
		return false
	}
	return t.nodes.count(nodesProvingFix) > 0
}

// endOfWait returns until when the node waits for a stage that only bakes. Zero means that the time is unknown.
func (t *Totals) endOfWait(u *NodeUpdate) time.Time {
	switch {
	case !u.Limit.isEarly(), !t.isWorthGoingEarly():
		return t.bakedAt
	case u.Limit != LimitEarly: // it depends on the canary, and on the repairs before this one
		return time.Time{}
	}
	return t.fixDue
}
