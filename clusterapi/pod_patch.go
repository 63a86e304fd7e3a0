package clusterapi

import (
	"context"
	"errors"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

var errNoUpdater = errors.New("the adapter does not implement clusterapi.PodUpdater")

// sendPatch deletes the pod instead if it cannot be updated in place.
func (a *applier) sendPatch(ctx context.Context, m methodWrite) Write {
	w := m.Write
	stored, err := callForObject(ctx, a.Driver, w.Ref, func(ctx context.Context) (*corev1.Pod, error) {
		if w.Verb == SetRequest {
			return a.cfg.API.PatchPod(ctx, w.Ref, m.patch)
		}
		if updater, ok := a.cfg.API.(PodUpdater); ok {
			return updater.UpdatePod(ctx, w.Ref, m.patch)
		}
		return nil, errNoUpdater
	})
	switch err = PatchError(err, corev1.Resource("pods"), w.Ref); {
	case err == nil:
		w.Outcome = Done
		a.expectUpdate(daemonset.PodKind, stored)
	case apierrors.IsConflict(err), apierrors.IsNotFound(err):
		w.Outcome = Skipped
	case w.Verb == UpdatePod && (isImmutable(err) || errors.Is(err, errNoUpdater)):
		// Package status knows by the first two words that this is no stall.
		note := truncate("Replacing pod " + w.Ref.Name + " on node " + w.Node + ", because it cannot be patched: " + err.Error())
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
	var refusal apierrors.APIStatus
	if !apierrors.IsInvalid(err) || !errors.As(err, &refusal) {
		return false
	}
	status := refusal.Status()
	if status.Details == nil || len(status.Details.Causes) == 0 || strings.HasPrefix(status.Message, "admission webhook ") {
		return false
	}
	return !slices.ContainsFunc(status.Details.Causes, func(c metav1.StatusCause) bool {
		return c.Type != metav1.CauseTypeForbidden || !slices.Contains([]string{"spec", "spec.containers", "spec.initContainers", "spec.tolerations"}, c.Field)
	})
}
