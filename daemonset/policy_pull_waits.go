package daemonset

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/pulls"
	"github.com/daemonplan/daemonplan/rollout"
)

// hasPullsLeft reports whether pods are left that can wait for a pull.
func (a *attempt) hasPullsLeft() bool { return a.prePulls() && a.outdated > 0 }

// nextPullWaits returns the next values of Record.PullWaits and Record.LastAwaited. Almost all pull pods start at once. To save
// writes, it adds only one planned pull pod in each interval.
func (a *attempt) nextPullWaits(plan *Plan, lastAwaited time.Time) (map[string]rollout.PullWait, time.Time) {
	before, interval := a.state.Record.PullWaits, a.deadline()
	waits := map[string]rollout.PullWait{}
	for _, name := range listedNodes(before) {
		if a.stillLacksPull(plan, name) {
			waits[name] = before[name]
		}
	}
	if a.undoes() {
		interval = pulls.Retry
	} else {
		a.notePullPods(before, waits)
	}
	for _, pull := range plan.Pulls {
		if _, listed := waits[pull.Node]; !listed && len(waits) < pulls.MaxWaits && !a.now.Before(lastAwaited.Add(interval)) {
			lastAwaited = planTime(a.now).Truncate(time.Second)
			waits[pull.Node] = rollout.PullWait{Since: lastAwaited}
		}
	}
	return waits, lastAwaited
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
	case n == nil || !n.hasOutdatedPod() || a.undoes():
		return false
	case pull != nil:
		return rollout.PullStateOf(pull) == rollout.PullRejected || len(pull.Status.ContainerStatuses) == 0
	}
	reason, _ := a.totals.update.Wait(&n.outcome.update)
	canBeChosenAgain := a.now.Before(a.state.Record.PullWaits[name].Since.Add(2 * pulls.Retry))
	waitsForBudget := slices.Contains([]rollout.Reason{rollout.BudgetExhausted, rollout.TooManyUnavailable, rollout.GroupLimitReached}, reason)
	return canBeChosenAgain || reason == "" || waitsForBudget
}

// notePullPods adds the pull pods that are rejected or delayed. The nodes of the last record keep their place.
func (a *attempt) notePullPods(before, waits map[string]rollout.PullWait) {
	room := pulls.MaxWaits - len(before)
	for _, pull := range a.currentPulls() {
		wait, listed := before[pull.Spec.NodeName]
		if !listed {
			wait.Since = planTime(pull.CreationTimestamp.Time)
		}
		if wait, waiting := a.nextWait(pull, wait); waiting && (listed || room > 0) {
			waits[pull.Spec.NodeName], room = wait, room-toInt(!listed)
		}
	}
}

// nextWait returns the entry of a pull pod in the record, and whether it needs one. An error about the image that follows a delay
// gets a whole deadline.
func (a *attempt) nextWait(pull *corev1.Pod, w rollout.PullWait) (rollout.PullWait, bool) {
	switch state, err := rollout.PullStateOf(pull), pulls.ErrorOf(pull); {
	case state == rollout.PullRejected:
		return rollout.PullWait{Since: w.Since, Rejection: rejectionOf(pull)}, true
	case state == rollout.PullDone || !a.notesDelays() || len(pull.Status.ContainerStatuses) == 0:
		return w, false
	case state == rollout.PullRunning:
		return rollout.PullWait{Since: w.Since, Delayed: true}, !a.now.Before(pull.CreationTimestamp.Add(pulls.Retry))
	case !err.IsAboutImage(), w.Delayed && err.Reason == "ImagePullBackOff" && err.Cause == "":
		return rollout.PullWait{Since: w.Since, Delayed: true}, true
	case w.Delayed:
		return rollout.PullWait{Since: planTime(a.now).Truncate(time.Second)}, true
	}
	return w, w.Since.After(pull.CreationTimestamp.Time)
}

// notesDelays reports whether the start of an error matters, because it can stop the update.
func (a *attempt) notesDelays() bool { return a.state.Rules.MaxFailed != nil && !a.undoes() }

func rejectionOf(pull *corev1.Pod) string {
	return plain.Clip(cmp.Or(pull.Status.Reason, string(pull.Status.Phase)))
}

// currentPulls returns the pull pods for the outdated pods, in order of node.
func (a *attempt) currentPulls() []*corev1.Pod {
	if len(a.leftovers.pulls) == 0 {
		return nil
	}
	all := slices.SortedFunc(maps.Values(a.leftovers.pulls), func(x, y *corev1.Pod) int { return cmp.Compare(x.Spec.NodeName, y.Spec.NodeName) })
	return slices.DeleteFunc(all, func(pull *corev1.Pod) bool { return a.pullOn(a.index[pull.Spec.NodeName]) != pull })
}

// pullToReport returns why one node does not get the new images, and prefers a node on which that has lasted.
func (a *attempt) pullToReport(r *rollout.Record, needHelp []rollout.NodeGroup) advice.Pull {
	if i := slices.IndexFunc(needHelp, func(g rollout.NodeGroup) bool { return g.Reason == rollout.PullFailed }); i >= 0 {
		return a.describePull(r, needHelp[i].Nodes[0])
	}
	for _, pull := range a.currentPulls() {
		if rollout.PullStateOf(pull) == rollout.PullFailing {
			return a.describePull(r, pull.Spec.NodeName)
		}
	}
	for _, name := range listedNodes(r.PullWaits) {
		if r.PullWaits[name].Rejection != "" {
			return a.describePull(r, name)
		}
	}
	return advice.Pull{}
}

func (a *attempt) describePull(r *rollout.Record, node string) advice.Pull {
	pull := a.pullOn(a.index[node])
	o := advice.Pull{Node: node, State: rollout.PullStateOf(pull)}
	switch wait, listed := r.PullWaits[node]; {
	case wait.Rejection != "":
		o.State, o.Cause = rollout.PullRejected, plain.Clip(wait.Rejection)
	case o.State == rollout.PullRejected:
		o.Cause = rejectionOf(pull)
	case o.State == rollout.PullFailing:
		err := pulls.ErrorOf(pull)
		o.Image, o.Cause = plain.Clip(cmp.Or(err.Image, "an image")), plain.ClipMiddle(cmp.Or(err.Cause, err.Reason))
	case o.State == rollout.PullMissing && !listed:
		return advice.Pull{}
	}
	return o
}
