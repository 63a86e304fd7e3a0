package rollout

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// A node is sick if the daemon was broken there before the update touched it. The record must remember that, because the update
// replaces the pod that shows it.

// readSick sets sick.
func (s *nodeState) readSick() {
	s.sick = s.showsSickness() || s.wasSick() && !s.isHealed()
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
		return (s.isStable(s.outdated) || r.Previous != "" && s.outdated.hash() == r.Previous) && (s.failsOnReadyNode(s.outdated) || s.oldPodFlaps())
	}
	return slices.ContainsFunc(s.Pods, func(p Pod) bool { return p.deletedAt().Before(r.Started) && s.terminatesTooLong(&p) })
}

// failsOnReadyNode reports whether a pod is broken or crashes. After a boot or an outage, only errors of its containers count.
func (s *nodeState) failsOnReadyNode(p *Pod) bool {
	_, cannotStart := containerProblems(p.Object)
	switch {
	case p.Health == NotReady && (cannotStart || p.Object.Status.Phase == corev1.PodFailed && !endedByShutdown(p.Object)):
		return true
	case p.Health == NotReady:
		return s.hasCome(kube.Later(BrokenAt(p.Object, s.deadline()), s.readyChanged().Add(s.deadline())))
	}
	return s.hasJustCrashed(p)
}

// hasJustCrashed reports whether a pod has restarted twice, and has not been ready for a deadline since. A boot of the node
// explains both.
func (s *nodeState) hasJustCrashed(p *Pod) bool {
	restarts, _ := containerProblems(p.Object)
	since := ReadyChanged(p.Object)
	return restarts > 1 && !s.hasCome(since.Add(s.deadline())) && (s.wasSick() || !since.Before(s.readyChanged().Add(s.deadline())))
}

func (s *nodeState) wasSick() bool { return inSet(s.attempt.Record.Sick, s.digest) }

// waitsForHealing reports whether the outdated pod of a sick node is ready again. If it keeps working, a failure of the updated pod
// must count. The node therefore waits until it is healed, or its pod is broken again.
func (s *nodeState) waitsForHealing() bool {
	return (s.tolerates() || s.attempt.Rules.MaxFailed != nil) && s.sick && s.outdated != nil && s.outdated.Health != NotReady
}

// isHealed reports whether the daemon works on a sick node. An updated pod proves that only once its revision is stable, because
// it can fail as late as the old one did.
func (s *nodeState) isHealed() bool {
	if p := s.updated; p != nil {
		return s.attempt.isStable() && s.isComplete() && s.hasCome(kube.Later(ReadyChanged(p.Object).Add(s.deadline()), recoveredAt(p.Object, s.deadline())))
	}
	return s.works() && s.outdated.available() && !s.hasJustCrashed(s.outdated)
}

// isStillSick reports whether the update has not helped a sick node. Losing the whole node is a new problem.
func (s *nodeState) isStillSick() bool {
	switch p := s.updated; {
	case !s.sick || s.isLost() || s.outage != nil && !s.reached:
		return false
	case s.Object == nil && s.isTolerated(): // the removal of a lost node must not free its place in the tolerance
		return false
	case s.overdue != "" || s.isCreateLate():
		return true
	case p == nil:
		return false
	case p.Health == NotReady:
		return s.hasCome(s.startsBy(p))
	default:
		return !s.hasCome(recoveredAt(p.Object, s.deadline()))
	}
}

func (s *nodeState) addSickFacts(f *facts) {
	f.set(isSick, s.sick)
	f.set(isKnownSick, s.sick && s.wasSick())
	f.set(isExcusedAsSick, s.blame.why == Sick)
	f.set(hasSickPod, s.blame.why == Sick || s.hasSickOldPod())
	if s.sick || !s.attempt.IsWayBack() {
		return
	}
	listed := inSet(s.attempt.Record.Suspects, s.digest)
	f.set(isNewSuspect, !listed && s.works() && s.broken)
	f.set(staysSuspect, listed && s.blame.side != inFavor)
	f.set(failsAgain, listed && s.blame == blame{against, PodBroken})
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

// noteSuspects updates Record.Suspects. A suspect is sick if the undo fails there too, although it works on another node.
func (a *advance) noteSuspects() {
	switch r := &a.next; {
	case a.nodes[failsAgain] > 0 && a.nodes[isProof] > 0 && len(r.Sick) < maxSick:
		sick := firstDigests(a.with(failsAgain), maxSick-len(r.Sick))
		r.Sick, r.Suspects = sortedSet(slices.Concat(r.Sick, sick)), without(r.Suspects, sick)
	case a.nodes[staysSuspect] < len(r.Suspects):
		r.Suspects = digestsOf(a.with(staysSuspect))
	case a.nodes[isNewSuspect] > 0 && len(r.Suspects) < maxListed:
		r.Suspects = sortedSet(slices.Concat(r.Suspects, firstDigests(a.with(isNewSuspect), maxListed-len(r.Suspects))))
	}
}

// firstDigests returns the set of at most this many nodes. Nodes of Record.Sick keep their place, and otherwise the name decides.
func firstDigests(nodes []*policyResult, most int) []Digest {
	slices.SortFunc(nodes, func(x, y *policyResult) int {
		return cmp.Or(prefer(isKnownSick, x, y), strings.Compare(x.name, y.name))
	})
	return digestsOf(nodes[:min(len(nodes), most)])
}
