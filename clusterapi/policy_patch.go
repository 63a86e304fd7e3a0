package clusterapi

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/storedtext"
)

var errNoUpdater = errors.New("the adapter does not implement clusterapi.PodUpdater")

// sendPatch deletes the pod instead if it cannot be updated in place.
func (a *applier) sendPatch(ctx context.Context, m methodWrite) Write {
	w := m.Write
	stored, err := callForObject(ctx, w.Ref, func(ctx context.Context, patch []byte) (*corev1.Pod, error) {
		if w.Verb == SetRequest {
			return a.cfg.API.PatchPod(ctx, w.Ref, patch)
		}
		if updater, ok := a.cfg.API.(PodUpdater); ok {
			return updater.UpdatePod(ctx, w.Ref, patch)
		}
		return nil, errNoUpdater
	}, m.patch)
	switch err = PatchError(a.updated(daemonset.PodKind, stored, err), corev1.Resource("pods"), w.Ref); {
	case err == nil:
		w.Outcome = Done
	case apierrors.IsConflict(err), apierrors.IsNotFound(err):
		w.Outcome = Skipped
	case w.Verb == UpdatePod && (isImmutable(err) || errors.Is(err, errNoUpdater)):
		// Package status knows by the first two words that this is no stall.
		note := truncate(storedtext.ReplacingPod + w.Ref.Name + " on node " + w.Node + ", because it cannot be patched: " + err.Error())
		a.cfg.API.RecordEvent(ctx, a.plan.DaemonSetRef, daemonset.Event{Type: corev1.EventTypeWarning, Reason: "FailedPatch", Note: note})
		return a.deletePod(ctx, daemonset.PodDelete{Node: w.Node, Pod: w.Ref})
	default:
		w.Outcome, w.Err = Failed, err
	}
	return w
}

// isImmutable reports whether the API server refused a patch only because an existing pod cannot change in that way. Admission
// policies, webhooks and invalid values give the same status code, but would refuse the replacement too.
func isImmutable(err error) bool {
	causes, parts := invalidCauses(err), []string{"spec", "spec.containers", "spec.initContainers", "spec.tolerations"}
	isOther := func(c metav1.StatusCause) bool {
		return c.Type != metav1.CauseTypeForbidden || !slices.Contains(parts, c.Field)
	}
	return len(causes) > 0 && !slices.ContainsFunc(causes, isOther) && !strings.Contains(err.Error(), "admission webhook ")
}

// PatchError converts the response to a patch into the error that [Writer] promises. If a patch contains another
// UID than the stored object, an API server of Kubernetes v1.37.2 returns Invalid, because a UID cannot
// change. PatchError returns a Conflict error instead, and all other errors unchanged.
func PatchError(err error, resource schema.GroupResource, ref daemonset.Ref) error {
	if !slices.ContainsFunc(invalidCauses(err), func(c metav1.StatusCause) bool { return c.Field == "metadata.uid" }) {
		return err
	}
	return apierrors.NewConflict(resource, ref.Name, fmt.Errorf("the object does not have the UID %s: %w", ref.UID, err))
}

// invalidCauses returns the causes of an Invalid error, and nil for other errors.
func invalidCauses(err error) []metav1.StatusCause {
	var status apierrors.APIStatus
	if !apierrors.IsInvalid(err) || !errors.As(err, &status) || status.Status().Details == nil {
		return nil
	}
	return status.Status().Details.Causes
}
