package daemonset

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/rollout"
)

// This file finds what an undo takes back, and what the next attempt must know about its damage. rollout/attempt_undo.go limits that.

// hasUndoLeft reports whether a new attempt with a trusted revision has pods to replace. It has none if only the policy has returned.
func (a *attempt) hasUndoLeft(r *rollout.Record) bool {
	switch {
	case !a.canRecord(): // each plan would begin the undo again
		return false
	case !slices.Contains(a.hashes, r.Stable):
		return true
	}
	return a.hasPod(func(p *pod) bool { return !p.updated || p.state == Terminating }) || slices.ContainsFunc(a.nodes, (*node).needsPod)
}

// returnBecomesUndo reports whether the user has just deployed the stable template, to which a rejection had returned the pods.
func (a *attempt) returnBecomesUndo() bool {
	return a.records.running && a.records.stored.ReturnFrom != "" && a.rejected == ""
}

// undoneHashes returns the value of rollout.Attempt.UndoneHashes.
func (a *attempt) undoneHashes() []string {
	hashes := slices.Clone(a.records.newest.Rejected)
	for _, r := range a.history.old {
		if a.isUndone(r) {
			hashes = append(hashes, r.hash)
		}
	}
	return hashes
}

// isUndone reports whether an undo takes back an old revision. Otherwise its pods have only missed earlier updates.
func (a *attempt) isUndone(r *revision) bool {
	switch {
	case a.ds.restoresStable:
		return a.rejectionOf(r.hash) != ""
	case r == a.history.old[len(a.history.old)-1], r.hash == a.records.newest.Stable:
		return true
	}
	record, err := r.readRecord(r.number)
	return err == nil && record.Stable != r.hash // another release has overtaken it
}

// maxSuspects keeps the record small. So many nodes fill almost any budget.
const maxSuspects = 2000

// findSuspects returns Record.Suspects for a new attempt: the nodes on which an undo has failed, or can still fail.
func (a *attempt) findSuspects() []rollout.Digest {
	last := &a.records.newest
	suspects := slices.Clone(last.Suspects)
	for _, n := range a.nodes {
		gotNoPod := last.Undoing && n.needsPod()
		if !gotNoPod && !slices.ContainsFunc(n.pods, func(p pod) bool { return a.isDamageOfUndo(p.obj) }) {
			continue
		}
		if _, sick := slices.BinarySearch(last.Sick, rollout.DigestOf(n.name)); !sick {
			suspects = append(suspects, rollout.DigestOf(n.name))
		}
	}
	slices.Sort(suspects)
	suspects = slices.Compact(suspects)
	if len(suspects) == 1 && a.blamesOnlySuspect() {
		return nil
	}
	return suspects[:min(len(suspects), maxSuspects)]
}

// blamesOnlySuspect reports whether the one node on which a release and the automatic return have failed counts as sick.
// A bad node is the usual cause, and with a budget of one it would block each release. If the stable template is the cause, the next
// bad release breaks a second node, but no third one.
func (a *attempt) blamesOnlySuspect() bool {
	switch last := &a.records.newest; {
	case last.ReturnFrom == "": // the user has made the undo, and has seen it fail
		return false
	case len(last.Sick) > 0: // that can be an earlier suspect, and the exception must not repeat
		return false
	case a.sameRelease(last.ReturnFrom, last.Stable): // a restart has failed, so no second release points at the node
		return false
	case a.hasTrustedRelease(last): // a restart or an undo would try the doubtful template on the next node
		return false
	}
	budget := a.ds.budget(a.rollout.Desired)
	return max(budget.MaxUnavailable, budget.MaxSurge) <= 1 // otherwise the next canary fits beside the suspect
}

// isDamageOfUndo reports whether an undo since the last record has created the pod, which is not known to work.
func (a *attempt) isDamageOfUndo(obj *corev1.Pod) bool {
	last, hash := &a.records.newest, hashOf(obj.Labels)
	switch {
	case !last.Undoing && !a.wasUnwatched(), rollout.UpdatedAt(obj).Before(last.Started):
		return false
	case last.Undoing && hash == a.records.hash: // a pod can be ready between two crashes
		return !isReady(obj) || a.now.Before(rollout.ReadyChanged(obj).Add(a.deadline()))
	case hash != last.Stable && hash != last.Previous:
		return false
	}
	// Without a policy, only the history shows an undo. That can be long ago, so the pod must never have worked.
	returned := func(r *revision) bool { return r.hash == hash && r.number > last.Attempt }
	neverWorked := !isReady(obj) && rollout.ReadyChanged(obj).Sub(rollout.UpdatedAt(obj)) <= kube.FirstReportTime
	return neverWorked && slices.ContainsFunc(slices.Concat(a.history.old, a.history.withTemplate()), returned)
}
