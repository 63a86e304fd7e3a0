package rollout

import "slices"

// This file finds sick nodes. A failure of the new pod there is no fault of the release; see docs/blame.md.

// isSick reports whether the daemon was broken on the node before the update touched it. The record must remember that, because the
// update replaces the pod that shows it.
func (s *observed) isSick() bool {
	switch {
	case s.ended: // the node counts as removed, although the record lists it as sick
		return false
	case s.showsSickness():
		return true
	}
	// A node becomes sick only with a failing pod, but stays sick with an explained one. Otherwise a reboot would heal it between
	// two crashes, and the release would get the blame for the next one.
	return s.wasSick() && !s.isHealed()
}

func (s *observed) wasSick() bool { return inSet(s.attempt.Record.Sick, s.digest) }

// showsSickness reports whether the node has a problem that this attempt cannot have caused.
func (s *observed) showsSickness() bool {
	r := &s.attempt.Record
	switch {
	case s.lackedPodBefore():
		return s.isCreateLate()
	case r.hasPodOutage(): // an outage would make working nodes sick, and so excuse a bad release there
		return false
	case !s.works(): // no pod works on a node that is down, so that alone shows nothing
		return s.stablePodKeepsNodeDown()
	case s.updated != nil: // in an undo, or with a first policy, an old pod has the current revision
		return !s.newPod.staysFine() && s.hasPodFromBeforeAttempt() && (s.isAtLeast(s.timelineOf(s.updated, asOld), podFailing) || s.flaps())
	case s.outdated != nil:
		return s.oldPodShowsSickness()
	}
	// A pod that does not terminate keeps any new pod away. If the attempt has deleted it, the node is overdue instead.
	return slices.ContainsFunc(s.Pods, func(p Pod) bool { return p.deletedAt().Before(r.Started) && s.terminatesTooLong(p) })
}

func (s *observed) oldPodShowsSickness() bool {
	switch {
	case s.oldPod.staysFine(): // most pods, whatever their revision
		return false
	case !s.hasTrustedHash(s.outdated): // only a revision that works elsewhere can show that the node is the cause
		return false
	}
	return s.isAtLeast(s.oldPod, podFailing) || s.oldPodFlaps()
}

// stablePodKeepsNodeDown reports whether the stable network plugin has taken the node down, as any new one would.
func (s *observed) stablePodKeepsNodeDown() bool {
	if !s.downBefore() { // during the attempt, this can be an outage, or an effect of the release
		return false
	}
	return s.crashedBeforeNode(s.outdated) && s.hasStableHash(s.outdated)
}

// hasTrustedHash reports whether the revision of an outdated pod has worked on most nodes. A node that was down during the last
// update returns with the previous revision.
func (s *observed) hasTrustedHash(p *Pod) bool {
	if s.hasStableHash(p) {
		return true
	}
	previous := s.attempt.Record.Previous
	return previous != "" && p.hash() == previous
}

// isHealed reports whether the daemon works on a sick node.
func (s *observed) isHealed() bool {
	switch {
	case s.updated == nil:
		return s.works() && s.outdated.available() && !s.isAtLeast(s.oldPod, podExplained) && !s.flapsLately()
	case !s.attempt.isStable(): // the updated pod can fail as late as the old one did, and must not reject the release then
		return false
	case !s.succeeded:
		return false
	}
	return !s.isAtLeast(s.newPod, podExplained) && !s.isWithinDeadline(ReadyChanged(s.updated.Object))
}

// isStillSick reports whether the update has not helped a sick node.
func (s *observed) isStillSick() bool {
	switch {
	case !s.sick:
		return false
	case s.isLost(): // losing the whole node is a new problem
		return false
	case s.isDown() && !s.reached: // the rules for nodes that are down apply
		return false
	case !s.exists() && s.isTolerated(): // the removal of a lost node must not free its place in the tolerance
		return false
	case s.overdue != "", s.isCreateLate():
		return true
	case s.succeeded && s.updated != nil && s.hasPodFromBeforeAttempt(): // no update depends on this pod, so its past restarts are no problem
		return false
	}
	return s.isAtLeast(s.newPod, podExplained)
}

// waitsForHealing reports whether the outdated pod of a sick node is ready again. If it keeps working, a failure of the updated pod
// must count. The node therefore waits until it is healed, or its pod is broken again.
func (s *observed) waitsForHealing() bool {
	return s.sick && s.countsFailures() && s.outdated.ready()
}

// hasSickOldPod reports whether a sick node is unavailable, and the update has not started there.
func (s *observed) hasSickOldPod() bool {
	return s.sick && s.worksUntouched() && !s.outdated.available()
}

// isSickAndWaits reports whether a sick node is outside the budget before the update touches it. The account names it already.
func (s *observed) isSickAndWaits() bool {
	return s.hasSickOldPod() && s.toleratesSickness() && !s.held
}

// toleratesSickness reports whether the node is outside the budget if it is sick. A suspect is not, or each failed undo would let
// the next release break more nodes.
func (s *observed) toleratesSickness() bool { return s.tolerates() && !s.isSuspect() }
