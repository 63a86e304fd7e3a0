package rollout

import (
	"cmp"
	"slices"
)

// NodeUpdate is what one node needs from an update, whatever happens on other nodes. The zero value
// is a node on which nothing is left to do.
type NodeUpdate struct {
	Step   Step
	Limit  Limit  // what limits the number of nodes that take this step now
	Reason Reason // why the step is taken, or the reason of StepWait; Totals.Wait says why another step must wait
	Pod    Pod    // the outdated pod to delete
	// UsesBudget means that the node counts against the budget, whether or not it takes a step.
	UsesBudget bool
	// Available means that the node has an available pod. Only updates with surge set it.
	Available bool
	// More is the update of another outdated pod on the node. Only Kubernetes112 sets it.
	More *NodeUpdate

	policy *policyResult // nil without a policy
}

// Step is what an update does on a node.
type Step uint8

// The steps.
const (
	StepNone   Step = iota // the node has no outdated pod
	StepWait               // the node cannot update yet
	StepDelete             // delete the outdated pod
	StepSurge              // create an updated pod next to the outdated one, or a missing pod with LimitMissing
)

// Limit says what limits the number of nodes that take a step at the same time. [Totals.Select] has the quotas of each limit.
type Limit uint8

// The limits.
const (
	LimitNone    Limit = iota // every node takes the step at once
	LimitPolicy               // the step costs no availability and needs no budget, so only a pause, partition or rank can delay it
	LimitBudget               // maxUnavailable for the delete of an available pod, or maxSurge for a create
	LimitInPlace              // what the steps of LimitBudget leave of maxSurge; unrelated to Method.InPlace
	LimitSurplus              // the number of available pods beyond the desired number

	// The following limits need an Attempt. A pause or the partition delays all of them, except where noted.

	LimitMissing   // the node gets its missing pod from the current template; see Node.Missing
	LimitRepair    // the outdated pod can be the cause of a problem, so it needs neither its turn nor the budget
	LimitReached   // the outdated pod is only briefly unready, so it needs the budget that reached nodes leave
	LimitEarly     // as LimitTurn, but the outdated pod is broken; one such pod updates if the open stage needs its share of the budget
	LimitTurn      // the node waits until the open stage has passed
	LimitRequested // as LimitReserved, but neither pause nor partition, because the gate of the node is open

	LimitReserved // the budget without the nodes of Terms.UsesBudget, because the node is one of them; it needs no Attempt

	limitHeld // as LimitPolicy, but first, because the node is held and other nodes can need its place for a request
	limitLast // the node is sick, and waits while working nodes can get a request
	limitPull // the node is tolerated and only gets another pull pod, so it waits only while the update is stopped

	limitRiskyRepair // as LimitRepair, but the outdated pod can recover, so it needs the budget until the undo works on a node
	limitFixDue      // as LimitEarly, but the broken pod has waited long enough; see attempt_fix.go
	limitLastFix     // as limitFixDue, but only if no working node waits, because the gate can hold this sick one for ever

	numLimits
)

// Evaluate returns what a node needs from an update. It does not read in.Nodes, and of in.Desired only whether it is zero.
func (in *Input) Evaluate(n *Node) NodeUpdate {
	u := in.evaluate(n)
	if !in.Policy.IsZero() {
		in.applyPolicy(n, &u)
	}
	if n.ShuttingDown && u.Step != StepNone {
		u.wait(ShuttingDown)
		u.More = nil
	}
	return u
}

func (in *Input) evaluate(n *Node) NodeUpdate {
	switch {
	case in.EmulatedVersion == Kubernetes112:
		return evaluatePods(n)
	case in.Budget.MaxSurge > 0 && n.Role != OnlyStable:
		return in.evaluateSurge(n)
	}
	u := evaluateReplacement(n)
	if in.EmulatedVersion == Kubernetes127 && u.Reason == OutdatedUnavailable {
		u.UsesBudget = false
	}
	return u
}

// evaluateReplacement applies the rules without surge: the outdated pod is deleted first. Every node
// without an available pod uses the budget.
func evaluateReplacement(n *Node) NodeUpdate {
	p := pairOf(n.Pods)
	switch {
	case p.excess, p.updated != nil && p.outdated != nil:
		return NodeUpdate{Step: StepWait, Reason: ExcessPods, UsesBudget: true}
	case p.outdated == nil:
		return NodeUpdate{UsesBudget: !p.updated.available()}
	}
	return replace(p.outdated)
}

// replace deletes an outdated pod, within the budget if the pod is available.
func replace(p *Pod) NodeUpdate {
	if p.available() {
		return NodeUpdate{Step: StepDelete, Limit: LimitBudget, Reason: Outdated, Pod: *p}
	}
	return NodeUpdate{Step: StepDelete, Limit: LimitPolicy, Reason: OutdatedUnavailable, Pod: *p, UsesBudget: true}
}

// evaluateSurge applies the rules with surge: an updated pod is created first, and the outdated pod
// is deleted when the updated one is available. A node uses the budget while it has both pods.
func (in *Input) evaluateSurge(n *Node) NodeUpdate {
	p := pairOf(n.Pods)
	switch {
	case p.excess: // Kubernetes does not count the available pods of such a node
		return NodeUpdate{Step: StepWait, Reason: ExcessPods, UsesBudget: true}
	case p.outdated == nil:
		// With ReplaceInPlace the node may be between the delete and its replacement.
		waits := in.ReplaceInPlace && n.Eligible && !p.updated.available()
		return NodeUpdate{Available: p.updated.available(), UsesBudget: waits}
	}
	u := in.evaluateOutdated(n, p)
	u.Available = p.outdated.available() // as in Kubernetes, even if the updated pod is available
	return u
}

// evaluateOutdated is evaluateSurge for a node with an outdated pod.
func (in *Input) evaluateOutdated(n *Node, p pair) NodeUpdate {
	switch {
	case p.updated.available():
		return NodeUpdate{Step: StepDelete, Reason: SurgeComplete, Pod: *p.outdated}
	case p.updated != nil:
		return NodeUpdate{Step: StepWait, Reason: SurgeWaiting, UsesBudget: true}
	case !n.Eligible && p.outdated.available():
		return NodeUpdate{Step: StepDelete, Limit: LimitSurplus, Reason: LeftIneligibleNode, Pod: *p.outdated}
	case !n.Eligible:
		return NodeUpdate{Step: StepDelete, Limit: LimitPolicy, Reason: LeftIneligibleNode, Pod: *p.outdated}
	case n.SurgeFit == FitsAfterDelete && in.ReplaceInPlace:
		u := replace(p.outdated)
		if u.Limit == LimitBudget {
			u.Limit, u.Reason = LimitInPlace, ReplacedInPlace
		}
		return u
	case n.SurgeFit != FitsAlongside:
		return NodeUpdate{Step: StepWait, Reason: SurgeBlocked}
	case p.outdated.available():
		return NodeUpdate{Step: StepSurge, Limit: LimitBudget, Reason: SurgeStarted}
	}
	return NodeUpdate{Step: StepSurge, Limit: LimitPolicy, Reason: OutdatedUnavailable}
}

// evaluatePods applies the rules of Kubernetes v1.12, which replaces every outdated pod on its own,
// however many a node has. Only eligible nodes without an available pod use the budget.
func evaluatePods(n *Node) NodeUpdate {
	var first *NodeUpdate
	available := false
	pods := slices.SortedFunc(slices.Values(n.Pods), comparePods)
	for _, p := range slices.Backward(pods) {
		if p.Terminating {
			continue
		}
		available = available || p.available()
		if !p.Updated {
			u := replace(&p)
			u.UsesBudget, u.More = false, first
			first = &u
		}
	}
	if first == nil {
		first = &NodeUpdate{}
	}
	first.UsesBudget = n.Eligible && !available
	return *first
}

// pair contains the pods of a node if it has at most one of each revision.
type pair struct {
	updated, outdated *Pod // nil if there is none
	excess            bool // the node has two pods of one revision
}

func pairOf(pods []Pod) pair {
	var p pair
	for i := range pods {
		if pods[i].Terminating {
			continue
		}
		same := &p.outdated
		if pods[i].Updated {
			same = &p.updated
		}
		if *same != nil {
			return pair{excess: true}
		}
		*same = &pods[i]
	}
	return p
}

// Compare orders steps by urgency: first those that need no budget, then by rank.
func (u *NodeUpdate) Compare(o *NodeUpdate) int {
	return cmp.Or(toInt(u.needsBudget())-toInt(o.needsBudget()), cmp.Compare(u.Terms().Rank, o.Terms().Rank))
}

func (u *NodeUpdate) needsBudget() bool {
	return u.Limit == LimitBudget || u.Limit == LimitInPlace || u.Limit == LimitSurplus || u.Limit == LimitReserved
}

// starts reports whether the step begins the update of the node. A surge that has started always continues.
func (u *NodeUpdate) starts() bool { return u.Step > StepWait && u.Limit != LimitNone }

func (u *NodeUpdate) wait(reason Reason) { u.Step, u.Reason = StepWait, reason }
