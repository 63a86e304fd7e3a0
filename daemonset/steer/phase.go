package steer

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Phase says how far an update is. If the rollout policy stops the update, the phase is the reason, such as Paused.
type Phase string

// The phases of an update.
const (
	Complete         Phase = "Complete"                      // all nodes have an available updated pod, except those that are left out
	Updating         Phase = "Updating"                      // outdated pods are left, or updated pods are not available yet
	CanaryIncomplete Phase = Phase(rollout.CanaryIncomplete) // the canaries update, and the other nodes wait
	AwaitingApproval Phase = "AwaitingApproval"              // the canary is available; see policy.ApprovedAnnotation
	PartitionReached Phase = Phase(rollout.PartitionReached) // the rollout policy keeps the other outdated pods
	Paused           Phase = Phase(policy.Paused)            // the rollout policy pauses the update
	OutsideWindow    Phase = Phase(policy.OutsideWindow)     // the time window of the rollout policy is closed
	TooManyFailed    Phase = Phase(policy.TooManyFailed)     // the rollout policy stops the update, because updated pods fail
	NoCanaryNodes    Phase = Phase(policy.NoCanaryNodes)     // no eligible node has the labels of the canary
)

// The problems that stop every update.
const (
	InvalidPolicy   Phase = Phase(daemonset.InvalidPolicy) // the rollout policy cannot be read
	NotOnDelete     Phase = "NotOnDelete"                  // the DaemonSet controller updates the pods itself
	SpecNotObserved Phase = "SpecNotObserved"              // the DaemonSet controller has not observed the latest spec
	OtherProgram    Phase = "OtherProgram"                 // another program steers the DaemonSet, too; see ProgramAnnotation
)

// isProblem reports whether the user must correct something.
func (p Phase) isProblem() bool {
	return slices.Contains([]Phase{InvalidPolicy, NotOnDelete, SpecNotObserved, OtherProgram, TooManyFailed, NoCanaryNodes}, p)
}

// problemOf returns the phase if no pod may be deleted, or an empty one.
func problemOf(ds *appsv1.DaemonSet, plan daemonset.Plan, program string) Phase {
	switch {
	case program != "" && hasOtherProgram(ds, program):
		return OtherProgram
	case ds.Spec.UpdateStrategy.Type != appsv1.OnDeleteDaemonSetStrategyType:
		return NotOnDelete
	case ds.Status.ObservedGeneration < ds.Generation:
		return SpecNotObserved
	case policyError(plan) != "":
		return InvalidPolicy
	case plan.Revision.Hash == "": // only the DaemonSet controller can create the revision of a template with unknown fields
		return SpecNotObserved
	}
	return ""
}

// phaseOf returns the phase of an update with this plan. After the end of an update, a pod that restarts or a new node does not
// change the phase.
func phaseOf(ds *appsv1.DaemonSet, plan daemonset.Plan) Phase {
	wasComplete := isLastComplete(ds, append([]string{plan.Revision.Hash}, plan.EqualHashes...)) && conditionOf(ds, Reconciling).Reason == string(Complete)
	phase := Complete
	for i := range plan.Nodes {
		n := &plan.Nodes[i]
		outdated, available := podState(n)
		isComplete := !outdated && (available || wasComplete)
		if isComplete || n.Exempt || !n.Placement.Decision.ShouldRun() {
			continue
		}
		switch reason := Phase(n.Reason); {
		case slices.Contains([]Phase{CanaryIncomplete, Paused, OutsideWindow, TooManyFailed, NoCanaryNodes}, reason):
			return reason
		case reason != PartitionReached:
			phase = Updating
		case phase == Complete:
			phase = PartitionReached
		}
	}
	return phase
}

// hasOtherProgram reports whether another program steers the DaemonSet. If two programs have met, both stop until the user
// selects one of them.
func hasOtherProgram(ds *appsv1.DaemonSet, program string) bool {
	if selected := ds.Annotations[ProgramAnnotation]; selected != "" {
		return selected != program
	}
	return IsSteered(ds) && conditionOf(ds, Steered).Message != program || conditionOf(ds, Stalled).Reason == string(OtherProgram)
}

// policyError returns why the rollout policy is invalid, or an empty text.
func policyError(plan daemonset.Plan) string {
	for _, w := range plan.Warnings {
		if w.Reason == daemonset.InvalidPolicy {
			return w.Detail
		}
	}
	return ""
}

// podState reports whether the node has an outdated pod, and whether it has an available pod. Terminating pods do not count.
func podState(n *daemonset.NodeReport) (outdated, available bool) {
	for _, p := range n.Pods {
		if p.State != daemonset.Terminating {
			outdated, available = outdated || !p.Updated, available || p.Health == rollout.Available
		}
	}
	return outdated, available
}
