package rollout

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// A node is sick if the daemon was broken there before the update touched it. The record must remember that, because the update
// replaces the pod that shows it.

func (s *observed) isSick() bool { return s.showsSickness() || s.wasSick() && !s.isHealed() }

func (s *observed) wasSick() bool { return inSet(s.attempt.Record.Sick, s.digest) }

// showsSickness reports whether a ready node has a problem with a pod that this attempt has not touched. Only a revision that has
// worked on most nodes can show that the node is the cause.
func (s *observed) showsSickness() bool {
	r := &s.attempt.Record
	switch {
	case !s.works():
		return false
	case s.updated != nil:
		return !s.onTrial && UpdatedAt(s.updated.Object).Before(r.Started) && s.failsOnReadyNode(s.updated)
	case s.outdated != nil:
		return (s.isStable(s.outdated) || r.Previous != "" && s.outdated.hash() == r.Previous) && (s.failsOnReadyNode(s.outdated) || s.oldPodFlaps())
	}
	return slices.ContainsFunc(s.Pods, func(p Pod) bool { return p.deletedAt().Before(r.Started) && s.terminatesTooLong(&p) })
}

// failsOnReadyNode reports whether a pod is broken or crashes. After a boot or an outage, only errors of its containers count.
func (s *observed) failsOnReadyNode(p *Pod) bool {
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
func (s *observed) hasJustCrashed(p *Pod) bool {
	restarts, _ := containerProblems(p.Object)
	since := ReadyChanged(p.Object)
	return restarts > 1 && !s.hasCome(since.Add(s.deadline())) && (s.wasSick() || !since.Before(s.readyChanged().Add(s.deadline())))
}

// isHealed reports whether the daemon works on a sick node. An updated pod proves that only once its revision is stable, because
// it can fail as late as the old one did.
func (s *observed) isHealed() bool {
	if p := s.updated; p != nil {
		return s.attempt.isStable() && s.hasSucceeded() && s.hasCome(kube.Later(ReadyChanged(p.Object).Add(s.deadline()), recoveredAt(p.Object, s.deadline())))
	}
	return s.works() && s.outdated.available() && !s.hasJustCrashed(s.outdated)
}

// isStillSick reports whether the update has not helped a sick node. Losing the whole node is a new problem.
func (s *observed) isStillSick() bool {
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

// waitsForHealing reports whether the outdated pod of a sick node is ready again. If it keeps working, a failure of the updated pod
// must count. The node therefore waits until it is healed, or its pod is broken again.
func (s *observed) waitsForHealing() bool {
	return (s.tolerates() || s.attempt.Rules.MaxFailed != nil) && s.sick && s.outdated != nil && s.outdated.Health != NotReady
}

// hasSickOldPod reports whether a sick node is unavailable, and the update has not started there.
func (s *observed) hasSickOldPod() bool {
	return s.sick && s.works() && s.isUntouched() && !s.outdated.available()
}

// isSickAndWaits reports whether a sick node is outside the budget before the update touches it. The account names it already.
func (s *observed) isSickAndWaits() bool { return s.tolerates() && s.hasSickOldPod() && !s.isHeld() }
