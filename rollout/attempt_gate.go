package rollout

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const (
	// RequestLabel on an outdated pod asks another program to prepare the node. Its value is a token. The program sets the node
	// label Method.Gate to GateWorking, and then to the token. After the update, it checks the new pod and removes the node label.
	// A node with a request or with that label is held: it uses the budget, and its update is not complete.
	RequestLabel = "daemonplan.dev/update-request"
	// RequestTimeAnnotation contains the time of the request, in RFC 3339.
	RequestTimeAnnotation = "daemonplan.dev/update-requested-at"
	// GateWorking is the usual value of a gate that is still closed.
	GateWorking = "working"
)

// Token returns the value of RequestLabel for a pod. It contains the resource version, so that an old answer never fits.
func (a *Attempt) Token(pod *corev1.Pod) string {
	return a.tokenPrefix() + cmp.Or(pod.ResourceVersion, "0")
}

func (a *Attempt) tokenPrefix() string {
	return fmt.Sprintf("%.16s-%d-", a.Hashes[0], a.Record.Attempt)
}

// IsRequested reports whether an outdated pod has a request that still applies. Another attempt, a removed gate, a rejection and
// too many failed nodes end it. The result is false for a nil Attempt.
func (a *Attempt) IsRequested(pod *corev1.Pod) bool {
	return a != nil && a.hasToken(&pod.ObjectMeta, RequestLabel)
}

func (a *Attempt) hasToken(o *metav1.ObjectMeta, label string) bool {
	return a.Rules.Method.Gate != "" && len(a.Record.Failed) == 0 && !a.isRejected() &&
		o.Labels[label] != "" && strings.HasPrefix(o.Labels[label], a.tokenPrefix())
}

// lacksPodBehindGate reports whether a prepared node waits for its new pod. Even in a pause, it must not get the stable template.
func (s *nodeState) lacksPodBehindGate() bool {
	return s.Missing && s.Role != OnlyStable && s.held && s.turn && s.attempt.hasToken(&s.Object.ObjectMeta, s.attempt.Rules.Method.Gate)
}

// readGate sets held and requested.
func (s *nodeState) readGate() {
	key := s.attempt.Rules.Method.Gate
	if key == "" || s.Object == nil {
		return
	}
	_, answered := s.Object.Labels[key]
	s.held = answered || slices.ContainsFunc(s.Pods, func(p Pod) bool { return p.Object.Labels[RequestLabel] != "" })
	s.requested = s.outdated != nil && s.attempt.IsRequested(s.outdated.Object)
	s.terms.UsesBudget = s.terms.UsesBudget || s.held
}

// restrictRequested lets a node finish whatever the stage or pause, once its gate is open. The budget still holds.
func (s *nodeState) restrictRequested(u *NodeUpdate) {
	switch {
	case s.Object.Labels[s.attempt.Rules.Method.Gate] != s.outdated.Object.Labels[RequestLabel]:
		u.wait(GateClosed)
	case u.Limit == LimitBudget && !s.terms.Exempt && !s.needsRepair():
		u.Limit = LimitRequested
	default:
		u.Limit = LimitNone
	}
}

// IsHeld reports whether the node has a request, or the label of the gate.
func (u *NodeUpdate) IsHeld() bool { return u.has(isHeld) }

// Yields reports whether the request of a prepared node must be withdrawn. The node waits for the budget, and the broken pods that
// use it could wait for a request for ever. Callers call it after Select.
func (t *Totals) Yields(u *NodeUpdate) bool { return t.yields && u.Limit == LimitRequested }

// TakeGate reports whether a node can get a request now, and counts it. Even if all pods are broken, the budget limits the held
// nodes, because a gate can drain them. Callers call it after Take.
func (t *Totals) TakeGate(u *NodeUpdate) bool {
	if u.IsHeld() {
		return true
	}
	t.gates--
	return t.gates >= 0
}

// brokenPodsWait reports whether a broken pod can need a request. Those on nodes that are left out never do.
func (t *Totals) brokenPodsWait() bool {
	return t.nodes[isBroken] > 0 && slices.ContainsFunc(t.buckets, func(b *bucket) bool {
		return b.steps[LimitPolicy]+b.steps[limitHeld]+b.steps[LimitRepair]+b.steps[LimitEarly] > 0
	})
}

// workingNodesWait reports whether nodes with an available pod can update before a sick one. They cannot behind a stage that has
// only sick members.
func (t *Totals) workingNodesWait() bool {
	onlySickMembers := t.nodes[isMember] > 0 && t.nodes[isAwaited]+t.nodes[isBaked] == 0
	return slices.ContainsFunc(t.buckets, func(b *bucket) bool {
		return b.steps[LimitBudget]+b.steps[LimitReserved] > 0 || b.steps[LimitTurn] > 0 && !onlySickMembers
	})
}
