package rollout

import (
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/recordmarks"
)

// An outage makes working nodes look sick, which would excuse a bad release there, and leave a good one without witnesses.
// This file tells the two apart, whether the outage begins during the attempt or before it.

// mayBeginOutage reports whether the old pod of a sick node began to fail a moment ago. Some pod is always the first to notice an
// outage. Until the others can have followed, this one stays, and Record.Sick does not list its node.
func (s *observed) mayBeginOutage() bool {
	switch {
	case !s.sick, !s.canWitness(), !s.isWitness():
		return false
	case hasEnded(s.outdated.Object), s.held: // the pod is replaced anyway, so the record needs the node now
		return false
	}
	return !s.hasCome(s.failsSince().Add(min(witnessWait, s.deadline())))
}

// mayRecover reports whether the old pod of a sick node has failed for less than two deadlines. Such a node still has something
// to lose, so it does not follow a sick canary on which the release has failed.
func (s *observed) mayRecover() bool {
	switch {
	case !s.sick, !s.worksUntouched(), !s.countsFailures():
		return false
	case !hasRun(s.outdated.Object), s.isSuspect(): // no backend is the cause
		return false
	case recordmarks.IsUnstored(s.attempt.Record.Started): // no record could end the wait
		return false
	}
	began := kube.Earlier(ReadyChanged(s.outdated.Object), s.attempt.Record.Started)
	return s.isWithinDeadline(began.Add(s.deadline()))
}

// recoversByItself reports whether Record.Sick lists a node whose old pod is ready again.
func (s *observed) recoversByItself() bool {
	return s.wasSick() && s.worksUntouched() && s.outdated.ready()
}

// noteEarlierOutage ends the excuse of sick canaries if most nodes were sick, and most of their old pods recover. That was an
// outage, so the new pods get a deadline to recover too. Otherwise the next canary would lose a working pod.
func (a *advance) noteEarlierOutage() {
	switch r := &a.next; {
	case a.nodes.count(healedNodes) == 0, a.nodes.byStanding[sickMember] == 0:
		return
	case !isMajority(len(r.Sick), a.nodes.count(countedNodes)):
		return
	case !isMajority(a.nodes.count(recoveringNodes), len(r.Sick)-a.nodes.byStanding[sickMember]):
		return
	case a.nodes.count(freshSurvivors) == 0: // otherwise the release has done better on another node
		r.Sick = without(r.Sick, digestsOf(a.with(func(n *answers) bool { return n.standing == sickMember })))
		r.Recovered = recordTime(a.in.Now)
	}
}
