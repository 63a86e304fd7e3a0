package rollout

import (
	"time"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// A broken old pod has nothing to lose, and a bake or an approval can take days. Such a pod therefore gets the fix before its stage,
// whatever has broken it. It waits at first, because the fix can do worse, such as take its node down.

// fixDue returns from when the broken pod of the node can get the fix: when the attempt is two deadlines old. With a short bake,
// the stage has passed by then. The time is zero if the node must wait for its stage.
func (s *observed) fixDue() time.Time {
	started := s.attempt.Record.Started
	if !s.oldBroken || s.attempt.Rules.MaxFailed == nil || started.IsZero() {
		return time.Time{}
	}
	return started.Add(s.deadline()).Add(s.deadline())
}

func (s *observed) hasWaitedForFix() bool { return !s.fixDue().IsZero() && s.hasCome(s.fixDue()) }

// provesFix reports whether the updated pod has baked, or has been ready for a deadline when the broken pods have waited.
func (s *weighed) provesFix() bool {
	r := &s.attempt.Record
	switch {
	case s.stage == nil, s.attempt.Rules.MaxFailed == nil, r.Started.IsZero(): // no node waits for this answer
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

// canRepairDamage reports whether one more broken pod can get the fix. The reason is that of the nodes that wait for the stage.
func (t *Totals) canRepairDamage(wait Reason) bool {
	switch {
	case wait != CanaryIncomplete && wait != LowerRanksFirst: // the update has stopped, for example with CanariesLost
		return false
	case t.selected > 0, t.nodes.count(disruptedNodes) > t.nodes.count(disruptedSickNodes): // the last repair has yet to work
		return false
	case t.nodes.againstRelease() > 0: // also below Rules.MaxFailed, and between two crashes
		return false
	}
	return t.nodes.count(nodesProvingFix) > 0
}

// endOfWait returns until when the node waits for a stage that only bakes. Zero means that the time is unknown.
func (u *NodeUpdate) endOfWait(bakedAt time.Time) time.Time {
	switch u.Limit {
	case limitDamaged: // it depends on the canary, and on the repairs before this one
		return time.Time{}
	case LimitEarly:
		return kube.Earlier(bakedAt, u.result().fixDue)
	default:
		return bakedAt
	}
}
