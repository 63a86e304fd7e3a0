package rollout

import (
	"cmp"
	"math"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// Policy changes the order, pace and extent of a rolling update. Only Rules.KeepStable affects which nodes run a pod. A policy never allows
// more than the update strategy, except on nodes that it exempts. The zero value changes nothing.
//
// Both functions must be pure, and each can be nil. [All] combines policies, and the package rollout/policy contains
// ready-made ones.
type Policy struct {
	// Node returns the terms for one node. The pods are all pods of the DaemonSet on the node, including terminating
	// ones. The caller can keep the terms until the node, its pods or the record change, or until Terms.Until.
	//
	// The function can read all of Attempt.Record, so each change of the record calls it again for every node. With Rules.MaxFailed,
	// the record changes every few minutes, and the simulation of a large update then takes many times as long. To avoid
	// that, wrap the function in [WithoutRecord]. The record then counts only if it changes the results of the methods of Attempt.
	Node func(node *corev1.Node, pods []Pod, now time.Time) Terms
	// Update returns the limits for the whole update.
	Update func(p Progress, now time.Time) Pace
	// Rules contains the stages and everything else that needs the record. The functions apply in addition.
	Rules Rules
}

// IsZero reports whether both functions are nil, and the rules are zero.
func (p Policy) IsZero() bool { return p.Node == nil && p.Update == nil && p.Rules.isZero() }

// Terms say how one node takes part in an update. The zero value means what Kubernetes does.
// Exempt without Wait updates the node at once, beyond maxUnavailable.
type Terms struct {
	Rank    int       // lower ranks update first; with Pace.InOrder, the others wait, and nodes with a rank below zero are canaries
	Group   string    // Pace.PerGroup limits the nodes with the same group; empty means no group
	Wait    Reason    // if it is not empty, the node does not start to update, and this is the reason
	Exempt  bool      // the node uses no budget and needs none, and no other node waits for it; to skip the node, set Wait too, as policy.Skip does
	Pending bool      // the update is not complete on the node, although the updated pod is available
	Failed  bool      // the update failed on the node; see Progress.Failed
	Until   time.Time // when the terms change although the node and its pods do not; zero means never

	// UsesBudget makes an eligible node count against every budget, although its pod is available. The update of the node itself
	// waits only for nodes that are really unavailable. Exempt takes precedence.
	UsesBudget bool
}

// Pace limits the whole update. Each field can only restrict it. The zero value means what Kubernetes does.
type Pace struct {
	Partition   int       // how many nodes keep their outdated pod, as in a StatefulSet; see AllNodes
	Reason      Reason    // why they keep it; empty means PartitionReached
	Until       time.Time // when Partition or OnlyRepairs changes although nodes and pods do not; zero means never
	Canary      int       // on how many nodes the update must be complete before it starts on others
	InOrder     bool      // a rank waits until the update is complete on all nodes of lower ranks
	Budget      int       // how many nodes can be unavailable or have a surge pod; zero means no limit
	PerGroup    int       // the same limit for the nodes of each Terms.Group
	Rollback    Reason    // why the update failed, so that the DaemonSet returns to the stable revision; usually empty
	OnlyRepairs Reason    // why only repairs start, such as steps of LimitRepair, or all broken pods for OtherPodsFirst; usually empty

	// PerGroupPercent is PerGroup as a percentage of the nodes of each group, rounded up. Exempt nodes do not count.
	PerGroupPercent int
}

// groupLimit returns the limit for a group of this size.
func (p Pace) groupLimit(nodes int) int {
	if p.PerGroupPercent <= 0 {
		return p.PerGroup
	}
	return stricter(p.PerGroup, max(1, share(uint64(p.PerGroupPercent), uint64(nodes))))
}

// AllNodes is the Pace.Partition of a paused update.
const AllNodes = math.MaxInt

// Progress counts the nodes that should run a pod, and with an Attempt also those that it has reached.
// Nodes with Terms.Exempt count only in Desired and Outdated.
type Progress struct {
	Desired     int // all nodes that should run a pod
	Outdated    int // the update has not started: the node has only outdated pods
	Complete    int // the node has an available updated pod and no other, and Terms.Pending is false
	Pending     int // the same, but Terms.Pending is true
	Unavailable int // the node has no available pod
	Failed      int // Terms.Failed is true
	Canaries    int // Terms.Rank is below zero

	// Attempt is Input.Attempt, and can be nil. Its method IsWayBack is true for a trusted revision: in an undo, and at the end of an update.
	Attempt *Attempt
}

// All combines policies. The strictest limit applies, for example the largest Partition and the smallest Budget.
// A flag is true if one policy sets it. Ranks are added. The first Group and the first Terms.Wait apply. Stages follow
// each other, with canaries first.
//
// Two different gates make the result invalid. Two different approvals, failure limits or values of Tolerate give a [Rules.Warning].
func All(policies ...Policy) Policy {
	rules, ignoresRecord := Rules{}, true
	var nodes []func(*corev1.Node, []Pod, time.Time) Terms
	for i := range policies {
		p := &policies[i]
		if rules = rules.and(&p.Rules); p.Node != nil {
			nodes, ignoresRecord = append(nodes, p.Node), ignoresRecord && p.IgnoresRecord()
		}
	}
	node := allTerms(nodes)
	if ignoresRecord && len(nodes) != 1 { // a single function keeps its own mark
		node = WithoutRecord(node)
	}
	return Policy{
		Rules: rules, Node: node,
		Update: func(p Progress, now time.Time) Pace {
			var all Pace
			for i := range policies {
				if update := policies[i].Update; update != nil {
					all = all.and(update(p, now))
				}
			}
			return all
		},
	}
}

func allTerms(functions []func(*corev1.Node, []Pod, time.Time) Terms) func(*corev1.Node, []Pod, time.Time) Terms {
	if len(functions) == 1 {
		return functions[0]
	}
	return func(node *corev1.Node, pods []Pod, now time.Time) (all Terms) {
		for _, f := range functions {
			if terms := f(node, pods, now); terms != (Terms{}) { // most functions say nothing about most nodes
				all.add(&terms)
			}
		}
		return all
	}
}

func (t *Terms) add(o *Terms) {
	t.Rank += o.Rank
	t.Group, t.Wait = cmp.Or(t.Group, o.Group), cmp.Or(t.Wait, o.Wait)
	t.Exempt, t.Pending = t.Exempt || o.Exempt, t.Pending || o.Pending
	t.Failed, t.UsesBudget = t.Failed || o.Failed, t.UsesBudget || o.UsesBudget
	t.Until = kube.Earlier(t.Until, o.Until)
}

func (p Pace) and(o Pace) Pace {
	all := p
	// Of two equal partitions, the one that lasts longer applies.
	if o.Partition > p.Partition || o.Partition == p.Partition && !p.Until.IsZero() && (o.Until.IsZero() || o.Until.After(p.Until)) {
		all = o
	}
	if all.Partition < AllNodes { // the other partition can become larger
		all.Until = kube.Earlier(p.Until, o.Until)
	}
	all.Canary = max(p.Canary, o.Canary)
	all.InOrder = p.InOrder || o.InOrder
	all.PerGroup = stricter(p.PerGroup, o.PerGroup)
	all.PerGroupPercent = stricter(p.PerGroupPercent, o.PerGroupPercent)
	all.Budget = stricter(p.Budget, o.Budget)
	all.Rollback = cmp.Or(p.Rollback, o.Rollback)
	all.OnlyRepairs = cmp.Or(p.OnlyRepairs, o.OnlyRepairs)
	return all
}

// stricter returns the smaller limit. Zero means no limit.
func stricter(a, b int) int {
	if a == 0 || b > 0 && b < a {
		return b
	}
	return a
}
