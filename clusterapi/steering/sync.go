package steering

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/link"
	"github.com/daemonplan/daemonplan/internal/precondition"
	"github.com/daemonplan/daemonplan/rollout"
)

// syncer implements clusterapi.Syncer.
type syncer struct {
	Options
	client      Client
	driver      *clusterapi.Driver
	plan        daemonset.Options
	steers      func(*appsv1.DaemonSet) bool
	dryRun      bool
	permissions sync.Map // the permission by the key of the DaemonSet
	renames     sync.Map // the rename by the key of the DaemonSet
}

// decision is what one sync does.
type decision struct {
	steer.Decision
	gate []gateNode
}

// Sync writes the record, then the conditions, and then deletes pods and publishes the event of a new phase. If both the
// record and the conditions change, this takes two syncs. After a failure, the event can be missing, but a retry does not repeat it.
// The report follows the conditions, and the gate comes last. An error of either stops no other write.
func (s *syncer) Sync(ctx context.Context, key types.NamespacedName) (clusterapi.Result, error) {
	var (
		observed  *clusterapi.Observation
		next      decision
		reportErr error
	)
	result, err := s.driver.SyncWith(ctx, key, func(o *clusterapi.Observation) (_ daemonset.Plan, err error) {
		observed = o
		next, err = s.decide(ctx, o)
		plan := next.Plan
		if len(plan.Revisions) > 0 && len(next.Conditions) > 0 && !s.dryRun {
			next.gate = nil
			// The event of the revision usually triggers the second sync earlier.
			return daemonset.Plan{DaemonSetRef: plan.DaemonSetRef, Revisions: plan.Revisions, Rollout: plan.Rollout, NextChange: o.Now().Add(time.Second)}, nil
		}
		err = errors.Join(err, s.writeConditions(ctx, o, next.Conditions))
		reportErr = s.report(ctx, key, plan.Rollout)
		return plan, err
	})
	if result.NotFound {
		s.permissions.Delete(key)
		s.renames.Delete(key)
		return result, s.report(ctx, key, nil)
	}
	if failed := (*clusterapi.ApplyError)(nil); errors.As(err, &failed) && failed.Verb == clusterapi.UpdateRevision {
		if apierrors.IsForbidden(failed) {
			s.permissions.Store(key, permission{refused: true}) // the next sync reviews it
		}
		return result, errors.Join(err, s.writeConditions(ctx, observed, withoutPhase(observed.DaemonSet(), next.Conditions)))
	}
	if len(next.gate) > 0 {
		result.RequeueAfter = min(cmp.Or(result.RequeueAfter, gateInterval), gateInterval)
	}
	return result, errors.Join(err, reportErr, s.runGate(ctx, next.gate))
}

// decide plans with the Planner of the Driver, which evaluates only the nodes that have changed.
func (s *syncer) decide(ctx context.Context, o *clusterapi.Observation) (decision, error) {
	options, makePlan := steer.Options{Plan: s.plan, Program: s.Program}, s.driver.PlanWithoutRecord
	if options.Record = !s.plan.NoRecord && s.mayRecord(ctx, o.DaemonSet(), o.Now()); options.Record {
		makePlan = s.driver.Plan
	}
	plan, err := makePlan(o)
	ds := o.DaemonSet() // only now, because the plan can be for a newer version of the DaemonSet
	if !s.steers(ds) {
		return s.handBack(o.Snapshot()), nil
	}
	if err != nil {
		return decision{}, err
	}
	if !options.Record {
		plan.NextChange = kube.Earlier(plan.NextChange, o.Now().Add(reviewInterval)) // no event reports a new permission
	}
	next := decision{Decision: s.decideAsSuccessor(ds, &plan, o.Now(), options)}
	if s.Gate == nil || next.Phase == steer.OtherProgram {
		return next, nil
	}
	snapshotWithLabels := *link.Of(o)
	if snapshot, found := snapshotWithLabels(steer.GateLabel(ds), rollout.RequestLabel); found { // otherwise no node is held or requested
		next.gate = s.gateNodes(snapshot, &next.Plan)
	}
	return next, nil
}

// handBack changes the conditions last, because the program then no longer selects the DaemonSet.
func (s *syncer) handBack(snapshot daemonset.Snapshot) decision {
	next := decision{Decision: steer.Decision{Plan: steer.CleanUp(snapshot.Objects)}}
	if s.Gate != nil {
		next.gate = s.gateNodes(snapshot, &next.Plan)
	}
	if next.Plan.Empty() && len(next.gate) == 0 {
		next.Decision = steer.HandBack(snapshot.Objects.DaemonSet, snapshot.Now)
	}
	return next
}

// withoutPhase returns what to write instead of the conditions if the record is not stored: RolledOut must not stay true.
func withoutPhase(ds *appsv1.DaemonSet, conditions []appsv1.DaemonSetCondition) []appsv1.DaemonSetCondition {
	rolledOut := func(status corev1.ConditionStatus) func(appsv1.DaemonSetCondition) bool {
		return func(c appsv1.DaemonSetCondition) bool { return c.Type == daemonset.RolledOut && c.Status == status }
	}
	i := slices.IndexFunc(conditions, rolledOut(corev1.ConditionFalse))
	if i < 0 || !slices.ContainsFunc(ds.Status.Conditions, rolledOut(corev1.ConditionTrue)) {
		return nil
	}
	c := conditions[i]
	c.Reason, c.Message = clusterapi.FailedRecord, "The update is not complete, and its record is not stored yet."
	return []appsv1.DaemonSetCondition{c}
}

func (s *syncer) writeConditions(ctx context.Context, o *clusterapi.Observation, conditions []appsv1.DaemonSetCondition) error {
	if len(conditions) == 0 || s.dryRun {
		return nil
	}
	stored, err := s.patchConditions(ctx, o.DaemonSet(), conditions)
	if err == nil {
		o.ExpectUpdate(stored)
		s.noteOwnName(stored)
	}
	return err
}

// patchAttempts limits the patches of one sync. The DaemonSet controller writes the status often during an update.
const patchAttempts = 5

// patchConditions writes the conditions only to the generation of ds. The API server can compare only the resource version,
// which each write of the status changes too.
func (s *syncer) patchConditions(ctx context.Context, ds *appsv1.DaemonSet, conditions []appsv1.DaemonSetCondition) (*appsv1.DaemonSet, error) {
	client, ok := s.client.(interface {
		GetDaemonSet(ctx context.Context, key types.NamespacedName) (*appsv1.DaemonSet, error)
	})
	if !ok { // nothing could tell a new status from a new generation
		return s.client.PatchConditions(ctx, refTo(ds), conditions)
	}
	for attempt, version := 1, ds.ResourceVersion; ; attempt++ {
		stored, err := s.client.PatchConditions(precondition.With(ctx, version), refTo(ds), conditions)
		if !apierrors.IsConflict(err) || attempt == patchAttempts {
			return stored, err
		}
		live, readErr := client.GetDaemonSet(ctx, kube.KeyOf(ds))
		if readErr != nil || live.UID != ds.UID || live.Generation != ds.Generation {
			return nil, errors.Join(err, readErr)
		}
		version = live.ResourceVersion
	}
}

func refTo(ds *appsv1.DaemonSet) daemonset.Ref {
	return daemonset.Ref{Namespace: ds.Namespace, Name: ds.Name, UID: ds.UID}
}

func (s *syncer) report(ctx context.Context, key types.NamespacedName, progress *daemonset.Rollout) error {
	if s.Report == nil {
		return nil
	}
	if progress = progress.DeepCopy(); progress != nil {
		progress.Recheck = time.Time{} // it would cause writes that tell users nothing
	}
	return s.Report(ctx, key, progress)
}
