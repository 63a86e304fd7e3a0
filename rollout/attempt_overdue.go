package rollout

import (
	"cmp"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// This file finds the nodes on which the old pod does not terminate, or a pod never stays ready.

// whyOverdue returns why the update makes no progress on the node, although no pod is broken. That needs a person, but no rollback.
func (s *observed) whyOverdue() Reason {
	switch {
	case !s.reached:
		return ""
	case s.sharesOutage(), s.isEvaluatedLater(): // the update waits for the end of the outage
		return ""
	case s.flaps():
		return Flapping
	case !s.hangs() || !slices.ContainsFunc(s.Pods, s.isPartOfUpdate):
		return ""
	case s.isDown():
		return NodeLost
	}
	return StuckTerminating
}

// isOverdue reports whether the update waits for an overdue node.
func (s *weighed) isOverdue() bool { return s.overdue != "" && !s.evidence.isExcuse() }

// hangs reports whether the node gets no new pod, because its only pods do not terminate.
func (s *observed) hangs() bool {
	return s.newestPod() == nil && slices.ContainsFunc(s.Pods, s.terminatesTooLong)
}

// isPartOfUpdate reports whether the update must replace a terminating pod. It is false for an evicted pod of the stable revision.
func (s *observed) isPartOfUpdate(p Pod) bool {
	if !p.Updated || s.onTrial {
		return true
	}
	return p.deletedAt().Before(s.attempt.Record.Started) // an undo must replace the pod that the undone attempt has deleted
}

// terminatesTooLong reports whether a terminating pod still exists a deadline after its grace period. A node that returns
// from an outage gets a new deadline.
func (s *observed) terminatesTooLong(p Pod) bool {
	return s.hasLasted(p.Object.DeletionTimestamp.Time, s.deadline())
}

// flaps reports whether the readiness of the node or its pod has changed again, a deadline after Record.Unsteady noted it.
func (s *observed) flaps() bool {
	since, listed := s.firstFlap()
	return listed && s.lastChange().After(since.Add(s.deadline()))
}

// oldPodFlaps reports whether an untouched pod is between two moments of readiness that never make it available.
// It counts as failing, because it would block the update for ever.
func (s *observed) oldPodFlaps() bool {
	return s.isUntouched() && s.outdated.Health == NotReady && s.flaps()
}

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
	case !listed, !s.waitsForAvailablePod():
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
