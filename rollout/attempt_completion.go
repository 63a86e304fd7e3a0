package rollout

import (
	"cmp"

	corev1 "k8s.io/api/core/v1"
)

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
func (s *weighed) completion() completion { //nolint:cyclop // one list of rules
	switch complete := s.hasSucceeded() && !s.evidence.isExcuse(); {
	case complete && s.updated != nil:
		return nodeUpdated
	case complete: // only the stable template selects the node
		return nodeIgnored
	case s.part == noPart && (s.isCounted() || s.evidence.isExcuse() && s.exists() || s.isSickAndWaits()):
		return nodeLeftOut
	case s.part == noPart:
		return nodeIgnored
	case s.comesOrGoes() != "":
		return nodeLeftOut
	case s.isSickAndWaits() && !s.evidence.isAboutPull():
		return nodeSickIncomplete
	}
	return nodeIncomplete
}

// part says whether a node takes part in the update.
type part uint8

const (
	noPart      part = iota // the update can be complete without the node
	laterPart               // the update needs the node, and has not reached it
	reachedPart             // the node is reached and not exempt, so it counts for every limit until it is complete
)

// findPart returns the part of the node. A held node takes part, because it can keep all others from getting a request.
func (s *weighed) findPart() part {
	switch {
	case s.isExempt():
		return noPart
	case s.reached:
		return reachedPart
	case s.held || s.Eligible && s.skipped == "":
		return laterPart
	}
	return noPart
}

// isExempt reports whether the policy or Rules.Tolerate frees the node from the budget. A held node stays in the budget, because
// its gate can have drained it.
func (s *weighed) isExempt() bool {
	return s.terms.Exempt || s.tolerates() && s.evidence.isExcuse() && !s.held
}

func (s *observed) whySkipped() Reason {
	switch rules := &s.attempt.Rules; {
	case s.reached || !s.exists() || !s.Eligible && len(s.Pods) == 0:
	case rules.SkipIneligible && !s.Eligible:
		return Misscheduled
	case rules.SkipDown && s.isDown() && !s.held: // a gate can restart the node
		return NodeDown
	}
	return ""
}

// isCounted reports whether the node counts for the majority that makes a revision stable. A node that is down without a pod
// counts too, unless it is still joining the cluster.
func (s *observed) isCounted() bool {
	if !s.exists() || s.Role == OnlyStable {
		return false
	}
	return s.Eligible || len(s.Pods) > 0 || s.isDown() && !s.joinedInStage()
}

// comesOrGoes returns why the end of the update need not wait for the node; empty if it must. In a large cluster, some node is
// always joining or leaving.
func (s *weighed) comesOrGoes() Reason {
	switch p := s.updated; {
	case !s.tolerates() || !s.attempt.isStable() || s.outdated != nil || s.held || s.evidence.isAgainst():
	case !s.exists():
		return NodeRemoved
	case p != nil && p.Health == NotReady && s.hasCome(s.startsBy(p)):
	case s.joinedInAttempt() && !s.hasCome(s.Object.CreationTimestamp.Add(s.deadline())):
		return NodeNew
	}
	return ""
}

// needsHelp reports whether the update waits for a node that will not become complete by itself.
func (s *weighed) needsHelp(c completion) bool {
	return s.keepsFailingPod() || s.isOverdue() || s.evidence.isAboutPull() ||
		c.isIncomplete() && (s.isDown() || !s.Eligible || s.hangs())
}

// keepsFailingPod reports whether the update fails on the node, and its pod has not ended. A controller replaces an ended pod again
// and again, and the account would change each time.
func (s *weighed) keepsFailingPod() bool {
	fails := s.evidence.isAgainst() || (s.newBroken || s.evidence.isExcuse()) && s.part != noPart
	return fails && (s.updated == nil || s.updated.Object.Status.Phase != corev1.PodFailed)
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
	case s.isDown():
		return NodeDown
	case s.terms.Exempt:
		return cmp.Or(s.terms.Wait, Exempt)
	}
	return Misscheduled
}

func (s *weighed) whyNeedsHelp() Reason {
	switch {
	case s.isOverdue():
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
