package rollout

import (
	"time"

	"github.com/daemonplan/daemonplan/internal/recordmarks"
)

// This file finds outages in which pods fail on working nodes. A pod that crashes again and again does not show since when.
// Record.Disturbed therefore has the beginning of such an outage while it lasts, and Record.Recovered has its end.

// hasPodOutage reports whether the record has an outage of pods that has not ended.
func (r *Record) hasPodOutage() bool { return !r.Disturbed.IsZero() }

// oldPodsShowOutage reports whether Record.Disturbed must be set now. Meanwhile no node starts, and no running new pod fails.
func (a *advance) oldPodsShowOutage() bool {
	r := &a.next
	switch {
	case !a.nodes.haveEnoughWitnesses():
		return false
	case a.nodes.count(newPodsInOutage) > 0: // old and new pods fail alike, so nothing can be said about the release
		return true
	case a.nodes.count(nodesWithNewPod) == 0: // there is no new pod to excuse, and the release can be the fix
		return false
	case r.hasPodOutage(): // the new pods can still follow; if they work for a deadline, the fault is one of the old pods
		return a.isWithinDeadline(r.Disturbed)
	case a.isWithinDeadline(r.Recovered): // old pods that fail again and again must not block their own fix
		return false
	}
	return true // the outage begins
}

func (a *advance) isWithinDeadline(event time.Time) bool {
	return event.After(a.in.Now.Add(-a.attempt.Rules.deadline()))
}

// haveEnoughWitnesses reports whether more old pods fail than by chance.
func (c *counts) haveEnoughWitnesses() bool {
	possible := c.count(possibleWitnesses)
	least := min(leastSharing, possible) // in a small cluster or late in the update, the last old pod must do
	return c.count(witnesses) >= least && areEnough(c.count(witnesses), possible)
}

// canWitness reports whether the node has an old pod that is expected to work.
func (s *observed) canWitness() bool {
	switch {
	case !s.countsFailures() || !s.onTrial: // there is no blame to take from the revision
		return false
	case recordmarks.IsUnstored(s.attempt.Record.Started): // no record could remember when the outage began
		return false
	case !s.worksUntouched(): // the node or the new pod can be the cause
		return false
	case s.wasSick(): // the pod fails without an outage too
		return false
	}
	return s.hasStableHash(s.outdated) // a pod of a bad release also fails by itself
}

// isWitness reports whether the old pod has the symptoms of an outage. The node must be able to witness one.
func (s *observed) isWitness() bool {
	switch p := s.outdated; {
	case !s.hasOutageSymptoms(p, s.oldPod):
		return false
	case s.restartedInBoot(p):
		return false
	case s.sick: // the record does not list the node yet; a pod that failed before the attempt shows no new fault
		return ReadyChanged(p.Object).After(s.attempt.Record.Started)
	}
	return true
}

// restartedInBoot reports whether the pod has lived through a boot of its node, and its readiness has not changed since.
func (s *observed) restartedInBoot(p *Pod) bool {
	boot := s.readyChanged()
	return UpdatedAt(p.Object).Before(boot) && ReadyChanged(p.Object).Sub(boot) <= outageSpread
}

// hasOutageSymptoms reports whether a pod looks as if it lacked its backend.
func (s *observed) hasOutageSymptoms(p *Pod, timeline *podTimeline) bool {
	switch {
	case timeline.staysFine():
		return false
	case !hasRun(p.Object): // no backend keeps a container from starting
		return false
	case p.ready() && !s.isWithinDeadline(ReadyChanged(p.Object)): // the backend is back, even if the restarts of a new pod still count
		return false
	case !p.ready() && !s.hasCome(timeline.unwell.edge): // the pod still starts, so an error is its own, such as a failed pull after an init container
		return false
	}
	return s.isAtLeast(timeline, podUnwell)
}

// podSharesOutage reports whether the updated pod has the symptoms of an outage while old pods do, or within a deadline after that.
func (s *weighed) podSharesOutage() bool {
	switch {
	case !s.podOutageIsRecent() || !s.worksWithNewPod():
		return false
	case s.wasSick(), s.evidence.isExcuse(): // the pod fails without an outage too, so the wait would never end
		return false
	case s.evidence == failedAnalysis: // no outage excuses a verdict
		return false
	}
	return s.hasOutageSymptoms(s.updated, s.newPod)
}

// outlastsOutage reports whether an outage excuses an updated pod that has not worked for two deadlines. The release gets no
// blame, but the user must know: it can have broken the old pods too, and they would hide that for ever.
func (s *weighed) outlastsOutage() bool {
	if !s.podSharesOutage() {
		return false
	}
	pod, since := s.updated.Object, s.attempt.Record.Disturbed
	switch {
	case !s.updated.ready() && !wasEverReady(pod): // also between two outages
		since = UpdatedAt(pod)
	case since.IsZero(): // the outage is over, and the pod has a new deadline
		return false
	}
	limit := since.Add(s.deadline()).Add(s.deadline())
	if s.updated.ready() { // a pod can be ready between two crashes, and the phase must not change with each of them
		return ReadyChanged(pod).After(limit)
	}
	return s.hasCome(limit)
}

// podOutageIsRecent reports whether old pods witness an outage, or did so less than a deadline ago.
func (s *observed) podOutageIsRecent() bool {
	r := &s.attempt.Record
	if r.hasPodOutage() {
		return true
	}
	return !r.Recovered.IsZero() && s.isWithinDeadline(r.Recovered)
}

// isEvaluatedLater reports whether the updated pod of a working node cannot fail now, because old pods witness an outage.
func (s *observed) isEvaluatedLater() bool {
	if !s.attempt.Record.hasPodOutage() || !s.worksWithNewPod() {
		return false
	}
	return hasRun(s.updated.Object) // no backend explains a wrong image
}

// ranDuringPodOutage reports whether a pod existed while old pods witnessed an outage, or within a deadline after that.
func (s *observed) ranDuringPodOutage(p *Pod) bool {
	r := &s.attempt.Record
	if r.hasPodOutage() {
		return true
	}
	return !r.Recovered.IsZero() && UpdatedAt(p.Object).Before(r.Recovered.Add(s.deadline()))
}

// A new pod can be the first to notice an outage. Its failure therefore waits a moment for old pods to follow.
const (
	// witnessWait is that moment. It is short, because it delays the rollback of each release that crashes late.
	witnessWait = 30 * time.Second
	// restartsAfterWitnessWait also ends the wait, because a pod that is ready between its crashes does not show when they began.
	// The kubelet delays its restarts by 0, 10 and 20 seconds, so the third comes after witnessWait.
	restartsAfterWitnessWait = 3
)

// hasFreshCrash reports whether the updated pod had worked, and began to crash a moment ago.
func (s *weighed) hasFreshCrash() bool {
	if s.why != PodBroken || !s.worksWithNewPod() {
		return false
	}
	pod := s.updated.Object
	firstChange, changedBefore := s.firstFlap()
	switch restarts := restartsOf(pod); {
	case changedBefore && s.waitsForAvailablePod() && ReadyChanged(pod).Sub(firstChange) > outageSpread: // the old pods have had their time
		return false
	case restarts == 0: // the pod fails in another way
		return false
	case restarts >= restartsAfterWitnessWait:
		return false
	case !wasEverReady(pod): // a crash at the start is the usual sign of a bad release
		return false
	}
	return !s.hasCome(ReadyChanged(pod).Add(min(witnessWait, s.deadline())))
}

// waitsForWitnesses reports whether all failures are so new that old pods can still follow.
func (t *Totals) waitsForWitnesses() bool {
	if t.nodes.count(possibleWitnesses) == 0 || t.nodes.count(freshCrashes) == 0 {
		return false
	}
	return t.nodes.count(freshCrashes) == t.nodes.againstRelease()
}
