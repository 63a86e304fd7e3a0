package daemonset

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/daemonset/internal/method"
	"github.com/daemonplan/daemonplan/rollout"
)

// checkMethod returns why the method cannot work for this DaemonSet.
func (ds *daemonSet) checkMethod(m rollout.Method) error {
	field := "gate"
	if m.InPlace {
		field = "inPlace"
	} else if m.PrePull {
		field = "prePull"
	}
	switch {
	case m == rollout.Method{}:
	case ds.surge:
		return errors.New(field + ": does not work with maxSurge; remove the field, or set maxSurge to 0")
	case m.Gate != "" && method.SelectsBy(&ds.obj.Spec.Template.Spec, m.Gate):
		return errors.New("gate: must not be a key of the nodeSelector or the node affinity, because its value changes")
	case field != "gate" && ds.selector.Matches(labels.Set{PullLabel: string(ds.ref.UID)}):
		return fmt.Errorf("%s: does not work with this spec.selector, which would match the pull pods", field)
	}
	return nil
}

// methodOf returns the method for an outdated pod. It is nil without a rollout.Method, and for a missing pod or node.
func (a *attempt) methodOf(n *node, pod *rollout.Pod) *NodeMethod {
	m := a.state.Rules.Method
	if m == (rollout.Method{}) || pod.Object == nil || n.obj == nil {
		return nil
	}
	result := &NodeMethod{Method: rollout.Method{Gate: m.Gate}}
	works := pod.Health != rollout.NotReady && rollout.Outage(n.obj) == nil // a repair must not wait
	result.PrePull = a.prePulls() && n.decision.ShouldRun() && (works || n.outcome.update.HasFailedPull()) && method.NeedsImages(a.specFor(n), pod.Object)
	if m.InPlace {
		result.Reason = a.whyReplace(n, pod)
		result.InPlace = result.Reason == ""
	}
	return result
}

// planOutdated plans the first thing that the update of a chosen node lacks: the pull, the gate, then the patch or the delete. It
// reports whether the outdated pod is patched or deleted.
func (a *attempt) planOutdated(plan *Plan, n *node, u *rollout.NodeUpdate) bool {
	pod := u.Pod.Object
	m, requested := a.methodOf(n, &u.Pod), a.state.IsRequested(pod)
	switch {
	case m == nil:
	case len(plan.Pulls)+len(plan.Requests)+len(plan.Updates) == a.options.burst():
		n.setReason(BurstExceeded)
		return false
	case m.PrePull && !a.hasPulled(pod):
		a.planPull(plan, n, pod)
		return false
	case m.Gate != "" && !requested:
		a.planRequest(plan, n, u)
		return false
	case m.InPlace:
		patch := method.ImagePatch(pod, a.originOf(pod).template, a.template, planTime(a.now))
		plan.Updates = append(plan.Updates, PodUpdate{Node: n.name, Pod: refTo(&pod.ObjectMeta), Reason: Reason(u.Reason), Patch: patch})
		n.setReason(Patched)
		return true
	}
	kubernetes{a.cluster}.replacePod(plan, n, u)
	return true
}

func (a *attempt) planRequest(plan *Plan, n *node, u *rollout.NodeUpdate) {
	if !a.totals.update.TakeGate(u) {
		n.setReason(BudgetExhausted)
		return
	}
	pod, token := u.Pod.Object, a.state.Token(u.Pod.Object)
	if a.hasPulled(pod) {
		token += pulledSuffix
	}
	patch := method.Request(pod, token, a.now)
	plan.Requests = append(plan.Requests, GateRequest{Node: n.name, Pod: refTo(&pod.ObjectMeta), Token: token, Patch: patch})
	n.setReason(GateClosed)
}

func (a *attempt) keepsRequest(pod *corev1.Pod) bool {
	n := a.index[pod.Spec.NodeName]
	return !a.newPod(pod).updated && a.state.IsRequested(pod) && (n == nil || !a.totals.update.Yields(&n.outcome.update))
}

const (
	pullRetry    = time.Minute // from the creation of a rejected pull pod to its deletion
	pulledSuffix = "-p"        // of a token; it remembers the pull, because a drain deletes the pull pod
)

func (a *attempt) prePulls() bool {
	return a.state.Rules.Method.PrePull || a.state.Rules.Method.InPlace
}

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

// planPull creates the pull pod for an outdated pod, unless it exists.
func (a *attempt) planPull(plan *Plan, n *node, outdated *corev1.Pod) {
	if n.outcome.update.HasFailedPull() {
		n.setReason(PullFailed)
	}
	n.setReason(Pulling)
	if a.pullOf(outdated) == nil {
		pull := method.PullPod(a.pullName(outdated), outdated, n.name, a.specFor(n))
		pull.Labels, pull.Annotations = map[string]string{PullLabel: string(a.ds.ref.UID)}, map[string]string{PullLabel: a.ds.ref.Name}
		plan.Pulls = append(plan.Pulls, PodPull{Node: n.name, Pod: pull})
	}
}

// hasPulled reports whether the node has the new images. A request alone is no proof, because an unready pod gets one without a pull.
func (a *attempt) hasPulled(outdated *corev1.Pod) bool {
	return rollout.PullStateOf(a.pullOf(outdated)) == rollout.PullDone ||
		a.state.IsRequested(outdated) && strings.HasSuffix(outdated.Labels[rollout.RequestLabel], pulledSuffix)
}

// keepsPull is false once the pod of a pull is updated or terminating. With CRI-O a pull pod never ends, and could take the place
// of the new pod. A rejected one stays until the next try, or while it shows why the attempt has failed.
func (a *attempt) keepsPull(plan *Plan, pull *corev1.Pod) bool {
	n, retry := a.index[pull.Spec.NodeName], pull.CreationTimestamp.Add(pullRetry)
	switch {
	case n == nil || !slices.ContainsFunc(n.pods, func(p pod) bool { return p.outdated() && a.pullOf(p.obj) == pull }):
		return false
	case rollout.PullStateOf(pull) != rollout.PullRejected || len(a.state.Record.Failed) > 0:
		return true
	case retry.After(a.now):
		plan.NextChange = earlier(plan.NextChange, planTime(retry))
	}
	return retry.After(a.now)
}
