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
		return n.Eligible || in.Attempt == nil // an Attempt knows that the node was removed
	case in.Attempt != nil:
		return slices.ContainsFunc(n.Pods, func(p Pod) bool { return p.Object == nil })
	case !n.Eligible: // its pods do not count for the progress
		return false
	}
	return slices.ContainsFunc(n.Pods, func(p Pod) bool { return rules.readsObjectOf(&p) && (p.Object == nil || n.Object == nil) })
}

// cannotDecide reports whether [Decide] would skip a safeguard, although no single node lacks input.
func (in *Input) cannotDecide() bool {
	rules := &in.Policy.Rules
	if rules.Method != (Method{}) { // a delete would skip the pull and the gate
		return true
	}
	countsNodes := len(rules.Stages) > 0 || rules.MaxFailed != nil
	return countsNodes && in.Attempt == nil && !slices.ContainsFunc(in.Nodes, func(n Node) bool { return n.Eligible })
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
	case wanted.Analysis && !applied.Analysis, wanted.Method.and(applied.Method) != applied.Method:
		return true
	case dropsStages && slices.ContainsFunc(wanted.Stages, func(s *Stage) bool { return s.PerLabel != "" }):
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
