package rollout

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// A pod that loses its readiness again and again is never broken for a deadline, but can keep an update waiting for ever. Either it
// never becomes available, or several such pods take turns in using the budget. This file finds these pods.

// noteUnsteady updates Record.Unsteady. A pod shows only its last change, so the record must remember an earlier one.
func (a *advance) noteUnsteady() {
	r, blocked := &a.next, a.unsteadyPodsBlockUpdate()
	staying := a.countEntries(inUnsteady, stays)
	if blocked { // a pod that is available again must stay listed until its next turn
		staying += a.countEntries(inUnsteady, leaves)
	}
	joining := joins
	if (blocked || a.oldPodsFillBudget()) && a.countEntries(inUnsteady, joins) == 0 {
		joining = mayJoin
	}
	grows := a.countEntries(inUnsteady, joining) > 0 && len(r.Unsteady) < maxUnsteady
	if !grows && staying == len(r.Unsteady) {
		return
	}
	kept := digestsOf(a.withEntry(inUnsteady, stays))
	if blocked {
		kept = append(kept, digestsOf(a.withEntry(inUnsteady, leaves))...)
	}
	next := map[Digest]time.Time{}
	for _, n := range firstByName(a.withEntry(inUnsteady, joining), maxUnsteady-len(kept)) {
		next[DigestOf(n.name)] = recordTime(a.in.Now)
	}
	for _, d := range kept {
		next[d] = r.Unsteady[d]
	}
	if !maps.EqualFunc(next, r.Unsteady, time.Time.Equal) {
		r.Unsteady = next
	}
}

// oldPodsFillBudget reports whether no node could start to update, even if it is not the turn of one yet.
func (a *advance) oldPodsFillBudget() bool {
	return a.nodes.count(outdatedNodes) > 0 && a.budgetIsFull() && a.nodes.count(disruptedNodes) == 0
}

// unsteadyPodsBlockUpdate reports whether the next nodes wait for a budget, and pods that had worked use it instead of the update.
func (a *advance) unsteadyPodsBlockUpdate() bool {
	if a.nodes.count(unsteadyPods) == 0 || a.nodes.count(nodesAwaitingResult) > 0 {
		return false
	}
	a.Select(a.in) // the plan selects again with the final record, before it takes a step
	waits := []Reason{BudgetExhausted, TooManyUnavailable, GroupLimitReached}
	if a.pace.Reason != CauseUnclear { // each of their failures begins a wait for a survivor
		waits = append(waits, CauseUnclear)
	}
	return a.selected == 0 && slices.Contains(waits, a.firstWait())
}

// unsteadyEntry lists a node whose pod has become ready again. While unsteady pods block the update, each of them joins, and none leaves.
func (s *weighed) unsteadyEntry() entry {
	switch since, listed := s.firstFlap(); {
	case listed && (s.mayBeginOutage() || s.failsAfterUpdate()):
		return stays
	case listed:
		return s.listedUnsteadyEntry(since)
	case s.becameReadyAgain(), s.mayBeginOutage(), s.crashesAfterUpdate():
		return joins
	case s.hasUnsteadyPod():
		return mayJoin
	}
	return absent
}

// listedUnsteadyEntry is unsteadyEntry for a node that the record has listed at this time.
func (s *weighed) listedUnsteadyEntry(since time.Time) entry {
	hasChanged := s.lastChange().After(since) || s.becameReadyAgain()
	switch {
	case (s.oldBroken || s.newBroken) && !hasChanged: // one long failure is no flapping
		return absent
	case s.waitsForAvailablePod():
		return stays
	case s.sick, s.isUntouched(): // only the record shows between two failures that the pod is broken
		return staysIf(s.flapsLately())
	}
	return leaves
}

// hasUnsteadyPod reports whether a pod that had worked is unavailable on a working node, and no other rule deals with that yet.
func (s *weighed) hasUnsteadyPod() bool {
	switch p := s.newestPod(); {
	case p == nil || p.available() || !s.works() || s.isExempt():
		return false
	case s.updated == nil:
		return !s.sick && !s.oldBroken && (p.ready() || wasEverReady(p.Object))
	case s.newBroken:
		return false
	}
	return s.lastChange().Sub(UpdatedAt(s.updated.Object)) > s.deadline() // otherwise this is an ordinary start
}

// flaps reports whether the readiness of the node or its pod has changed again, a deadline after Record.Unsteady noted it.
func (s *observed) flaps() bool {
	since, listed := s.firstFlap()
	return listed && s.lastChange().After(since.Add(s.deadline()))
}

// oldPodFlaps reports whether an untouched pod flaps, and is not ready now. It counts as failing, because it would block the update for ever.
func (s *observed) oldPodFlaps() bool {
	return s.isUntouched() && s.outdated.Health == NotReady && s.flaps()
}

// flapsInBudget reports whether an old pod flaps, and uses the budget now. No working node can update before its node.
func (s *observed) flapsInBudget() bool { return s.oldPodFlaps() && !s.isSickAndWaits() }

// flapsLately reports whether a pod flaps, and has yet to stay ready for a deadline.
func (s *observed) flapsLately() bool { return s.flaps() && s.isWithinDeadline(s.lastChange()) }

// newestPod returns the updated pod, or else the outdated one. The result can be nil.
func (s *observed) newestPod() *Pod { return cmp.Or(s.updated, s.outdated) }

// lastChange returns when the readiness of the node or of its newest pod last changed.
func (s *observed) lastChange() time.Time {
	return kube.Later(ReadyChanged(s.newestPod().Object), s.readyChanged())
}

// waitsForAvailablePod reports whether the newest pod must still become available, or bake in the open stage.
func (s *observed) waitsForAvailablePod() bool {
	if s.updated == nil {
		return s.worksUntouched() && !s.outdated.available()
	}
	return s.bakes() || !s.works() || !s.updated.available()
}

// bakes reports whether the node belongs to the open stage, and its bake time has not ended.
func (s *observed) bakes() bool {
	endsByItself := !s.terms.Until.IsZero()
	return s.terms.Pending && endsByItself && s.isInOpenStage()
}

// firstFlap returns the time of the node in Record.Unsteady. It returns false if there is none, or if it no longer applies.
func (s *observed) firstFlap() (time.Time, bool) {
	r := &s.attempt.Record
	if len(r.Unsteady) == 0 { // the usual case needs no lookup
		return time.Time{}, false
	}
	switch since, listed := r.Unsteady[s.digest]; {
	case !listed, s.newestPod() == nil, s.isUntouched() && !s.works():
		return time.Time{}, false
	case since.Before(r.Recovered): // an outage explains the changes so far
		return time.Time{}, false
	case UpdatedAt(s.newestPod().Object).After(since): // the time belongs to an earlier pod
		return time.Time{}, false
	case s.updated != nil && UpdatedAt(s.updated.Object).Equal(since): // one plan has noted the outdated pod and replaced it
		return time.Time{}, false
	default:
		return since, true
	}
}

// failsSince returns when the newest pod began to fail. If it is ready between its crashes, only Record.Unsteady shows that.
func (s *observed) failsSince() time.Time {
	noted, _ := s.firstFlap()
	return kube.Earlier(noted, ReadyChanged(s.newestPod().Object))
}

// watchedDeadlines is the age, in deadlines, until which a pod of a trusted revision is watched for flapping. A restart long
// after the update then needs no write of the record.
const watchedDeadlines = 3

// becameReadyAgain reports whether the node or its updated pod has become ready again, while the update waits for that pod.
func (s *weighed) becameReadyAgain() bool {
	switch {
	case s.part != reachedPart || s.evidence.isExcuse():
		return false
	case !s.worksWithNewPod() || !s.waitsForAvailablePod():
		return false
	}
	readyAgain := s.readyChanged()
	if s.updated.ready() {
		readyAgain = s.lastChange()
	}
	age := readyAgain.Sub(UpdatedAt(s.updated.Object))
	if age <= s.deadline() { // an ordinary start
		return false
	}
	return s.onTrial || age/watchedDeadlines < s.deadline() // the division prevents an overflow
}
