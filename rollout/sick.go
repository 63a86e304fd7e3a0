package rollout

import (
	"cmp"
	"slices"
	"strings"
)

// A node is sick if the daemon was broken there before the update touched it. The record must remember that, because the update
// replaces the pod that shows it.

// readSick sets sick.
func (s *nodeState) readSick() {
	s.sick = s.showsSickness() || inSet(s.attempt.Record.Sick, s.digest) && !s.isHealed()
}

// showsSickness reports whether a ready node has a problem with a pod that this attempt has not touched. Only a revision that has
// worked on most nodes can show that the node is the cause.
func (s *nodeState) showsSickness() bool {
	r := &s.attempt.Record
	switch {
	case !s.works():
		return false
	case s.updated != nil:
		return s.attempt.IsWayBack() && UpdatedAt(s.updated.Object).Before(r.Started) && s.failsOnReadyNode(s.updated)
	case s.outdated != nil:
		return (s.isStable(s.outdated) || r.Previous != "" && s.outdated.hash() == r.Previous) && s.failsOnReadyNode(s.outdated)
	}
	return slices.ContainsFunc(s.Pods, func(p Pod) bool { return p.deletedAt().Before(r.Started) && s.terminatesTooLong(&p) })
}

// failsOnReadyNode reports whether a pod is broken or crashes. A pod that was unready during an outage gets time to return.
func (s *nodeState) failsOnReadyNode(p *Pod) bool {
	if p.Health != NotReady {
		return s.hasJustCrashed(p)
	}
	brokenAt := BrokenAt(p.Object, s.deadline())
	return brokenAt.IsZero() || s.hasCome(later(brokenAt, s.readyChanged().Add(s.deadline())))
}

// hasJustCrashed reports whether a pod has restarted twice, and has not been ready for a deadline since.
func (s *nodeState) hasJustCrashed(p *Pod) bool {
	restarts, _ := containerProblems(p.Object)
	return restarts > 1 && !s.hasCome(ReadyChanged(p.Object).Add(s.deadline()))
}

// isHealed reports whether the daemon works on a sick node. An updated pod proves that only once its revision is stable, because
// it can fail as late as the old one did.
func (s *nodeState) isHealed() bool {
	if p := s.updated; p != nil {
		return s.attempt.isStable() && s.isComplete() && s.hasCome(later(ReadyChanged(p.Object).Add(s.deadline()), recoveredAt(p.Object, s.deadline())))
	}
	return s.works() && s.outdated.available() && !s.hasJustCrashed(s.outdated)
}

// isStillSick reports whether the update has not helped a sick node. Losing the whole node is a new problem.
func (s *nodeState) isStillSick() bool {
	switch p := s.updated; {
	case !s.sick || s.isLost() || s.outage != nil && !s.reached:
		return false
	case s.overdue != "" || s.isPodOverdue():
		return true
	case p == nil:
		return false
	case p.Health == NotReady:
		return s.hasCome(s.startsBy(p))
	default:
		return !s.hasCome(recoveredAt(p.Object, s.deadline()))
	}
}

// isSuspect reports whether the pod that an undo replaces was broken. The node is sick if the stable template fails there too,
// although it starts on other nodes.
func (s *nodeState) isSuspect() bool {
	return !s.sick && s.attempt.IsWayBack() && (s.works() && s.broken || inSet(s.attempt.Record.Suspects, s.digest))
}

func (s *nodeState) addSickFacts(f *facts) {
	f.set(isSick, s.sick)
	f.set(isKnownSick, s.sick && inSet(s.attempt.Record.Sick, s.digest))
	f.set(isStillSick, s.blame.why == Sick)
	f.set(hasSickPod, s.blame.why == Sick || s.hasSickOldPod())
	f.set(isSuspect, s.isSuspect())
}

// hasSickOldPod reports whether a sick node is unavailable, and the update has not started there.
func (s *nodeState) hasSickOldPod() bool {
	return s.sick && s.works() && s.updated == nil && s.outdated != nil && !s.outdated.available()
}

// noteSick updates Record.Sick. It forgets nodes that were removed or work again.
func (a *advance) noteSick() {
	if r, want := &a.next, min(a.nodes[isSick], maxSick); a.nodes[isKnownSick] != want || len(r.Sick) != want {
		r.Sick = firstDigests(a.with(isSick), maxSick)
	}
}

// noteSuspects updates Record.Suspects. The first pod of the undo that works makes them sick nodes.
func (a *advance) noteSuspects() {
	switch r := &a.next; {
	case a.nodes[isSuspect] == 0:
		r.Suspects = nil
	case a.nodes[isProof] > 0 && len(r.Sick) < maxSick:
		r.Sick, r.Suspects = sortedSet(slices.Concat(r.Sick, firstDigests(a.with(isSuspect), maxSick-len(r.Sick)))), nil
	case len(r.Suspects) != min(a.nodes[isSuspect], maxListed):
		r.Suspects = firstDigests(a.with(isSuspect), maxListed)
	}
}

// firstDigests returns the set of at most this many nodes. Nodes of Record.Sick keep their place, and otherwise the name decides.
func firstDigests(nodes []*policyResult, most int) []Digest {
	slices.SortFunc(nodes, func(x, y *policyResult) int {
		return cmp.Or(prefer(isKnownSick, x, y), strings.Compare(x.name, y.name))
	})
	return digestsOf(nodes[:min(len(nodes), most)])
}
