package rollout

import "time"

// A pod can break long after its update, when no rollback follows. The phase is then Updating, for which a deploy tool waits.
// After a deadline, the node is therefore left out as the next release would leave it out, or else the update is Stalled.

// failsAfterUpdate reports whether the pod of the stable revision fails, and no undo runs.
func (s *observed) failsAfterUpdate() bool {
	switch {
	case s.newPod.staysFine() && !s.isDown(): // most nodes
		return false
	case s.onTrial, s.attempt.Record.Undoing, !s.countsFailures():
		return false
	case s.updated == nil, !s.exists(), s.failure() == "":
		return false
	case s.isStillSick(), s.isTolerated(), s.sharesOutage():
		return false
	}
	return s.attempt.isStable()
}

// crashesAfterUpdate reports whether such a pod is unavailable, and ready between its crashes. Record.Unsteady must then say since when.
func (s *observed) crashesAfterUpdate() bool {
	return !s.succeeded && s.failsAfterUpdate() && s.failsAgainAndAgain()
}

// staysBrokenAfterUpdate reports whether such a pod has failed for a deadline, and does not work again.
func (s *observed) staysBrokenAfterUpdate() bool {
	switch {
	case !s.failsAfterUpdate():
		return false
	case s.succeeded: // without minReadySeconds, the phase would change with each restart
		return s.flaps() && !s.hasCome(ReadyChanged(s.updated.Object).Add(min(shortRun, s.deadline())))
	}
	return s.isLost() || !s.isWithinDeadline(s.failsSince())
}

// shortRun is how long a pod in a crash loop is usually ready at most.
const shortRun = 30 * time.Second

// staysSickAfterUndo is staysBrokenAfterUpdate for a pod that an undo has kept. Its node is sick, because no attempt has reached it.
func (s *weighed) staysSickAfterUndo() bool {
	switch r := &s.attempt.Record; {
	case s.evidence != stillSick, s.isExempt(), !s.countsFailures():
		return false
	case r.Undoing, !s.keepsCurrentPod():
		return false
	default:
		return s.failsSince().After(r.Started) && !s.isWithinDeadline(s.failsSince())
	}
}

// isLeftOutAfterUpdate reports whether the node stays broken, and the rules would let the next release end without it.
func (s *observed) isLeftOutAfterUpdate() bool {
	switch rules := &s.attempt.Rules; {
	case !s.staysBrokenAfterUpdate(), s.held: // a gate can have drained the node
		return false
	case rules.MaxFailed == nil || rules.MaxFailed.Pods > 1: // the node can have failed during the update, beyond the tolerance
		return false
	case !s.joinedInAttempt() && !s.failedLate(): // the release became stable just before its last pods failed
		return false
	case s.isDown():
		return rules.SkipDown
	}
	return s.toleratesSickness()
}

// failedLate reports whether the updated pod was proven when it or its node began to fail.
func (s *observed) failedLate() bool {
	if s.isDown() {
		return s.wentDownLate()
	}
	return s.failsSince().Sub(UpdatedAt(s.updated.Object))/provenDeadlines >= s.deadline()
}
