package rollout

import "slices"

// lacksInput reports whether a safeguard of the policy cannot be evaluated on a node. No node then starts to update.
// Package daemonset supplies everything, so this concerns only other callers of [Decide] and [Input.Evaluate].
func (in *Input) lacksInput(n *Node) bool {
	rules := &in.Policy.Rules
	switch {
	case in.dropsRule():
		return true
	case rules.Notes.ReadsNodes && n.Object == nil:
		return n.Eligible // another node may no longer exist, and then no caller can supply it
	case in.Attempt != nil:
		return slices.ContainsFunc(n.Pods, func(p Pod) bool { return p.Object == nil })
	case !n.Eligible: // its pods do not count for the progress
		return false
	}
	return slices.ContainsFunc(n.Pods, func(p Pod) bool { return rules.readsObjectOf(&p) && (p.Object == nil || n.Object == nil) })
}

// mayBeProtected reports whether a node without an Object keeps its available outdated pod. The node seems to be deleted, but it can
// also be one that the policy protects. An available pod uses no budget, so keeping it delays no other node.
func (in *Input) mayBeProtected(n *Node) bool {
	isUnknown := n.Object == nil && in.Attempt == nil // an Attempt knows that the node was removed
	return isUnknown && in.Policy.Rules.Notes.ReadsNodes && pairOf(n.Pods).outdated.available()
}

// cannotDecide reports whether [Decide] would skip a safeguard, although no single node lacks input.
func (in *Input) cannotDecide() bool {
	rules := &in.Policy.Rules
	if rules.Method.Gate != "" { // a Result has no requests, so a delete would skip the gate
		return true
	}
	if in.Attempt != nil || slices.ContainsFunc(in.Nodes, func(n Node) bool { return n.Eligible }) {
		return false
	}
	// The caller does not seem to set Node.Eligible. If it sets no Object either, all nodes would look deleted.
	countsNodes := len(rules.Stages) > 0 || rules.MaxFailed != nil
	return countsNodes || rules.Notes.ReadsNodes && !slices.ContainsFunc(in.Nodes, func(n Node) bool { return n.Object != nil })
}

// dropsRule reports whether the policy has a safeguard that neither the Attempt nor a function of the policy applies.
func (in *Input) dropsRule() bool {
	wanted, applied := &in.Policy.Rules, &Rules{}
	if in.Attempt != nil {
		applied = &in.Attempt.Rules
	}
	dropsStages := len(wanted.Stages) > len(applied.Stages)
	dropsApproval, dropsLimit := wanted.Approval != nil && applied.Approval == nil, wanted.MaxFailed != nil && applied.MaxFailed == nil
	switch {
	case wanted.Analysis && !applied.Analysis, wanted.Method.Gate != "" && wanted.Method.Gate != applied.Method.Gate:
		return true
	case dropsStages && in.Policy.Update == nil:
		return true
	}
	return (dropsApproval || dropsLimit) && in.Policy.Node == nil
}

// readsObjectOf reports whether a safeguard needs more than the health of the pod.
func (r *Rules) readsObjectOf(p *Pod) bool {
	switch {
	case !p.Updated || p.Terminating:
		return false
	case p.available():
		return r.Approval != nil || r.Notes.Bakes
	}
	return !p.ready() && r.MaxFailed != nil
}
