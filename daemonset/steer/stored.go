package steer

import (
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/condition"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// showProblem gives the account the phase and the message of the condition Stalled.
func showProblem(r *daemonset.Rollout, ds *appsv1.DaemonSet) {
	stalled := condition.Of(ds, Stalled)
	r.Phase, r.Stalled, r.Message = rollout.Phase(stalled.Reason), true, stalled.Message
}

// showReport corrects a plan that was made without the policy, by the conditions of the program that has it.
func showReport(plan *daemonset.Plan, o *daemonset.Objects) {
	ds, r := o.DaemonSet, plan.Rollout
	plan.Revisions = slices.DeleteFunc(plan.Revisions, daemonset.RevisionChange.OnlyRecord)
	r.Reason = ProgramDecides
	if r.IsRejected() { // the record shows this, whatever the policy
		return
	}
	report := condition.Of(ds, daemonset.RolledOut)
	r.Phase, r.Stalled, r.Message = rollout.Phase(report.Reason), condition.IsTrue(ds, Stalled), report.Message
	if report.Status == corev1.ConditionTrue {
		r.Phase = rollout.Complete
	}
	if isOutOfDate(plan, o) {
		r.Phase, r.Stalled, r.Message = rollout.Updating, false, fmt.Sprintf("The last change has no response yet from %s.", condition.Reporter(ds))
	}
}

// isOutOfDate reports whether the DaemonSet or its revisions contradict the stored phase, which is that of the plan.
// Other versions write the messages, so it looks only for the names that the command in a message cannot do without.
func isOutOfDate(plan *daemonset.Plan, o *daemonset.Objects) bool {
	ds, r := o.DaemonSet, plan.Rollout
	switch Phase(r.Phase) {
	case "", Rejected:
		return true
	case Complete:
		return condition.Of(ds, daemonset.RolledOut).Reason != fmt.Sprint("Generation", ds.Generation)
	case AwaitingApproval:
		return !strings.Contains(r.Message, r.Approval)
	case AwaitingAnalysis:
		return !strings.Contains(r.Message, plan.Revision.Hash)
	case Paused:
		return strings.Contains(r.Message, policy.PausedAnnotation) && ds.Annotations[policy.PausedAnnotation] == ""
	case SpecNotObserved:
		return false
	default: // a failure of the last release must not count against the next one
		return r.Stalled && condition.IsTrue(ds, Recorded) && !slices.ContainsFunc(o.Revisions, func(c *appsv1.ControllerRevision) bool {
			return c != nil && c.Name == plan.Revision.Name && c.Annotations[daemonset.RecordAnnotation] != ""
		})
	}
}
