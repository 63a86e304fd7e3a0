package steer

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/condition"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// IsRequested reports whether the DaemonSet asks to be steered: it has the update strategy OnDelete and policy.Annotation.
// The result is false for nil. A program with its own policy needs no annotation, so readers use [FollowerOf].
func IsRequested(ds *appsv1.DaemonSet) bool {
	return ds != nil && metav1.HasAnnotation(ds.ObjectMeta, policy.Annotation) && ds.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType
}

// OptionsFor returns the options with which a program steers the DaemonSet, as far as the DaemonSet shows them.
func OptionsFor(ds *appsv1.DaemonSet, o daemonset.Options) Options {
	if o.Policy == nil {
		o.Policy = ProgramOptions().Policy
	}
	return Options{Plan: o, Record: !o.NoRecord && condition.Of(ds, Recorded).Reason != noRecord}
}

// Preview returns what happens next to any DaemonSet, for people to read. It plans with the options of [Assume]. If a program
// steers, the plan combines its changes with those of the DaemonSet controller. If the policy is unknown, no node starts to
// update in the plan, and the phase and the message come from the conditions.
func Preview(s daemonset.Snapshot, o daemonset.Options) (daemonset.Plan, error) {
	ds := s.Objects.DaemonSet
	hidden := hidesPolicy(ds, o)
	o, _ = Assume(ds, o)
	o.NoNodeReports = false
	plan, err := daemonset.Compute(s, o)
	if err != nil || plan.Reason != "" {
		return plan, err
	}
	switch follower := FollowerOf(ds); {
	case follower == BySteering:
		steering, err := previewSteering(s, OptionsFor(ds, o).PlanOptions(), hidden)
		if err != nil {
			return daemonset.Plan{}, err
		}
		return Combine(plan, steering), nil
	case hidden && plan.Rollout != nil:
		showReport(&plan, &s, o.KubectlFlags)
	case plan.Rollout == nil && ds.Spec.UpdateStrategy.Type != appsv1.OnDeleteDaemonSetStrategyType && showsProblem(ds, NotOnDelete):
		plan.Rollout = &daemonset.Rollout{}
		showProblem(plan.Rollout, ds, o.KubectlFlags)
	}
	return plan, nil
}

// previewSteering returns the plan of the program that steers, as far as it is known.
func previewSteering(s daemonset.Snapshot, o daemonset.Options, hidden bool) (daemonset.Plan, error) {
	ds := s.Objects.DaemonSet
	label, read := GateLabel(ds), o.Policy
	if slices.ContainsFunc(s.Objects.Nodes, func(n *corev1.Node) bool { return n != nil && n.Labels[label] != "" }) {
		o.Policy = func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
			p, err := read(ds)
			return rollout.All(p, policy.Gate(label)), err
		}
	}
	plan, err := daemonset.Compute(s, o)
	switch {
	case plan.Rollout == nil:
		return plan, err
	case showsProblem(ds, OtherProgram), !hidden && refusesPolicy(&plan, &s):
		showProblem(plan.Rollout, ds, o.KubectlFlags)
	case hidden:
		showReport(&plan, &s, o.KubectlFlags)
	default:
		return plan, nil
	}
	plan.Deletes, plan.Pulls, plan.Requests, plan.Updates = nil, nil, nil, nil
	return plan, nil
}

// Combine returns the changes of the DaemonSet controller and of steering in one plan, for previews and simulations. Both plans
// must be for the same snapshot, and the second one must be made with [Options.PlanOptions].
func Combine(controller, steering daemonset.Plan) daemonset.Plan {
	plan := controller
	plan.Revisions, plan.Warnings, plan.Rollout = steering.Revisions, steering.Warnings, steering.Rollout
	plan.Pulls, plan.Requests, plan.Updates = steering.Pulls, steering.Requests, steering.Updates
	plan.NextChange = kube.Earlier(plan.NextChange, steering.NextChange)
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
