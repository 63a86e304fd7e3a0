package daemonset

import (
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/daemonset/internal/method"
	"github.com/daemonplan/daemonplan/rollout"
)

// checkMethod returns why the method cannot work for this DaemonSet.
func (ds *daemonSet) checkMethod(m rollout.Method) error {
	if m == (rollout.Method{}) {
		return nil
	}
	field := "gate"
	if m.InPlace {
		field = "inPlace"
	} else if m.PrePull {
		field = "prePull"
	}
	createsPullPods := m.InPlace || m.PrePull
	switch {
	case ds.surge:
		return errors.New(field + ": does not work with maxSurge; remove the field, or set maxSurge to 0")
	case m.Gate != "" && method.SelectsBy(&ds.obj.Spec.Template.Spec, m.Gate):
		return errors.New("gate: must not be a key of the nodeSelector or the node affinity, because its value changes")
	case createsPullPods && ds.selector.Matches(labels.Set{PullLabel: string(ds.ref.UID)}):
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
	result := &NodeMethod{Method: rollout.Method{Gate: m.Gate, PrePull: a.needsPull(n, pod)}}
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
	switch m := a.methodOf(n, &u.Pod); {
	case m == nil:
		kubernetes{a.cluster}.replacePod(plan, n, u)
		return true
	case len(plan.Pulls)+len(plan.Requests)+len(plan.Updates) == a.options.burst():
		n.setReason(BurstExceeded)
		return false
	case m.PrePull && !a.hasPulled(pod):
		a.planPull(plan, n, pod)
		return false
	case m.Gate != "" && !a.state.IsRequested(pod): // after the request, package rollout lets the node wait until its gate opens
		a.planRequest(plan, n, u)
		return false
	case m.InPlace:
		patch := method.ImagePatch(pod, a.originOf(pod).template, a.template, method.BeforePatch(pod, a.pullOf(pod), &a.template.Spec, planTime(a.now)))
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
	pod := u.Pod.Object
	token := a.state.Token(pod)
	if a.hasPulled(pod) {
		token += pulledSuffix
	}
	patch := method.Request(pod, token, a.now)
	plan.Requests = append(plan.Requests, GateRequest{Node: n.name, Pod: refTo(&pod.ObjectMeta), Token: token, Patch: patch})
	n.setReason(GateClosed)
}

// keepsRequest reports whether the request on a pod stays. Otherwise the plan withdraws it.
func (a *attempt) keepsRequest(pod *corev1.Pod) bool {
	switch n := a.index[pod.Spec.NodeName]; {
	case a.newPod(pod).updated: // after an undo or a patch, the pod needs no update
		return false
	case !a.state.IsRequested(pod): // another attempt has begun, the update has stopped, or the gate was removed
		return false
	case n != nil && a.totals.update.Yields(&n.outcome.update): // broken pods on other nodes fill the budget, and must go first
		return false
	}
	return true
}
