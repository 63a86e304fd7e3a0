// Package steer updates DaemonSets beside the DaemonSet controller of Kubernetes. To steer a DaemonSet means to choose which of its
// outdated pods are deleted next. The DaemonSet has the update strategy OnDelete, and the controller creates the replacements.
//
// Rollout policies work as in package daemonset, with three exceptions:
//
//   - New and repaired nodes get the new template at once, even while the update waits.
//   - maxSurge has no effect.
//   - Next requests no rollback, because a program that steers should not need the permission to change a template.
package steer

import (
	"errors"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Options configures Next.
type Options struct {
	Plan daemonset.Options // Plan.Policy returns the rollout policy
	// Program is the name of the calling program, for example the namespace and name of its lease. Two programs with
	// different names do not update the same DaemonSet. If the name is empty, Next does not check this.
	Program string
}

// Decision is what to do next.
type Decision struct {
	Phase Phase // empty if Compute plans nothing, for example because the DaemonSet is being deleted
	// Plan contains the pods to delete, the report on every node, and the time of the next change. If the phase or its
	// message has changed, it also contains an event. A clusterapi.Driver can apply it.
	Plan daemonset.Plan
	// Conditions are the changed conditions of the status. The caller merges them by type.
	Conditions []appsv1.DaemonSetCondition
}

// Next decides which outdated pods to delete next. The budget is spec.updateStrategy.rollingUpdate.maxUnavailable, which the
// API server keeps for OnDelete. Next remembers nothing, because it reads the last phase from the status.
//
// Next computes the plan of a rolling update, and keeps only the deletes of outdated pods. It can call [daemonset.Compute] up
// to four times. The error is that of Compute.
func Next(s daemonset.Snapshot, o Options) (Decision, error) {
	ds := s.Objects.DaemonSet
	plan, err := rollingUpdate(s, o.Plan)
	if err != nil {
		return Decision{}, err
	}
	d := Decision{Plan: daemonset.Plan{
		DaemonSetRef: plan.DaemonSetRef, Owner: plan.Owner, Revision: plan.Revision, EqualHashes: plan.EqualHashes,
		Nodes: plan.Nodes, Warnings: plan.Warnings, NextChange: plan.NextChange,
	}}
	if plan.Reason != "" {
		return d, nil
	}
	if d.Phase = problemOf(ds, plan, o.Program); d.Phase == "" {
		d.Phase, d.Plan.Deletes = phaseOf(ds, plan), plan.Deletes
		if awaitsApproval(s, o.Plan, plan) {
			d.Phase = AwaitingApproval
		}
	}
	d.report(s.Objects, o.Program, s.Now)
	return d, nil
}

// rollingUpdate returns the plan of a rolling update without surge. It deletes only outdated pods, because the DaemonSet
// controller deletes all others. Only maxUnavailable limits the number of deletes.
func rollingUpdate(s daemonset.Snapshot, o daemonset.Options) (daemonset.Plan, error) {
	ds := s.Objects.DaemonSet
	if ds != nil {
		s.Objects.DaemonSet = WithRollingUpdate(ds)
		s.Objects.Pods = withoutFinishedPods(s.Objects.Pods)
		o.Policy = steeringPolicy(o)
	}
	o.Burst, o.Steer = math.MaxInt32, true
	plan, err := daemonset.Compute(s, o)
	if err == nil && len(plan.Creates) > 0 {
		s.Objects.Pods = withMissingPods(s, plan)
		plan, err = daemonset.Compute(s, o)
	}
	var invalid *daemonset.InvalidError
	if errors.As(err, &invalid) && strings.HasPrefix(invalid.Field, "daemonSet.spec.updateStrategy") {
		// The API server does not check maxUnavailable for OnDelete, so the user must see the error.
		ref := daemonset.Ref{Namespace: ds.Namespace, Name: ds.Name, UID: ds.UID}
		warning := daemonset.Warning{Kind: daemonset.DaemonSetKind, Ref: ref, Reason: daemonset.InvalidPolicy, Detail: err.Error()}
		return daemonset.Plan{DaemonSetRef: ref, Warnings: []daemonset.Warning{warning}}, nil
	}
	plan.Deletes = slices.DeleteFunc(plan.Deletes, func(d daemonset.PodDelete) bool {
		return d.Reason != daemonset.Outdated && d.Reason != daemonset.OutdatedUnavailable
	})
	return plan, err
}

// WithRollingUpdate returns the DaemonSet for which Next computes a plan. It is updated without surge.
func WithRollingUpdate(ds *appsv1.DaemonSet) *appsv1.DaemonSet {
	steered := *ds
	steered.Spec.UpdateStrategy = appsv1.DaemonSetUpdateStrategy{Type: appsv1.RollingUpdateDaemonSetStrategyType}
	if rolling := ds.Spec.UpdateStrategy.RollingUpdate; rolling != nil {
		steered.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateDaemonSet{MaxUnavailable: rolling.MaxUnavailable}
	}
	return &steered
}

// withoutFinishedPods returns the pods as if failed and succeeded ones were still starting. The DaemonSet controller replaces
// them, but its backoff can take 15 minutes, and the update of other nodes must not wait for it.
func withoutFinishedPods(pods []*corev1.Pod) []*corev1.Pod {
	pods = slices.Clone(pods)
	for i, pod := range pods {
		if pod != nil && (pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded) && pod.DeletionTimestamp == nil {
			starting := *pod
			starting.Status.Phase = corev1.PodPending
			pods[i] = &starting
		}
	}
	return pods
}

// withMissingPods returns the pods together with those that the controller will create next. Without them, the update would
// wait for the controller each time that a pod is missing.
func withMissingPods(s daemonset.Snapshot, p daemonset.Plan) []*corev1.Pod {
	pods := slices.Clone(s.Objects.Pods)
	for _, create := range p.Creates {
		pod := p.Pod(create)
		pod.Name = "missing pod on " + create.Node
		pod.CreationTimestamp = metav1.NewTime(s.Now)
		pods = append(pods, pod)
	}
	return pods
}

// steeringPolicy changes the rollout policy in two ways. It leaves out ineligible nodes: an outdated pod can stay there after a
// new taint, and would get no replacement. A rollback to the last complete revision waits neither for approval nor for bakeTime.
func steeringPolicy(o daemonset.Options) func(*appsv1.DaemonSet) (rollout.Policy, error) {
	return func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
		var p rollout.Policy
		var err error
		if o.Policy != nil {
			p, err = o.Policy(ds)
		}
		p = rollout.All(p) // sets both functions
		matcher := placement.NewMatcher(&ds.Spec.Template.Spec, o.Placement)
		isProven := func(pod rollout.Pod) bool {
			return pod.Updated && isLastComplete(ds, pod.Attempt.Hashes)
		}
		return rollout.Policy{Update: p.Update, Node: func(node *corev1.Node, pods []rollout.Pod, now time.Time) rollout.Terms {
			if !matcher.Decide(node).ShouldRun() {
				return rollout.Terms{Wait: rollout.Reason(daemonset.Misscheduled), Exempt: true}
			}
			terms := p.Node(node, pods, now)
			terms.Pending = terms.Pending && !slices.ContainsFunc(pods, isProven)
			return terms
		}}, err
	}
}

// awaitsApproval reports whether the update would continue on another node if the user approved the revision.
func awaitsApproval(s daemonset.Snapshot, o daemonset.Options, plan daemonset.Plan) bool {
	waits := func(n daemonset.NodeReport) bool {
		return n.Reason == daemonset.CanaryIncomplete || n.Reason == daemonset.LowerRanksFirst
	}
	if !slices.ContainsFunc(plan.Nodes, waits) {
		return false
	}
	ds := *s.Objects.DaemonSet
	ds.Annotations = maps.Clone(ds.Annotations)
	metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.ApprovedAnnotation, plan.Revision.Hash)
	s.Objects.DaemonSet = &ds
	approved, err := rollingUpdate(s, o)
	return err == nil && slices.ContainsFunc(approved.Nodes, func(n daemonset.NodeReport) bool {
		before, _ := plan.Node(n.Name)
		return waits(before) && !waits(n)
	})
}
