package rollout

// stagePhase returns what the open stage waits for. The result is empty if the stage can pass.
func (t *Totals) stagePhase(a *Attempt) Phase {
	stage := a.openStage()
	needed, members := t.neededMembers(stage), t.nodes[isMember]
	switch {
	case members < needed && choicesLeft(&a.Record, stage.size(t.progress.Desired)) <= 0:
		return Phase(CanariesLost)
	case members >= needed && t.nodes[runsNewTemplate] == 0 && a.Record.Passed == 0:
		return Phase(NoCanaryNodes)
	case members < needed || t.nodes[isFailing] > 0 || len(a.Record.Failed) > 0:
		return stage.phase()
	}
	return t.membersPhase(a)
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

// neededMembers returns how many members the open stage must have. A cluster can be smaller than the stage.
func (t *Totals) neededMembers(stage *Stage) int {
	if stage.Selector != nil {
		return t.nodes[isMember]
	}
	return min(stage.size(t.progress.Desired), t.nodes[isNeeded])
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
	case phase == NoCanaryNodes || phase == CanariesLost:
		return phase
	case stopped || stage.Selector == nil && start.nodes <= 0:
		return start.reason
	case stage.Canary:
		return CanaryIncomplete
	}
	return LowerRanksFirst
}
