package steering

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// Gate does one step for a node, such as a drain before its update, and reports whether the step is done. The outdated pod stays
// until the node is prepared. The node then counts against maxUnavailable until it is released.
//
// The function must return soon. After false, it is called again in two seconds, and after an error with the next retry.
// The DaemonSet gets an error as the event FailedGate.
// A step can be repeated even after it was done, so it must be idempotent. Calls for different DaemonSets can run in parallel.
//
// Each node for which a preparation has begun is released, also after a restart or an abort. That happens once its pod is
// available, or at once in a hand-back. A node is also released without a working pod if the daemon was broken there before, or
// if tolerateFailed covers it. That happens after maxFailed.deadline, or after five minutes without one.
//
// A deleted node is not released. The nodes of a deleted DaemonSet keep the label
// [steer.GateLabel] until it exists again, and so do the nodes of a program that no longer has a Gate. Before you remove either,
// let Config.Select return false, and wait until the condition Steered is false.
type Gate func(ctx context.Context, step GateStep) (done bool, err error)

// GateStep says what a [Gate] must do.
type GateStep struct {
	DaemonSet *appsv1.DaemonSet // the function must not modify it
	Node      string
	Release   bool // false before the update of the node, and true afterwards
}

// gateInterval is the time between two syncs while a node is held.
const gateInterval = 2 * time.Second

// gateNode is a node that is held. Its label goes from none to rollout.GateWorking, then to the token of the request, and back to none.
type gateNode struct {
	ds        *appsv1.DaemonSet
	node      *corev1.Node
	label     string // the present value
	nextLabel string // the same value if the node waits for its pod
}

// gateNodes returns the held nodes. Each user of the namespace can forge a request, so no more nodes begin than the budget allows.
// During a hand-back, no node waits for its pod, because nothing would replace a broken one.
func (s *syncer) gateNodes(snapshot daemonset.Snapshot, plan *daemonset.Plan) []gateNode {
	ds := snapshot.Objects.DaemonSet
	key, pods, handsBack := steer.GateLabel(ds), livePods(&snapshot.Objects), !s.steers(ds)
	matcher := placement.NewMatcher(&ds.Spec.Template.Spec, s.plan.Placement)
	isExcluded := func(node *corev1.Node) bool { return !matcher.Decide(node).ShouldContinueRunning() }
	var held, requested []gateNode
	for _, node := range snapshot.Objects.Nodes {
		n, pod := gateNode{ds: ds, node: node, label: node.Labels[key]}, pods[node.Name]
		if tokenOf(pod) != "" {
			n.nextLabel = answer(plan, n, pod)
		} else if n.label != "" && !handsBack && !isExcluded(node) && awaitsPod(plan, n, pod, snapshot.Now) {
			n.nextLabel = n.label
		}
		if n.label != "" {
			held = append(held, n)
		} else if n.nextLabel != "" {
			requested = append(requested, n)
		}
	}
	if len(requested) == 0 {
		return held
	}
	eligible := slices.DeleteFunc(slices.Clone(snapshot.Objects.Nodes), isExcluded)
	budget, _ := rollout.BudgetFor(rollout.WithoutSurge(ds.Spec.UpdateStrategy), len(eligible)) // the plan reports an error
	free := max(budget.MaxUnavailable, 1) - len(held)
	return append(held, requested[:min(len(requested), max(free, 0))]...)
}

// livePods returns the pods of the DaemonSet by node. Of several, it prefers one with a request.
func livePods(o *daemonset.Objects) map[string]*corev1.Pod {
	pods := map[string]*corev1.Pod{}
	for _, pod := range o.Pods {
		if pod.DeletionTimestamp == nil && metav1.IsControlledBy(pod, o.DaemonSet) && tokenOf(pods[pod.Spec.NodeName]) == "" {
			pods[pod.Spec.NodeName] = pod
		}
	}
	return pods
}

func tokenOf(pod *corev1.Pod) string {
	if pod == nil {
		return ""
	}
	return pod.Labels[rollout.RequestLabel]
}

// answer returns the next label of a node whose pod has a request.
func answer(plan *daemonset.Plan, n gateNode, pod *corev1.Pod) string {
	withdrawn := slices.ContainsFunc(plan.Requests, func(r daemonset.GateRequest) bool { return r.Pod.UID == pod.UID })
	switch stopped := plan.Rollout == nil || plan.Rollout.Method.Gate != steer.GateLabel(n.ds); {
	case withdrawn, stopped:
		return n.label
	case n.label == rollout.GateWorking, n.label == tokenOf(pod):
		return tokenOf(pod)
	}
	return rollout.GateWorking
}

// awaitsPod reports whether a held node must wait for an available pod. A sick or tolerated node need not, because it would
// otherwise use the budget of this update and of all later ones.
func awaitsPod(plan *daemonset.Plan, n gateNode, pod *corev1.Pod, now time.Time) bool {
	if pod == nil {
		return true
	}
	excuses := func(g rollout.NodeGroup) bool {
		return (g.Reason == rollout.Sick || g.Reason == rollout.Tolerated) && slices.Contains(g.Nodes, n.node.Name)
	}
	health, _ := rollout.HealthOf(pod, n.ds.Spec.MinReadySeconds, now)
	return health != rollout.Available && (plan.Rollout == nil || !slices.ContainsFunc(plan.Rollout.NeedHelpBy, excuses))
}

// runGate does the next step on each node. A failure on one node does not delay the others.
func (s *syncer) runGate(ctx context.Context, nodes []gateNode) error {
	var errs []error
	for _, n := range nodes {
		if err := s.step(ctx, n); err != nil {
			errs = append(errs, fmt.Errorf("steering: gate of node %s: %w", n.node.Name, err))
			note := fmt.Sprintf("The gate has failed on node %s: %.180s", n.node.Name, err) // at most 1 KiB
			s.client.RecordEvent(ctx, refTo(n.ds), daemonset.Event{Type: corev1.EventTypeWarning, Reason: "FailedGate", Note: note})
		}
	}
	return errors.Join(errs...)
}

// step calls the Gate only for a node with the label, so that a restart cannot forget a prepared node.
func (s *syncer) step(ctx context.Context, n gateNode) error {
	if n.nextLabel == n.label {
		return nil
	}
	metadata, value := map[string]any{"uid": n.node.UID}, any(n.nextLabel)
	if n.nextLabel == rollout.GateWorking { // a stale cache must not close an open gate
		metadata["resourceVersion"] = n.node.ResourceVersion
	} else if done, err := s.Gate(ctx, GateStep{DaemonSet: n.ds, Node: n.node.Name, Release: n.nextLabel == ""}); !done || err != nil {
		return err
	}
	if n.nextLabel == "" {
		value = nil
	}
	metadata["labels"] = map[string]any{steer.GateLabel(n.ds): value}
	patch, _ := json.Marshal(map[string]any{"metadata": metadata}) // it contains only strings
	err := s.client.PatchNode(ctx, daemonset.Ref{Name: n.node.Name, UID: n.node.UID}, patch)
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) { // the next sync sees the change
		return nil
	}
	return err
}
