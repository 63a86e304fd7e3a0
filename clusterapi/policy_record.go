package clusterapi

import (
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/daemonplan/daemonplan/daemonset"
)

// FailedRecord is the reason of the event after the API server has refused the record of a rollout.
const FailedRecord = "FailedRecord"

// storesRecord reports whether the change writes the record of the running rollout.
func (a *applier) storesRecord(change daemonset.RevisionChange) bool {
	_, hasRecord := change.Revision.Annotations[daemonset.RecordAnnotation]
	return change.OnlyRecord() || hasRecord && a.plan.Rollout != nil && change.Revision.Name == a.plan.Revision.Name
}

// requestFollowUp asks for the sync that acts on a new record or a rollback. A store without watches has no event for these writes.
func (a *applier) requestFollowUp() {
	written := a.result.Count(CreateRevision, Done) + a.result.Count(UpdateRevision, Done) + a.result.Count(RollBack, Done)
	if a.plan.Rollout != nil && written > 0 {
		a.result.requeueWithin(followUpDelay)
	}
}

// lostRecord reports whether the current revision exists after this write, but may lack the planned record.
func lostRecord(w Write) bool {
	return w.Verb == UpdateRevision && w.Outcome == Failed || w.Verb == CreateRevision && w.Outcome == AlreadyDone
}

// continueWithoutUpdate reduces the plan after a write has lost the record. A conflict needs no event, because the next
// sync decides again.
func (a *applier) continueWithoutUpdate(ctx context.Context, w Write) {
	switch {
	case w.Err == nil:
		a.result.requeueWithin(takenNameDelay)
	case !apierrors.IsConflict(w.Err) && !apierrors.IsNotFound(w.Err) && ctx.Err() == nil:
		note := fmt.Sprintf("No node starts to update, because the rollout record cannot be written to revision %s: %v", w.Ref.Name, w.Err)
		a.cfg.API.RecordEvent(ctx, a.plan.DaemonSetRef, daemonset.Event{Type: corev1.EventTypeWarning, Reason: FailedRecord, Note: truncate(note)})
	}
	a.reduce(a.plan.WithoutUpdate())
	a.stop, a.unrecorded = nil, true
}

// reduce replaces the plan with a part of it, and reports the other writes as skipped.
func (a *applier) reduce(reduced daemonset.Plan) {
	kept := map[Write]bool{}
	for _, w := range writesAfterHistory(&reduced) {
		kept[w] = true
	}
	for _, w := range writesAfterHistory(&a.plan) {
		if !kept[w] {
			a.skip(w, errEarlierWrite)
		}
	}
	a.plan = reduced
}

// writesAfterHistory returns the writes of pods and the rollback of a plan.
func writesAfterHistory(plan *daemonset.Plan) []Write {
	var writes []Write
	for _, c := range plan.Creates {
		writes = append(writes, Write{Verb: CreatePod, Node: c.Node})
	}
	for _, m := range methodWrites(*plan) {
		writes = append(writes, m.Write)
	}
	for _, d := range plan.Deletes {
		writes = append(writes, deleteWrite(d))
	}
	if plan.Rollback != nil {
		writes = append(writes, Write{Verb: RollBack, Ref: plan.DaemonSetRef})
	}
	return writes
}
