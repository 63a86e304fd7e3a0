package steer

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/condition"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Follower is the program that follows the rollout policy of a DaemonSet, its pauses and its approvals.
type Follower string

// The results of [FollowerOf].
const (
	BySteering   Follower = "Steering"   // a program steers the DaemonSet, or [IsRequested] is true
	ByController Follower = "Controller" // the DaemonSet controller is built on this library, and reads policies
	ByNobody     Follower = "Nobody"     // kube-controller-manager updates the pods, or with OnDelete no program does
	ByUnknown    Follower = "Unknown"    // the DaemonSet does not show which controller it has
)

// The field managers of the two DaemonSet controllers that are known by name.
const (
	stockManager = "kube-controller-manager"
	ownManager   = "daemonplan-controller" // see examples/controller/command/connect.go
)

// ProgramDecides is the reason of outdated nodes if [HasOwnPolicy] is true, and the caller does not pass that policy.
const ProgramDecides rollout.Reason = "ProgramDecides"

// FollowerOf says who follows a rollout policy for the DaemonSet, whether it has one or not. Keep the managed fields of the
// DaemonSet, because they show who writes its status. The result is ByUnknown for nil.
//
// Ask this before you predict an update, because kube-controller-manager ignores a policy and updates all nodes. The first rule that
// applies decides:
//
//   - With OnDelete, the result is BySteering if the DaemonSet has [policy.Annotation] or the condition Steered, and otherwise ByNobody.
//   - If kube-controller-manager wrote the status last, the result is ByNobody.
//   - If examples/controller wrote it last, or the conditions show a rollout without steering, the result is ByController.
//   - If the phase is NotOnDelete, the result is ByNobody. Otherwise it is ByUnknown.
//
// kubectl get prints the managed fields only with --show-managed-fields. [Assume] turns the result into the options of a plan.
func FollowerOf(ds *appsv1.DaemonSet) Follower {
	if ds == nil {
		return ByUnknown
	}
	if ds.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType {
		if IsRequested(ds) || IsSteered(ds) {
			return BySteering
		}
		return ByNobody
	}
	switch manager := statusManager(ds); { // it takes precedence, because the conditions can be left from another controller
	case manager == stockManager:
		return ByNobody
	case manager == ownManager, reportsRollout(ds) && !IsSteered(ds):
		return ByController
	case showsProblem(ds, NotOnDelete):
		return ByNobody
	}
	return ByUnknown
}

// statusManager returns the last writer of the status. While a program steers, a writer with an unknown name can be that program.
func statusManager(ds *appsv1.DaemonSet) string {
	var last metav1.ManagedFieldsEntry
	for _, entry := range ds.ManagedFields {
		isController := entry.Manager == stockManager || entry.Manager == ownManager || !IsSteered(ds)
		if entry.Subresource == "status" && isController && (last.Time == nil || entry.Time != nil && !entry.Time.Before(last.Time)) {
			last = entry
		}
	}
	return last.Manager
}

func reportsRollout(ds *appsv1.DaemonSet) bool {
	return condition.IsTrue(ds, Reconciling) || condition.IsTrue(ds, Stalled) || condition.IsTrue(ds, daemonset.RolledOut)
}

// HasOwnPolicy reports whether the follower has a rollout policy that is not in [policy.Annotation]. An operator can have
// it in its code or in a custom resource. Only the conditions and the record then show how far an update is.
func HasOwnPolicy(ds *appsv1.DaemonSet) bool {
	follower := FollowerOf(ds)
	if follower != ByController {
		return follower == BySteering && !IsRequested(ds)
	}
	// A pause alone causes conditions too, and examples/controller has no policy of its own.
	annotated := metav1.HasAnnotation(ds.ObjectMeta, policy.Annotation) || metav1.HasAnnotation(ds.ObjectMeta, policy.PausedAnnotation)
	return reportsRollout(ds) && !annotated && statusManager(ds) != ownManager
}

func showsProblem(ds *appsv1.DaemonSet, problem Phase) bool {
	return condition.Of(ds, Stalled).Reason == string(problem)
}

// ProgramOptions returns the options with which all programs of this project plan: the policy is that in [policy.Annotation], and
// tolerations can compare numbers. An API server accepts such tolerations only if the cluster has enabled them.
func ProgramOptions() daemonset.Options {
	return daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation), Placement: placement.Options{ComparisonTolerations: true}}
}

// Assume returns the options that predict what happens to a DaemonSet, according to [FollowerOf]. If the prediction ignores a
// policy or rests on a guess, the note says so, for people.
//
//   - If no program follows a policy in the annotations, the options have none.
//   - If the follower is unknown, the policy applies.
//   - If the follower has its own policy, and the options do not contain it, outdated nodes wait with [ProgramDecides].
//
// A policy that does not come from annotations always applies, because the caller asks what it would do.
func Assume(ds *appsv1.DaemonSet, o daemonset.Options) (_ daemonset.Options, note string) {
	switch follower := FollowerOf(ds); {
	case hidesPolicy(ds, o):
		o.Policy = policy.ForAll(rollout.Policy{Update: func(rollout.Progress, time.Time) rollout.Pace {
			return rollout.Pace{Partition: rollout.AllNodes, Reason: ProgramDecides}
		}})
		note = fmt.Sprintf("%s has its own rollout policy, so the next nodes to update are unknown", condition.Reporter(ds))
	case ds == nil, follower == ByController, follower == BySteering: // there is no doubt
	case o.Steer, !isFromAnnotations(ds, o): // the caller decides
	case ds.Spec.UpdateStrategy.Type == appsv1.OnDeleteDaemonSetStrategyType: // no pod updates, with or without a pause
	case follower == ByNobody:
		o.Policy = nil
		note = "no program follows the rollout policy or a pause, because steering needs the update strategy OnDelete"
	default:
		note = "the DaemonSet controller is taken to follow the rollout policy, although kube-controller-manager would ignore it"
	}
	return o, note
}

// hidesPolicy reports whether the follower has a policy that neither the DaemonSet nor the options contain.
func hidesPolicy(ds *appsv1.DaemonSet, o daemonset.Options) bool {
	if !HasOwnPolicy(ds) || o.Policy == nil && !IsSteered(ds) { // without a policy, the caller asks for the plan of Kubernetes
		return false
	}
	unpaused := ds.DeepCopy()
	delete(unpaused.Annotations, policy.PausedAnnotation)
	return !hasPolicy(unpaused, o)
}

func isFromAnnotations(ds *appsv1.DaemonSet, o daemonset.Options) bool {
	bare := *ds
	bare.Annotations = nil
	return hasPolicy(ds, o) && !hasPolicy(&bare, o)
}

// hasPolicy is also true for an invalid policy.
func hasPolicy(ds *appsv1.DaemonSet, o daemonset.Options) bool {
	if o.Policy == nil {
		return false
	}
	p, err := o.Policy(ds)
	return err != nil || !p.IsZero()
}
