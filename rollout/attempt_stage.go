package rollout

import "cmp"

// stagePhase returns what the open stage waits for. The result is empty if the stage can pass.
func (t *Totals) stagePhase(a *Attempt) Phase {
	stage := a.openStage()
	if stage.Selector == nil {
		if phase := t.poolsPhase(a); phase != "" {
			return phase
		}
	}
	untested := t.nodes[runsNewTemplate] == 0 && a.Record.Passed == 0
	switch {
	case untested && t.nodes[isSickMember] > 0:
		return Phase(StillBroken)
	case untested:
		return Phase(NoCanaryNodes)
	case t.nodes[isFailing] > 0 || len(a.Record.Failed) > 0:
		return stage.phase()
	}
	return t.membersPhase(a)
}

// poolsPhase is stagePhase while a pool lacks members. Otherwise it is empty.
func (t *Totals) poolsPhase(a *Attempt) (phase Phase) {
	for p := range t.poolsOf(a) {
		switch {
		case p.nodes[isMember] >= p.needed():
			if t.nodes[isMember] == 0 && p.nodes[isSpare] > 0 && p.sickChoicesLeft() > 0 { // a pause delays the choice of a sick node
				phase = cmp.Or(phase, a.openStage().phase())
			}
		case p.choicesLeft() <= 0:
			return Phase(CanariesLost)
		case p.hasOnlySickLeft():
			phase = Phase(StillBroken)
		default:
			phase = cmp.Or(phase, a.openStage().phase())
		}
	}
	return phase
}

// membersPhase is stagePhase for a stage that has all members, while no node fails.
func (t *Totals) membersPhase(a *Attempt) Phase {
	switch {
	case !t.hasBaked() && t.nodes[isUnripe] == 0 && t.nodes[needsVerdict] > 0:
		return AwaitingAnalysis
	case !t.hasBaked():
		return a.openStage().phase()
	case !a.IsApproved(a.Rules.Approval):
		return AwaitingApproval
	}
	return ""
}

// largestPool returns the most members that the open stage needs in one pool.
func (t *Totals) largestPool(a *Attempt) (members int) {
	if a.openStage().Selector != nil {
		return t.nodes[isMember]
	}
	for p := range t.poolsOf(a) {
		members = max(members, p.needed())
	}
	return members
}

// hasBaked reports whether the open stage waits for no member. If it has only new nodes, one of them must have baked.
func (t *Totals) hasBaked() bool {
	return t.nodes[isAwaited] == 0 && (t.nodes[isBaked] > 0 || t.nodes[runsNewTemplate] == 0)
}

func (s *Stage) phase() Phase {
	if s.Canary {
		return Phase(CanaryIncomplete)
	}
	return Updating
}

// turnReason returns why nodes wait that do not belong to the open stage. The quota is that of nodes that start.
func (t *Totals) turnReason(a *Attempt, start quota) Reason {
	stage := a.openStage()
	if stage == nil {
		return ""
	}
	phase, stopped := Reason(t.stagePhase(a)), t.pace.Partition == AllNodes
	switch {
	case stopped && t.pace.Until.IsZero():
		return t.pace.Reason
	case phase == NoCanaryNodes || phase == CanariesLost || phase == StillBroken:
		return phase
	case stopped || stage.Selector == nil && start.nodes <= 0:
		return start.reason
	case stage.Canary:
		return CanaryIncomplete
	}
	return LowerRanksFirst
}
