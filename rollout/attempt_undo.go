package rollout

import (
	"slices"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// An undo needs no stages, because its template has worked. But its image or a Secret can be gone by now. This file limits the damage.

// trustedRevisionFails reports whether Rules.MaxFailed stops a revision that is not on trial. Removed nodes do not count, because
// an autoscaler removes those that the undone release has taken down, and the undo must then continue.
func (t *Totals) trustedRevisionFails(a *Attempt) bool {
	failed := t.nodes.againstRelease()
	if t.nodes.manyExcused() { // a node that returns with an older pod must keep it
		failed += t.nodes.byEvidence[brokenAfterUpdate]
	}
	return !a.onTrial() && a.Rules.MaxFailed != nil && failed >= a.Rules.MaxFailed.Pods
}

// testsUndo reports whether the node can still show that the running undo fails.
func (s *weighed) testsUndo() bool {
	switch {
	case !s.attempt.Record.Undoing, s.part != reachedPart, s.evidence.isExcuse():
		return false
	case !s.exists() || s.joinedInAttempt(): // a large cluster always has such nodes
		return false
	case s.updated == nil || !s.evidence.isFor():
		return true
	}
	return s.isWithinDeadline(UpdatedAt(s.updated.Object)) // without a readiness probe, a pod is available until its first crash
}

// hasFreshProof reports whether the node shows that a new pod can work. A pod of an earlier attempt has its image and Secrets already.
func (s *weighed) hasFreshProof() bool {
	if s.evidence != worksReached || s.updated == nil {
		return false
	}
	return !UpdatedAt(s.updated.Object).Before(s.attempt.Record.Started)
}

// repairLimit returns the limit for a node that needs a repair. A repair is risky if the outdated pod would probably recover.
func (s *observed) repairLimit() Limit {
	r := &s.attempt.Record
	hasWorked := slices.Contains(s.attempt.StableHashes, s.outdated.hash()) || s.outdated.hash() == r.Previous
	beganInAttempt := s.lastChange().After(r.Started) // so it is not why the user went back
	hasFailed := s.outdated.hash() == r.Undone && len(r.UndoneOn) > 0
	switch {
	case s.isDown() && !hasWorked: // the undone release can keep the node down
		return LimitRepair
	case r.Undoing && beganInAttempt && !hasFailed: // even a crash loop can be a short outage
		return limitRiskyRepair
	case s.oldBroken, s.isDown():
		return LimitRepair
	case hasWorked, beganInAttempt: // the pod has restarted once, for example
		return limitRiskyRepair
	}
	return LimitRepair // the undone release has not started to work there
}

// allowRiskyRepairs decides about unavailable pods that can recover by themselves.
func (t *Totals) allowRiskyRepairs(a *Attempt, q *quotas, b *bucket) {
	switch rank := t.rankQuota(q, b); {
	case t.trustedRevisionFails(a):
		t.allow(b, limitRiskyRepair, rank, &quota{0, TooManyFailed})
	case t.nodes.count(nodesWithFreshProof) > 0 && t.nodes.againstRelease() == 0: // the template still works
		t.allow(b, limitRiskyRepair, rank)
	default:
		t.allow(b, limitRiskyRepair, rank, q.afterReached.group(b.group), &q.afterReached.all)
	}
}

// keepsOtherRelease reports whether the return from a rejected release leaves the node alone. Nobody has asked for the stable
// revision there, and the pod can have an urgent fix.
func (s *observed) keepsOtherRelease() bool {
	if s.attempt.Record.ReturnFrom == "" || !s.worksUntouched() || s.oldBroken {
		return false
	}
	return !s.hasUndonePod()
}

func (s *observed) hasUndonePod() bool {
	return slices.Contains(s.attempt.UndoneHashes, s.outdated.hash())
}

// isSuspect reports whether it is still unknown if the node or the templates are the cause of its failures.
func (s *observed) isSuspect() bool { return inSet(s.attempt.Record.Suspects, s.digest) }

// isSickSuspect reports whether a suspect is sick and up. If it is down, the rules for such nodes apply.
func (s *observed) isSickSuspect() bool { return s.sick && s.isSuspect() && s.works() }

// hasWorkingPod reports whether the daemon works on a suspect.
func (s *weighed) hasWorkingPod() bool {
	if s.isUntouched() { // the young pods of an overtaken undo leave the record together, which saves writes
		return s.outdated.available() && !s.isWithinDeadline(kube.Later(ReadyChanged(s.outdated.Object), s.attempt.Record.Started))
	}
	return s.evidence.isFor()
}

// worksElsewhere reports whether the attempt has shown that a new pod can work. A canary can crash late, so it must have passed.
func (a *advance) worksElsewhere() bool {
	inFirstStage := a.attempt.openStage() != nil && a.next.Passed == 0
	return a.nodes.count(nodesWithFreshProof) > 0 && !inFirstStage
}
