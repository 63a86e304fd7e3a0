package rollout

// list names a field of the Record that remembers nodes. Record.Chosen has its own question; see candidacy.
type list uint8

const (
	inEarly list = iota
	inPodRemoved
	inSick
	inSuspects
	inOutages
	inUnsteady
	inBaked
	inTolerated
	inFailed
	inAwaited
	numLists
)

// entry says what a list must do about a node. The rules in attempt_next.go do it, as far as the list has room.
type entry uint8

const (
	absent  entry = iota // the list has nothing to do with the node
	mayJoin              // the node belongs in the list if other nodes confirm that
	joins                // the node belongs in the list, and is not there
	stays                // the node belongs in the list, and is there
	leaves               // the node is in the list, and no longer belongs there
	numEntries
)

func (e entry) isListed() bool { return e == stays || e == leaves }

// entries contains the entry of a node for each list.
type entries [numLists]entry

// entries answers what the record must remember about the node. It reads the completion, the standing and the candidacy.
func (s *weighed) entries(a *answers) entries {
	return entries{
		inEarly:      s.earlyEntry(),
		inPodRemoved: joinsIf(s.turn == unrecordedTurn),
		inSick:       s.sickEntry(),
		inSuspects:   s.suspectEntry(),
		inOutages:    s.outageEntry(),
		inUnsteady:   s.unsteadyEntry(),
		inBaked:      s.bakedEntry(a),
		inTolerated:  s.toleratedEntry(),
		inFailed:     s.failedEntry(a.completion),
		inAwaited:    joinsIf(s.isWithoutPod() && !s.isExempt()),
	}
}

// joinsIf returns the entry of a node that is not listed.
func joinsIf(belongs bool) entry { return [...]entry{absent, joins}[toInt(belongs)] }

// staysIf returns the entry of a listed node.
func staysIf(belongs bool) entry { return [...]entry{leaves, stays}[toInt(belongs)] }

// earlyEntry never joins, because the plan that deletes the pod adds the node.
func (s *weighed) earlyEntry() entry {
	if !inSet(s.attempt.Record.Early, s.digest) {
		return absent
	}
	return staysIf(s.updated == nil && s.outdated == nil)
}

// sickEntry lets a suspect join if the undo fails there too, provided that it works on another node.
func (s *weighed) sickEntry() entry {
	switch {
	case s.sick && s.wasSick():
		return stays
	case s.sick:
		return joins
	case s.why == PodBroken && s.suspectEntry() == stays:
		return mayJoin
	}
	return absent
}

func (a *answers) isSick() bool  { return a.entries[inSick] == joins || a.wasSick() }
func (a *answers) wasSick() bool { return a.entries[inSick] == stays }

// suspectEntry keeps a node whose pod was broken before the undo, until the node works or is sick.
func (s *weighed) suspectEntry() entry {
	switch {
	case s.sick || s.onTrial:
		return absent
	case inSet(s.attempt.Record.Suspects, s.digest):
		return staysIf(!s.evidence.isFor())
	}
	return joinsIf(s.works() && s.oldBroken)
}

// outageEntry joins for an untouched node that became unreachable at a new time. The other untouched nodes may join.
func (s *weighed) outageEntry() entry {
	switch {
	case !s.tolerates() || s.Object == nil || !s.isUntouched():
		return absent
	case s.unreachable() && !s.downBefore() && !s.sharesOutage():
		return joins
	}
	return mayJoin
}

// unsteadyEntry lets an untouched node join only if its pod keeps the update from continuing.
func (s *weighed) unsteadyEntry() entry {
	switch _, listed := s.unsteadySince(); {
	case listed:
		return stays
	case !s.sick && s.isUntouched() && s.works() && s.outdated.Health == Ready:
		return mayJoin
	}
	return joinsIf(s.becameReadyAgain())
}

// bakedEntry leaves if the template can have harmed the node since it baked.
func (s *weighed) bakedEntry(a *answers) entry {
	harmed := s.evidence.isAgainst() || s.evidence.isExcuse() || s.wentDownEarly()
	if inSet(s.attempt.Record.Baked, s.digest) {
		return staysIf(!harmed)
	}
	return joinsIf(!harmed && a.candidacy.isChosen() && (a.standing == memberBaked || a.standing.lacksVerdict()))
}

// toleratedEntry never joins, because the list takes all nodes with the detail isTolerable or none.
func (s *weighed) toleratedEntry() entry {
	if !s.tolerates() || !inSet(s.attempt.Record.Tolerated, s.digest) {
		return absent
	}
	return staysIf(!s.evidence.isFor() && s.evidence != stillSick)
}

// failedEntry leaves only for a working pod, or a pull that has succeeded.
func (s *weighed) failedEntry(c completion) entry {
	if !inSet(s.attempt.Record.Failed, s.digest) {
		return joinsIf(s.evidence.isAgainst())
	}
	return staysIf(s.evidence.isAgainst() || c != nodeUpdated && PullStateOf(s.Pull) != PullDone)
}
