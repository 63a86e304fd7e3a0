package clusterapi

import (
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
)

// This file warns about mistakes of the caller. They do not fail the sync, because a program can work in spite of them.

// usualCacheLag is how long a cache can lack a write until the Driver suspects that it never gets the object.
const usualCacheLag = time.Minute

// warnOnce logs each message only once for the Driver. The caller must not hold Driver.mu.
func (d *Driver) warnOnce(ctx context.Context, message string, attributes ...any) {
	if _, logged := d.warned.LoadOrStore(message, true); !logged {
		d.cfg.Logger.WarnContext(ctx, message, attributes...)
	}
}

// checkObjects checks a result of Observe. It ignores a DaemonSet that is not selected or is being deleted,
// because no plan passes that one to Options.Policy.
func (d *Driver) checkObjects(ctx context.Context, o daemonset.Objects) {
	if d.cfg.Select(o.DaemonSet) && o.DaemonSet.DeletionTimestamp == nil {
		d.checkKind(ctx, o.DaemonSet)
		d.checkSteering(ctx, o.DaemonSet)
		d.checkOtherPods(ctx, o)
	}
}

// checkKind warns if the adapter reads a custom resource, and the pods would refer to an owner that does not exist.
func (d *Driver) checkKind(ctx context.Context, ds *appsv1.DaemonSet) {
	kind := ds.GroupVersionKind().GroupKind()
	if kind.Kind != "" && kind.Kind != string(daemonset.DaemonSetKind) && kind != d.cfg.Options.Owner.GroupKind() {
		d.warnOnce(ctx, "Options.Owner is not the kind of the custom resource, so garbage collection will delete its pods", "kind", kind.String())
	}
}

// checkSteering warns if nobody follows the policy of a DaemonSet.
func (d *Driver) checkSteering(ctx context.Context, ds *appsv1.DaemonSet) {
	options := &d.cfg.Options
	if options.Policy == nil || options.Steer || ds.Spec.UpdateStrategy.Type != appsv1.OnDeleteDaemonSetStrategyType {
		return
	}
	if policy, _ := options.Policy(ds); !policy.IsZero() {
		d.warnOnce(ctx, "with OnDelete, a rollout policy applies only to a program that steers; "+
			"unless another one does, set Steering of the adapter, or use RollingUpdate", "daemonset", kube.KeyOf(ds).String())
	}
}

// checkOtherPods warns if the adapter seems to read only the namespace of the DaemonSet.
func (d *Driver) checkOtherPods(ctx context.Context, o daemonset.Objects) {
	if !d.cfg.readsOtherPods() || d.cfg.Options.Occupancy != nil {
		return
	}
	elsewhere := func(pod *corev1.Pod) bool { return pod != nil && pod.Namespace != o.DaemonSet.Namespace }
	if o.OtherPods == nil && !slices.ContainsFunc(o.Pods, elsewhere) {
		d.warnOnce(ctx, "Observe returned no OtherPods; without the pods of all namespaces, Options.Scheduling and Options.Surge treat full nodes as empty")
	}
}

// checkCacheLag warns if a sync has long been postponed for the cache. The caller holds Driver.mu.
func (d *Driver) checkCacheLag(ctx context.Context, s *state, postponed error, now time.Time) {
	if !s.staleSince.IsZero() && now.Sub(s.staleSince) >= usualCacheLag {
		d.unlocked(func() {
			d.warnOnce(ctx, "the cache has lacked a write for a minute; check that no selector hides pods or ControllerRevisions, "+
				"and that an incremental Driver gets all events", "error", postponed)
		})
	}
}

// checkCreationTime warns if the deadlines of a rollout policy would count from a missing time, or from that of another clock.
func (a *applier) checkCreationTime(ctx context.Context, stored *corev1.Pod) {
	if a.plan.Rollout != nil && a.cfg.Now().Sub(stored.CreationTimestamp.Time).Abs() > callTimeout {
		a.warnOnce(ctx, "the creationTimestamp of a new pod is missing or far from Config.Now, so the deadlines of a rollout policy are wrong",
			"pod", stored.Name, "creationTimestamp", stored.CreationTimestamp.Time)
	}
}

// checkStoredStatus warns if a custom resource does not return the status that it has received.
func (a *applier) checkStoredStatus(ctx context.Context, sent, stored appsv1.DaemonSetStatus) {
	keepsConditions := len(stored.Conditions) >= len(sent.Conditions)
	sent.Conditions, stored.Conditions = nil, nil // the server rounds their times
	if kube.IsCustomOwner(a.cfg.Options.Owner) && (!keepsConditions || !equality.Semantic.DeepEqual(sent, stored)) {
		a.warnOnce(ctx, "the custom resource loses its status, so each sync writes it again; "+
			"its schema and its conversion to a DaemonSet must keep the whole DaemonSetStatus", "daemonset", a.key.String())
	}
}

// checkSelector publishes an event if a custom resource releases a revision. Unlike that of a DaemonSet, its selector can change.
func (a *applier) checkSelector(ctx context.Context) {
	i := slices.IndexFunc(a.result.Writes, func(w Write) bool { return w.Verb == ReleaseRevision && w.Outcome == Done })
	if i < 0 || !kube.IsCustomOwner(a.cfg.Options.Owner) {
		return
	}
	a.cfg.API.RecordEvent(ctx, a.plan.DaemonSetRef, daemonset.Event{
		Type: corev1.EventTypeWarning, Reason: "SelectorChanged",
		Note: fmt.Sprintf("The selector no longer matches revision %s. Pods that it does not match lose their owner, and keep running. "+
			"Delete them, and never change the selector.", a.result.Writes[i].Ref.Name),
	})
}
