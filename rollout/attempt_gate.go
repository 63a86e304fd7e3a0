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
	// RequestLabel is a label of an outdated pod. The update sets it to a token, to ask the program behind a gate to prepare the node.
	// That program sets the node label of the gate to "working", and then to the token. After the update, it checks the new pod and
	// removes the node label.
	//
	// The node label is Method.Gate, and its first value is [GateWorking].
	// A node with a request or with that label is held: it uses the budget, and its update is not complete.
	RequestLabel = "daemonplan.dev/update-request"
	// RequestTimeAnnotation is an annotation of a pod with a request to a gate. The update sets it to the time of the request, in RFC 3339.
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
	switch {
	case a.Rules.Method.Gate == "" || o.Labels[label] == "":
		return false
	case len(a.Record.Failed) > 0, a.isRejected(): // no node may be drained for a release that has stopped
		return false
	}
	return strings.HasPrefix(o.Labels[label], a.tokenPrefix())
}

// hasGateLabel reports whether the node has the label of the gate, or one of its pods has a request. The request need not apply.
func (s *observed) hasGateLabel() bool {
	key := s.attempt.Rules.Method.Gate
	if key == "" || !s.exists() {
		return false
	}
	_, answered := s.Object.Labels[key]
	return answered || slices.ContainsFunc(s.Pods, func(p Pod) bool { return p.Object.Labels[RequestLabel] != "" })
}

// isGateOpen reports whether the gate has answered the request of the node with its token.
func (s *observed) isGateOpen() bool {
	return s.Object.Labels[s.attempt.Rules.Method.Gate] == s.outdated.Object.Labels[RequestLabel]
}

// lacksPodBehindGate reports whether a prepared node waits for its new pod. Even in a pause, it must not get the stable template.
func (s *observed) lacksPodBehindGate() bool {
	switch {
	case !s.held || !s.Missing:
		return false
	case s.Role == OnlyStable, !s.hasTurn: // the node is not to get the new template
		return false
	}
	return s.attempt.hasToken(&s.Object.ObjectMeta, s.attempt.Rules.Method.Gate)
}

// yieldsGate reports whether a sick node gets its request after the working nodes. Its gate would wait for a working pod for ever.
func (s *observed) yieldsGate() bool {
	switch {
	case !s.sick || s.attempt.Rules.Method.Gate == "":
		return false
	case !s.toleratesSickness(): // the node uses the budget anyway
		return false
	case s.held: // the gate has begun
		return false
	case s.chosen && s.stage.chooses(): // the open stage needs the node; the record keeps a choice after the stages have changed
		return false
	}
	return s.worksUntouched()
}

// Yields reports whether the request of a prepared node must be withdrawn. The node waits for the budget, and the broken pods that
// use it could wait for a request for ever.
//
// Deprecated: Only package daemonset needs it. Use daemonset.Compute for a policy with a gate.
func (t *Totals) Yields(u *NodeUpdate) bool { return t.yields && u.Limit == LimitRequested }

// TakeGate reports whether a node that has taken its step can get a request now, and counts it. Even if all pods are broken, the
// budget limits the held nodes, because a gate can drain them.
//
// Deprecated: Only package daemonset needs it. Use daemonset.Compute for a policy with a gate.
func (t *Totals) TakeGate(u *NodeUpdate) bool {
	if u.IsHeld() {
		return true
	}
	t.gates--
	return t.gates >= 0
}
