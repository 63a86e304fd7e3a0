package steer

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/condition"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// IsRequested reports whether the DaemonSet asks to be steered: it has the update strategy OnDelete and policy.Annotation.
// The result is false for nil.
func IsRequested(ds *appsv1.DaemonSet) bool {
	if ds == nil {
		return false
	}
	_, hasPolicy := ds.Annotations[policy.Annotation]
	return hasPolicy && ds.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType
}

// OptionsFor returns the options with which a program steers the DaemonSet, as far as the DaemonSet shows them.
func OptionsFor(ds *appsv1.DaemonSet, o daemonset.Options) Options {
	if o.Policy == nil {
		o.Policy = policy.FromAnnotation(policy.Annotation)
	}
	return Options{Plan: o, Record: !o.NoRecord && condition.Of(ds, Recorded).Reason != noRecord}
}

// Preview returns what happens next to any DaemonSet, for people to read. If [IsRequested] is true, the plan combines the changes
// of the DaemonSet controller and of a program that steers. Otherwise Preview is [daemonset.Compute].
func Preview(s daemonset.Snapshot, o daemonset.Options) (daemonset.Plan, error) {
	o.NoNodeReports = false
	plan, err := daemonset.Compute(s, o)
	if err != nil || plan.Reason != "" || !IsRequested(s.Objects.DaemonSet) {
		return plan, err
	}
	steering, err := daemonset.Compute(s, OptionsFor(s.Objects.DaemonSet, o).PlanOptions())
	if err != nil {
		return daemonset.Plan{}, err
	}
	if stalled := condition.Of(s.Objects.DaemonSet, Stalled); stalled.Reason == string(OtherProgram) && steering.Rollout != nil {
		r := steering.Rollout
		r.Phase, r.Stalled, r.Message, steering.Deletes = rollout.Phase(OtherProgram), true, stalled.Message, nil
		steering.Pulls, steering.Requests, steering.Updates = nil, nil, nil
	}
	return Combine(plan, steering), nil
}

// Combine returns the changes of the DaemonSet controller and of steering in one plan, for previews and simulations. Both plans
// must be for the same snapshot, and the second one must be made with [Options.PlanOptions].
func Combine(controller, steering daemonset.Plan) daemonset.Plan {
	plan := controller
	plan.Revisions, plan.Warnings, plan.Rollout = steering.Revisions, steering.Warnings, steering.Rollout
	plan.Pulls, plan.Requests, plan.Updates = steering.Pulls, steering.Requests, steering.Updates
	if next := steering.NextChange; !next.IsZero() && (plan.NextChange.IsZero() || next.Before(plan.NextChange)) {
		plan.NextChange = next
	}
	plan.Deletes, plan.Nodes = slices.Clone(plan.Deletes), slices.Clone(plan.Nodes)
	// Only the program that steers knows whether a pull has ended.
	plan.Deletes = slices.DeleteFunc(plan.Deletes, func(d daemonset.PodDelete) bool { return d.Reason == daemonset.PullEnded })
	for _, d := range steering.Deletes {
		if !slices.ContainsFunc(plan.Deletes, func(other daemonset.PodDelete) bool { return other.Pod == d.Pod }) {
			plan.Deletes = append(plan.Deletes, d)
		}
	}
	for i := range plan.Nodes {
		if report, ok := steering.Node(plan.Nodes[i].Name); ok { // the plan of a Planner has no reports
			combineReports(&plan.Nodes[i], &report)
		}
	}
	return plan
}

// combineReports adds what steering knows about a node to the report of the DaemonSet controller.
func combineReports(n, steering *daemonset.NodeReport) {
	n.Exempt, n.Method, n.Analysis = steering.Exempt, steering.Method, steering.Analysis
	// Only the program that steers recognizes the outdated pods of an earlier DaemonSet.
	orphans := !slices.EqualFunc(n.Pods, steering.Pods, func(a, b daemonset.PodReport) bool { return a.Updated == b.Updated })
	if orphans {
		n.Pods = steering.Pods
	}
	if n.Reason == daemonset.UpdateOnDelete || n.Reason == "" && (orphans || steering.Reason == daemonset.GateHeld) {
		n.Reason, n.Until = steering.Reason, steering.Until
	}
}
