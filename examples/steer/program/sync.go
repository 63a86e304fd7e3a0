package program

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/prometheus/client_golang/prometheus"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
)

// Sync writes the record, then the conditions, and then deletes pods and publishes the event of a new phase. If both the
// record and the conditions change, this takes two syncs. After a failure, the event can be missing, but a retry does not repeat it.
func (s *steerer) Sync(ctx context.Context, key types.NamespacedName) (clusterapi.Result, error) {
	var (
		observed *clusterapi.Observation
		next     steer.Decision
	)
	result, err := s.driver.SyncWith(ctx, key, func(o *clusterapi.Observation) (_ daemonset.Plan, err error) {
		observed = o
		next, err = s.decide(ctx, o)
		if len(next.Plan.Revisions) > 0 && len(next.Conditions) > 0 && !s.dryRun {
			// The event of the revision usually triggers the second sync earlier.
			return daemonset.Plan{
				DaemonSetRef: next.Plan.DaemonSetRef, Revisions: next.Plan.Revisions, Rollout: next.Plan.Rollout, NextChange: o.Now().Add(time.Second),
			}, nil
		}
		s.showPhase(key, next.Phase)
		if err != nil {
			return daemonset.Plan{}, err
		}
		return next.Plan, s.writeConditions(ctx, o, next.Conditions)
	})
	if result.NotFound {
		s.showPhase(key, "")
		s.permissions.forget(key)
	}
	if failed, ok := errors.AsType[*clusterapi.ApplyError](err); ok && failed.Verb == clusterapi.UpdateRevision {
		if apierrors.IsForbidden(failed) {
			s.permissions.refused(key)
		}
		err = errors.Join(err, s.writeConditions(ctx, observed, withoutPhase(observed.DaemonSet(), next.Conditions)))
	}
	return result, err
}

// decide plans with the Planner of the Driver, which evaluates only the nodes that have changed.
func (s *steerer) decide(ctx context.Context, o *clusterapi.Observation) (steer.Decision, error) {
	options, makePlan := s.options, s.driver.PlanWithoutRecord
	if options.Record = s.permissions.mayRecord(ctx, o.DaemonSet(), o.Now()); options.Record {
		makePlan = s.driver.Plan
	}
	plan, err := makePlan(o)
	if !hasPolicy(o.DaemonSet()) { // only now, because the plan can be for a newer version of the DaemonSet
		return handBack(o.Snapshot()), nil
	}
	if err != nil {
		return steer.Decision{}, err
	}
	if review := o.Now().Add(reviewInterval); !options.Record && (plan.NextChange.IsZero() || review.Before(plan.NextChange)) {
		plan.NextChange = review // no event reports a new permission
	}
	return steer.Decide(o.DaemonSet(), plan, o.Now(), options), nil
}

// handBack changes the conditions last, because the program then no longer selects the DaemonSet.
func handBack(s daemonset.Snapshot) steer.Decision {
	if plan := steer.CleanUp(s.Objects); !plan.Empty() {
		return steer.Decision{Plan: plan}
	}
	return steer.HandBack(s.Objects.DaemonSet, s.Now)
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

func (s *steerer) writeConditions(ctx context.Context, o *clusterapi.Observation, conditions []appsv1.DaemonSetCondition) error {
	if len(conditions) == 0 || s.dryRun {
		return nil
	}
	ds := o.DaemonSet()
	stored, err := s.api.PatchConditions(ctx, daemonset.Ref{Namespace: ds.Namespace, Name: ds.Name, UID: ds.UID}, conditions)
	if err == nil {
		o.ExpectUpdate(stored)
	}
	return err
}

// showPhase sets the metric. An empty phase removes it.
func (s *steerer) showPhase(key types.NamespacedName, phase steer.Phase) {
	s.phases.DeletePartialMatch(prometheus.Labels{"namespace": key.Namespace, "name": key.Name})
	if phase != "" {
		s.phases.WithLabelValues(key.Namespace, key.Name, string(phase)).Set(1)
	}
}
