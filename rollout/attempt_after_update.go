package rollout

// A pod can break long after its update, when no rollback follows. The phase is then Updating, for which a deploy tool waits.
// After a deadline, the node is therefore left out as the next release would leave it out, or else the update is Stalled.

// failsAfterUpdate reports whether the pod of the stable revision fails, and no undo runs.
func (s *observed) failsAfterUpdate() bool {
	switch {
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

// staysBrokenAfterUpdate reports whether such a pod is unavailable, and has failed for a deadline.
func (s *observed) staysBrokenAfterUpdate() bool {
	if s.succeeded || !s.failsAfterUpdate() {
		return false
	}
	return s.isLost() || !s.isWithinDeadline(s.failsSince())
}

// isLeftOutAfterUpdate reports whether the node stays broken, and the rules would let the next release end without it.
func (s *observed) isLeftOutAfterUpdate() bool {
	switch rules := &s.attempt.Rules; {
	case !s.staysBrokenAfterUpdate():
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
