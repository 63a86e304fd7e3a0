package rollout

import corev1 "k8s.io/api/core/v1"

// fact is a statement about one node in an attempt. Totals counts the nodes of each fact, so that a plan need not visit them.
type fact uint8

const (
	// Facts about the whole update.
	isCounted    fact = iota // the node belongs to the majority that a stable revision needs
	isUpdated                // the node works, and has an available updated pod and no other
	isOutdated               // the node works and is eligible, but the update has not replaced its pod
	isUnchanged              // the node is counted, and has no updated pod
	isIncomplete             // the update waits for the node
	isLeftOut                // the update is not complete on the node, and does not wait for it; or see isSickAndWaits
	isReached                // see nodeState.reached
	isDisrupted              // the node is reached and not complete, or has a request
	isBroken                 // see nodeState.broken
	isFailing                // the node is evidence against the template
	isProof                  // the node is reached, and is evidence for the template
	isUnproven               // see nodeState.isUnproven
	isOverdue                // see nodeState.isOverdue
	isWithoutPod             // see nodeState.isWithoutPod
	isRefused                // see nodeState.refused
	isHeld                   // see nodeState.held
	isPullFailed             // the node has a pullProblem, and is not excused
	isBeforeTurn             // the stages do not let the node update
	needsHelp                // the update waits for the node, which fails, is down or overdue, has a broken updated pod or gets no pod

	// Facts about the record.
	failsNewly       // the node fails, and is not in Record.Failed
	isRecovered      // the node is in Record.Failed, and works again
	canRetry         // the node is in Record.Failed, and its next pod tests the template again
	isEarly          // the node is in Record.Early, and has no pod yet
	losesPodNewly    // see nodeState.losesPod
	isChosen         // the node is in Record.Chosen
	inBaked          // the node is in Record.Baked
	losesBake        // the same, and the template can have harmed it since
	bakedNewly       // the chosen node has baked, and is not in Record.Baked
	isUnsteady       // the node is in Record.Unsteady, and stays there
	turnsUnsteady    // the node belongs in Record.Unsteady, and is not there
	oldTurnsUnsteady // the same for an untouched node, if its pod keeps the update from continuing

	// Facts about sick nodes.
	isSick          // see nodeState.sick
	isKnownSick     // the same, and the node is in Record.Sick
	isExcusedAsSick // the node is sick, and the update does not work there
	hasSickPod      // the same, or the outdated pod of a sick node is unavailable
	isNewSuspect    // the pod that an undo replaces is broken, and the node is not in Record.Suspects
	staysSuspect    // the node is in Record.Suspects, and has no result
	failsAgain      // the node is in Record.Suspects, and its updated pod is broken too

	// Facts about Rules.Tolerate.
	isTolerable       // see nodeState.isTolerable
	staysTolerated    // the node is in Record.Tolerated, and stays there
	toleratedAndDown  // the same, and it is down with its outdated pod, which says nothing about the daemon
	leavesTolerated   // the node is in Record.Tolerated, and must leave it
	isUntouched       // the node has only an outdated pod
	wentDownUntouched // the same, and it became unreachable during the attempt, at no time of Record.Outages

	// Facts about the open stage.
	isNew           // the node joined after the stage opened, or is missing, as a new node is in a stale cache
	isDesired       // the node counts for a percentage
	isNeeded        // a stage with a large enough number waits until the node is a member
	isSpare         // the node can be chosen, and is not
	isReachedSpare  // the same, and the node is not new and has or gets an updated pod anyway
	isSickSpare     // the node is spare and sick
	isDoubtful      // the stable pod of the ready node is not ready, so the node can turn out to be sick
	isSickMember    // the node would be a member, but is still sick
	isUnfit         // the node is chosen, and can no longer be a member
	isMember        // the node belongs to the stage
	isUnstarted     // the member is not reached
	isOldAndStarted // the member is not unstarted, and not new
	runsNewTemplate // the member has or gets an updated pod
	isBaked         // the member is updated, Terms.Pending is false, and it needs no verdict
	isAwaited       // the stage waits for the member
	isUnripe        // the same, and not only for a verdict
	isBaking        // the same, but only until Terms.Until
	needsVerdict    // the member lacks only PassedLabel

	numFacts
)

// facts is a set of facts.
type facts uint64

const _ facts = 1 << (numFacts - 1) // does not compile with too many facts

func (f facts) has(x fact) bool { return f&(1<<x) != 0 }

func (f *facts) set(x fact, isTrue bool) { *f |= facts(toInt(isTrue)) << x }

func (s *nodeState) facts() facts {
	var f facts
	complete, counted := s.isComplete() && !s.isExcused(), s.isCounted()
	f.set(isCounted, counted)
	f.set(isUpdated, complete && s.updated != nil)
	f.set(isOutdated, s.isOutdated())
	f.set(isUnchanged, counted && s.updated == nil)
	f.set(isIncomplete, !complete && s.takesPart() && s.comesOrGoes() == "")
	f.set(isLeftOut, !complete && s.isLeftOut())
	f.set(isReached, s.reached)
	f.set(isDisrupted, s.reached && !complete && !s.lacksFirstPod())
	f.set(isEarly, inSet(s.attempt.Record.Early, s.digest) && s.updated == nil && s.outdated == nil)
	f.set(isHeld, s.held)
	f.set(isDisrupted, s.requested)
	f.set(isPullFailed, s.blame.why == PullFailed)
	f.set(losesPodNewly, s.losesPod)
	f.set(isBeforeTurn, !s.turn)
	s.addFailureFacts(&f)
	s.addOverdueFacts(&f)
	s.addSickFacts(&f)
	s.addToleranceFacts(&f)
	if stage := s.attempt.openStage(); stage != nil {
		s.addStageFacts(&f, stage)
	}
	s.addBakeFacts(&f)
	return f
}

// isLeftOut reports whether the account must name a node that is not complete as left out.
func (s *nodeState) isLeftOut() bool {
	if s.takesPart() {
		return s.comesOrGoes() != "" || s.isSickAndWaits() && s.blame.why != PullFailed
	}
	return s.isCounted() || s.isExcused() && s.Object != nil || s.isSickAndWaits()
}

func (s *nodeState) isOutdated() bool {
	return s.works() && s.Eligible && (s.outdated != nil && !s.isExcused() || s.Missing && !s.turn)
}

// isCounted includes nodes that are down without a pod, unless they are still joining the cluster.
func (s *nodeState) isCounted() bool {
	if s.Object == nil || s.Role == OnlyStable {
		return false
	}
	return s.Eligible || len(s.Pods) > 0 || s.outage != nil && !s.Object.CreationTimestamp.After(s.attempt.Record.Opened)
}

func (s *nodeState) addFailureFacts(f *facts) {
	r := &s.attempt.Record
	failed := inSet(r.Failed, s.digest)
	f.set(isWithoutPod, s.isWithoutPod())
	f.set(isRefused, s.refused)
	f.set(isBroken, s.broken)
	f.set(isFailing, s.fails())
	f.set(isProof, s.reached && s.blame.side == inFavor)
	f.set(isUnproven, s.isUnproven())
	f.set(needsHelp, failed || s.needsHelp(*f))
	f.set(failsNewly, s.fails() && !failed)
	f.set(isRecovered, failed && (f.has(isUpdated) || PullStateOf(s.Pull) == PullDone) && !s.fails())
	f.set(canRetry, failed && s.Object != nil && s.outdated == nil)
}

func (s *nodeState) needsHelp(f facts) bool {
	return s.keepsFailingPod() || s.isOverdue() || f.has(isPullFailed) || f.has(isIncomplete) && s.getsNoPod()
}

// getsNoPod reports whether the node itself prevents a new pod.
func (s *nodeState) getsNoPod() bool { return s.outage != nil || !s.Eligible || s.hangs() }

// keepsFailingPod is false for a pod that has ended. A controller replaces it again and again, and the account would change each time.
func (s *nodeState) keepsFailingPod() bool {
	return (s.fails() || (s.stuck || s.isExcused()) && s.takesPart()) && (s.updated == nil || s.updated.Object.Status.Phase != corev1.PodFailed)
}

// whyNeedsHelp returns the problem of a node for which the update waits.
func (s *nodeState) whyNeedsHelp() Reason {
	switch {
	case s.isOverdue():
		return s.overdue
	case s.blame.why != "":
		return s.blame.why
	case s.Object == nil:
		return NodeRemoved
	case s.hangs():
		return StuckTerminating
	case !s.Eligible && !s.stuck:
		return Misscheduled
	}
	return PodBroken
}

func (s *nodeState) addStageFacts(f *facts, stage *Stage) {
	f.set(isNew, s.isNew())
	if stage.Selector == nil {
		s.addChoiceFacts(f, stage)
	}
	if s.belongsTo(stage) {
		f.set(isSickMember, s.blame.why == Sick)
		if s.takesPart() && !s.isExcused() {
			s.addMemberFacts(f, stage)
		}
	}
}

func (s *nodeState) addMemberFacts(f *facts, stage *Stage) {
	ripe := f.has(isUpdated) && !s.terms.Pending
	baked := ripe && !s.lacksVerdict()
	f.set(isMember, true)
	f.set(isUnstarted, !s.reached && !s.requested)
	f.set(isOldAndStarted, !f.has(isUnstarted) && !f.has(isNew))
	f.set(runsNewTemplate, s.Role != OnlyStable)
	f.set(isBaked, baked)
	f.set(isAwaited, !baked && s.delays(stage))
	f.set(needsVerdict, ripe && !baked)
	f.set(isUnripe, f.has(isAwaited) && !ripe)
	f.set(isBaking, f.has(isUnripe) && f.has(isUpdated) && !s.terms.Until.IsZero())
}

// delays reports whether the stage waits until this member has baked.
func (s *nodeState) delays(stage *Stage) bool {
	joinedUpdated := stage.Selector != nil && s.isNew() && s.outdated == nil
	return !joinedUpdated && !s.isVacated() && !s.yieldsGate()
}

func (s *nodeState) isNew() bool {
	return s.Object == nil || s.Object.CreationTimestamp.After(s.attempt.Record.Opened)
}
