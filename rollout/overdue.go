package rollout

import (
	"maps"
	"slices"
	"strings"
	"time"
)

// A node is overdue if the update makes no progress there, although no pod is broken. That needs a person, but no rollback.

// maxUnsteady limits Record.Unsteady.
const maxUnsteady = 200

// readOverdue sets overdue.
func (s *nodeState) readOverdue() {
	since, unsteady := s.unsteadySince()
	switch {
	case !s.reached || s.sharesOutage():
	case unsteady && s.lastChange().After(since.Add(s.deadline())):
		s.overdue = Flapping
	case !s.hangs() || !slices.ContainsFunc(s.Pods, s.isPartOfUpdate):
	case s.outage != nil:
		s.overdue = NodeLost
	default:
		s.overdue = StuckTerminating
	}
}

// isOverdue reports whether the update waits for an overdue node.
func (s *nodeState) isOverdue() bool { return s.overdue != "" && !s.isExcused() }

// hangs reports whether the node gets no new pod, because its only pods do not terminate.
func (s *nodeState) hangs() bool {
	return s.updated == nil && s.outdated == nil && slices.ContainsFunc(s.Pods, func(p Pod) bool { return s.terminatesTooLong(&p) })
}

// isPartOfUpdate is false for a terminating pod of the stable revision that was evicted. An undo must still replace the pod that
// the undone attempt has deleted.
func (s *nodeState) isPartOfUpdate(p Pod) bool {
	return !p.Updated || !s.attempt.IsWayBack() || p.deletedAt().Before(s.attempt.Record.Started)
}

// terminatesTooLong reports whether a terminating pod still exists a deadline after its grace period. A node that returns
// from an outage gets a new deadline.
func (s *nodeState) terminatesTooLong(p *Pod) bool {
	return s.hasCome(later(p.Object.DeletionTimestamp.Time, s.readyChanged()).Add(s.deadline()))
}

// lastChange returns when the readiness of the node or of its updated pod last changed.
func (s *nodeState) lastChange() time.Time {
	return later(ReadyChanged(s.updated.Object), s.readyChanged())
}

// waitsForSteadyPod reports whether the update waits until the updated pod is available, or has baked in the open stage.
func (s *nodeState) waitsForSteadyPod() bool {
	stage := s.attempt.openStage()
	bakes := s.terms.Pending && !s.terms.Until.IsZero() && stage != nil && s.belongsTo(stage)
	return s.updated != nil && (bakes || !s.works() || !s.updated.available())
}

// unsteadySince returns the time of the node in Record.Unsteady. It returns false once the pod is steady or was replaced.
func (s *nodeState) unsteadySince() (time.Time, bool) {
	since, ok := s.attempt.Record.Unsteady[s.digest]
	return since, ok && s.waitsForSteadyPod() && !UpdatedAt(s.updated.Object).After(since)
}

// becameReadyAgain reports whether the node or its updated pod has become ready again. Within the first deadline of a pod, that would
// be an ordinary start. On the way back, only pods younger than three deadlines count, so that a restart long after
// the update needs no write of the record.
func (s *nodeState) becameReadyAgain() bool {
	if !s.reached || !s.works() || !s.waitsForSteadyPod() || s.isExcused() {
		return false
	}
	recovered := s.lastChange()
	if s.updated.Health == NotReady {
		recovered = s.readyChanged()
	}
	age := recovered.Sub(UpdatedAt(s.updated.Object))
	return age > s.deadline() && (!s.attempt.IsWayBack() || age/3 < s.deadline()) // the division prevents an overflow
}

func (s *nodeState) addOverdueFacts(f *facts) {
	_, listed := s.unsteadySince()
	f.set(isOverdue, s.isOverdue())
	f.set(isUnsteady, listed)
	f.set(turnsUnsteady, !listed && s.becameReadyAgain())
}

// noteUnsteady updates Record.Unsteady. A pod shows only its last change, so the record must remember an earlier one.
func (a *advance) noteUnsteady() {
	r := &a.next
	if a.nodes[isUnsteady] == len(r.Unsteady) && (a.nodes[turnsUnsteady] == 0 || len(r.Unsteady) >= maxUnsteady) {
		return
	}
	kept, added := digestsOf(a.with(isUnsteady)), a.with(turnsUnsteady)
	slices.SortFunc(added, func(x, y *policyResult) int { return strings.Compare(x.name, y.name) })
	next := map[Digest]time.Time{}
	for _, n := range added[:min(len(added), max(0, maxUnsteady-len(kept)))] {
		next[n.digest] = planTime(a.in.Now)
	}
	for _, d := range kept {
		next[d] = r.Unsteady[d]
	}
	if !maps.EqualFunc(next, r.Unsteady, time.Time.Equal) {
		r.Unsteady = next
	}
}
