package policy

import "github.com/daemonplan/daemonplan/rollout"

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
		b.checkLabel("gate", s.Gate)
		b.check(s.PerGroup == nil || s.PerGroup.NodeLabel != s.Gate, "gate: must differ from perGroup.nodeLabel, because its value changes")
		b.add(Gate(s.Gate))
	}
	if s.InPlace {
		b.add(InPlace())
	}
}
