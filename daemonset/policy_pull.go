package daemonset

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/method"
	"github.com/daemonplan/daemonplan/internal/pulls"
	"github.com/daemonplan/daemonplan/rollout"
)

const (
	pullCreateTimeout = 10 * time.Second // in an undo, a pull pod that is still missing then counts as refused
	pulledSuffix      = "-p"             // of a token; it remembers the pull, because a drain deletes the pull pod
)

func (a *attempt) prePulls() bool {
	return a.state.Rules.Method.PrePull || a.state.Rules.Method.InPlace
}

// skipsPulls reports whether steering must do without new pull pods. They have the security context and other parts of the template,
// so the Go value must contain all fields. A controller with such a template creates no pods at all.
func (a *attempt) skipsPulls() bool { return a.options.Steer && len(a.unknownFields) > 0 }

// canPull reports whether an outdated pod has a pull pod, or can get one.
func (a *attempt) canPull(outdated *corev1.Pod) bool {
	if !a.prePulls() {
		return false
	}
	return a.pullOf(outdated) != nil || !a.skipsPulls()
}

// needsPull reports whether the update of an outdated pod includes a pull. That pull can be done already.
func (a *attempt) needsPull(n *node, pod *rollout.Pod) bool {
	switch {
	case !a.canPull(pod.Object):
		return false
	case !n.decision.ShouldRun(): // the node gets no new pod
		return false
	case !a.waitsForPull(n, pod):
		return false
	}
	return method.NeedsImages(a.specFor(n), pod.Object) // a restart, for example, brings no new image
}

// undoes reports whether the update is an undo. It is false for the nodes that are left after an update with pulls has made its
// revision stable.
func (a *attempt) undoes() bool { return !a.onTrial() && !a.state.Record.Promoted }

// undoesOn reports whether the update is an undo, and the node has a pod that it takes back.
func (a *attempt) undoesOn(n *node) bool {
	isUndone := func(p pod) bool { return slices.Contains(a.state.UndoneHashes, hashOf(p.obj.Labels)) }
	return a.undoes() && slices.ContainsFunc(n.pods, isUndone)
}

// pullName returns the name of the pull pod for an outdated pod.
func (a *attempt) pullName(outdated *corev1.Pod) string {
	const maxPrefix, hashBytes = 40, 6 // the name then stays within the 63 characters of a host name
	prefix := strings.TrimRight(fmt.Sprintf("%.*s", maxPrefix, a.ds.ref.Name), ".-")
	purpose := outdated.Name + " " + string(outdated.UID) + " " + a.revision.Hash
	if retried := a.state.Record.RetriedAt; !retried.IsZero() { // the failed pull pod must not fail the retry
		purpose += fmt.Sprint(" ", retried.Unix())
	}
	sum := sha256.Sum256([]byte(purpose))
	return fmt.Sprintf("%s-pull-%x", prefix, sum[:hashBytes])
}

// pullOf returns the pull pod for an outdated pod; nil if there is none.
func (a *attempt) pullOf(outdated *corev1.Pod) *corev1.Pod {
	if len(a.leftovers.pulls) == 0 || !a.prePulls() {
		return nil
	}
	return a.leftovers.pulls[a.pullName(outdated)]
}

func (a *attempt) specFor(n *node) *corev1.PodSpec {
	return &cmp.Or(a.ds.customize(a.options, n.obj, a.template), a.template).Spec
}

// pullOn returns the pull pod for an outdated pod of a node. The node and the result can be nil.
func (a *attempt) pullOn(n *node) *corev1.Pod {
	if n == nil {
		return nil
	}
	for i := range n.pods {
		if !n.pods[i].outdated() {
			continue
		}
		if pull := a.pullOf(n.pods[i].obj); pull != nil {
			return pull
		}
	}
	return nil
}

// isCurrentPull reports whether a pull pod is for the current revision, and for a pod that is neither updated nor terminating.
func (a *attempt) isCurrentPull(pull *corev1.Pod) bool {
	return a.pullOn(a.index[pull.Spec.NodeName]) == pull
}

// waitsForPull reports whether an outdated pod stays until its node has the new images.
func (a *attempt) waitsForPull(n *node, pod *rollout.Pod) bool {
	pull := a.pullOf(pod.Object)
	switch state := rollout.PullStateOf(pull); {
	case rollout.Outage(n.obj) != nil: // the pod can be what keeps its node down, and that repair must not wait
		return false
	case state == rollout.PullFailing: // the replacement would have the same error
		return true
	case pod.Health == rollout.NotReady: // the pod has nothing to lose
		return false
	case !a.undoes(): // the old pod still works, so waiting costs nothing
		return !a.skipsPullOn(n)
	// An undo does not wait for a pull pod that is rejected, refused or overdue, because the bad release would keep running.
	case state == rollout.PullRejected:
		return !a.undoesOn(n) // a node without that release keeps its pod, because the kubelet can reject the new one too
	case state == rollout.PullMissing:
		return a.canRecord() && !a.hasRefusedPull() // only the record can show a refusal
	case state == rollout.PullRunning:
		return a.now.Before(pull.CreationTimestamp.Add(a.deadline()))
	}
	return true // the pull is done
}

// skipsPullOn reports whether a node updates without a pull, because it has no room for a pull pod and the release works elsewhere.
func (a *attempt) skipsPullOn(n *node) bool {
	r := &a.state.Record
	return r.Proven && !a.undoes() && pulls.LacksOnlyRoom(n.obj, r.PullWaits[n.name].Rejection)
}

func (a *attempt) deadline() time.Duration {
	if limit := a.state.Rules.MaxFailed; limit != nil {
		return limit.Deadline
	}
	return rollout.DefaultDeadline
}

// hasRefusedPull reports whether a pull pod of an undo has not appeared. The other nodes then need none.
func (a *attempt) hasRefusedPull() bool {
	r := &a.state.Record
	switch {
	case !a.undoes():
		return false
	case r.SkipPulls: // an earlier sync has seen the refusal
		return true
	}
	return slices.ContainsFunc(listedNodes(r.PullWaits), func(name string) bool {
		n := a.index[name]
		if n == nil || !n.hasOutdatedPod() { // the pull pod can have disappeared with the outdated pod
			return false
		}
		overdue := !a.now.Before(r.PullWaits[name].Since.Add(pullCreateTimeout))
		return overdue && a.pullOn(n) == nil && r.PullWaits[name].Rejection == "" // a rejected one did appear
	})
}

// planPull creates the pull pod for an outdated pod, unless it exists.
func (a *attempt) planPull(plan *Plan, n *node, outdated *corev1.Pod) {
	state := rollout.PullStateOf(a.pullOf(outdated))
	if state == rollout.PullFailing || state == rollout.PullRejected || n.outcome.update.HasFailedPull() {
		n.setReason(PullFailed)
	} else {
		n.setReason(Pulling)
	}
	if state == rollout.PullMissing {
		pull := method.PullPod(a.pullName(outdated), outdated, n.name, a.specFor(n))
		pull.Labels = map[string]string{PullLabel: string(a.ds.ref.UID)}
		pull.Annotations[PullLabel] = a.ds.ref.Name
		plan.Pulls = append(plan.Pulls, PodPull{Node: n.name, Pod: pull})
	}
}

// hasPulled reports whether the node has the new images.
func (a *attempt) hasPulled(outdated *corev1.Pod) bool {
	if rollout.PullStateOf(a.pullOf(outdated)) == rollout.PullDone {
		return true
	}
	// The drain behind a gate deletes the pull pod. A request alone is no proof, because an unready pod gets one without a pull.
	return a.state.IsRequested(outdated) && strings.HasSuffix(outdated.Labels[rollout.RequestLabel], pulledSuffix)
}

// keepsPull reports whether a pull pod stays. Otherwise the plan deletes it.
func (a *attempt) keepsPull(pull *corev1.Pod) bool {
	switch {
	case !a.isCurrentPull(pull): // with CRI-O a pull pod never ends, and could take the place of the new pod
		return false
	case rollout.PullStateOf(pull) == rollout.PullRejected: // its delete leads to the next try
		return a.now.Before(pull.CreationTimestamp.Add(pulls.Retry))
	}
	return true
}

// pullTimer returns when the age of a pull pod changes the plan. Zero means never.
func (a *attempt) pullTimer(pull *corev1.Pod) time.Time {
	var age time.Duration
	switch state := rollout.PullStateOf(pull); {
	case state == rollout.PullRejected: // keepsPull lets the node try again
		age = pulls.Retry
	case state == rollout.PullRunning && a.undoes(): // waitsForPull lets the undo continue
		age = a.deadline()
	case state == rollout.PullRunning && a.tracksDelays(): // nextWait records the delay
		age = pulls.Retry
	default:
		return time.Time{}
	}
	if at := pull.CreationTimestamp.Add(age); at.After(a.now) {
		return planTime(at)
	}
	return time.Time{}
}
