package policy

import (
	"fmt"
	"math"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/rollout"
)

// staged returns a policy with stages. The fallback gives the pace where the stages do not apply.
func (b *builder) staged(stages []*rollout.Stage, fallback func(rollout.Progress) rollout.Pace) rollout.Policy {
	p := paced(func(p rollout.Progress, _ time.Time) rollout.Pace {
		if p.Attempt.IsWayBack() || p.Attempt != nil && len(stages) > 0 && slices.Contains(p.Attempt.Rules.Stages, stages[0]) {
			return rollout.Pace{}
		}
		return fallback(p)
	})
	p.Rules.Stages = stages
	return b.noted(p)
}

// Canary updates the given number of nodes first. The other nodes wait until the update is complete on these.
func Canary(nodes int) rollout.Policy {
	if nodes <= 0 {
		var b builder
		b.checkCount("canary.nodes", nodes, 1)
		return b.noted(always(rollout.Pace{}))
	}
	return CanaryPerLabel("", intstr.FromInt32(int32(min(nodes, math.MaxInt32))))
}

// CanaryPerLabel is [Canary] with a number or percentage of each pool of nodes that have the same value of a label. Nodes without
// the label are one pool, too. A pool without a working node does not delay the update. An empty label puts all nodes into one pool.
func CanaryPerLabel(label string, nodes intstr.IntOrString) rollout.Policy {
	var b builder
	if label != "" {
		b.checkLabel("canary.perLabel", label)
	}
	b.checkScaled("canary.nodes", &nodes, 1)
	return b.staged([]*rollout.Stage{{Nodes: nodes, Canary: true, PerLabel: label}}, func(p rollout.Progress) rollout.Pace {
		n, _ := rollout.Scale(&nodes, 0, p.Desired) // the error is checked above
		return rollout.Pace{Canary: n}
	})
}

// Steps updates the nodes in stages. Each value is the number or percentage of nodes that are updated at the end of its step.
// The remaining nodes update last.
func Steps(nodes ...intstr.IntOrString) rollout.Policy {
	var b builder
	b.expect(len(nodes) <= maxSteps, "steps", "must have at most %d entries", maxSteps)
	stages := make([]*rollout.Stage, len(nodes))
	last := map[intstr.Type]int{} // only values of the same form compare, because the size of the cluster is unknown
	for i, step := range nodes {
		field := fmt.Sprintf("steps[%d]", i)
		n := b.checkScaled(field, &step, 1)
		b.expect(n > last[step.Type], field, "must be larger than the steps before it, because it includes their nodes")
		last[step.Type] = n
		stages[i] = &rollout.Stage{Nodes: nodes[i], Canary: true}
	}
	return b.staged(stages, func(p rollout.Progress) rollout.Pace {
		for _, stage := range stages {
			if n, _ := rollout.Scale(&stage.Nodes, 0, p.Desired); p.Complete < n {
				return rollout.Pace{Canary: n}
			}
		}
		return rollout.Pace{}
	})
}

// Analysis makes each stage wait until its pods have [rollout.PassedLabel]. A pod with [rollout.FailedLabel] fails.
func Analysis() rollout.Policy {
	return rollout.Policy{Rules: rollout.Rules{Analysis: true, LimitDamage: true}}
}

// CanaryNodes updates the selected nodes first. The other nodes wait until the update is complete on these. If the selector
// matches no node, or [SkipDown] leaves out all of them, the update does not start.
func CanaryNodes(selector labels.Selector) rollout.Policy {
	var b builder
	b.checkSelector("canary.nodeSelector", selector)
	p := b.staged([]*rollout.Stage{{Selector: selector, Canary: true}}, func(p rollout.Progress) rollout.Pace {
		if p.Canaries == 0 {
			return rollout.Pace{Partition: rollout.AllNodes, Reason: NoCanaryNodes}
		}
		return rollout.Pace{InOrder: true}
	})
	p.Rules.Notes.ReadsNodes = true
	p.Node = rollout.WithoutRecord(func(node *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
		if selector.Matches(labels.Set(node.Labels)) {
			return rollout.Terms{Rank: -1_000_000} // below zero also after All has added the rank of a wave
		}
		return rollout.Terms{}
	})
	return p
}

// Waves updates the nodes of the first selector first, then those of the second selector and so on, and all others last.
// Each wave waits until the update is complete on the nodes before it. Without a canary, the first wave must have a node.
func Waves(selectors ...labels.Selector) rollout.Policy {
	var b builder
	b.expect(len(selectors) > 0, "waves", "has no effect without a selector")
	b.expect(len(selectors) <= maxWaves, "waves", "has more than %d waves; join some with matchExpressions", maxWaves)
	stages := make([]*rollout.Stage, len(selectors))
	for i, selector := range selectors {
		b.checkSelector(fmt.Sprintf("waves[%d]", i), selector)
		stages[i] = &rollout.Stage{Selector: selector}
	}
	p := b.staged(stages, func(rollout.Progress) rollout.Pace { return rollout.Pace{InOrder: true} })
	p.Rules.Notes.ReadsNodes = true
	p.Node = rollout.WithoutRecord(func(node *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
		wave := slices.IndexFunc(selectors, func(s labels.Selector) bool { return s.Matches(labels.Set(node.Labels)) })
		if wave < 0 {
			wave = len(selectors)
		}
		return rollout.Terms{Rank: wave}
	})
	return p
}

// Bake delays the end of the update on each node until the updated pod has been ready for some time. Canaries and waves
// then take longer.
func Bake(d time.Duration) rollout.Policy {
	var b builder
	b.expect(d > 0, "bakeTime", "must be a duration such as 10m")
	p := b.noted(rollout.Policy{Rules: rollout.Rules{LimitDamage: true, Notes: rollout.Notes{Bakes: true}}})
	p.Node = rollout.WithoutRecord(func(_ *corev1.Node, pods []rollout.Pod, now time.Time) rollout.Terms {
		pod := updatedPod(pods, rollout.Available)
		if pod == nil || attemptOf(pods).IsWayBack() {
			return rollout.Terms{}
		}
		if until := rollout.ReadyChanged(pod).Add(d); until.After(now) {
			return rollout.Terms{Pending: true, Until: until}
		}
		return rollout.Terms{}
	})
	return p
}

// Approval makes the nodes after the canary or the first wave wait until a user approves the attempt. One approval covers all
// waves. Each value is the label controller-revision-hash, alone or with the number of the revision; see [rollout.Approval].
// The values of [ApprovedAnnotation] count too.
func Approval(approved ...string) rollout.Policy {
	approval := &rollout.Approval{Approved: approved}
	p := rollout.Policy{Rules: rollout.Rules{Approval: approval, LimitDamage: true}}
	p.Node = rollout.WithoutRecord(func(_ *corev1.Node, pods []rollout.Pod, _ time.Time) rollout.Terms {
		switch pod, a := updatedPod(pods, rollout.Available), attemptOf(pods); {
		case pod == nil:
		case a == nil:
			return rollout.Terms{Pending: !slices.Contains(approved, pod.Labels[appsv1.ControllerRevisionHashLabelKey])}
		case a.Rules.Approval != approval || len(a.Rules.Stages) == 0: // no stage waits for this approval
			return rollout.Terms{Pending: !a.IsApproved(approval)}
		}
		return rollout.Terms{}
	})
	return p
}
