package daemonset

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/daemonset/internal/method"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
)

// maxPullWaits limits rollout.Record.Pulls, as its documentation says.
const maxPullWaits = 100

// notePulls sets Record.Pulls and Record.PullRefused. Almost all pull pods start at once. To save writes, it only samples the planned ones.
func (a *attempt) notePulls(plan *Plan, r *rollout.Record) {
	before, interval := r.Pulls, a.deadline()
	pulls := a.prePulls() && a.outdated > 0
	if r.Pulls, r.PullRefused = nil, pulls && a.hasRefusedPull(); !pulls || r.PullRefused {
		return
	}
	r.Pulls = map[string]rollout.PullWait{}
	for _, name := range listedNodes(before) {
		if a.stillLacksPull(plan, name) {
			r.Pulls[name] = before[name]
		}
	}
	if a.state.IsWayBack() {
		interval = pullRetry
	} else {
		a.noteRejectedPulls(r.Pulls)
	}
	for _, pull := range plan.Pulls {
		if _, listed := r.Pulls[pull.Node]; !listed && len(r.Pulls) < maxPullWaits && !a.now.Before(r.LastAwaited.Add(interval)) {
			r.LastAwaited = planTime(a.now).Truncate(time.Second)
			r.Pulls[pull.Node] = rollout.PullWait{Since: r.LastAwaited}
		}
	}
}

// listedNodes allocates nothing for the usual empty list.
func listedNodes(waits map[string]rollout.PullWait) []string {
	if len(waits) == 0 {
		return nil
	}
	return slices.Sorted(maps.Keys(waits))
}

// stillLacksPull reports whether the kubelet of a node has admitted no pull pod, and the update continues to try.
func (a *attempt) stillLacksPull(plan *Plan, name string) bool {
	n := a.index[name]
	switch pull := a.pullOn(n); {
	case slices.ContainsFunc(plan.Pulls, func(p PodPull) bool { return p.Node == name }):
		return true
	case n == nil || !n.hasOutdatedPod() || a.state.IsWayBack():
		return false
	case pull != nil:
		return rollout.PullStateOf(pull) == rollout.PullRejected || len(pull.Status.ContainerStatuses) == 0
	}
	reason, _ := a.totals.update.Wait(&n.outcome.update)
	return slices.Contains([]rollout.Reason{"", rollout.BudgetExhausted, rollout.TooManyUnavailable, rollout.GroupLimitReached}, reason)
}

func (a *attempt) noteRejectedPulls(waits map[string]rollout.PullWait) {
	for _, pull := range a.currentPulls() {
		wait, listed := waits[pull.Spec.NodeName]
		if rollout.PullStateOf(pull) != rollout.PullRejected || !listed && len(waits) >= maxPullWaits {
			continue
		}
		if !listed {
			wait.Since = planTime(pull.CreationTimestamp.Time)
		}
		wait.Rejected = rejectionOf(pull)
		waits[pull.Spec.NodeName] = wait
	}
}

func rejectionOf(pull *corev1.Pod) string {
	return plain.Clip(cmp.Or(pull.Status.Reason, string(pull.Status.Phase)))
}

// currentPulls returns the pull pods for the outdated pods, in order of node.
func (a *attempt) currentPulls() []*corev1.Pod {
	if len(a.leftovers.pulls) == 0 {
		return nil
	}
	pulls := slices.SortedFunc(maps.Values(a.leftovers.pulls), func(x, y *corev1.Pod) int { return cmp.Compare(x.Spec.NodeName, y.Spec.NodeName) })
	return slices.DeleteFunc(pulls, func(pull *corev1.Pod) bool { return a.pullOn(a.index[pull.Spec.NodeName]) != pull })
}

// pullObstacle returns why one node does not get the new images, and prefers a node on which that has lasted.
func (a *attempt) pullObstacle(r *rollout.Record, needHelp []rollout.NodeGroup) advice.Pull {
	if i := slices.IndexFunc(needHelp, func(g rollout.NodeGroup) bool { return g.Reason == rollout.PullFailed }); i >= 0 {
		return a.obstacleOn(r, needHelp[i].Nodes[0])
	}
	for _, pull := range a.currentPulls() {
		if rollout.PullStateOf(pull) == rollout.PullFailing {
			return a.obstacleOn(r, pull.Spec.NodeName)
		}
	}
	for _, name := range listedNodes(r.Pulls) {
		if r.Pulls[name].Rejected != "" {
			return a.obstacleOn(r, name)
		}
	}
	return advice.Pull{}
}

func (a *attempt) obstacleOn(r *rollout.Record, node string) advice.Pull {
	pull := a.pullOn(a.index[node])
	o := advice.Pull{Node: node, State: rollout.PullStateOf(pull)}
	switch wait, listed := r.Pulls[node]; {
	case wait.Rejected != "":
		o.State, o.Cause = rollout.PullRejected, plain.Clip(wait.Rejected)
	case o.State == rollout.PullRejected:
		o.Cause = rejectionOf(pull)
	case o.State == rollout.PullFailing:
		o.Image, o.Cause = method.PullError(pull)
	case o.State == rollout.PullMissing && !listed:
		return advice.Pull{}
	}
	return o
}
