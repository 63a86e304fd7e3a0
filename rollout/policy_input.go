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
	}
	return n.Eligible && slices.ContainsFunc(n.Pods, func(p Pod) bool { return rules.judges(&p) && (p.Object == nil || n.Object == nil) })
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
	switch {
	case wanted.Analysis && !applied.Analysis, wanted.Method.and(applied.Method) != applied.Method:
		return true
	case dropsStages && slices.ContainsFunc(wanted.Stages, func(s *Stage) bool { return s.PerLabel != "" }):
		return true
	case dropsStages && in.Policy.Update == nil:
		return true
	}
	return in.Policy.Node == nil && applied.Approval == nil && applied.MaxFailed == nil && (wanted.Approval != nil || wanted.MaxFailed != nil)
}

// judges reports whether the update depends on more than the health of the pod.
func (r *Rules) judges(p *Pod) bool {
	switch {
	case !p.Updated || p.Terminating:
		return false
	case p.available():
		return r.Approval != nil || r.Notes.Bakes
	}
	return !p.ready() && r.MaxFailed != nil
}
