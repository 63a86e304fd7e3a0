package steer

import (
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/daemonset/internal/condition"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// showProblem gives the account the phase and the message of the condition Stalled.
func showProblem(r *daemonset.Rollout, ds *appsv1.DaemonSet, kubectlFlags string) {
	stalled := condition.Of(ds, Stalled)
	r.Phase, r.Stalled, r.Message, r.Next = rollout.Phase(stalled.Reason), true, stalled.Message, daemonset.NextStep{}
	if Phase(r.Phase) == OtherProgram { // the message ends with a command
		r.Message = plain.Words(r.Message, kubectlFlags)
	}
}

// refusesPolicy reports whether the selected program finds the policy invalid. An operator can add a gate that the plan lacks.
func refusesPolicy(plan *daemonset.Plan, s *daemonset.Snapshot) bool {
	ds := s.Objects.DaemonSet
	return ds.Annotations[ProgramAnnotation] != "" && showsProblem(ds, InvalidPolicy) && !plan.Rollout.Stalled && !awaitsResponse(plan, s)
}

// showReport corrects a plan that was made without the policy, by the conditions of the program that has it.
func showReport(plan *daemonset.Plan, s *daemonset.Snapshot, kubectlFlags string) {
	ds, r := s.Objects.DaemonSet, plan.Rollout
	plan.Revisions = slices.DeleteFunc(plan.Revisions, daemonset.RevisionChange.OnlyRecord)
	r.Reason = ProgramDecides
	if r.IsRejected() || Phase(r.Phase) == UnreadableRecord { // the record shows this, whatever the policy
		return
	}
	report := condition.Of(ds, daemonset.RolledOut)
	r.Phase, r.Stalled, r.Message = rollout.Phase(report.Reason), condition.IsTrue(ds, Stalled), report.Message
	if report.Status == corev1.ConditionTrue {
		r.Phase = rollout.Complete
	}
	if isOutOfDate(plan, s) {
		r.Phase, r.Stalled, r.Message = rollout.Updating, false, fmt.Sprintf("The last change has no response yet from %s.", condition.Reporter(ds))
	}
	step := advice.StoredStep(r.Phase, r.Message)
	r.Next = daemonset.NextStep{Action: daemonset.Action(step.Action), Text: step.Text, Command: step.Command}
	r.SetNext(forThisRevision(plan, ds, kubectlFlags))
}

// forThisRevision returns the stored step with a command that names the revision. Older programs advise commands that do not.
func forThisRevision(plan *daemonset.Plan, ds *appsv1.DaemonSet, kubectlFlags string) daemonset.NextStep {
	next := plan.Rollout.Next
	if next.Action == "" || next.Action == daemonset.ActionUndo && plan.Rollout.Stable == "" {
		return daemonset.NextStep{}
	}
	if c, ok := map[daemonset.Action]struct{ verb, revision string }{
		daemonset.ActionUndo:    {"abort", plan.Revision.Hash},
		daemonset.ActionResume:  {"resume", plan.Revision.Hash},
		daemonset.ActionApprove: {"approve", plan.Rollout.Approval},
	}[next.Action]; ok {
		if command := advice.PluginCommand(c.verb, &ds.ObjectMeta, c.revision); !strings.HasPrefix(next.Command, strings.TrimSuffix(command, c.revision)) {
			next.Command = command
		}
	}
	next.Command = plain.Words(next.Command, kubectlFlags)
	return next
}

// isOutOfDate reports whether the DaemonSet or its revisions contradict the stored phase, which is that of the plan.
// Other versions write the messages, so it looks only for the names that the command in a message cannot do without.
func isOutOfDate(plan *daemonset.Plan, s *daemonset.Snapshot) bool {
	ds, r := s.Objects.DaemonSet, plan.Rollout
	switch phase := Phase(r.Phase); { //nolint:staticcheck // most phases need no case
	case phase == "", phase == Rejected, phase == "NoResponse": // the admission policy of examples/steer writes the last one
		return true
	case phase == Complete:
		return condition.Of(ds, daemonset.RolledOut).Reason != fmt.Sprint("Generation", ds.Generation)
	case phase == AwaitingApproval:
		return !strings.Contains(r.Message, r.Approval)
	case phase == AwaitingAnalysis:
		return !strings.Contains(r.Message, plan.Revision.Hash)
	case phase == Paused:
		return strings.Contains(r.Message, policy.PausedAnnotation) && ds.Annotations[policy.PausedAnnotation] == ""
	}
	// A failure of the last release must not count against the next one.
	return r.Stalled && Phase(r.Phase) != SpecNotObserved && awaitsResponse(plan, s)
}

// awaitsResponse reports whether a program that writes records has not responded to the current revision yet. With an invalid
// policy it writes no record, so only time can tell.
func awaitsResponse(plan *daemonset.Plan, s *daemonset.Snapshot) bool {
	ds := s.Objects.DaemonSet
	return condition.IsTrue(ds, Recorded) && !slices.ContainsFunc(s.Objects.Revisions, func(r *appsv1.ControllerRevision) bool {
		return r != nil && r.Name == plan.Revision.Name &&
			(r.Annotations[daemonset.RecordAnnotation] != "" || showsProblem(ds, InvalidPolicy) && s.Now.Sub(r.CreationTimestamp.Time) > observeLimit)
	})
}
