package rollout

import "slices"

// lacksInput reports whether a safeguard of the policy cannot be evaluated on a node. No node then starts to update.
// Package daemonset supplies everything, so this concerns only other callers of [Decide] and [Input.Evaluate].
func (in *Input) lacksInput(n *Node) bool {
	rules := &in.Policy.Rules
	switch {
	case in.Attempt != nil:
		return slices.ContainsFunc(n.Pods, func(p Pod) bool { return p.Object == nil })
	case in.Policy.needsAttempt():
		return true
	case !n.Eligible: // without an Attempt, the node does not count for the progress
		return false
	case rules.Notes.ReadsNodes && n.Object == nil:
		return true
	}
	unreadable := func(p Pod) bool { return p.Updated && !p.Terminating && (p.Object == nil || n.Object == nil) }
	return rules.judgesPods() && slices.ContainsFunc(n.Pods, unreadable)
}

// needsAttempt reports whether the policy has a safeguard that its functions do not apply.
func (p *Policy) needsAttempt() bool {
	switch rules := &p.Rules; {
	case rules.Analysis, rules.Method != Method{}:
		return true
	case p.Node == nil && rules.judgesPods():
		return true
	default:
		return p.Update == nil && len(rules.Stages) > 0
	}
}

// judgesPods reports whether the update depends on more than the health of an updated pod.
func (r *Rules) judgesPods() bool { return r.Approval != nil || r.MaxFailed != nil || r.Notes.Bakes }
