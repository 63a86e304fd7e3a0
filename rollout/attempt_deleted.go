package rollout

// An autoscaler such as Karpenter deletes a Node first, and keeps it with a finalizer until its machine has ended. Such a node
// updates as any other while it works. When it stops working, it counts as removed.

// isBeingDeleted reports whether the node still exists, and has a deletion timestamp.
func (s *observed) isBeingDeleted() bool { return s.exists() && s.Object.DeletionTimestamp != nil }

// isEndedByDeletion reports whether the node is being deleted, and it or its updated pod has stopped working only since then.
// A release can also cause the deletion, so each earlier problem still counts.
func (s *observed) isEndedByDeletion() bool {
	if !s.isBeingDeleted() {
		return false
	}
	switch deleted := s.Object.DeletionTimestamp.Time; {
	case inSet(s.attempt.Record.Failed, s.digest), s.isTolerated(), s.isSuspect():
		return false
	case s.updated != nil && keepsRestarting(s.updated.Object): // such a pod does not show when its crashes began
		return false
	case s.updated != nil && !s.updated.ready() && ReadyChanged(s.updated.Object).Before(deleted):
		return false
	case s.isDown():
		return !s.downSince().Before(deleted)
	}
	return !s.updated.ready() && s.isAtLeast(s.newPod, podExplained)
}

// wentDownBeforeDeletion reports whether a reached node was down already when its deletion began. It becomes a suspect, because its
// Ready condition gets a new time when the machine ends.
func (s *observed) wentDownBeforeDeletion() bool {
	return s.reached && s.isBeingDeleted() && s.isDown() && s.downSince().Before(s.Object.DeletionTimestamp.Time)
}
