package rollout

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// A node is overdue if the update makes no progress there, although no pod is broken. That needs a person, but no rollback.

// maxUnsteady limits Record.Unsteady.
const maxUnsteady = 200

// readOverdue sets overdue.
func (s *nodeState) readOverdue() {
	switch {
	case !s.reached || s.sharesOutage():
	case s.flaps():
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
	return s.hasCome(kube.Later(p.Object.DeletionTimestamp.Time, s.readyChanged()).Add(s.deadline()))
}

// flaps reports whether the readiness of the node or its pod has changed again, a deadline after Record.Unsteady noted it.
func (s *nodeState) flaps() bool {
	since, unsteady := s.unsteadySince()
	return unsteady && s.lastChange().After(since.Add(s.deadline()))
}

// oldPodFlaps reports whether an untouched pod is between two moments of readiness that never make it available. It counts as broken.
func (s *nodeState) oldPodFlaps() bool {
	return !s.isTouched() && s.outdated.Health == NotReady && s.flaps()
}

// newestPod returns the updated pod, or else the outdated one. The result can be nil.
func (s *nodeState) newestPod() *Pod { return cmp.Or(s.updated, s.outdated) }

// lastChange returns when the readiness of the node or of its newest pod last changed.
func (s *nodeState) lastChange() time.Time {
	return kube.Later(ReadyChanged(s.newestPod().Object), s.readyChanged())
}

// waitsForSteadyPod reports whether the newest pod must still become available, or bake in the open stage.
func (s *nodeState) waitsForSteadyPod() bool {
	if s.updated == nil {
		return s.outdated != nil && s.works() && !s.outdated.available()
	}
	stage := s.attempt.openStage()
	bakes := s.terms.Pending && !s.terms.Until.IsZero() && stage != nil && s.belongsTo(stage)
	return bakes || !s.works() || !s.updated.available()
}

// unsteadySince returns the time of the node in Record.Unsteady. It returns false once the pod is steady or was replaced.
func (s *nodeState) unsteadySince() (time.Time, bool) {
	since, ok := s.attempt.Record.Unsteady[s.digest]
	sameSecond := ok && s.updated != nil && UpdatedAt(s.updated.Object).Equal(since) // one plan has noted the outdated pod and replaced it
	return since, ok && !sameSecond && s.waitsForSteadyPod() && !UpdatedAt(s.newestPod().Object).After(since)
}

// becameReadyAgain reports whether the node or its updated pod has become ready again. Within the first deadline of a pod, that would
// be an ordinary start. On the way back, only pods younger than three deadlines count, so that a restart long after
// the update needs no write of the record.
func (s *nodeState) becameReadyAgain() bool {
	if !s.reached || s.updated == nil || !s.works() || !s.waitsForSteadyPod() || s.isExcused() {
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
	f.set(oldTurnsUnsteady, !listed && !s.sick && !s.isTouched() && s.works() && s.outdated.Health == Ready)
}

// noteUnsteady updates Record.Unsteady. A pod shows only its last change, so the record must remember an earlier one.
func (a *advance) noteUnsteady() {
	r, turns := &a.next, turnsUnsteady
	if a.nodes[turns] == 0 && a.nodes[isDisrupted] == 0 && a.usesBudget >= a.in.budget() { // old pods matter only if they block the update
		turns = oldTurnsUnsteady
	}
	if a.nodes[isUnsteady] == len(r.Unsteady) && (a.nodes[turns] == 0 || len(r.Unsteady) >= maxUnsteady) {
		return
	}
	kept, added := digestsOf(a.with(isUnsteady)), a.with(turns)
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
