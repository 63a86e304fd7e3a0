package rollout

import (
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// This file says which failing nodes Rules.Tolerate can leave out, and how many.

// isTolerated reports whether Record.Tolerated excuses the node. An untouched node must stay in the budget, unless its pull has failed.
func (s *observed) isTolerated() bool {
	return s.tolerates() && (!s.isUntouched() || s.lacksImages()) && inSet(s.attempt.Record.Tolerated, s.digest)
}

// isFirstCanary reports whether the node is a canary, and no stage has shown yet that the template works.
func (s *observed) isFirstCanary() bool {
	return s.stage != nil && s.stage.Canary && s.attempt.Record.Passed == 0 && s.belongsTo(s.stage)
}

// isTolerable reports whether Record.Tolerated can take the node. A verdict always counts. So does the failure of a canary, unless
// the template has done no harm there, or had baked.
func (s *weighed) isTolerable() bool {
	switch {
	case !s.tolerates() || s.evidence == failedAnalysis:
		return false
	case s.isUntouched():
		return s.hasTolerablePull()
	case !s.evidence.isAgainst() && !s.isOverdue():
		return false
	}
	return !s.isFirstCanary() || s.isReplaceable()
}

// isReplaceable reports whether the kubelet names the node as the reason why the updated pod has never run, or a canary went down
// while it only waited. After the stage, a late loss must count, because it is the first sign of a template that takes nodes down slowly.
func (s *observed) isReplaceable() bool {
	return s.updated != nil && !hasRun(s.updated.Object) && kube.NodeProblem(s.updated.Object) != "" || s.isFirstCanary() && s.wentDownLate()
}

// pointsAtNode reports whether the failure of the node is more likely its own fault than that of the template.
func (s *observed) pointsAtNode() bool {
	return s.isUntouched() || s.isReplaceable() || s.works() && s.updated != nil && waitsToStart(s.updated.Object)
}

// wasWorkingNode reports whether the node is older than the attempt, and was ready when its updated pod failed.
func (s *observed) wasWorkingNode() bool {
	return (s.works() || s.crashedBeforeNode(s.updated)) && !s.joinedInAttempt()
}

// canTolerate reports whether Record.Tolerated can take all tolerable nodes. It takes a canary only as its first entry,
// and only if another canary is available.
func (a *advance) canTolerate() bool {
	r, added := &a.next, a.nodes.count(tolerableNodes)
	canaries := a.nodes.members() + a.nodes.spares() - a.nodes.count(sickSpares)
	if a.nodes.count(tolerableCanaries) > 0 && (len(r.Tolerated)+added > 1 || canaries < 2) {
		return false
	}
	return added > 0 && len(r.Failed) == 0 && len(r.Tolerated)+added <= a.tolerance()
}

// tolerance returns how many nodes Rules.Tolerate allows now. An invalid value allows none.
func (a *advance) tolerance() int {
	limit, all := a.attempt.Rules.Tolerate, a.nodes.count(countedNodes)
	// New and broken nodes update early, and their number depends on the size of the cluster.
	nodes, _ := Scale(limit, 0, max(a.nodes.updated(), all/5, 1))
	if limit.Type == intstr.String && !a.roundsUp() { // 2% of ten nodes is no node
		percent, _ := Scale(limit, 0, 100)
		nodes = min(nodes, min(percent, 100)*all/100)
	}
	return min(nodes, maxListed)
}

// roundsUp reports whether the failing nodes say little about the release. That is so if each failure points at its node.
// From 20 nodes, it is also so if they are new or down, because a bad release then breaks more than one.
func (a *advance) roundsUp() bool {
	const manyNodes = 20
	nodes := &a.nodes
	return nodes.count(tolerableNodes) > 0 && nodes.count(failuresOnWorkingNodes) == 0 && (nodes.count(failuresOfUnknownCause) == 0 || nodes.count(countedNodes) >= manyNodes)
}

// isExcusedFailure reports whether the update does not work on a sick or tolerated node. The entry is that for Record.Tolerated.
func (s *weighed) isExcusedFailure(tolerated entry) bool {
	switch {
	case s.evidence == stillSick:
		return true
	case s.isDown() && s.isUntouched(): // this says nothing about the daemon
		return false
	}
	return tolerated == stays
}
