package rollout

import "slices"

// This file finds the nodes on which the old pod does not terminate, an undo creates no pod, or the updated one flaps.

// whyOverdue returns why the update makes no progress on the node, although no pod is broken. That needs a person, but no rollback.
func (s *observed) whyOverdue() Reason {
	switch {
	case !s.onTrial && s.isCreateLate(): // a trusted revision does not fail for that; with surge, the node is not reached yet
		return PodNotCreated
	case !s.reached && !s.keepsCurrentPod():
		return ""
	case s.sharesOutage(), s.isEvaluatedLater(): // the update waits for the end of the outage
		return ""
	case s.flaps() && s.waitsForAvailablePod():
		return Flapping
	case !s.hangs() || !slices.ContainsFunc(s.Pods, s.isPartOfUpdate):
		return ""
	case s.isDown():
		return NodeLost
	}
	return StuckTerminating
}

// keepsCurrentPod reports whether a working node has had a pod of the current revision since before the attempt. An undo never
// reaches such a node, but the pod can use its budget.
func (s *observed) keepsCurrentPod() bool { return s.worksWithNewPod() && s.hasPodFromBeforeAttempt() }

// isOverdue reports whether the update waits for an overdue node.
func (s *weighed) isOverdue() bool { return s.overdue != "" && !s.evidence.isExcuse() }

// stallsUpdate reports whether the node makes the phase ProgressDeadlineExceeded.
func (s *weighed) stallsUpdate() bool {
	if s.evidence == failedPod && s.staysBrokenAfterUpdate() {
		return true
	}
	return s.isOverdue() || s.outlastsOutage() || s.staysSickAfterUndo()
}

// hangs reports whether the node gets no new pod, because its only pods do not terminate.
func (s *observed) hangs() bool {
	return s.newestPod() == nil && slices.ContainsFunc(s.Pods, s.terminatesTooLong)
}

// isPartOfUpdate reports whether the update must replace a terminating pod. It is false for an evicted pod of the stable revision.
func (s *observed) isPartOfUpdate(p Pod) bool {
	if !p.Updated || s.onTrial {
		return true
	}
	return p.deletedAt().Before(s.attempt.Record.Started) // an undo must replace the pod that the undone attempt has deleted
}

// terminatesTooLong reports whether a terminating pod still exists a deadline after its grace period. A node that returns
// from an outage gets a new deadline.
func (s *observed) terminatesTooLong(p Pod) bool {
	return s.hasLasted(p.Object.DeletionTimestamp.Time, s.deadline())
}
