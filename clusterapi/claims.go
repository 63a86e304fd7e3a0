package clusterapi

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

// applyClaims adopts and releases pods and revisions.
func (a *applier) applyClaims(ctx context.Context) {
	if slices.ContainsFunc(a.plan.Claims, func(c daemonset.Claim) bool { return c.Adopt }) && a.stopped(ctx) == nil {
		a.stop = a.checkAdoption(ctx)
	}
	for _, claim := range a.plan.Claims {
		a.write(ctx, Write{Verb: claimVerb(claim), Ref: claim.Ref}, func() error { return a.claim(ctx, claim) })
	}
	a.checkSelector(ctx)
}

func claimVerb(c daemonset.Claim) Verb {
	adopt, release := AdoptPod, ReleasePod
	if c.Kind == daemonset.RevisionKind {
		adopt, release = AdoptRevision, ReleaseRevision
	}
	if c.Adopt {
		return adopt
	}
	return release
}

// checkAdoption reads the DaemonSet from the API server. The cache can still contain a DaemonSet that a user
// deleted without its pods, and the DaemonSet must not adopt them again.
func (a *applier) checkAdoption(ctx context.Context) error {
	ds, err := a.getDaemonSet(ctx)
	if err == nil && ds.DeletionTimestamp != nil {
		return errDaemonSetChanged
	}
	return err
}

// getDaemonSet reads the DaemonSet from the API server. If it is another one than the plan is for, the error is
// errDaemonSetChanged.
func (a *applier) getDaemonSet(ctx context.Context) (*appsv1.DaemonSet, error) {
	ref := daemonset.Ref{Namespace: a.key.Namespace, Name: a.key.Name}
	ds, err := callForObject(ctx, ref, a.cfg.API.GetDaemonSet, a.key)
	if apierrors.IsNotFound(err) || err == nil && (ds.UID != a.state.uid || !a.cfg.Select(ds)) {
		return nil, errDaemonSetChanged
	}
	return ds, err
}

// claim replaces the owner references of an object. The patch contains the resource version, because the
// API server replaces the whole list.
func (a *applier) claim(ctx context.Context, claim daemonset.Claim) error {
	release := a.hold(a.state)
	cached := a.state.cached(object(claim.Kind, claim.Ref.Namespace, claim.Ref.Name))
	release()
	if cached == nil || cached.UID != claim.Ref.UID {
		return fmt.Errorf("the observation does not contain the object with UID %q", claim.Ref.UID)
	}
	owners := slices.DeleteFunc(slices.Clone(cached.OwnerReferences), func(o metav1.OwnerReference) bool {
		return o.UID == a.state.uid
	})
	if claim.Adopt {
		owners = append(owners, a.plan.ControllerReference())
	}
	metadata := map[string]any{"uid": cached.UID, "resourceVersion": cached.ResourceVersion, "ownerReferences": owners}
	if claim.Kind == daemonset.PodKind {
		return a.patchPod(ctx, claim.Ref, metadata)
	}
	revision, err := callPatch(ctx, claim.Ref, a.cfg.API.PatchRevision, mergePatch(metadata))
	return a.updated(daemonset.RevisionKind, revision, err)
}

// applyRelabels changes the revision hash of pods whose revision is a duplicate. applyRevisions then deletes the
// duplicate.
func (a *applier) applyRelabels(ctx context.Context) {
	for _, relabel := range a.plan.Relabels {
		a.write(ctx, Write{Verb: RelabelPod, Ref: relabel.Pod}, func() error {
			labels := map[string]string{appsv1.ControllerRevisionHashLabelKey: relabel.Hash}
			return a.patchPod(ctx, relabel.Pod, map[string]any{"uid": relabel.Pod.UID, "labels": labels})
		})
	}
}

func (a *applier) patchPod(ctx context.Context, ref daemonset.Ref, metadata map[string]any) error {
	pod, err := callPatch(ctx, ref, a.cfg.API.PatchPod, mergePatch(metadata))
	return a.updated(daemonset.PodKind, pod, err)
}

func mergePatch(metadata map[string]any) []byte {
	patch, _ := json.Marshal(map[string]any{"metadata": metadata}) // strings and owner references can always be encoded
	return patch
}
