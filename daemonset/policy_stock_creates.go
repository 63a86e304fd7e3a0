package daemonset

import (
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/pulls"
	"github.com/daemonplan/daemonplan/rollout"
)

// With steering, one failing create can keep other nodes without their pod. kube-controller-manager v1.37.2 creates pods in the order
// of a Go map with all nodes, skips the rest after a failure, and then backs off for up to 16 minutes. Each try only begins at another
// place of that map, so the node behind a refused one needs about as many tries as the cluster has nodes.

const (
	// promptInterval is the time between two writes of promptController.
	promptInterval = time.Second
	// maxPromptedNodes is the largest cluster in which these tries give the unluckiest node its pod in about a minute.
	// Excluded nodes do not count: they lengthen the map, but also the distance between the other nodes.
	maxPromptedNodes = 50
)

// promptController changes the record again and again while steering waits for a pod, and the create of another node keeps failing.
// Each change of a revision makes kube-controller-manager try again at once.
func (a *attempt) promptController(plan *Plan, r *rollout.Record) {
	if !a.options.Steer || len(r.Awaited) == 0 {
		return
	}
	keepsFailing := func(n *node) bool { return awaitedBefore(r, n.name) || n.outcome.update.Terms().Exempt }
	waits := func(n *node) bool { return !keepsFailing(n) }
	if !slices.ContainsFunc(a.lists.lacksPod, keepsFailing) || !slices.ContainsFunc(a.lists.lacksPod, waits) {
		return
	}
	interval := promptInterval
	if len(r.Failed) > 0 { // the template can be the cause, and that can last
		interval = time.Minute
	}
	if !a.now.Before(r.LastAwaited.Add(interval)) {
		r.LastAwaited = planTime(a.now).Truncate(time.Second)
	}
	plan.NextChange = kube.Earlier(plan.NextChange, r.LastAwaited.Add(interval))
}

// blockingCreates returns the nodes that have lacked their pod since before a release, if the cluster is too large for
// promptController. Meanwhile no pod is replaced, because its node could stay without the daemon for hours.
func (a *attempt) blockingCreates() (nodes []string) {
	switch {
	case !a.options.Steer, len(a.nodes) <= maxPromptedNodes:
		return nil
	case !a.onTrial(): // the pods of a bad release must go
		return nil
	case a.state.Rules.MaxFailed == nil: // the user has set no limit for failures
		return nil
	}
	r := &a.state.Record
	for _, name := range listedNodes(r.Awaited) {
		if n := a.index[name]; n != nil && n.outcome.lacksPod && awaitedBefore(r, name) {
			nodes = append(nodes, name)
		}
	}
	return nodes
}

func (a *attempt) waitsForOtherController() bool { return len(a.blockingCreates()) > 0 }

// stallForCreates stalls a running update once its blocking creates are late, and then returns their nodes.
func (a *attempt) stallForCreates(r *Rollout) []string {
	isRunning := r.Phase == rollout.Updating || r.Phase == rollout.Phase(rollout.CanaryIncomplete)
	nodes := a.blockingCreates()
	if len(nodes) == 0 || !isRunning || r.Outdated == 0 {
		return nil
	}
	if due := a.state.Record.Started.Add(min(pulls.Grace, a.deadline())); a.now.Before(due) {
		r.Recheck = kube.Earlier(r.Recheck, planTime(due))
		return nil
	}
	r.Phase = rollout.ProgressDeadlineExceeded
	return nodes
}
