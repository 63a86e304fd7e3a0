package inspect

// This file decides what a text can leave out, so that it says each fact once.

import (
	"fmt"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
)

// Shown is an [advice.Shown].
type Shown = advice.Shown

// BriefMessage returns the message of the rollout without its next step, and without what the rest of the text says; see [advice.Brief].
func BriefMessage(r *daemonset.Rollout, shown Shown) string {
	return advice.Brief(&r.Account, strings.TrimSpace(strings.TrimSuffix(r.Message, r.Next.String())), shown)
}

// Brief returns the results of [Stage] and [BriefMessage] as one text.
func Brief(r *daemonset.Rollout, shown Shown) string {
	stage, message := Stage(r, shown.Cause), BriefMessage(r, shown)
	if stage == "" {
		return message
	}
	return stage + plain.After(": ", message)
}

// Stage returns the phase of a rollout and its progress in the stage. It leaves out a phase that the cause names, and a single canary.
func Stage(r *daemonset.Rollout, cause string) string {
	phase, stage := string(r.Phase), ""
	if strings.HasPrefix(cause, phase) {
		phase = ""
	}
	if r.Stage > 0 && r.Incomplete > 0 && max(r.Stages, r.Members) > 1 {
		stage = fmt.Sprintf("in stage %d of %d", r.Stage, r.Stages)
		if r.Members > 0 {
			stage += fmt.Sprintf(", %d of %s complete", r.Baked, plain.Count(r.Members, "member"))
		}
	}
	return plain.Words(phase, stage)
}

// AlwaysHasProblem reports whether each node that waits for this reason has a problem in package status, which says more.
func AlwaysHasProblem(reason daemonset.Reason) bool {
	return slices.Contains([]daemonset.Reason{
		daemonset.PodNotReady, daemonset.TerminatingPod, daemonset.Suspended, daemonset.Pulling, daemonset.PullFailed, daemonset.GateClosed,
	}, reason)
}

// RolloutExplains reports whether the message of the rollout says why nodes wait for this reason. The rollout can be nil.
func RolloutExplains(r *daemonset.Rollout, reason daemonset.Reason) bool {
	switch {
	case r == nil:
		return false
	case string(reason) == string(r.Phase):
		return true
	case reason != daemonset.CanaryIncomplete && reason != daemonset.LowerRanksFirst:
		return false
	}
	return IsBaking(r) || r.Phase == rollout.AwaitingApproval || r.Phase == rollout.AwaitingAnalysis
}

// WhyLeftOut is [advice.Situation.ExplainLeftOut].
func WhyLeftOut(r *daemonset.Rollout, reason rollout.Reason) string {
	s := advice.Reported(&r.Account, r.Message)
	if !r.WayBack && r.Stable != "" { // a release is on trial, even if the message lists no nodes, as after a rejection
		s.IsUpdate = true
	}
	return s.ExplainLeftOut(reason)
}

// MainWait returns the first wait that is no consequence of other waits, or else the first one. The list must not be empty.
func MainWait[W any](waits []W, reasonOf func(W) daemonset.Reason) W {
	consequences := []daemonset.Reason{
		"", daemonset.BudgetExhausted, daemonset.AvailabilityShort, daemonset.OtherPodsFirst, daemonset.CanaryIncomplete, daemonset.LowerRanksFirst,
		daemonset.GroupLimitReached, daemonset.TooManyUnavailable, daemonset.PartitionReached,
	}
	return waits[max(0, slices.IndexFunc(waits, func(w W) bool { return !slices.Contains(consequences, reasonOf(w)) }))]
}

// Notes returns the notes of a status report. One from an earlier release has only its message.
func Notes(notes []string, message string) []string {
	if notes == nil && message != "" {
		return []string{message}
	}
	return notes
}
