package simulate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// hasPulled reports whether the policy pulls first, and the node has the new images or needs no pull.
func (s *simulation) hasPulled(n *node) bool {
	unknown := s.options.Plan.CustomizePod != nil // the images of a customized pod
	return s.prePulls() && (unknown || len(n.lacking(s.template)) == 0 || s.undoSkipsPull(n))
}

// readGate sets the fields for the gate.
func (a *attempt) readGate(v *view, pods []rollout.Pod) {
	if key := a.Rules.Method.Gate; key != "" {
		_, answered := v.obj.Labels[key]
		v.held = answered || v.request() != ""
		v.requested = slices.ContainsFunc(pods, func(p rollout.Pod) bool {
			guessed := !a.recorded && strings.HasPrefix(v.request(), fmt.Sprintf("%.16s-", a.Hashes[0])) // only the record has the attempt
			return !p.Updated && !p.Terminating && (guessed || a.IsRequested(p.Object))
		})
	}
}

// undoSkipsPull reports whether an undo has a rejected or overdue pull pod on the node, or can have met a refusal.
func (s *simulation) undoSkipsPull(n *node) bool {
	a := s.attempt
	if !a.IsWayBack() || a.Record.Promoted {
		return false
	}
	for _, name := range slices.Sorted(maps.Keys(s.pulls)) {
		if p := s.pulls[name]; p.node == n {
			state := rollout.PullStateOf(p.obj)
			return state == rollout.PullRejected || state == rollout.PullRunning && s.hasPassed(p.obj.CreationTimestamp.Time, s.deadline())
		}
	}
	return len(a.Record.PullWaits) > 0 || a.Record.SkipPulls || !a.recorded
}

// lacksVerdict reports whether the analysis has not passed the pod of a node.
func (a *attempt) lacksVerdict(v *view) bool {
	has := func(label string) bool {
		return slices.ContainsFunc(v.pods, func(p *pod) bool { return !p.terminating() && slices.Contains(a.Hashes, p.obj.Labels[label]) })
	}
	return a.Rules.Analysis && (!has(rollout.PassedLabel) || has(rollout.FailedLabel))
}

// checkMethod checks the rule PolicyMethod.
func (s *simulation) checkMethod(a *audit) []Violation {
	if a.attempt == nil || a.Rules.Method == (rollout.Method{}) {
		return nil
	}
	var early, asked []string
	for _, change := range a.changes {
		v := &change.node.view
		if change.request && !v.held {
			asked = append(asked, v.obj.Name)
		}
		if v.eligible && v.count.total() == 1 && v.count.outdated == 1 && s.isEarly(v, change) {
			early = append(early, v.obj.Name)
		}
	}
	return append(s.violation(PolicyMethod, 0, len(early), early), s.violation(PolicyMethod, a.budget.MaxUnavailable, a.count[isHeld]+len(asked), asked)...)
}

// isEarly reports whether a change of the outdated pod skips the gate or the pull.
func (s *simulation) isEarly(v *view, change nodeChange) bool {
	switch m := s.policy.Rules.Method; {
	case len(change.deletes) == 0 && !change.request:
		return false
	case len(change.deletes) > 0 && m.Gate != "":
		return !v.requested || v.obj.Labels[m.Gate] != v.request()
	default:
		return s.prePulls() && v.count.ready && !v.down && !s.hasPulled(v.node) && !s.excusesPull(v)
	}
}

// excusesPull reports whether the node had no room for its pull pod, is not under pressure, and the release is stable or has a ready pod on another node.
func (s *simulation) excusesPull(v *view) bool {
	r := &s.attempt.Record
	lacking, isFull := strings.CutPrefix(r.PullWaits[v.obj.Name].Rejection, "OutOf")
	if !isFull || !slices.Contains([]string{"pods", "cpu", "memory"}, lacking) {
		return false
	}
	if slices.ContainsFunc(v.obj.Spec.Taints, isPressure) {
		return false
	}
	return r.Promoted || slices.ContainsFunc(s.nodes, func(n *node) bool { return n.view.count.updated > 0 && n.view.count.ready })
}

func isPressure(t corev1.Taint) bool {
	return strings.HasPrefix(t.Key, "node.kubernetes.io/") && strings.HasSuffix(t.Key, "-pressure")
}
