package rollout

// This file says when a revision can become stable. After that, it can no longer be aborted or rolled back.

// canGoBack reports whether the revision is on trial, and another one is stable. It is false for a first install.
func (a *Attempt) canGoBack() bool { return a.Record.Stable != "" && a.onTrial() }

// hasPassedTrial reports whether the revision can become stable now.
func (a *advance) hasPassedTrial() bool {
	return a.worksOnMostNodes() && !a.hasDoneHarm() && a.trialPhase(a.attempt) == ""
}

// worksOnMostNodes reports whether the pods have shown enough for the revision to become stable.
func (a *advance) worksOnMostNodes() bool {
	counted := a.nodes.count(countedNodes)
	switch {
	case a.nodes.count(outdatedNodes) > 0, a.nodes.count(nodesWithoutResult) > 0:
		return false
	case !isMajority(a.nodes.updated(), counted): // not all, because a large cluster always has nodes that are down
		return false
	case !a.attempt.onTrial():
		return true
	case a.attempt.openStage() != nil, a.pace.Partition > 0:
		// A stable revision needs no approval or partition, so a short outage of the waiting nodes would release them.
		return a.nodes.count(nodesWithNewPod) == counted
	}
	return true
}

func isMajority(part, all int) bool { return part > all-part }

// hasDoneHarm reports whether the user must stay able to go back, although the revision works on most nodes.
func (a *advance) hasDoneHarm() bool {
	switch {
	case a.attempt.isRejected():
		return true
	case !a.attempt.onTrial():
		return a.trustedRevisionFails(a.attempt)
	case !a.attempt.canGoBack():
		return false
	case len(a.next.Failed) > 0:
		return true
	}
	hasBrokenANode := a.countEntries(inTolerated, stays) > 0 // going back would not help nodes that were sick before
	return hasBrokenANode && a.nodes.manyExcused()
}

// trialPhase returns what the revision needs besides working pods; empty if it needs nothing.
func (t *Totals) trialPhase(a *Attempt) Phase {
	if t.onlyLacksSurvivor(a) {
		return Updating
	}
	return t.policyTrialPhase(a)
}

// onlyLacksSurvivor reports whether the revision needs nothing from its policy, but a setback has yet to be outlived.
func (t *Totals) onlyLacksSurvivor(a *Attempt) bool {
	return t.survival.applies() && t.policyTrialPhase(a) == ""
}

// policyTrialPhase returns what the revision still needs from its policy. New nodes get the new template at once,
// so the pods alone would let a revision pass a stage, a pause or a partition when the old nodes leave.
func (t *Totals) policyTrialPhase(a *Attempt) Phase {
	switch pace := &t.pace; {
	case !a.canGoBack(): // a first install has no old revision to keep, and an undo needs no trial
		return ""
	case !a.Record.HadNodes: // a DaemonSet without nodes must not keep a pipeline waiting
		return ""
	case pace.Partition <= 0: // the pace keeps no node back, whatever its reason says
		return t.openStageTrialPhase(a)
	case pace.Reason == Paused, pace.Reason == PartitionReached: // the user has yet to let the release go to all nodes
		return Phase(pace.Reason)
	case t.inWindow.Partition > 0 && t.inWindow.Reason == PartitionReached: // a closed window does not end that
		return Phase(PartitionReached)
	case pace.Partition == AllNodes && pace.Until.IsZero():
		// The update is stopped without an end, as with an invalid policy, whose stages are unknown. A closed window has
		// an end, and only says when nodes may start.
		return Updating
	}
	return t.openStageTrialPhase(a)
}

// openStageTrialPhase returns what the revision still needs from the open stage; empty if it needs nothing.
func (t *Totals) openStageTrialPhase(a *Attempt) Phase {
	r, stage := &a.Record, a.openStage()
	switch {
	case stage == nil:
		return ""
	case r.NoneWaited && r.Passed > 0:
		// An earlier stage has tested the release, and this one has the last nodes, so it protects none.
		// With Rules.MaxFailed, lacksResult still waits for its bake time.
		return ""
	case t.nodes.count(countedNodes) == 0: // all nodes have left; the stage waits for new ones, and NoCanaryNodes would be a false alarm
		return stage.phase()
	}
	phase := t.stagePhase(a)
	if phase == AwaitingApproval && r.NoneWaited { // as in a cluster of one node, the approval would release no further node
		return ""
	}
	return phase
}

// awaitsTurn reports whether the node is outside the stages so far, and lacks the new template for that reason.
func (s *observed) awaitsTurn() bool {
	switch {
	case s.hasTurn, s.updated != nil:
		return false
	case s.outdated != nil:
		return true
	}
	return !s.joinedInStage() // a new node merely has no pod yet
}

// noneWaits reports whether a stage is open, and no node waits for it. Nodes that the stage has yet to choose do not count.
func (t *Totals) noneWaits(a *Attempt) bool {
	waiting := t.nodes.count(nodesAwaitingTurn)
	for p := range t.poolsOf(a) {
		waiting -= min(p.nodes.count(nodesAwaitingTurn), p.missing())
	}
	return a.openStage() != nil && waiting == 0
}

// isOutdated reports whether a working node still needs the current template.
func (s *weighed) isOutdated() bool {
	switch {
	case !s.works() || !s.Eligible, s.skipped == Rejected:
		return false
	case s.Missing && !s.hasTurn: // until its turn, the node gets a stable pod or none
		return true
	}
	return s.outdated != nil && !s.evidence.isExcuse()
}
