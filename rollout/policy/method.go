package policy

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// PrePull keeps the outdated pod of a node until the node has the new images.
func PrePull() rollout.Policy { return withMethod(rollout.Method{PrePull: true}) }

// Gate lets another program prepare each node before its update, and check it afterwards. The program answers with this node
// label; see [rollout.RequestLabel]. Each DaemonSet needs its own label.
func Gate(nodeLabel string) rollout.Policy { return withMethod(rollout.Method{Gate: nodeLabel}) }

// InPlace patches the images of outdated pods where that is safe, and replaces the other pods. It includes [PrePull].
func InPlace() rollout.Policy { return withMethod(rollout.Method{PrePull: true, InPlace: true}) }

func withMethod(m rollout.Method) rollout.Policy {
	return rollout.Policy{Rules: rollout.Rules{Method: m, LimitDamage: true}}
}

func (b *builder) addMethod(s *Spec) {
	if s.PrePull {
		b.add(PrePull())
	}
	if s.Gate != "" {
		b.checkGate(s)
		b.add(Gate(s.Gate))
	}
	if s.InPlace {
		b.add(InPlace())
	}
}

// checkGate refuses labels with another purpose. They would hold their nodes from the start, and the program would remove them.
func (b *builder) checkGate(s *Spec) {
	b.checkLabel("gate", s.Gate)
	b.check(s.Gate != "true" && s.Gate != "false" && !strings.Contains("."+s.Gate, ".kubernetes.io/"),
		"gate: must be a node label of your own, such as example.com/drained")
	inLabels := func(labels map[string]string) bool {
		_, ok := labels[s.Gate]
		return ok
	}
	inSelector := func(l metav1.LabelSelector) bool {
		return inLabels(l.MatchLabels) || slices.ContainsFunc(l.MatchExpressions, func(r metav1.LabelSelectorRequirement) bool { return r.Key == s.Gate })
	}
	const differ = "gate: must differ from %s, because its value changes"
	b.check(s.PerGroup == nil || s.PerGroup.NodeLabel != s.Gate, differ, "perGroup.nodeLabel")
	b.check(!slices.ContainsFunc(s.Waves, inLabels) && !slices.ContainsFunc(s.WaveSelectors, inSelector), differ, "the labels of waves")
	if c := s.Canary; c != nil {
		b.check(!inLabels(c.NodeSelector) && (c.Selector == nil || !inSelector(*c.Selector)), differ, "the labels of canary.nodeSelector")
		b.check(c.PerLabel != s.Gate, differ, "canary.perLabel")
	}
}
