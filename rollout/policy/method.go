package policy

import "github.com/daemonplan/daemonplan/rollout"

// PrePull keeps the outdated pod of a node until the node has the new images.
func PrePull() rollout.Policy { return withMethod(rollout.Method{PrePull: true}) }

// Gate lets another program prepare each node before its update, and check it afterwards. The program answers with this node
// label; see [rollout.RequestLabel]. Each DaemonSet needs its own label. With two different gates, the policy is invalid.
func Gate(nodeLabel string) rollout.Policy {
	var b builder
	b.checkLabel("gate", nodeLabel) // the rules cannot tell an empty label from no gate
	return b.noted(withMethod(rollout.Method{Gate: nodeLabel}))
}

// InPlace patches the images of outdated pods where that is safe, and replaces the other pods. It includes [PrePull].
func InPlace() rollout.Policy { return withMethod(rollout.Method{PrePull: true, InPlace: true}) }

func withMethod(m rollout.Method) rollout.Policy {
	return rollout.Policy{Rules: rollout.Rules{Method: m, LimitDamage: true}}
}
