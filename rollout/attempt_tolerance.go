package rollout

import (
	"slices"

	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// This file says which failing nodes Rules.Tolerate can leave out, and how many.

// isTolerated reports whether Record.Tolerated excuses the node.
func (s *observed) isTolerated() bool {
	switch {
	case !s.tolerates() || !inSet(s.attempt.Record.Tolerated, s.digest):
		return false
	case s.isUntouched(): // once its pull works, the delete of its old pod needs the budget
		return s.lacksImages()
	}
	return true
}

// isFirstCanary reports whether the node is a canary, and no stage has shown yet that the template works.
func (s *observed) isFirstCanary() bool {
	return s.attempt.Record.Passed == 0 && s.isInOpenStage() && s.stage.Canary
}

// isTolerable reports whether the node has a problem of a kind that Record.Tolerated can take.
func (s *weighed) isTolerable() bool {
	switch {
	case !s.tolerates():
		return false
	case s.evidence == failedAnalysis: // a verdict is about the release
		return false
	case s.isUntouched(): // a failed pull has done no harm; a surge pod that is not created always counts
		return s.hasTolerablePull()
	case !s.evidence.isAgainst() && !s.isOverdue():
		return false
	case s.isFirstCanary(): // the release has worked nowhere yet
		return s.isReplaceable()
	}
	return true
}

// isReplaceable reports whether the node is so clearly the cause of its failure that even a canary can be left out.
func (s *observed) isReplaceable() bool {
	switch {
	case s.updated == nil:
		return false
	case !hasRun(s.updated.Object) && kube.NodeProblem(s.updated.Object) != "": // such as a full disk; if the image is too large, the next canary fails too
		return true
	case s.isFirstCanary(): // it can wait days for an approval
		return s.wentDownLate()
	}
	return false // after the stage, a late loss is the first sign of a template that takes nodes down slowly
}

// pointsAtNode reports whether the failure of the node is more likely its own fault than that of the template.
func (s *observed) pointsAtNode() bool {
	switch {
	case s.isUntouched(): // only its pull has failed
		return true
	case s.isReplaceable():
		return true
	}
	return s.worksWithNewPod() && waitsToStart(s.updated.Object) // no code of the release has run
}

// wasWorkingNode reports whether the node is older than the attempt, and was ready when its updated pod failed.
func (s *observed) wasWorkingNode() bool {
	wasReady := s.works() || s.crashedBeforeNode(s.updated)
	return wasReady && !s.joinedInAttempt()
}

// canTolerate reports whether Record.Tolerated can take all tolerable nodes.
func (a *advance) canTolerate() bool { return a.fitTolerance() && a.survivorsExcuse() }

// needsSurvivor reports whether a tolerable node can be left out only if the template has done better on another one.
func (s *weighed) needsSurvivor() bool {
	switch {
	case !s.attempt.canGoBack() && !s.attempt.Record.Undoing: // no further node can lose its pod
		return false
	case s.updated == nil, s.isReplaceable(): // the failure says nothing about the template
		return false
	case !s.exists(), s.joinedInAttempt(): // a new node can get the template long before the canary does
		return false
	}
	return s.hasTurn || hasWrongImage(s.updated.Object) // so can a node that loses its pod, but a missing image must not free the budget
}

// survivorsExcuse reports whether other pods have outlived the tolerable failures, or the update can wait for that.
func (a *advance) survivorsExcuse() bool {
	switch {
	case a.nodes.count(failuresNeedingSurvivor) == 0:
		return true
	case a.nodes.count(freshSurvivors) == 0: // as with a missing image; a try on the next node would exceed the budget
		return false
	case a.attempt.Record.Undoing: // its template has worked at each age
		return true
	}
	failures := a.with(func(n *answers) bool { return n.isIn(failuresNeedingSurvivor) })
	return !slices.ContainsFunc(failures, a.isTooRiskyToWait)
}

// isTooRiskyToWait reports whether a failure counts at once, because a rollback can still save the younger pods.
func (a *advance) isTooRiskyToWait(n *policyResult) bool {
	age, mature := n.lifetime.failureAge, a.attempt.Rules.matureAge()
	if !isOlder(a.in.Now.Add(-min(age, mature)), a.lifetimes.oldestStart()) { // a survivor has reached that age, or is mature
		return false
	}
	// No rollback brings back the nodes that are lost during a wait. After a long bake, a wait would take as long again.
	return n.why == NodeLost || age > mature
}

// isStarting reports whether the update has started on a working node, whose new pod has had no problem so far.
func (s *weighed) isStarting() bool {
	if s.part != reachedPart || s.evidence != noResult || s.joinedInStage() {
		return false
	}
	return s.updated == nil || restartsOf(s.updated.Object) == 0 && !waitsWithError(s.updated.Object)
}

// waitsForFirstSurvivor reports whether all failures are tolerated if one of the starting pods works. A bad node can fail sooner
// than a good one pulls its image. The failed nodes use the budget meanwhile.
func (a *advance) waitsForFirstSurvivor() bool {
	if a.nodes.count(freshSurvivors) > 0 || a.nodes.count(startingNodes) == 0 {
		return false
	}
	return a.nodes.count(tolerableNodes) >= a.nodes.againstRelease() && a.fitTolerance()
}

// fitTolerance reports whether Rules.Tolerate has room for all tolerable nodes. It takes all or none, because more failures than
// the tolerance point at the release, and then each of them must count.
func (a *advance) fitTolerance() bool {
	added := a.nodes.count(tolerableNodes)
	total := len(a.next.Tolerated) + added
	switch {
	case added == 0:
		return false
	case len(a.next.Failed) > 0: // an update that has stopped must not continue because the tolerance grows
		return false
	case total > a.tolerance():
		return false
	case a.nodes.count(tolerableCanaries) == 0:
		return true
	case total > 1: // a second failure, before the release has worked anywhere, is no coincidence
		return false
	}
	// Another node must test the release. A sick one could not show that it is bad.
	otherCanaries := a.nodes.members() + a.nodes.spares() - a.nodes.count(sickSpares) - added
	return otherCanaries > 0
}

const (
	// leastBaseDivisor means that a percentage is of at least a fifth of all nodes. New and broken nodes update before the
	// release works anywhere, and their number depends on the size of the cluster.
	leastBaseDivisor = 5
	// manyNodes is the size from which a bad release usually fails on more than one new or down node. Tolerating one then does not hide it.
	manyNodes = 20
)

// tolerance returns how many nodes Rules.Tolerate allows now. An invalid value allows none.
func (a *advance) tolerance() int {
	limit := a.attempt.Rules.Tolerate
	all := a.nodes.count(countedNodes)
	// A percentage grows with the nodes on which the release works, so that a bad release stops early. Scale rounds up,
	// and the base is never zero, so that the first bad node can be tolerated.
	base := max(a.nodes.updated(), all/leastBaseDivisor, 1)
	nodes, _ := Scale(limit, 0, base)
	if limit.Type == intstr.String && !a.roundsUp() { // one of ten nodes is far more than the 2% that the user has allowed
		nodes = min(nodes, percentRoundedDown(limit, all))
	}
	return min(nodes, maxListed)
}

func percentRoundedDown(percentage *intstr.IntOrString, nodes int) int {
	percent, _ := Scale(percentage, 0, 100)
	return min(percent, 100) * nodes / 100
}

// roundsUp reports whether the failures say so little about the release that they may exceed the percentage of all nodes.
func (a *advance) roundsUp() bool {
	switch {
	case a.nodes.count(tolerableNodes) == 0: // the order of canaries asks about a future failure, which can be a crash
		return false
	case a.nodes.count(failuresOfUnknownCause) == 0: // each failure points at its node
		return true
	case a.nodes.count(failuresOnWorkingNodes) > 0: // the daemon worked there until the release came
		return false
	}
	return a.nodes.count(countedNodes) >= manyNodes // the nodes are new or down, which happens without a release too
}

// isExcusedFailure reports whether the update does not work on an excused node. The entry is that for Record.Tolerated.
func (s *weighed) isExcusedFailure(tolerated entry) bool {
	switch {
	case s.evidence == stillSick, s.evidence == brokenAfterUpdate: // nobody can repair a removed node
		return s.exists()
	case s.isDown() && s.isUntouched(): // this says nothing about the daemon
		return false
	}
	return tolerated == stays
}
