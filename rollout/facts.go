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
	isLeftOut                // the update is not complete on the node, and does not wait for it
	isReached                // see nodeState.reached
	isDisrupted              // the node is reached and not complete, or has a request
	isBroken                 // see nodeState.broken
	isFailing                // see nodeState.failing
	isWithoutPod             // see nodeState.isWithoutPod
	isRefused                // see nodeState.refused
	isHeld                   // see nodeState.held
	isPullFailed             // see nodeState.pullFailed
	isBeforeTurn             // the stages do not let the node update
	needsHelp                // the update waits for the node, which fails, is down, has a broken updated pod or gets no pod

	// Facts about the record.
	failsNewly  // the node fails, and is not in Record.Failed
	isRecovered // the node is in Record.Failed, and works again
	canRetry    // the node is in Record.Failed, and its next pod tests the template again
	isEarly     // the node is in Record.Early, and has no pod yet
	isChosen    // the node is in Record.Chosen

	// Facts about the open stage.
	isNew           // the node joined after the stage opened, or is missing, as a new node is in a stale cache
	isNeeded        // a stage with a large enough number waits until the node is a member
	isSpare         // the node can be chosen, and is not
	isReachedSpare  // the same, and the node is not new and has or gets an updated pod anyway
	isUnfit         // the node is chosen, and can no longer be a member
	isMember        // the node belongs to the stage
	isUnstarted     // the member is not reached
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

func (f facts) has(x fact) bool { return f&(1<<x) != 0 }

func (f *facts) set(x fact, isTrue bool) { *f |= facts(toInt(isTrue)) << x }

func (s *nodeState) facts() facts {
	var f facts
	complete, takesPart, counted := s.isComplete(), s.takesPart(), s.isCounted()
	f.set(isCounted, counted)
	f.set(isUpdated, complete && s.updated != nil)
	f.set(isOutdated, s.isOutdated())
	f.set(isUnchanged, counted && s.updated == nil)
	f.set(isIncomplete, takesPart && !complete)
	f.set(isLeftOut, counted && !takesPart && !complete)
	f.set(isReached, s.reached)
	f.set(isDisrupted, s.reached && !complete && !s.lacksFirstPod())
	f.set(isEarly, inSet(s.attempt.Record.Early, s.digest) && s.updated == nil && s.outdated == nil)
	f.set(isHeld, s.held)
	f.set(isDisrupted, s.requested)
	f.set(isPullFailed, s.pullFailed)
	f.set(isBeforeTurn, !s.turn)
	s.addFailureFacts(&f)
	if stage := s.attempt.openStage(); stage != nil {
		s.addStageFacts(&f, stage)
	}
	return f
}

func (s *nodeState) isOutdated() bool {
	return s.works() && s.Eligible && (s.outdated != nil || s.Missing && !s.turn)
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
	f.set(isFailing, s.failing)
	f.set(needsHelp, failed || s.keepsFailingPod() || f.has(isIncomplete) && (s.outage != nil || !s.Eligible))
	f.set(failsNewly, s.failing && !failed)
	f.set(isRecovered, failed && (f.has(isUpdated) || PullStateOf(s.Pull) == PullDone) && !s.failing)
	f.set(canRetry, failed && s.Object != nil && s.outdated == nil)
}

// keepsFailingPod is false for a pod that has ended. A controller replaces it again and again, and the account would change each time.
func (s *nodeState) keepsFailingPod() bool {
	return (s.failing || s.stuck && s.takesPart()) && (s.updated == nil || s.updated.Object.Status.Phase != corev1.PodFailed)
}

func (s *nodeState) addStageFacts(f *facts, stage *Stage) {
	f.set(isNew, s.Object == nil || s.Object.CreationTimestamp.After(s.attempt.Record.Opened))
	if stage.Selector == nil {
		s.addChoiceFacts(f)
	}
	if s.takesPart() && s.belongsTo(stage) {
		s.addMemberFacts(f, stage)
	}
}

func (s *nodeState) addMemberFacts(f *facts, stage *Stage) {
	ripe := f.has(isUpdated) && !s.terms.Pending
	baked := ripe && !s.lacksVerdict()
	joinedUpdated := stage.Selector != nil && f.has(isNew) && s.outdated == nil
	f.set(isMember, true)
	f.set(isUnstarted, !s.reached && !s.requested)
	f.set(runsNewTemplate, s.Role != OnlyStable)
	f.set(isBaked, baked)
	f.set(isAwaited, !baked && !joinedUpdated && !s.isVacated())
	f.set(needsVerdict, ripe && !baked)
	f.set(isUnripe, f.has(isAwaited) && !ripe)
	f.set(isBaking, f.has(isUnripe) && f.has(isUpdated) && !s.terms.Until.IsZero())
}

func (s *nodeState) addChoiceFacts(f *facts) {
	// A node that only loses its pod is no test of the new template.
	needed := s.takesPart() && (s.Role != OnlyStable || s.desired == 0)
	fit := needed && (s.reached || s.requested || s.canStart())
	f.set(isChosen, s.chosen)
	f.set(isNeeded, needed)
	f.set(isSpare, fit && !s.chosen)
	f.set(isReachedSpare, f.has(isSpare) && s.reached && !s.Missing && !f.has(isNew))
	f.set(isUnfit, !fit && s.chosen)
}

// canStart reports whether an update of the node would tell something about the new template.
func (s *nodeState) canStart() bool {
	if s.terms.Wait != "" || s.ShuttingDown || s.SurgeFit == DoesNotFit || s.unreachable() {
		return false
	}
	if s.outage == nil {
		return true
	}
	if s.outdated == nil { // a chosen node is being repaired
		return s.chosen
	}
	return s.broken && !s.isStable(s.outdated)
}
