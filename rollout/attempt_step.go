package rollout

import "cmp"

// applyAttempt changes what a node needs to what the attempt allows there. It reads the terms of the policy in the result.
func (in *Input) applyAttempt(n *Node, u *NodeUpdate, result *policyResult) {
	s := in.stateOf(n, &result.terms)
	s.describe(result)
	if n.Missing {
		*u = NodeUpdate{Step: StepSurge, Limit: LimitMissing, UsesBudget: u.UsesBudget}
	}
	for step := u; step != nil; step = step.More {
		if s.restrict(step); s.held && step.Limit == LimitPolicy {
			step.Limit = limitHeld
		}
	}
	if s.skipped != "" {
		s.terms.Exempt, s.terms.Wait = true, cmp.Or(s.terms.Wait, s.skipped)
	}
	// Progress.Failed follows the rules of blame.
	s.terms.Failed = s.terms.Failed || s.attempt.Rules.MaxFailed != nil && s.stuck && s.updated.Health == NotReady && s.blame.why != Sick
	if result.eligible {
		result.progress = progressOf(n.Pods, s.terms)
	}
	if s.requested {
		result.progress.Outdated = 0
	}
	s.countDamage(u, &result.progress)
}

// describe sets what the totals and the record need to know about the node.
func (s *nodeState) describe(result *policyResult) {
	result.name, result.digest, result.pool, result.facts = s.Name, s.digest, s.poolOf(), s.facts()
	result.eligible = s.Eligible || s.reached
	if s.outage != nil {
		result.downSince = s.outage.LastTransitionTime.Time
	}
	switch {
	case result.facts.has(isLeftOut):
		result.why = s.whyLeftOut()
	case result.facts.has(needsHelp):
		result.why = s.whyNeedsHelp()
	default:
		result.why = s.blame.why
	}
	result.recheck = s.recheck // reading the facts can change it
}

// countDamage corrects the counts of nodes whose pods do not tell whether the node is unavailable.
func (s *nodeState) countDamage(u *NodeUpdate, p *Progress) {
	switch {
	case s.isVacated() && s.isComplete():
		u.UsesBudget, p.Unavailable, p.Complete = false, 0, 1
	case s.waitsToBeAdded(), !s.takesPart() && len(s.Pods) == 0, s.isSickAndWaits():
		u.UsesBudget, p.Unavailable = false, 0
	case s.reached && !s.isComplete():
		u.UsesBudget = u.UsesBudget || s.attempt.Rules.LimitDamage
		if !s.works() {
			p.Unavailable, p.Complete, p.Pending = 1, 0, 0
		}
	}
	if s.Missing && s.Role != OnlyStable {
		p.Outdated = 1
	}
}

// restrict decides what limits a step, or why the node waits whatever happens on other nodes.
func (s *nodeState) restrict(u *NodeUpdate) {
	switch {
	case !u.starts():
	case s.isExcusedFromPull():
		u.wait(PullFailed)
	case s.requested:
		s.restrictRequested(u)
	case s.terms.Wait != "":
		u.wait(s.terms.Wait)
	case s.lacksPodBehindGate():
		u.Limit = LimitNone
	case s.needsRepair() && !s.yieldsGate():
		u.Limit = LimitRepair
	case s.skipped != "" && !s.endsRepair():
		u.wait(s.skipped)
	case !s.turn:
		u.Limit = s.limitBeforeTurn()
	default:
		s.restrictInTurn(u)
	}
}

func (s *nodeState) restrictInTurn(u *NodeUpdate) {
	switch {
	case s.waitsForHealing():
		u.wait(Sick)
	case s.waitsForNextPull():
		u.wait(PullFailed)
	case s.yieldsGate():
		u.Limit = limitLast
	case s.repeatsPull():
		u.Limit = limitPull
	case u.Limit == LimitPolicy:
		s.restrictUnavailable(u)
	}
}

func (s *nodeState) limitBeforeTurn() Limit {
	switch {
	case !s.broken || s.unreachable() || s.Missing, s.yieldsGate(): // it would take the place of a node that can get a request
		return LimitTurn
	case s.held: // its gate waits for a working pod, and no other node may get a request
		return LimitPolicy
	}
	return LimitEarly
}

// restrictUnavailable limits the replacement of a pod that is not available. Only a broken pod has nothing to lose.
func (s *nodeState) restrictUnavailable(u *NodeUpdate) {
	switch {
	case s.broken || s.terms.Exempt || !s.attempt.Rules.LimitDamage:
	case s.outage != nil: // the node would not count as reached, so no budget could limit such deletes
		u.wait(NodeDown)
	default:
		u.Limit = LimitReached
	}
}

// needsRepair reports whether the outdated pod is replaced whatever the stage, because it can be the cause of a problem.
func (s *nodeState) needsRepair() bool {
	if !s.attempt.Rules.LimitDamage || s.outdated == nil || s.Missing || s.unreachable() {
		return false
	}
	if s.attempt.IsWayBack() {
		// At the end of every update, the previous revision remains on the nodes that are down. It is not suspected.
		return !s.outdated.available() || s.outage != nil && s.outdated.hash() != s.attempt.Record.Previous
	}
	return s.outage != nil && s.broken && !s.expectsRecovery()
}

// expectsRecovery reports whether a node went down during the attempt with a pod that is known to work.
func (s *nodeState) expectsRecovery() bool {
	return s.isStable(s.outdated) && s.Eligible && !s.downBefore()
}

// endsRepair reports whether the node needs the current template, because a repair would delete a stable pod again.
func (s *nodeState) endsRepair() bool { return s.Missing && s.downBefore() && !s.unreachable() }
