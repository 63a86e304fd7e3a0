package rollout

import "cmp"

// completion says how far the update is on a node.
type completion uint8

const (
	nodeIgnored        completion = iota // the node needs no pod, or the update has taken it for good; the account does not name the node
	nodeLeftOut                          // the update is not complete on the node, and does not wait for it
	nodeSickIncomplete                   // the update still replaces the pod of the sick node, but names the node as left out already
	nodeIncomplete                       // the update waits for the node
	nodeUpdated                          // the node works, and has an available updated pod and no other
	numCompletions
)

func (c completion) isLeftOut() bool    { return c == nodeLeftOut || c == nodeSickIncomplete }
func (c completion) isIncomplete() bool { return c == nodeIncomplete || c == nodeSickIncomplete }
func (c completion) isComplete() bool   { return c == nodeIgnored || c == nodeUpdated }

// completion answers how far the update is on the node. The first rule that applies decides.
func (s *weighed) completion() completion {
	switch complete := s.succeeded && !s.evidence.isExcuse() && !s.staysBrokenAfterUpdate(); {
	case complete && s.updated != nil:
		return nodeUpdated
	case complete: // only the stable template selects the node
		return nodeIgnored
	case s.part == noPart && s.isWorthNaming():
		return nodeLeftOut
	case s.part == noPart:
		return nodeIgnored
	case s.comesOrGoes() != "":
		return nodeLeftOut
	case s.isSickAndWaits() && !s.evidence.isAboutPull(): // a failed pull needs help instead
		return nodeSickIncomplete
	}
	return nodeIncomplete
}

// isWorthNaming reports whether the user would miss the updated pod on a node that takes no part in the update.
func (s *weighed) isWorthNaming() bool {
	if !s.exists() {
		return false
	}
	return s.isCounted() || s.skipped == NodeRemoved || s.evidence.isExcuse() || s.isSickAndWaits()
}

// part says whether a node takes part in the update.
type part uint8

const (
	noPart      part = iota // the update can be complete without the node
	laterPart               // the update needs the node, and has not reached it
	reachedPart             // the node is reached and not exempt, so it counts for every limit until it is complete
)

// findPart returns the part of the node.
func (s *weighed) findPart() part {
	switch {
	case s.isExempt():
		return noPart
	case s.reached:
		return reachedPart
	case s.held: // the node can keep all others from getting a request
		return laterPart
	case s.Eligible && s.skipped == "":
		return laterPart
	}
	return noPart
}

// isExempt reports whether the policy or Rules.Tolerate frees the node from the budget.
func (s *weighed) isExempt() bool {
	switch {
	case s.terms.Exempt, s.ended:
		return true
	case s.held: // its gate can have drained the node
		return false
	case s.evidence == stillSick:
		return s.toleratesSickness()
	}
	return s.evidence.isExcuse()
}

// whySkipped returns why the update leaves out a node that it has not reached; usually empty.
func (s *observed) whySkipped() Reason {
	switch rules := &s.attempt.Rules; {
	case s.reached: // the update can have taken the node down
		return ""
	case !s.exists(), !s.Eligible && len(s.Pods) == 0: // there is nothing to skip
		return ""
	case s.ended:
		return NodeRemoved
	case rules.SkipIneligible && !s.Eligible:
		return Misscheduled
	case s.held: // a gate can restart the node
		return ""
	case rules.SkipDown && s.isDown():
		return NodeDown
	case s.keepsOtherRelease():
		return Rejected
	}
	return ""
}

// isCounted reports whether the node counts for the majority that makes a revision stable.
func (s *observed) isCounted() bool {
	switch {
	case !s.exists() || s.ended || s.Role == OnlyStable:
		return false
	case s.Eligible || len(s.Pods) > 0:
		return true
	case s.joinedInStage(): // a new node is NotReady at first
		return false
	}
	return s.isDown() // the release can have taken the node down, whose taint now keeps pods away
}

// comesOrGoes returns why the end of the update need not wait for the node; empty if it must. In a large cluster, some node is
// always joining or leaving.
func (s *weighed) comesOrGoes() Reason {
	switch {
	case !s.tolerates() || !s.attempt.isStable():
		return ""
	case s.outdated != nil, s.held: // the update still has work to do there
		return ""
	case s.evidence.isAgainst(): // a failure must stay visible, even on a new or removed node
		return ""
	case !s.exists():
		return NodeRemoved
	case !s.updated.ready() && s.isAtLeast(s.newPod, podExplained): // the pod is not merely starting
		return ""
	case s.joinedInAttempt() && s.isWithinDeadline(s.Object.CreationTimestamp.Time):
		return NodeNew
	}
	return ""
}

// needsHelp reports whether the update waits for a node that will not become complete by itself.
func (s *weighed) needsHelp(c completion) bool {
	switch {
	case s.keepsFailingPod(), s.isOverdue(), s.outlastsOutage(), s.evidence.isAboutPull():
		return true
	case !c.isIncomplete():
		return false
	}
	return s.isDown() || !s.Eligible || s.hangs()
}

// keepsFailingPod reports whether the update fails on the node, whatever the cause, and its pod has not ended.
func (s *weighed) keepsFailingPod() bool {
	switch {
	case s.updated != nil && hasEnded(s.updated.Object): // the controller replaces it again and again, and the account would change each time
		return false
	case s.evidence.isAgainst():
		return true
	case s.part == noPart:
		return false
	}
	return s.newBroken || s.evidence.isExcuse()
}

// reasonToReport returns the reason with which the account and the record name the node.
func (s *weighed) reasonToReport(a *answers) Reason {
	switch {
	case a.completion.isLeftOut():
		return s.whyLeftOut()
	case a.isIn(nodesNeedingHelp):
		return s.whyNeedsHelp()
	}
	return s.why
}

func (s *weighed) whyLeftOut() Reason {
	switch {
	case s.evidence.isExcuse():
		return s.why
	case s.isSickAndWaits():
		return Sick
	case s.part != noPart:
		return s.comesOrGoes()
	case s.ended:
		return NodeRemoved
	case s.isDown():
		return NodeDown
	case s.terms.Exempt:
		return cmp.Or(s.terms.Wait, Exempt)
	}
	return cmp.Or(s.skipped, Misscheduled)
}

func (s *weighed) whyNeedsHelp() Reason {
	switch {
	case s.isOverdue() && !s.failsAfterUpdate():
		return s.overdue
	case s.why != "":
		return s.why
	case !s.exists():
		return NodeRemoved
	case s.hangs():
		return StuckTerminating
	case !s.Eligible && !s.newBroken:
		return Misscheduled
	}
	return PodBroken
}

// isDisrupted reports whether the update has started on the node, and has not ended there.
func (s *weighed) isDisrupted(c completion) bool {
	switch {
	case s.requested: // the gate can be draining the node
		return true
	case s.lacksFirstPod(): // the node had no daemon to lose
		return false
	}
	return s.part == reachedPart && !c.isComplete()
}
