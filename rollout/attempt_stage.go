package rollout

import "cmp"

// standing says what the open stage waits for on a node.
type standing uint8

const (
	notMember  standing = iota // no stage is open, or it does not need the node
	sickMember                 // the node would be a member, but is still sick

	// The stage does not wait for these members; see isOptional.
	memberOptional               // the update is not complete there
	memberOptionalWithoutVerdict // the member lacks only PassedLabel

	// The stage waits for these members.
	memberUpdating       // the updated pod is not available, or Terms.Pending has no end
	memberBaking         // the member is updated, and pending until Terms.Until
	memberWithoutVerdict // the member lacks only PassedLabel

	memberBaked // the member is updated, is not pending, and needs no verdict

	numStandings
)

func (s standing) isMember() bool    { return s >= memberOptional }
func (s standing) delaysStage() bool { return s >= memberUpdating && s < memberBaked }
func (s standing) lacksVerdict() bool {
	return s == memberWithoutVerdict || s == memberOptionalWithoutVerdict
}

// standing answers where the node stands in the open stage. The first rule that applies decides.
func (s *weighed) standing(c completion) standing { //nolint:cyclop // one list of rules
	switch baked := s.hasBaked(c); {
	case !s.isInOpenStage():
		return notMember
	case s.evidence == stillSick && s.exists():
		return sickMember
	case s.part == noPart || s.evidence.isExcuse():
		return notMember
	case baked && !s.awaitsVerdict():
		return memberBaked
	case baked && s.isOptional():
		return memberOptionalWithoutVerdict
	case baked:
		return memberWithoutVerdict
	case s.isOptional():
		return memberOptional
	case c == nodeUpdated && !s.terms.Until.IsZero():
		return memberBaking
	}
	return memberUpdating
}

// hasBaked reports whether the node is updated, and needs no more bake time.
func (s *observed) hasBaked(c completion) bool { return c == nodeUpdated && !s.terms.Pending }

func (s *observed) awaitsVerdict() bool { return s.needsVerdict() && !s.hasVerdict(PassedLabel) }

// isOptional reports whether the stage can pass without this member.
func (s *observed) isOptional() bool {
	switch {
	case s.isVacated(): // there is no pod to bake
		return true
	case s.yieldsGate(): // the node updates last
		return true
	case s.stage.chooses(): // the stage has no more members than it needs
		return false
	}
	return s.joinedInStage() && s.outdated == nil // an autoscaler could keep a wave open for ever
}

// joinedInStage reports whether the node joined after the stage opened, or is missing, as a new node is in a stale cache.
func (s *observed) joinedInStage() bool {
	return !s.exists() || s.Object.CreationTimestamp.After(s.attempt.Record.Opened)
}

// stagePhase returns what the open stage waits for. The result is empty if the stage can pass.
func (t *Totals) stagePhase(a *Attempt) Phase {
	if phase := t.poolsPhase(a); phase != "" {
		return phase
	}
	untested := t.nodes.count(membersWithNewTemplate) == 0 && a.Record.Passed == 0 // only a later stage can pass without members
	switch {
	case untested && t.nodes.byStanding[sickMember] > 0:
		return Phase(StillBroken)
	case untested:
		return Phase(NoCanaryNodes)
	case t.nodes.againstRelease() > 0, len(a.Record.Failed) > 0: // also outside the stage, or on a removed node
		return a.openStage().phase()
	case a.Record.hasPodOutage(): // failures do not show during an outage
		return a.openStage().phase()
	}
	return t.membersPhase(a)
}

// poolsPhase is stagePhase while a pool lacks members. Otherwise it is empty.
func (t *Totals) poolsPhase(a *Attempt) (phase Phase) {
	for p := range t.poolsOf(a) {
		switch {
		case p.nodes.members() >= p.needed():
			if t.nodes.members() == 0 && p.nodes.spares() > 0 && p.sickChoicesLeft() > 0 { // a pause delays the choice of a sick node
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
	switch done := t.nodes.membersAreDone(); {
	case !done && t.nodes.onlyLacksVerdicts():
		return AwaitingAnalysis
	case !done:
		return a.openStage().phase()
	case !a.IsApproved(a.Rules.Approval):
		return AwaitingApproval
	}
	return ""
}

// membersAreDone reports whether the open stage needs no more from its members.
func (c *counts) membersAreDone() bool {
	switch {
	case c.delayingStage() > 0:
		return false
	case c.count(membersWithNewTemplate) == 0: // a later wave can be empty
		return true
	}
	return c.byStanding[memberBaked] > 0 // if all members are optional, one of them must still bake
}

// phase returns the phase of a stage that only needs time.
func (s *Stage) phase() Phase {
	if s.Canary {
		return Phase(CanaryIncomplete)
	}
	return Updating
}
