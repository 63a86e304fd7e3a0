package rollout

// This file says when a revision can become stable. After that, it can no longer be aborted or rolled back.

// canGoBack reports whether the revision is on trial, and another one is stable. It is false for a first install.
func (a *Attempt) canGoBack() bool { return a.Record.Stable != "" && a.onTrial() }

// worksOnMostNodes reports whether no working node is outdated or unproven, and most nodes are updated.
func (a *advance) worksOnMostNodes() bool {
	nodes := &a.nodes
	if nodes.count(outdatedNodes)+nodes.count(nodesWithoutResult) > 0 || 2*a.nodes.updated() <= nodes.count(countedNodes) {
		return false
	}
	// A stable revision needs no approval or partition, so a short outage of the waiting nodes would release them.
	waits := a.attempt.openStage() != nil || a.pace.Partition > 0
	return !waits || nodes.count(nodesWithNewPod) == nodes.count(countedNodes) || !a.attempt.onTrial()
}

// hasDoneHarm reports whether the update is rejected, has failed, or has added to many broken nodes. The user must then be able to go back.
func (a *advance) hasDoneHarm() bool {
	return a.attempt.isRejected() || a.attempt.canGoBack() && (len(a.next.Failed) > 0 || a.count(inTolerated, stays) > 0 && a.nodes.manyExcused())
}

// trialPhase returns what the revision needs besides working pods; empty if it needs nothing. New nodes get the new template at once,
// so the pods alone would let a revision pass a stage, a pause or a partition when the old nodes leave.
func (t *Totals) trialPhase(a *Attempt) Phase { //nolint:cyclop // one list of rules
	switch r, stage := &a.Record, a.openStage(); {
	case !a.canGoBack() || !r.HadNodes:
	case t.pace.Partition > 0 && (t.pace.Reason == Paused || t.pace.Reason == PartitionReached):
		return Phase(t.pace.Reason)
	case t.pace.Partition == AllNodes && t.pace.Until.IsZero(): // the policy can be invalid or unknown, and so can its stages
		return Updating
	case stage == nil, r.NoneWaited && r.Passed > 0:
	case t.nodes.count(countedNodes) == 0:
		return stage.phase()
	case !r.NoneWaited || t.stagePhase(a) != AwaitingApproval:
		return t.stagePhase(a)
	}
	return ""
}

// awaitsTurn reports whether the node is outside the stages so far, and lacks the new template for that reason.
func (s *observed) awaitsTurn() bool {
	return s.isCounted() && !s.hasTurn && s.updated == nil && (s.outdated != nil || !s.joinedInStage())
}

// noneWaits reports whether a stage is open, and no node waits for it. Nodes that the stage has yet to choose do not count.
func (t *Totals) noneWaits(a *Attempt) bool {
	waiting := t.nodes.count(nodesAwaitingTurn)
	for p := range t.poolsOf(a) {
		waiting -= min(p.nodes.count(nodesAwaitingTurn), max(p.size-p.nodes.members(), 0))
	}
	return a.openStage() != nil && waiting == 0
}

// isOutdated reports whether a working node still needs the current template.
func (s *weighed) isOutdated() bool {
	switch {
	case !s.works() || !s.Eligible:
		return false
	case s.Missing && !s.hasTurn: // its next pod has the stable template
		return true
	}
	return s.outdated != nil && !s.evidence.isExcuse()
}
