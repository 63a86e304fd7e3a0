package clusterapi

import (
	"context"
	"encoding/json"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/daemonplan/daemonplan/daemonset"
)

// applyRollback returns the DaemonSet to the template of the previous revision, and publishes an event.
func (a *applier) applyRollback(ctx context.Context) {
	rollback := a.plan.Rollback
	if rollback == nil {
		return
	}
	a.write(ctx, Write{Verb: RollBack, Ref: a.plan.DaemonSetRef}, func() error {
		patch, err := a.rollbackPatch(rollback.Revision)
		if err != nil {
			return err
		}
		stored, err := callPatch(ctx, a.plan.DaemonSetRef, a.cfg.API.PatchDaemonSet, patch)
		switch err = a.updated(daemonset.DaemonSetKind, stored, err); {
		case err == nil:
			a.cfg.API.RecordEvent(ctx, a.plan.DaemonSetRef, rollback.Event)
		case !apierrors.IsConflict(err) && !apierrors.IsNotFound(err): // a conflict needs no event, because the next sync decides again
			note := fmt.Sprintf("Cannot roll back to revision %s: %v", rollback.Revision.Name, err)
			a.cfg.API.RecordEvent(ctx, a.plan.DaemonSetRef, daemonset.Event{Type: corev1.EventTypeWarning, Reason: "FailedRollback", Note: truncate(note)})
		}
		return err
	})
}

// rollbackPatch returns the patch that kubectl rollout undo sends: the data of the revision. The resource version prevents
// a second rollback from a stale cache, and a rollback of a template that a user has just changed.
func (a *applier) rollbackPatch(revision *appsv1.ControllerRevision) ([]byte, error) {
	var patch struct {
		Metadata map[string]any  `json:"metadata"`
		Spec     json.RawMessage `json:"spec,omitempty"`
	}
	if err := json.Unmarshal(revision.Data.Raw, &patch); err != nil {
		return nil, err
	}
	patch.Metadata = map[string]any{"uid": a.daemonSet.UID, "resourceVersion": a.daemonSet.ResourceVersion}
	return json.Marshal(patch)
}
