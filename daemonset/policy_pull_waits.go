package daemonset

import (
	"cmp"
	"maps"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/pulls"
	"github.com/daemonplan/daemonplan/rollout"
)

// hasPullsLeft reports whether pods are left that can wait for a pull.
func (a *attempt) hasPullsLeft() bool { return a.prePulls() && a.outdated > 0 }

// nextPullWaits returns the next values of Record.PullWaits and Record.LastAwaited.
func (a *attempt) nextPullWaits(plan *Plan, lastAwaited time.Time) (map[string]rollout.PullWait, time.Time) {
	before := a.state.Record.PullWaits
	waits := map[string]rollout.PullWait{}
	for _, name := range listedNodes(before) {
		if a.stillLacksPull(plan, name) {
			waits[name] = before[name]
		}
	}
	a.notePullPods(before, waits)
	// Only an entry can show later that the API server has refused a planned pull pod. Almost all of them start at once, though.
	// To save writes, the list gets only one in each interval.
	interval := a.deadline()
	if a.undoes() { // the bad release keeps running until the undo notices the refusal
		interval = pulls.Retry
	}
	for _, pull := range plan.Pulls {
		if len(waits) >= pulls.MaxWaits || a.now.Before(lastAwaited.Add(interval)) {
			break
		}
		if _, listed := waits[pull.Node]; !listed {
			lastAwaited = planTime(a.now).Truncate(time.Second)
			waits[pull.Node] = rollout.PullWait{Since: lastAwaited}
		}
	}
	return waits, lastAwaited
}

// listedNodes allocates nothing for the usual empty list.
func listedNodes[T any](waits map[string]T) []string {
	if len(waits) == 0 {
		return nil
	}
	return slices.Sorted(maps.Keys(waits))
}

// minPullWait is how long a node without a pull pod keeps its entry, whatever it waits for. After a rejection, a stage prefers other
// nodes for pulls.Retry. It then gets the same time to choose this node again.
const minPullWait = 2 * pulls.Retry

// stillLacksPull reports whether the kubelet of a node has admitted no pull pod, and the update continues to try. The node then
// keeps its entry in Record.PullWaits, so that its deadline does not begin again with each try.
func (a *attempt) stillLacksPull(plan *Plan, name string) bool {
	n := a.index[name]
	switch pull := a.pullOn(n); {
	case slices.ContainsFunc(plan.Pulls, func(p PodPull) bool { return p.Node == name }): // the last one was refused or deleted
		return true
	case n == nil || !n.hasOutdatedPod(): // no pod waits for the images any more
		return false
	case a.undoesOn(n): // an undo follows only the pull pods that it still tries to create
		return false
	case pull != nil:
		return rollout.PullStateOf(pull) == rollout.PullRejected || awaitsKubelet(pull)
	case a.now.Before(a.state.Record.PullWaits[name].Since.Add(minPullWait)):
		return true
	}
	return a.triesAgain(n)
}

// triesAgain reports whether the update comes back to a node without a pull pod, so that its entry outlasts minPullWait.
func (a *attempt) triesAgain(n *node) bool {
	if a.skipsPullOn(n) && slices.ContainsFunc(n.pods, func(p pod) bool { return a.state.IsRequested(p.obj) }) { // without the entry, the drained node would need a pull again
		return true
	}
	switch reason, _ := a.totals.update.Wait(&n.outcome.update); reason {
	case "": // no limit keeps the node from its next try
		return true
	case rollout.BudgetExhausted, rollout.TooManyUnavailable, rollout.GroupLimitReached: // other nodes update between two tries
		return true
	default: // as in a pause, or after the stage has chosen another node
		return false
	}
}

// pullWaitTimer returns when the age of an entry in Record.PullWaits changes the plan, on a node without a pull pod.
func (a *attempt) pullWaitTimer() (t timer) {
	for _, name := range listedNodes(a.state.Record.PullWaits) {
		n, wait := a.index[name], a.state.Record.PullWaits[name]
		if n == nil || !n.hasOutdatedPod() || a.pullOn(n) != nil {
			continue
		}
		if at := wait.Since.Add(minPullWait); at.After(a.now) && !a.triesAgain(n) { // stillLacksPull drops the entry
			t.recheck = kube.Earlier(t.recheck, at)
		}
		if at := wait.Since.Add(pullCreateTimeout); at.After(a.now) && a.undoes() && wait.Rejection == "" { // see hasRefusedPull
			t.change = kube.Earlier(t.change, at)
		}
	}
	return t
}

// awaitsKubelet reports whether the kubelet has reported no container of a pull pod, so that it can still reject the pod.
func awaitsKubelet(pull *corev1.Pod) bool { return len(pull.Status.ContainerStatuses) == 0 }

// notePullPods adds the pull pods that are rejected or delayed. The nodes of the last record keep their place.
func (a *attempt) notePullPods(before, waits map[string]rollout.PullWait) {
	freeEntries := pulls.MaxWaits - len(before)
	for _, pull := range a.currentPulls() {
		name := pull.Spec.NodeName
		last, listed := before[name]
		if !listed {
			last.Since = planTime(pull.CreationTimestamp.Time)
		}
		next, needsEntry := a.nextWait(pull, last)
		if !needsEntry || a.undoesOn(a.index[name]) { // an undo needs the list only for hasRefusedPull
			continue
		}
		if listed {
			waits[name] = next
		} else if freeEntries > 0 {
			waits[name] = next
			freeEntries--
		}
	}
}

// nextWait returns the entry of a pull pod in the record, and whether it needs one.
func (a *attempt) nextWait(pull *corev1.Pod, last rollout.PullWait) (next rollout.PullWait, needsEntry bool) {
	delayed := rollout.PullWait{Since: last.Since, Delayed: true}
	switch state := rollout.PullStateOf(pull); {
	case state == rollout.PullRejected:
		return rollout.PullWait{Since: last.Since, Rejection: rejectionOf(pull)}, true
	case state == rollout.PullDone, !a.tracksDelays(), awaitsKubelet(pull):
		return last, false
	case state == rollout.PullRunning:
		isSlow := !a.now.Before(pull.CreationTimestamp.Add(pulls.Retry))
		return delayed, isSlow
	}
	err := pulls.ErrorOf(pull)
	lacksCause := err.Reason == "ImagePullBackOff" && err.Cause == "" // as between two tries of a kubelet before v1.32
	switch {
	case !err.IsAboutImage(): // such as a timeout of the registry
		return delayed, true
	case last.Delayed && lacksCause: // the last known cause still applies
		return delayed, true
	case last.Delayed: // an error about the image that follows a delay gets a whole deadline
		return rollout.PullWait{Since: planTime(a.now).Truncate(time.Second)}, true
	}
	// Without an entry, the deadline of the error begins with the pull pod.
	return last, last.Since.After(pull.CreationTimestamp.Time)
}

// tracksDelays reports whether the start of an error matters, because it can stop the update.
func (a *attempt) tracksDelays() bool { return a.state.Rules.MaxFailed != nil && !a.undoes() }

func rejectionOf(pull *corev1.Pod) string {
	return plain.Clip(cmp.Or(pull.Status.Reason, string(pull.Status.Phase)))
}

// currentPulls returns the pull pods for the outdated pods, in order of node.
func (a *attempt) currentPulls() []*corev1.Pod {
	if len(a.leftovers.pulls) == 0 {
		return nil
	}
	all := slices.SortedFunc(maps.Values(a.leftovers.pulls), func(x, y *corev1.Pod) int { return cmp.Compare(x.Spec.NodeName, y.Spec.NodeName) })
	return slices.DeleteFunc(all, func(pull *corev1.Pod) bool { return !a.isCurrentPull(pull) })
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
	case wait.Rejection != "": // the rejected pull pod can already be deleted for the next try
		o.State = rollout.PullRejected
		o.Cause = plain.Clip(wait.Rejection)
	case o.State == rollout.PullRejected:
		o.Cause = rejectionOf(pull)
	case o.State == rollout.PullFailing:
		err := pulls.ErrorOf(pull)
		o.Image = plain.Clip(cmp.Or(err.Image, "an image"))
		o.Cause = plain.ClipMiddle(cmp.Or(err.Cause, err.Reason))
	case o.State == rollout.PullMissing && !listed: // nothing shows a refusal; a stopped update just creates no pull pod
		return advice.Pull{}
	}
	return o
}
