package rollout

import "cmp"

// This file decides what limits the step of one node. attempt_select.go decides how many nodes each limit lets through.

// limitSteps changes the steps that Kubernetes would take on the node to those of the attempt.
func (s *weighed) limitSteps(u *NodeUpdate) {
	if s.Missing {
		*u = NodeUpdate{Step: StepSurge, Limit: LimitMissing, UsesBudget: u.UsesBudget}
	}
	for ; u != nil; u = u.More {
		if u.starts() {
			s.limitStep(u)
		}
		if s.held && u.Limit == LimitPolicy {
			u.Limit = limitHeld
		}
	}
}

// limitStep sets the limit of a step, or makes the node wait whatever happens on other nodes. The first rule that applies decides.
func (s *weighed) limitStep(u *NodeUpdate) {
	switch {
	case s.isExcusedFromPull():
		u.wait(PullFailed)
	case s.requested:
		s.limitRequested(u)
	case s.terms.Wait != "":
		u.wait(s.terms.Wait)
	case s.lacksPodBehindGate():
		u.Limit = LimitNone
	case s.needsRepair() && !s.yieldsGate():
		u.Limit = s.repairLimit()
	case s.skipped != "" && !s.endsRepair():
		u.wait(s.skipped)
	case !s.hasTurn:
		u.Limit = s.limitBeforeTurn()
	default:
		s.limitInTurn(u)
	}
}

// limitRequested lets a node finish whatever the stage or pause, once its gate is open. The budget still holds.
func (s *weighed) limitRequested(u *NodeUpdate) {
	switch {
	case !s.isGateOpen():
		u.wait(GateClosed)
	case u.Limit == LimitBudget && !s.isExempt() && !s.needsRepair():
		u.Limit = LimitRequested
	default:
		u.Limit = LimitNone
	}
}

// limitBeforeTurn makes a node wait for the open stage; Totals.whyBeforeTurn gives the reason. Only a broken pod can go earlier.
func (s *weighed) limitBeforeTurn() Limit {
	switch {
	case !s.oldBroken, s.Missing, s.mayBeginOutage():
		return LimitTurn
	case s.unreachable(): // the delete would not finish
		return LimitTurn
	case s.oldPodFlaps() && !s.flapsInBudget(): // the pod works part of the time, and keeps no other node waiting
		return LimitTurn
	case s.yieldsGate() && s.hasWaitedForFix():
		return limitLastFix
	case s.yieldsGate(): // it would take the place of a node that can get a request
		return LimitTurn
	case s.held: // its gate waits for a working pod, and no other node may get a request
		return LimitPolicy
	case s.hasWaitedForFix():
		return limitFixDue
	}
	return LimitEarly
}

func (s *weighed) limitInTurn(u *NodeUpdate) {
	switch {
	case s.waitsForHealing(), s.mayBeginOutage():
		u.wait(Sick)
	case s.waitsForNextPull():
		u.wait(PullFailed)
	case s.yieldsGate():
		u.Limit = limitLast
	case s.repeatsPull():
		u.Limit = limitPull
	case u.Limit == LimitPolicy && s.attempt.Rules.LimitDamage:
		s.limitUnavailablePod(u)
	}
}

// limitUnavailablePod limits a step that Kubernetes takes at once. Otherwise a short outage would give the release to all nodes.
func (s *weighed) limitUnavailablePod(u *NodeUpdate) {
	switch {
	case s.oldBroken, s.isExempt(): // a broken pod has nothing to lose, and an exempt node needs no budget
		return
	case s.isDown(): // the node would not count as reached, so no budget could limit such deletes
		u.wait(NodeDown)
	default:
		u.Limit = LimitReached
	}
}

// needsRepair reports whether the outdated pod is replaced whatever the stage, because it can be the cause of a problem.
func (s *observed) needsRepair() bool {
	switch {
	case !s.attempt.Rules.LimitDamage, s.outdated == nil, s.Missing:
		return false
	case s.unreachable(): // the delete would not finish
		return false
	case s.onTrial: // the node cannot recover while it has a bad network plugin
		return s.isDown() && s.oldBroken && !s.expectsRecovery()
	case s.keepsOtherRelease():
		return false
	case !s.outdated.available(): // an undo replaces such pods first
		return true
	}
	// A ready pod can keep its node down too. The previous revision is not suspected, because every update leaves it on such nodes.
	return s.isDown() && s.outdated.hash() != s.attempt.Record.Previous
}

// expectsRecovery reports whether a node went down during the attempt with a pod that is known to work.
func (s *observed) expectsRecovery() bool {
	return s.hasStableHash(s.outdated) && s.Eligible && !s.downBefore()
}

// finalTerms returns the terms of the policy, with what the rules add.
func (s *weighed) finalTerms() Terms {
	t := *s.terms
	t.Wait = cmp.Or(t.Wait, s.skipped)
	t.Exempt = s.isExempt() || s.skipped != "" && s.skipped != Rejected // a node that keeps its pod can still use the budget
	t.UsesBudget = t.UsesBudget || s.held
	t.Failed = t.Failed || s.addsToFailed()
	return t
}

// addsToFailed reports whether the node counts in Progress.Failed, which the functions of a policy read.
func (s *weighed) addsToFailed() bool {
	if s.attempt.Rules.MaxFailed == nil || s.evidence == stillSick {
		return false
	}
	return !s.updated.ready() && s.isAtLeast(s.newPod, podFailing)
}

// countProgress returns what the node adds to the Progress of the update. If the pods do not tell whether the node is unavailable, it
// also corrects u.UsesBudget.
func (s *weighed) countProgress(u *NodeUpdate, result *policyResult) (p Progress) { //nolint:cyclop // one list of exceptions
	if result.eligible {
		p = progressOf(s.Pods, &result.terms)
	}
	switch {
	case s.Missing && s.Role != OnlyStable: // the update has yet to start there
		p.Outdated = 1
	case s.requested: // the update has started, although the old pod still runs
		p.Outdated = 0
	}
	switch {
	case s.isVacated() && s.succeeded: // the new template wants no pod there
		u.UsesBudget, p.Unavailable, p.Complete = false, 0, 1
	case s.waitsToBeAdded(), s.part == noPart && len(s.Pods) == 0, s.isSickAndWaits(): // the update has taken no daemon there
		u.UsesBudget, p.Unavailable = false, 0
	case s.skipped == Rejected: // no rank may wait for a pod that stays
		p.Complete = 1 - p.Unavailable
	case s.isSickSuspect() && !s.evidence.isFor(): // the pod can be available between two crashes
		u.UsesBudget = true
	case s.part == reachedPart && !s.succeeded: // Kubernetes forgets a node that a surge pod has taken down
		u.UsesBudget = u.UsesBudget || s.attempt.Rules.LimitDamage
		if !s.works() { // the pod can still look ready
			p.Unavailable, p.Complete, p.Pending = 1, 0, 0
		}
	}
	return p
}
