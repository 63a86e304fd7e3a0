package clusterapi

import (
	"context"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
)

var (
	errCollision   = errors.New("a revision with this name contains another template")
	errAlreadyDone = errors.New("the cluster already has the wanted state")
)

// applyRevisions writes the history. If the current revision lacks only its record afterwards, no node starts to update.
func (a *applier) applyRevisions(ctx context.Context) {
	var lost *Write
	for _, change := range a.plan.Revisions {
		if w := a.applyRevision(ctx, change); lostRecord(w) && a.storesRecord(change) {
			lost, a.stop = &w, errEarlierWrite
		}
	}
	if lost != nil {
		a.continueWithoutUpdate(ctx, *lost)
	}
}

// applyRevision returns the write with its outcome.
func (a *applier) applyRevision(ctx context.Context, change daemonset.RevisionChange) Write {
	revision := change.Revision
	w := Write{Ref: daemonset.Ref{Namespace: revision.Namespace, Name: revision.Name, UID: revision.UID}}
	switch change.Op {
	case daemonset.CreateRevision:
		w.Verb = CreateRevision
		a.write(ctx, w, func() error { return a.createRevision(ctx, revision) })
	case daemonset.UpdateRevision:
		w.Verb = UpdateRevision
		a.write(ctx, w, func() error { return a.updateRevision(ctx, w.Ref, revision) })
	case daemonset.DeleteRevision:
		w.Verb = DeleteRevision
		a.write(ctx, w, func() error {
			return call(ctx, func(ctx context.Context) error { return a.cfg.API.DeleteRevision(ctx, w.Ref) })
		})
	default:
		return w
	}
	return a.result.Writes[len(a.result.Writes)-1]
}

func (a *applier) createRevision(ctx context.Context, revision *appsv1.ControllerRevision) error {
	ref := daemonset.Ref{Namespace: revision.Namespace, Name: revision.Name}
	expected := object(daemonset.RevisionKind, ref.Namespace, ref.Name)
	a.mu.Lock()
	a.state.objects.ExpectCreation(expected, a.cfg.Now())
	a.mu.Unlock()
	stored, err := callForObject(ctx, ref, a.cfg.API.CreateRevision, revision)
	var uid types.UID
	if err == nil {
		uid = stored.UID
	}
	a.mu.Lock()
	a.state.objects.Created(expected, uid)
	a.mu.Unlock()
	if apierrors.IsAlreadyExists(err) {
		return a.checkExistingRevision(ctx, ref)
	}
	return err
}

// checkExistingRevision reads the revision that has the name of a new one. If it contains the same template,
// an earlier create took effect. Otherwise the DaemonSet needs another hash.
func (a *applier) checkExistingRevision(ctx context.Context, ref daemonset.Ref) error {
	existing, err := callForObject(ctx, ref, a.cfg.API.GetRevision, types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name})
	if err != nil {
		return err
	}
	same, err := daemonset.ContainsTemplate(a.daemonSet, existing)
	hash := existing.Labels[appsv1.ControllerRevisionHashLabelKey]
	switch {
	case err != nil || !same:
		return errCollision
	case hash != "" && hash != a.plan.Revision.Hash:
		return fmt.Errorf("revision %s exists with the hash %s instead of %s", ref.Name, hash, a.plan.Revision.Hash)
	}
	return errAlreadyDone
}

func (a *applier) updateRevision(ctx context.Context, ref daemonset.Ref, revision *appsv1.ControllerRevision) error {
	if version, patched := a.revisions[revision.Name]; patched {
		revision = revision.DeepCopy()
		revision.ResourceVersion = version
	}
	stored, err := callForObject(ctx, ref, a.cfg.API.UpdateRevision, revision)
	return a.updated(daemonset.RevisionKind, stored, err)
}

// applyCollision increments the collision count, so that the next plan computes another hash. If the count has
// changed since the plan, the next plan computes another hash anyway.
func (a *applier) applyCollision(ctx context.Context) {
	err := a.incrementCollisionCount(ctx)
	if err != nil && !errors.Is(err, errAlreadyDone) {
		err = a.incrementCollisionCount(ctx) // repeated once, as every status write
	}
	if a.record(Write{Verb: UpdateStatus, Ref: a.plan.DaemonSetRef}, err) != Failed {
		a.result.requeueWithin(postponedDelay)
	}
}

func (a *applier) incrementCollisionCount(ctx context.Context) error {
	ds, err := a.getDaemonSet(ctx)
	if err != nil {
		return err
	}
	count := a.daemonSet.Status.CollisionCount
	if !equality.Semantic.DeepEqual(ds.Status.CollisionCount, count) {
		return errAlreadyDone
	}
	next := int32(1)
	if count != nil {
		next += *count
	}
	ds.Status.CollisionCount = &next
	return a.updateStatus(ctx, ds)
}
