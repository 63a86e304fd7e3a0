package rollout

import (
	"slices"
	"time"
)

// policyResult is what a policy says about one node.
type policyResult struct {
	terms    Terms
	progress Progress // what the node adds to the Progress of the update
	eligible bool     // or reached
	reserved bool     // the node uses the budget only because of Terms.UsesBudget

	// The other fields are zero without an Attempt.
	hasAnswers bool
	answers
	heldBeforeTurn bool
	merits         merits
	name           string
	pool           Digest // see observed.pool
	why            Reason // the node is left out, needs help or fails
	loss           loss
	lifetime       lifetime
	recheck        time.Time // when an answer changes by itself; zero means never
}

// result returns what the policy says about the node. It is zero without a policy.
func (u *NodeUpdate) result() *policyResult {
	if u.policy == nil {
		return &policyResult{}
	}
	return u.policy
}

// applyPolicy changes what a node needs to what the policy allows there.
func (in *Input) applyPolicy(n *Node, u *NodeUpdate) {
	result := &policyResult{eligible: n.Eligible}
	wait := in.judge(n, u, result)
	terms := &result.terms
	result.reserve(u)
	for ; u != nil; u = u.More {
		u.policy = result
		if terms.Exempt {
			u.UsesBudget = false
			if u.Limit == LimitBudget || u.Limit == LimitInPlace {
				u.Limit = LimitPolicy
			}
		}
		if wait != "" && u.starts() {
			u.wait(wait)
		}
	}
}

// judge sets the terms and the progress of a node. It returns why Policy.Node lets the node wait. The rules can add another wait to
// the terms, which does not stop a repair.
func (in *Input) judge(n *Node, u *NodeUpdate, result *policyResult) Reason {
	if in.lacksInput(n) {
		result.terms.Wait = IncompleteInput
		return IncompleteInput
	}
	if in.mayBeProtected(n) {
		return IncompleteInput // terms.Wait stays empty, because IncompleteInput there stops all nodes
	}
	if in.Policy.Node != nil && n.Object != nil {
		result.terms = in.Policy.Node(n.Object, n.Pods, in.Now)
	}
	wait := result.terms.Wait
	if in.Attempt != nil {
		in.applyAttempt(n, u, result)
	} else if n.Eligible {
		result.progress = progressOf(n.Pods, &result.terms)
	}
	return wait
}

// reserve applies Terms.UsesBudget.
func (r *policyResult) reserve(u *NodeUpdate) {
	if !r.terms.UsesBudget || r.terms.Exempt || !r.eligible || u.UsesBudget || r.progress.Unavailable > 0 {
		return
	}
	r.reserved, u.UsesBudget = true, true
	if u.Limit == LimitBudget || u.Limit == LimitInPlace {
		u.Limit = LimitReserved
	}
}

// progressOf returns the progress of an eligible node.
func progressOf(pods []Pod, terms *Terms) Progress {
	updated, outdated, available := false, false, false
	for i := range pods {
		if p := &pods[i]; !p.Terminating {
			updated, outdated, available = updated || p.Updated, outdated || !p.Updated, available || p.available()
		}
	}
	progress := Progress{Desired: 1, Outdated: toInt(outdated && !updated)}
	if !terms.Exempt {
		isComplete := !outdated && pairOf(pods).updated.available()
		progress.Complete, progress.Pending = toInt(isComplete && !terms.Pending), toInt(isComplete && terms.Pending)
		progress.Unavailable, progress.Failed, progress.Canaries = toInt(!available), toInt(terms.Failed), toInt(terms.Rank < 0)
	}
	return progress
}

// Terms returns the terms of the policy for the node.
func (u *NodeUpdate) Terms() Terms {
	if u.policy == nil {
		return Terms{}
	}
	return u.policy.terms
}

// leavesIneligible reports whether the step deletes a pod from an ineligible node, and the policy can prevent that.
func (u *NodeUpdate) leavesIneligible() bool {
	return u.policy != nil && !u.policy.eligible && !slices.Contains([]Limit{LimitNone, LimitRepair, limitRiskyRepair, LimitRequested}, u.Limit)
}
