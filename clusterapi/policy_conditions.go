package clusterapi

import (
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

// report returns the conditions to write. It also returns the events that replace those of the plan once the status is stored.
func (a *applier) report() ([]appsv1.DaemonSetCondition, []daemonset.Event) {
	ds, events := a.daemonSet, a.plan.Events
	if !a.cfg.Conditions || ds.DeletionTimestamp != nil {
		return nil, events
	}
	if a.plan.Reason != "" {
		if rolledOut(ds.Status.Conditions).Reason == fmt.Sprint("Generation", ds.Generation) {
			return nil, events
		}
		return a.withdrawRolledOut(string(a.plan.Reason), "The controller cannot act on the latest spec."), events
	}
	conditions, announced := a.plan.Rollout.Report(ds, a.now)
	// An older operator forgets the DaemonSet once Steered is false, and would never release its nodes.
	conditions = slices.DeleteFunc(conditions, func(c appsv1.DaemonSetCondition) bool { return c.Type == steer.Steered && a.gateHoldsNode() })
	switch {
	case a.plan.Rollout == nil:
		a.awaitHandBack(conditions)
		return conditions, events
	case a.acted():
		repeatsPhase := func(e daemonset.Event) bool { return e.Reason == string(a.plan.Rollout.Phase) }
		return conditions, append(slices.DeleteFunc(slices.Clone(events), repeatsPhase), announced...)
	case rolledOut(conditions).Status == corev1.ConditionFalse: // the next sync can find another phase, so this one is not shown
		return a.withdrawRolledOut(FailedRecord, "The update is not complete, and its record is not stored yet."), events
	}
	return nil, events
}

// awaitHandBack requests another sync if the report will change without an event, as it does after a program has stopped steering.
func (a *applier) awaitHandBack(conditions []appsv1.DaemonSetCondition) {
	if len(a.daemonSet.Status.Conditions) == 0 {
		return
	}
	const wait = time.Minute // see daemonset.Rollout.Report
	ds := *a.daemonSet
	ds.Status.Conditions = slices.Clone(ds.Status.Conditions)
	mergeConditions(&ds.Status, conditions)
	if later, _ := a.plan.Rollout.Report(&ds, a.now.Add(wait)); len(later) > 0 {
		a.result.requeueWithin(wait)
	}
}

// withdrawRolledOut returns a false condition RolledOut if the DaemonSet has a true one.
func (a *applier) withdrawRolledOut(reason, message string) []appsv1.DaemonSetCondition {
	if rolledOut(a.daemonSet.Status.Conditions).Status != corev1.ConditionTrue {
		return nil
	}
	return []appsv1.DaemonSetCondition{{
		Type: daemonset.RolledOut, Status: corev1.ConditionFalse, Reason: reason, Message: message, LastTransitionTime: metav1.NewTime(a.now),
	}}
}

func rolledOut(conditions []appsv1.DaemonSetCondition) appsv1.DaemonSetCondition {
	if i := indexOfCondition(conditions, daemonset.RolledOut); i >= 0 {
		return conditions[i]
	}
	return appsv1.DaemonSetCondition{}
}

func indexOfCondition(conditions []appsv1.DaemonSetCondition, t appsv1.DaemonSetConditionType) int {
	return slices.IndexFunc(conditions, func(c appsv1.DaemonSetCondition) bool { return c.Type == t })
}

// mergeConditions replaces the conditions of the same types, and keeps all others.
func mergeConditions(status *appsv1.DaemonSetStatus, conditions []appsv1.DaemonSetCondition) {
	for _, c := range conditions {
		if i := indexOfCondition(status.Conditions, c.Type); i >= 0 {
			status.Conditions[i] = c
		} else {
			status.Conditions = append(status.Conditions, c)
		}
	}
}
