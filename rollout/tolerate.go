package rollout

import (
	"cmp"
	"math"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/intstr"
)

// This file contains the rules that need Rules.Tolerate.

const (
	outageSpread = time.Minute // the nodes of one outage go down within this time
	maxOutages   = 10
)

func (s *nodeState) tolerates() bool { return s.attempt.Rules.Tolerate != nil }

// isTouched reports whether the update has started on the node. An outdated pod alone must stay in the budget.
func (s *nodeState) isTouched() bool { return s.outdated == nil || s.updated != nil }

func (s *nodeState) isTolerated() bool {
	return s.tolerates() && (s.isTouched() || s.pull == pullBlocked && !s.held) && inSet(s.attempt.Record.Tolerated, s.digest)
}

// isTolerable reports whether Record.Tolerated can take the node. A canary, a verdict and a bad image always count.
func (s *nodeState) isTolerable() bool {
	stage := s.attempt.openStage()
	isCanary := stage != nil && stage.Canary && s.attempt.Record.Passed == 0 && s.belongsTo(stage)
	return s.tolerates() && !isCanary && !s.refused && (s.isTouched() && (s.fails() || s.isOverdue()) || s.hasTolerablePull())
}

// leaveOut frees an excused node from the budget. A node behind a gate stays in it, because the gate can have drained the node.
func (s *nodeState) leaveOut() {
	if s.tolerates() && s.isExcused() && !s.held {
		s.reached, s.terms.Exempt = false, true
	}
}

// comesOrGoes returns why the end of the update need not wait for the node; empty if it must. In a large cluster, some node is
// always joining or leaving.
func (s *nodeState) comesOrGoes() Reason {
	switch p := s.updated; {
	case !s.tolerates() || !s.attempt.isStable() || s.outdated != nil || s.held || s.fails():
	case s.Object == nil:
		return NodeRemoved
	case p != nil && p.Health == NotReady && s.hasCome(s.startsBy(p)):
	case s.hasJoined() && !s.hasCome(s.Object.CreationTimestamp.Add(s.deadline())):
		return NodeNew
	}
	return ""
}

// isSickAndWaits reports whether a sick node is outside the budget before the update touches it. The account names it already.
func (s *nodeState) isSickAndWaits() bool { return s.tolerates() && s.hasSickOldPod() && !s.held }

// yieldsGate reports whether a sick node gets its request after the working nodes. Its gate would wait for a working pod for ever.
// A stage that has chosen the node needs it. The record keeps such a choice after the stages have changed.
func (s *nodeState) yieldsGate() bool {
	stage := s.attempt.openStage()
	needed := s.chosen && stage != nil && stage.Selector == nil
	return s.tolerates() && s.sick && s.works() && s.attempt.Rules.Method.Gate != "" && !s.isTouched() && !s.held && !needed
}

// sharesOutage reports whether the node became unreachable together with untouched nodes.
func (s *nodeState) sharesOutage() bool {
	return s.tolerates() && s.unreachable() && slices.ContainsFunc(s.attempt.Record.Outages, func(at time.Time) bool {
		return s.outage.LastTransitionTime.Sub(at).Abs() <= outageSpread
	})
}

func (s *nodeState) addToleranceFacts(f *facts) {
	if !s.tolerates() {
		return
	}
	listed, untouched := inSet(s.attempt.Record.Tolerated, s.digest), s.Object != nil && !s.isTouched()
	f.set(isTolerable, s.isTolerable())
	leaves := s.blame.side == inFavor || s.blame.why == Sick
	f.set(staysTolerated, listed && !leaves)
	f.set(toleratedAndDown, listed && !leaves && untouched && !s.works())
	f.set(leavesTolerated, listed && leaves)
	f.set(isUntouched, untouched)
	f.set(wentDownUntouched, untouched && s.unreachable() && !s.downBefore() && !s.sharesOutage())
}

// noteOutage records when a tenth of the untouched nodes became unreachable at once. The new template cannot be the cause there.
func (a *advance) noteOutage() {
	needed := (a.nodes[isUntouched] + 9) / 10
	if a.nodes[wentDownUntouched] < max(needed, 1) {
		return
	}
	nodes := a.with(wentDownUntouched)
	slices.SortFunc(nodes, func(x, y *policyResult) int { return x.downSince.Compare(y.downSince) })
	for i, last := range nodes[needed-1:] {
		at := planTime(nodes[i].downSince)
		if last.downSince.Sub(at) <= outageSpread && a.addOutage(at) {
			return
		}
	}
}

// addOutage reports whether the record has room for an outage. It keeps the newest ones.
func (a *advance) addOutage(at time.Time) bool {
	outages := append(slices.Clone(a.next.Outages), at)
	slices.SortFunc(outages, time.Time.Compare)
	outages = outages[max(0, len(outages)-maxOutages):]
	added := !slices.EqualFunc(outages, a.next.Outages, time.Time.Equal)
	a.next.Outages = outages
	return added
}

// tolerate leaves out failing nodes while they are few. Removed nodes count until the revision is stable, so that an autoscaler
// cannot hide the damage.
func (a *advance) tolerate() {
	attempt, r := a.in.Attempt, &a.next
	most, _ := Scale(attempt.Rules.Tolerate, 0, math.MaxInt32) // a percentage is not taken back because the cluster shrinks
	switch added := a.nodes[isTolerable]; {
	case len(r.Tolerated) > most:
		r.Tolerated = nil
	case a.nodes[leavesTolerated] > 0: // of two nodes with one digest, the one that stays decides
		r.Tolerated = changeSet(r.Tolerated, a.with(leavesTolerated), a.with(staysTolerated))
	case attempt.IsWayBack() && a.nodes[staysTolerated] < len(r.Tolerated):
		r.Tolerated = digestsOf(a.with(staysTolerated))
	case added > 0 && len(r.Failed) == 0 && len(r.Tolerated)+added <= a.tolerance():
		r.Tolerated = changeSet(r.Tolerated, nil, a.with(isTolerable))
	}
}

// tolerance returns how many nodes Rules.Tolerate allows now. An invalid value allows none.
func (a *advance) tolerance() int {
	limit, all := a.in.Attempt.Rules.Tolerate, a.nodes[isCounted]
	// New and broken nodes update early, and their number depends on the size of the cluster.
	nodes, _ := Scale(limit, 0, max(a.nodes[isUpdated], all/5))
	if limit.Type == intstr.String { // 2% of ten nodes is no node
		percent, _ := Scale(limit, 0, 100)
		nodes = min(nodes, min(percent, 100)*all/100)
	}
	return min(nodes, maxListed)
}

// areMany reports whether so many nodes have a problem that the daemon is the cause, and not the nodes.
func (t *Totals) areMany(nodes int) bool {
	return nodes > min(max(2, t.nodes[isCounted]/10), t.nodes[isUpdated])
}

// whyLeftOut returns why the update does not wait for a node that is not complete.
func (s *nodeState) whyLeftOut() Reason {
	switch {
	case s.isExcused():
		return s.blame.why
	case s.isSickAndWaits():
		return Sick
	case s.takesPart():
		return s.comesOrGoes()
	case s.outage != nil:
		return NodeDown
	case s.terms.Exempt:
		return cmp.Or(s.terms.Wait, Exempt)
	}
	return Misscheduled
}
