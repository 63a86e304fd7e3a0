package status

import (
	"fmt"
	"slices"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/rollout"
)

// adviseBudget says which budget lets the update continue, if only nodes that are down use it up. Users often cannot repair those.
// In any other case a higher budget is needless, or spreads a bad release.
func (e *evaluation) adviseBudget() {
	i := slices.IndexFunc(e.report.Waits, func(w Wait) bool {
		return w.Reason == daemonset.BudgetExhausted || w.Reason == daemonset.TooManyUnavailable
	})
	hasOtherFault := func(p Problem) bool { return p.Next != "" && p.Cause != NodeDown && p.Cause != NodeNotFound }
	isLasting := func(p Problem) bool { return p.Cause == NodeDown && !e.isRecent(p.Since) } // otherwise the node can be rebooting
	if i < 0 || slices.ContainsFunc(e.report.Problems, hasOtherFault) || !slices.ContainsFunc(e.report.Problems, isLasting) {
		return
	}
	down := e.downNodesInBudget()
	if down == 0 {
		return
	}
	enough := down + inspect.CountFunc(e.report.Problems, func(p Problem) bool { return p.Cause == NodeNotFound }) + 1
	field, price := "maxUnavailable", "lack the daemon"
	if e.surges {
		field, price = "maxSurge", "run two pods"
	}
	step := fmt.Sprintf("raise %s to %d", field, enough)
	if r := e.plan.Rollout; r != nil {
		step = fmt.Sprintf("set skipDownNodes, or raise %s to %d, as well as any lower limit of the policy", field, enough+r.Reserved)
	}
	e.report.Waits[i].Next = "To continue without the nodes that are down, " + step + ". More nodes can then " + price + " at once, so restore the old value afterwards."
}

// downNodesInBudget returns the number of nodes that use the budget, if all of them were down before the update. Otherwise it returns zero.
func (e *evaluation) downNodesInBudget() (down int) {
	for i := range e.plan.Nodes {
		switch n := &e.plan.Nodes[i]; {
		case n.Exempt, !e.usesBudget(n):
		case e.wasDownBeforeUpdate(n):
			down++
		default:
			return 0
		}
	}
	return down
}

// usesBudget can be true for a node that the update does not count, so that the advised budget is always enough.
func (e *evaluation) usesBudget(n *daemonset.NodeReport) bool {
	switch {
	case e.Changed[n.Name], len(n.Pods) > 1:
		return true
	case len(n.Pods) == 0:
		return n.Placement.Decision.ShouldRun()
	}
	return !e.surges && !isAvailable(n)
}

// wasDownBeforeUpdate reports whether a node has been down since before the update created or deleted a pod there.
func (e *evaluation) wasDownBeforeUpdate(n *daemonset.NodeReport) bool {
	outage := rollout.Outage(e.Nodes[n.Name])
	if outage == nil || outage.LastTransitionTime.IsZero() {
		return false
	}
	return !slices.ContainsFunc(n.Pods, func(r daemonset.PodReport) bool {
		pod := rollout.Pod{Object: e.Pods[r.Ref], Updated: r.Updated, Terminating: r.State == daemonset.Terminating}
		return pod.Object == nil || pod.ChangedBy(outage.LastTransitionTime.Time)
	})
}
