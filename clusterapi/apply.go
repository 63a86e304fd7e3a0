package clusterapi

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
)

var (
	errEarlierWrite     = errors.New("an earlier write of the plan failed")
	errDaemonSetChanged = errors.New("the DaemonSet was deleted, recreated or is no longer selected")
	errNoUID            = errors.New("clusterapi: the plan changes or deletes an object without its UID; " + missingUIDHint)
	errOtherDriver      = errors.New("clusterapi: the observation is from another Driver")
)

// Apply applies a plan to the cluster. The caller can compute, filter or build the plan, but must do so from this
// observation. Apply is as safe as Sync: it refuses a plan if another one was applied since the observation,
// checks the UID of every object, and creates pods in growing batches, like the slow start in syncNodes of Kubernetes.
// It does not check whether the plan itself is right, for example whether it exceeds maxUnavailable.
//
// If the record of a rollout cannot be written, Apply continues with [daemonset.Plan.WithoutUpdate]. It does the same
// while the outcome of a patch is unknown, but repeats that patch. A failed pull, request or update waits for up to a minute.
//
// If another plan was applied since the observation, or if another sync is running, Apply writes nothing and
// returns a [PostponedError]. The error otherwise joins an [ApplyError] for each of the first ten failed writes.
func (d *Driver) Apply(ctx context.Context, o *Observation, plan daemonset.Plan) (Result, error) {
	if err := checkPlan(plan); err != nil {
		return Result{}, err
	}
	if err := d.beginApply(o, plan); err != nil {
		return Result{}, err
	}
	defer d.end(o.state)
	a := &applier{
		Driver: d, state: o.state, key: o.key, daemonSet: o.daemonSet, plan: plan, now: o.memory.Now,
		result: Result{Plan: plan}, revisions: map[string]string{}, doubted: o.doubted,
	}
	a.run(ctx)

	err := errors.Join(a.result.errors(), a.skipped)
	d.logApply(ctx, o.key, a.result, err)
	d.mu.Lock()
	defer d.mu.Unlock()
	if err != nil {
		o.watched = nil // the caller retries after a delay, which the events of other pods must not shorten
	}
	a.result.requeueWithin(d.recordPlan(o, plan))
	a.requestFollowUp()
	a.recordRetryAfter()
	return a.result, err
}

// checkPlan finds the mistakes of a caller that builds a plan.
func checkPlan(plan daemonset.Plan) error {
	if len(plan.Creates) > 0 && plan.Template == nil {
		return errors.New("clusterapi: the plan creates pods, but has no template")
	}
	if slices.ContainsFunc(plan.Deletes, func(d daemonset.PodDelete) bool { return d.Pod.UID == "" }) {
		return errNoUID
	}
	return checkMethods(plan)
}

// beginApply locks the state of the DaemonSet, if the observation is still the basis of the next plan.
func (d *Driver) beginApply(o *Observation, plan daemonset.Plan) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	ref := daemonset.Ref{Namespace: o.key.Namespace, Name: o.key.Name, UID: o.state.uid}
	switch {
	case o.driver != d:
		return errOtherDriver
	case plan.DaemonSetRef != ref:
		return fmt.Errorf("clusterapi: the plan is for DaemonSet %v, and the observation for %v", plan.DaemonSetRef, ref)
	case kube.OwnerKind(schema.GroupVersionKind(plan.Owner)) != kube.OwnerKind(d.cfg.Options.Owner):
		return fmt.Errorf("clusterapi: the plan has the owner kind %q, and the Driver %q; set Options.Owner for both", plan.Owner.Kind, d.cfg.Options.Owner.Kind)
	case o.state.lock.running:
		return &PostponedError{Reason: "another sync is running", After: postponedDelay}
	case o.state.lock.applied != o.plans || d.daemonSets[o.key] != o.state:
		return &PostponedError{Reason: "another plan was applied since the observation", After: postponedDelay}
	}
	o.state.lock.running = true
	o.state.lock.applied++
	return nil
}

// applier applies one plan. Each kind of write has its own file.
type applier struct {
	*Driver
	state     *state
	key       types.NamespacedName
	daemonSet *appsv1.DaemonSet // that the plan is for
	plan      daemonset.Plan
	now       time.Time
	result    Result
	doubted   map[daemonset.Ref]bool // see holdUpdate

	stop      error             // why the following writes are skipped; nil if they are sent
	skipped   error             // why writes were skipped, unless an earlier write is the reason
	revisions map[string]string // resource versions of the revisions that this applier patched

	unrecorded bool // the record of the rollout was not stored, so plan is the result of Plan.WithoutUpdate
}

// acted reports whether the claims, the history and the record of the plan are stored.
func (a *applier) acted() bool { return a.stop == nil && !a.unrecorded }

// run applies the fields of the plan in their order. Pods depend on the claims and on the history. If one of
// these writes fails, run skips the pods, but still writes the status and publishes the events.
func (a *applier) run(ctx context.Context) {
	a.applyClaims(ctx)
	a.applyRelabels(ctx)
	a.applyRevisions(ctx)
	if a.plan.Reason == daemonset.RevisionCollision || errors.Is(a.stop, errCollision) {
		a.applyCollision(ctx)
		return
	}
	a.holdUpdate()
	a.createPods(ctx)
	a.applyMethods(ctx)
	a.deletePods(ctx)
	a.applyRollback(ctx)
	conditions, events := a.report()
	if !a.applyStatus(ctx, conditions) {
		events = a.plan.Events
	}
	for _, event := range events {
		event.Note = truncate(event.Note)
		a.cfg.API.RecordEvent(ctx, a.plan.DaemonSetRef, event)
	}
}

// write sends one write and records its outcome. If it fails, the following writes are skipped, except
// after the deletion of a revision or a rollback, on which nothing depends.
func (a *applier) write(ctx context.Context, w Write, send func() error) {
	if err := a.stopped(ctx); err != nil {
		a.skip(w, err)
		return
	}
	err := errNoUID
	if w.Ref.UID != "" || w.Verb == CreateRevision {
		err = send()
	}
	switch outcome := a.record(w, err); {
	case errors.Is(err, errCollision):
		a.stop = errCollision
	case outcome == Failed && w.Verb != DeleteRevision && w.Verb != RollBack:
		a.stop = errEarlierWrite
	}
}

// stopped returns the reason why the next write must not be sent, or nil.
func (a *applier) stopped(ctx context.Context) error {
	if a.stop != nil {
		return a.stop
	}
	return context.Cause(ctx)
}

func (a *applier) skip(w Write, reason error) {
	if !errors.Is(reason, errEarlierWrite) && !errors.Is(reason, errCollision) {
		a.skipped = reason
	}
	w.Outcome = Skipped
	a.result.Writes = append(a.result.Writes, w)
}

// record adds a write to the result, and returns its outcome.
func (a *applier) record(w Write, err error) Outcome {
	// These writes have nothing left to do if the object was deleted.
	deleted := apierrors.IsNotFound(err) && slices.Contains([]Verb{ReleasePod, ReleaseRevision, RelabelPod, DeleteRevision}, w.Verb)
	w = w.after(err, deleted || errors.Is(err, errAlreadyDone))
	a.result.Writes = append(a.result.Writes, w)
	return w.Outcome
}

// updated returns the error of an update. After a success, it makes the next sync wait until the cache shows the stored object.
func (a *applier) updated(kind daemonset.Kind, stored metav1.Object, err error) error {
	if err != nil {
		return err
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if kind == daemonset.RevisionKind {
		a.revisions[stored.GetName()] = stored.GetResourceVersion()
	}
	a.state.objects.ExpectUpdate(object(kind, stored.GetNamespace(), stored.GetName()), stored.GetResourceVersion(), a.cfg.Now())
	return nil
}
