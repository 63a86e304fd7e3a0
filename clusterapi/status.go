package clusterapi

import (
	"cmp"
	"context"
	"errors"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/daemonplan/daemonplan/daemonset"
)

// applyStatus writes the status of the plan, unless it is stored already or can wait. It reports whether the conditions are stored.
func (a *applier) applyStatus(ctx context.Context, conditions []appsv1.DaemonSetCondition) bool {
	staleSince := cmp.Or(a.state.status.staleSince, a.now)
	a.state.status.staleSince = time.Time{}
	if a.plan.Status == nil && len(conditions) == 0 {
		return true
	}
	w := Write{Verb: UpdateStatus, Ref: a.plan.DaemonSetRef}
	if errors.Is(a.stop, errDaemonSetChanged) || ctx.Err() != nil {
		a.skip(w, a.stopped(ctx))
		return false
	}
	ds := a.withStatus(a.daemonSet, conditions)
	if equality.Semantic.DeepEqual(ds.Status, a.daemonSet.Status) {
		return true
	}
	if wait := a.statusWait(&ds.Status, staleSince); wait > 0 {
		a.state.status.staleSince = staleSince
		a.result.requeueWithin(wait)
		return true
	}
	complete, err := a.writeStatus(ctx, ds, conditions)
	return a.record(w, err) == Done && complete
}

// writeStatus tries once more after an error, with the DaemonSet from the API server, as in Kubernetes v1.37.2.
// If that has another generation, the write is not complete: it omits the conditions, because they describe the planned one.
func (a *applier) writeStatus(ctx context.Context, ds *appsv1.DaemonSet, conditions []appsv1.DaemonSetCondition) (complete bool, err error) {
	complete = true
	if err = a.updateStatus(ctx, ds); err != nil {
		if ds, err = a.getDaemonSet(ctx); err == nil {
			if ds.Generation != a.daemonSet.Generation && len(conditions) > 0 {
				complete, conditions = false, nil
			}
			err = a.updateStatus(ctx, a.withStatus(ds, conditions))
		}
	}
	if errors.Is(err, errDaemonSetChanged) {
		return false, errAlreadyDone // a deleted DaemonSet needs no status
	}
	return complete, err
}

// withStatus returns a copy of the DaemonSet with the fields that this controller computes. Other controllers
// can own the other fields.
func (a *applier) withStatus(ds *appsv1.DaemonSet, conditions []appsv1.DaemonSetCondition) *appsv1.DaemonSet {
	ds = ds.DeepCopy()
	planned, status := a.plan.Status, &ds.Status
	mergeConditions(status, conditions)
	if planned == nil {
		return ds
	}
	status.DesiredNumberScheduled = planned.DesiredNumberScheduled
	status.CurrentNumberScheduled = planned.CurrentNumberScheduled
	status.NumberMisscheduled = planned.NumberMisscheduled
	status.NumberReady = planned.NumberReady
	status.NumberAvailable = planned.NumberAvailable
	status.NumberUnavailable = planned.NumberUnavailable
	status.UpdatedNumberScheduled = planned.UpdatedNumberScheduled
	// Otherwise the sync did not act on this generation, or a restore of etcd has undone the generation.
	if a.acted() && ds.Generation >= a.daemonSet.Generation {
		status.ObservedGeneration = max(status.ObservedGeneration, planned.ObservedGeneration)
	}
	return ds
}

func (a *applier) updateStatus(ctx context.Context, ds *appsv1.DaemonSet) error {
	a.state.status.written = nil // a write can take effect although it fails
	stored, err := callForObject(ctx, a.plan.DaemonSetRef, a.cfg.API.UpdateStatus, ds)
	if err == nil {
		a.state.status.recordWrite(&a.daemonSet.Status, &ds.Status, a.now)
		a.checkStoredStatus(ctx, ds.Status, stored.Status)
	}
	return a.updated(daemonset.DaemonSetKind, stored, err)
}
