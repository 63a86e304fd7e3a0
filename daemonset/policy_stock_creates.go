package daemonset

import (
	"cmp"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/pulls"
	"github.com/daemonplan/daemonplan/rollout"
)

// With steering, one refused create can keep other nodes without their pod for hours. kube-controller-manager v1.37.2 creates pods in
// the order of a Go map, skips the rest after a failure, and then backs off for up to 17 minutes. A release therefore keeps the
// working pods meanwhile, and replaces only broken ones; see rollout/attempt_refused.go.

// refusedNodes returns the sorted nodes on which kube-controller-manager keeps failing to create a pod, whatever the release.
func (a *attempt) refusedNodes() []string {
	if !a.options.Steer || len(a.lists.lacksPod) == 0 {
		return nil
	}
	return slices.DeleteFunc(listedNodes(a.state.Record.Awaited), func(name string) bool { return !a.isRefused(a.index[name]) })
}

// isRefused reports whether a node of Record.Awaited has lacked its pod for long, and the release does not get the blame.
func (a *attempt) isRefused(n *node) bool {
	switch r := &a.state.Record; {
	case n == nil || !n.outcome.lacksPod:
		return false
	case awaitedBefore(r, n.name):
		return !a.now.Before(a.createDue(r.Started))
	default: // the refusal began during the update, and the node is sick or tolerated
		return n.outcome.update.Terms().Exempt && !a.now.Before(r.Awaited[n.name].Add(a.deadline()))
	}
}

// createDue returns when an ordinary create has succeeded, if it became necessary at this time.
func (a *attempt) createDue(since time.Time) time.Time {
	return since.Add(min(pulls.Grace, a.deadline()))
}

// waitsForOtherController is true at the start of a release, until it is known whether a missing pod is refused or only on its way.
func (a *attempt) waitsForOtherController() bool {
	r := &a.state.Record
	if !a.options.Steer || !a.now.Before(a.createDue(r.Started)) {
		return false
	}
	return slices.ContainsFunc(a.lists.lacksPod, func(n *node) bool { return awaitedBefore(r, n.name) }) && a.risksWorkingPods()
}

// risksWorkingPods reports whether the update can delete a pod that is worth keeping.
func (a *attempt) risksWorkingPods() bool {
	switch {
	case !a.onTrial(): // the pods of a bad release must go
		return false
	case a.state.Rules.Method.InPlace: // a patch needs no create
		return slices.ContainsFunc(a.nodes, a.needsNewPod)
	}
	return a.outdated > 0
}

// needsNewPod reports whether an eligible node has an outdated pod that no patch can update.
func (a *attempt) needsNewPod(n *node) bool {
	pod := &n.outcome.update.Pod
	return n.decision.ShouldRun() && pod.Object != nil && a.whyReplace(n, pod) != ""
}

// paceBesideRefusals returns a Policy.Update that also keeps the working pods while a create is refused. update can be nil.
func (a *attempt) paceBesideRefusals(update func(rollout.Progress, time.Time) rollout.Pace) func(rollout.Progress, time.Time) rollout.Pace {
	return func(progress rollout.Progress, now time.Time) (pace rollout.Pace) {
		if update != nil {
			pace = update(progress, now)
		}
		if len(a.refusedNodes()) > 0 && a.risksWorkingPods() {
			pace.OnlyRepairs = cmp.Or(pace.OnlyRepairs, rollout.Reason(OtherPodsFirst))
		}
		return pace
	}
}

// awaitOnlyRefused keeps the refused nodes in Record.Awaited, and drops the nodes whose create can be waiting behind them.
// Their deadline begins when the refusal ends, so that the delay does not reject a good fix.
func (a *attempt) awaitOnlyRefused(r *rollout.Record) {
	last, refused := &a.state.Record, a.refusedNodes()
	if len(refused) == 0 || !a.onTrial() { // a missing pod does not fail an undo
		return
	}
	awaited := map[string]time.Time{}
	for _, name := range listedNodes(last.Awaited) {
		if slices.Contains(refused, name) || awaitedBefore(r, name) {
			awaited[name] = last.Awaited[name]
		}
	}
	r.Awaited, r.LastAwaited = awaited, last.LastAwaited
}

// stallForCreates stalls an update that refused creates delay, and returns their nodes.
func (a *attempt) stallForCreates(r *Rollout) []string {
	refused := a.refusedNodes()
	if len(refused) == 0 {
		return nil
	}
	keepsPods := r.Outdated > 0 && a.risksWorkingPods()
	othersLackPod := len(a.lists.lacksPod) > len(refused)
	switch {
	case !keepsPods && !othersLackPod:
		return nil
	case r.Phase == rollout.ProgressDeadlineExceeded, r.Phase == rollout.Phase(rollout.StillBroken): // the update is stalled already
		return refused
	case !a.onTrial(): // an undo stalls only once another create is late
		return nil
	case r.Phase != rollout.Updating && r.Phase != rollout.Phase(rollout.CanaryIncomplete): // such as a pause or a failure
		return nil
	}
	if due := a.createDue(a.firstReturn(refused)); a.now.Before(due) {
		r.Recheck = kube.Earlier(r.Recheck, planTime(due))
		return nil
	}
	r.Phase = rollout.ProgressDeadlineExceeded
	return refused
}

// firstReturn returns since when one of the nodes has had its readiness. A node that returns from an outage needs a moment for its pod.
func (a *attempt) firstReturn(nodes []string) (first time.Time) {
	for _, name := range nodes {
		if ready := kube.ReadyCondition(a.index[name].obj); ready != nil {
			first = kube.Earlier(first, ready.LastTransitionTime.Time)
		}
	}
	return first
}
