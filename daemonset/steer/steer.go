// Package steer updates DaemonSets beside the DaemonSet controller of Kubernetes. To steer a DaemonSet means to choose which of its
// outdated pods are deleted next. The DaemonSet has the update strategy OnDelete, and the controller creates the replacements.
// With prePull, gate or inPlace, the plan of a decision also has Pulls, Requests and Updates.
//
// This package only decides. To steer a cluster, use package clusterapi/steering, which also knows the order of the writes.
//
// Rollout policies work as in package daemonset, with three exceptions:
//
//   - New and repaired nodes get the new template at once, even while the update waits. keepStable makes a policy invalid.
//   - maxSurge has no effect.
//   - A rollback needs keepSpec, and then only rejects the revision. Its pods stay until another template is deployed.
package steer

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

// Options configures Next.
type Options struct {
	Plan daemonset.Options // Plan.Policy returns the rollout policy; nil means that in policy.Annotation
	// Program is the name of the calling program, for example the namespace and name of its lease. Two programs with
	// different names do not update the same DaemonSet. If the name is empty, Next does not check this.
	Program string
	// Record makes plans write the record of the rollout, for which the caller must be allowed to update ControllerRevisions.
	// Without it, a rollout forgets removed nodes, passed stages and used approvals, and the condition Recorded says so.
	Record bool
}

// PlanOptions returns the options for the plans that [Decide] takes. Such a plan must not be applied as it is, because it also has
// the writes of the DaemonSet controller.
func (o Options) PlanOptions() daemonset.Options {
	o.Plan.Steer, o.Plan.NoRecord, o.Plan.NoNodeReports = true, !o.Record, false
	return o.Plan
}

// Decision is what to do next.
type Decision struct {
	Phase Phase // empty if Compute plans nothing, for example because the DaemonSet is being deleted
	// Plan contains the pods to delete, the record, the rollout status, the report on every node, and the time of the next
	// change. If the phase or its message has changed, it also contains an event. A clusterapi.Driver can apply it.
	Plan daemonset.Plan
	// Conditions are the changed conditions of the status. The caller merges them by type.
	Conditions []appsv1.DaemonSetCondition
}

// Next decides which outdated pods to delete next. The budget is spec.updateStrategy.rollingUpdate.maxUnavailable, which the
// API server keeps for OnDelete. Next keeps no state between calls. The error is that of [daemonset.Compute].
func Next(s daemonset.Snapshot, o Options) (Decision, error) {
	plan, err := daemonset.Compute(s, o.PlanOptions())
	if err != nil {
		return Decision{}, err
	}
	return Decide(s.Objects.DaemonSet, plan, s.Now, o), nil
}

// Decide is [Next] for callers with a daemonset.Planner or a clusterapi.Driver. The plan must be made for this DaemonSet at this
// time, with [Options.PlanOptions].
func Decide(ds *appsv1.DaemonSet, plan daemonset.Plan, now time.Time, o Options) Decision {
	d := Decision{Plan: daemonset.Plan{
		DaemonSetRef: plan.DaemonSetRef, Owner: plan.Owner, Revision: plan.Revision, EqualHashes: plan.EqualHashes,
		Nodes: plan.Nodes, Warnings: plan.Warnings, NextChange: plan.NextChange, Rollout: plan.Rollout,
	}}
	if plan.Reason != "" {
		return d
	}
	if problem := problemOf(ds, &plan, &o); problem != "" {
		d.stop(problem, ds, o.Program, now)
	} else {
		d.Plan.Deletes, d.Plan.Pulls, d.Plan.Requests, d.Plan.Updates = plan.Deletes, plan.Pulls, plan.Requests, plan.Updates
		if i := slices.IndexFunc(plan.Revisions, daemonset.RevisionChange.OnlyRecord); i >= 0 {
			d.Plan.Revisions = []daemonset.RevisionChange{plan.Revisions[i]}
		}
	}
	d.Phase = Phase(d.Plan.Rollout.Phase)
	d.report(ds, &plan, &o, now)
	for _, e := range plan.Events {
		if e.Reason == daemonset.EventUnknownTemplateFields && len(d.Plan.Events) > 0 { // only with a change, or each sync would repeat it
			d.Plan.Events = append(d.Plan.Events, e)
		}
	}
	return d
}

// WithRollingUpdate returns the DaemonSet with the update strategy that steering follows. It has no surge.
func WithRollingUpdate(ds *appsv1.DaemonSet) *appsv1.DaemonSet {
	steered := *ds
	steered.Spec.UpdateStrategy = rollout.WithoutSurge(ds.Spec.UpdateStrategy)
	return &steered
}
