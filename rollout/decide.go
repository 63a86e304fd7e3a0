package rollout

import (
	"cmp"
	"slices"
	"strings"
	"time"
)

// Input describes a DaemonSet that is being updated. [Decide] only reads it.
type Input struct {
	// Nodes are the nodes that should run a pod or have one, in any order.
	Nodes []Node
	// Desired is the number of eligible nodes. Only updates with surge read it. They delete available outdated pods on
	// other nodes only while more than Desired nodes have an available pod.
	Desired int
	// Budget limits the update. A negative value counts as zero. If MaxSurge is above zero, the rules
	// of an update with surge apply.
	Budget Budget
	// ReplaceInPlace deletes the outdated pod first on nodes with FitsAfterDelete, where an update
	// with surge would wait otherwise. MaxSurge limits the number of such nodes too.
	ReplaceInPlace bool
	// EmulatedVersion selects the rules of an older Kubernetes version.
	EmulatedVersion EmulatedVersion
	// Policy changes the order, pace and extent of the update.
	Policy Policy
	// Now is the time of the decision. Only the policy reads it.
	Now time.Time
	// Attempt contains the rules and the record that apply with the policy. Pods then need their Object and Attempt. If it is
	// nil, only the functions of the policy apply, and they see only eligible nodes.
	Attempt *Attempt
}

// Result contains the next steps of an update. All lists are sorted by node name, and nil if they
// are empty.
type Result struct {
	Deletes []Delete
	Surges  []Surge
	Waits   []Wait
}

// Delete is an outdated pod to delete.
type Delete struct {
	Node   string
	Pod    Pod
	Reason Reason
}

// Surge is a node on which to create an updated pod next to the outdated one.
type Surge struct {
	Node   string
	Reason Reason
}

// Wait is a node with an outdated pod, or with too many pods, that cannot update yet.
type Wait struct {
	Node   string
	Reason Reason
	Until  time.Time // when the wait ends by itself; always zero without a policy
}

// Decide returns the next steps of a rolling update, like rollingUpdate of Kubernetes. The result does not depend on
// the order of the nodes or pods.
//
// Without surge, Decide deletes the outdated pods that are not available. It deletes available ones
// while fewer than MaxUnavailable nodes are without an available pod. With surge, Decide creates an
// updated pod next to the outdated one on at most MaxSurge nodes at a time. It deletes the outdated
// pod when the updated pod is available.
//
// If a safeguard of the policy cannot be evaluated, no node starts to update, and the reason is [IncompleteInput]. These safeguards
// of package rollout/policy need more than the health of the pods:
//
//   - Gate needs writes that a Result lacks. Use package daemonset for it.
//   - Analysis needs an Attempt with the Rules of the policy and a stored Record, as package daemonset supplies it.
//     With an Attempt, each pod needs its Object.
//   - Approval, Bake and MaxFailed need the Object of the updated pods, and that of their nodes.
//   - CanaryNodes, Waves, PerGroup, Skip and CountCordoned need the Object of each eligible node. Another node, such as a deleted
//     one, can lack it. Without an Attempt, such a node keeps an available outdated pod. An unavailable pod uses the budget, as always.
//   - Stages and MaxFailed count eligible nodes, so they need Node.Eligible.
//
// PrePull and InPlace have no effect: Decide deletes the outdated pod without a pull. Without an Attempt, CanaryPerLabel puts all
// nodes into one pool.
func Decide(in Input) Result {
	c := choice{maxWaits: len(in.Nodes)}
	c.totals.unjudged = toInt(in.cannotDecide())
	for i := range in.Nodes {
		u := in.Evaluate(&in.Nodes[i])
		c.totals.Add(&u)
	}
	nodes := in.Nodes
	if !slices.IsSortedFunc(nodes, compareNodes) {
		nodes = slices.Clone(nodes)
		slices.SortFunc(nodes, compareNodes)
	}
	c.maxSteps = c.totals.Select(&in)
	for i := range nodes {
		u := in.Evaluate(&nodes[i])
		c.add(nodes[i].Name, &u)
	}
	out := c.Result
	slices.SortFunc(out.Deletes, compareDeletes)
	slices.SortFunc(out.Surges, func(a, b Surge) int {
		return cmp.Or(strings.Compare(a.Node, b.Node), cmp.Compare(a.Reason, b.Reason))
	})
	slices.SortFunc(out.Waits, func(a, b Wait) int {
		return cmp.Or(strings.Compare(a.Node, b.Node), cmp.Compare(a.Reason, b.Reason))
	})
	return out
}

// choice is a Result while Decide goes through the nodes.
type choice struct {
	Result
	totals             Totals
	maxSteps, maxWaits int // how long the lists can become
}

// add adds the steps that a node can take now, or else why it waits.
func (c *choice) add(node string, u *NodeUpdate) {
	wait, taken := Wait{Node: node}, false
	for ; u != nil; u = u.More {
		switch {
		case !c.totals.Take(u):
			if reason, until := c.totals.Wait(u); reason != "" {
				wait.Reason, wait.Until = reason, until
			}
		case u.Step == StepDelete:
			c.Deletes = appendTo(c.Deletes, c.maxSteps, Delete{Node: node, Pod: u.Pod, Reason: u.Reason})
			taken = true
		case u.Step == StepSurge:
			c.Surges = appendTo(c.Surges, c.maxSteps, Surge{Node: node, Reason: u.Reason})
			taken = true
		}
	}
	if wait.Reason != "" && !taken {
		c.Waits = appendTo(c.Waits, c.maxWaits, wait)
	}
}

// appendTo appends to a list, and allocates the memory for all elements at once.
func appendTo[T any](list []T, maxLen int, element T) []T {
	if list == nil {
		list = make([]T, 0, maxLen)
	}
	return append(list, element)
}

// compareNodes orders nodes by name. Pods matter only if two nodes have the same name.
func compareNodes(a, b Node) int {
	if c := strings.Compare(a.Name, b.Name); c != 0 {
		return c
	}
	sorted := func(pods []Pod) []Pod { return slices.SortedFunc(slices.Values(pods), comparePods) }
	return slices.CompareFunc(sorted(a.Pods), sorted(b.Pods), comparePods)
}

func compareDeletes(a, b Delete) int {
	return cmp.Or(strings.Compare(a.Node, b.Node), comparePods(a.Pod, b.Pod), cmp.Compare(a.Reason, b.Reason))
}

func comparePods(a, b Pod) int {
	return cmp.Or(strings.Compare(a.Name, b.Name), cmp.Compare(a.UID, b.UID), cmp.Compare(a.Health, b.Health))
}

// budget returns the budget that the update uses.
func (in *Input) budget() int {
	if in.Budget.MaxSurge > 0 && in.EmulatedVersion != Kubernetes112 {
		return in.Budget.MaxSurge
	}
	return max(in.Budget.MaxUnavailable, 0)
}
