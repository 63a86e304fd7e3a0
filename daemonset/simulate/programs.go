package simulate

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

// runPrograms lets the gate program and the analysis react to a sync.
func (s *simulation) runPrograms(plan daemonset.Plan) {
	slices.SortFunc(s.unanswered, compareNodes)
	for _, n := range slices.Compact(s.unanswered) {
		s.answerGate(n)
	}
	s.unanswered = s.unanswered[:0]
	if s.options.Model.Verdict > 0 && plan.Rollout != nil && plan.Rollout.Phase == rollout.AwaitingAnalysis {
		for _, n := range s.nodes {
			if n.complete() && !n.pods[0].analyzed {
				n.pods[0].analyzed = true
				s.schedule(s.now+s.options.Model.Verdict, n.pods[0], (*simulation).pass)
			}
		}
	}
}

func (s *simulation) hasGateProgram() bool {
	return s.options.Model.Gate > 0 && s.policy.Rules.Method.Gate != ""
}

func (s *simulation) pass(p *pod) bool {
	if p.analyzed = p.node.complete(); p.analyzed {
		s.update(p, func(obj *corev1.Pod) {
			obj.Labels = labels.Merge(obj.Labels, labels.Set{rollout.PassedLabel: s.result.Revision.Hash})
		})
	}
	return p.analyzed
}

// request returns the token of the request on the node; empty if there is none.
func (n *node) request() string {
	for _, p := range n.pods {
		if token := p.obj.Labels[rollout.RequestLabel]; token != "" {
			return token
		}
	}
	return ""
}

// answerGate prepares a node with a request. It releases the node when the new pod is available or the request is withdrawn.
func (s *simulation) answerGate(n *node) {
	token := n.request()
	switch answer, held := n.obj.Labels[s.policy.Rules.Method.Gate]; {
	case n.removed():
	case token != "" && token != answer && token != n.preparing:
		s.scheduleGate(n, s.now, rollout.GateWorking)
		s.scheduleGate(n, s.now+s.options.Model.Gate, token)
	case token == "" && held && (n.count.updatedAvailable+n.count.outdated > 0 || !n.desired):
		s.scheduleGate(n, s.now, "")
	}
	n.preparing = token
}

// scheduleGate sets the label of the gate, unless the request changes first. An empty value removes the label.
func (s *simulation) scheduleGate(n *node, at time.Duration, value string) {
	key, token := s.policy.Rules.Method.Gate, n.request()
	s.scheduleChange(at, func() bool {
		if n.removed() || n.request() != token {
			return false
		}
		obj := *n.obj
		if obj.Labels = labels.Merge(obj.Labels, labels.Set{key: value}); value == "" {
			delete(obj.Labels, key)
		}
		n.obj = &obj
		s.each(func(p *daemonset.Planner) { p.PutNode(&obj) })
		s.noteChange(n)
		return true
	})
}
