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
	"github.com/daemonplan/daemonplan/internal/kube"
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
	return a.prePulls() && (a.pullOf(outdated) != nil || !a.skipsPulls())
}

// undoes is false for the nodes that are left after an update has made its revision stable.
func (a *attempt) undoes() bool { return !a.onTrial() && !a.state.Record.Promoted }

// pullName returns the name of the pull pod for an outdated pod.
func (a *attempt) pullName(outdated *corev1.Pod) string {
	sum := sha256.Sum256([]byte(outdated.Name + " " + string(outdated.UID) + " " + a.revision.Hash))
	return fmt.Sprintf("%s-pull-%x", strings.TrimRight(fmt.Sprintf("%.40s", a.ds.ref.Name), ".-"), sum[:6])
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
func (a *attempt) pullOn(n *node) (pull *corev1.Pod) {
	for i := 0; n != nil && pull == nil && i < len(n.pods); i++ {
		if n.pods[i].outdated() {
			pull = a.pullOf(n.pods[i].obj)
		}
	}
	return pull
}

// waitsForPull reports whether an outdated pod stays until its node has the new images. Every pod waits while the pull has an error,
// because its replacement would have the same one. Otherwise a pod that is not ready never waits. An undo stops waiting if the
// pull pod is rejected, refused or overdue.
func (a *attempt) waitsForPull(n *node, pod *rollout.Pod) bool {
	pull := a.pullOf(pod.Object)
	switch state := rollout.PullStateOf(pull); {
	case rollout.Outage(n.obj) != nil:
		return false
	case state == rollout.PullFailing:
		return true
	case pod.Health == rollout.NotReady:
		return false
	case !a.undoes() || state == rollout.PullDone:
		return true
	case state == rollout.PullMissing:
		return a.canRecord() && !a.hasRefusedPull() // only the record can show a refusal
	default:
		return state == rollout.PullRunning && a.now.Before(pull.CreationTimestamp.Add(a.deadline()))
	}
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
	return a.undoes() && (r.SkipPulls || slices.ContainsFunc(listedNodes(r.PullWaits), func(name string) bool {
		n := a.index[name]
		return n != nil && n.hasOutdatedPod() && a.pullOn(n) == nil && !a.now.Before(r.PullWaits[name].Since.Add(pullCreateTimeout))
	}))
}

// planPull creates the pull pod for an outdated pod, unless it exists.
func (a *attempt) planPull(plan *Plan, n *node, outdated *corev1.Pod) {
	if state := rollout.PullStateOf(a.pullOf(outdated)); state == rollout.PullFailing || state == rollout.PullRejected || n.outcome.update.HasFailedPull() {
		n.setReason(PullFailed)
	}
	n.setReason(Pulling)
	if a.pullOf(outdated) == nil {
		pull := method.PullPod(a.pullName(outdated), outdated, n.name, a.specFor(n))
		pull.Labels, pull.Annotations[PullLabel] = map[string]string{PullLabel: string(a.ds.ref.UID)}, a.ds.ref.Name
		plan.Pulls = append(plan.Pulls, PodPull{Node: n.name, Pod: pull})
	}
}

// hasPulled reports whether the node has the new images. A request alone is no proof, because an unready pod gets one without a pull.
func (a *attempt) hasPulled(outdated *corev1.Pod) bool {
	return rollout.PullStateOf(a.pullOf(outdated)) == rollout.PullDone ||
		a.state.IsRequested(outdated) && strings.HasSuffix(outdated.Labels[rollout.RequestLabel], pulledSuffix)
}

// keepsPull is false once the pod of a pull is updated or terminating. With CRI-O a pull pod never ends, and could take the place
// of the new pod. A rejected one stays until the next try.
func (a *attempt) keepsPull(plan *Plan, pull *corev1.Pod) bool {
	state, retry := rollout.PullStateOf(pull), pull.CreationTimestamp.Add(pulls.Retry)
	switch end := pull.CreationTimestamp.Add(a.deadline()); {
	case a.pullOn(a.index[pull.Spec.NodeName]) != pull, state == rollout.PullRejected && !retry.After(a.now):
		return false
	case state == rollout.PullRunning && a.undoes() && end.After(a.now):
		plan.NextChange = kube.Earlier(plan.NextChange, planTime(end))
	case state == rollout.PullRejected, state == rollout.PullRunning && a.notesDelays() && retry.After(a.now):
		plan.NextChange = kube.Earlier(plan.NextChange, planTime(retry))
	}
	return true
}
