package simulate

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

// readMethod sets the fields for the pull and the gate.
func (s *simulation) readMethod(v *view, pods []rollout.Pod) {
	if s.prePulls() { // the images of a customized pod are unknown
		v.pulled = s.options.Plan.CustomizePod != nil || len(v.lacking(s.template)) == 0 || s.undoSkipsPull(v.node)
	}
	a := s.attempt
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

func (s *simulation) addRequests(changes map[*node]nodeChange, requests []daemonset.GateRequest) {
	for _, r := range requests {
		if n := s.node(r.Node); r.Token != "" {
			change := changes[n]
			change.request = true
			changes[n] = change
		}
	}
}

// checkMethod checks the rule PolicyMethod.
func (s *simulation) checkMethod(a *audit, changes map[*node]nodeChange) []Violation {
	if a.attempt == nil || a.Rules.Method == (rollout.Method{}) {
		return nil
	}
	var early, asked []string
	held := 0
	for i := range a.nodes {
		v, change := &a.nodes[i], changes[a.nodes[i].node]
		held += toInt(v.held && v.counts())
		if change.request && !v.held {
			asked = append(asked, v.obj.Name)
		}
		if v.eligible && v.count.total() == 1 && v.count.outdated == 1 && s.isEarly(v, change) {
			early = append(early, v.obj.Name)
		}
	}
	return append(s.violation(PolicyMethod, 0, len(early), early), s.violation(PolicyMethod, a.budget.MaxUnavailable, held+len(asked), asked)...)
}

// isEarly reports whether a change of the outdated pod skips the gate or the pull.
func (s *simulation) isEarly(v *view, change nodeChange) bool {
	switch m := s.policy.Rules.Method; {
	case len(change.deletes) == 0 && !change.request:
		return false
	case len(change.deletes) > 0 && m.Gate != "":
		return !v.requested || v.obj.Labels[m.Gate] != v.request()
	default:
		return s.prePulls() && v.count.ready && !v.down && !v.pulled
	}
}
