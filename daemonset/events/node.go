package events

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// AffectsPlacement reports whether a node event can change where DaemonSets run pods. As in
// Kubernetes v1.37.2, this is the case if the node is new, or if its labels or taints changed. It is
// also the case if a shutdown of the node starts or ends. See [placement.IsShuttingDown].
//
// The deletion of a node returns false, because the deletions of its pods affect the same DaemonSets. A node that is
// shutting down may have no pods, so its deletion returns true.
func AffectsPlacement(prev, cur *corev1.Node) bool {
	if prev == nil || cur == nil {
		return cur != nil || placement.IsShuttingDown(prev)
	}
	sameTaint := func(a, b corev1.Taint) bool {
		return a.Key == b.Key && a.Value == b.Value && a.Effect == b.Effect
	}
	return prev.UID != cur.UID || placement.IsShuttingDown(prev) != placement.IsShuttingDown(cur) || !maps.Equal(prev.Labels, cur.Labels) ||
		!slices.EqualFunc(prev.Spec.Taints, cur.Spec.Taints, sameTaint)
}

// AffectsNode reports whether a node event can affect a DaemonSet. This is the case if [AffectsPlacement] returns true. With
// Options.Policy or Options.Steer, it is also the case if the deletion of the node begins or ends, if its annotations or its cordon
// change, or if an outage begins, changes or ends. With Options.Scheduling or Options.Surge, each deletion of a node counts.
func (x *DaemonSetIndex) AffectsNode(prev, cur *corev1.Node) bool {
	if AffectsPlacement(prev, cur) || x.affectsFit(prev, cur) {
		return true
	}
	canHavePolicy := x.options.Policy != nil || x.options.Steer
	return canHavePolicy && affectsRollouts(prev, cur)
}

// affectsFit reports whether plans count other pods, and a node is deleted or its placement can change. The rules of Kubernetes
// are not enough then: an eligible node can stay without a pod for long, and package fit reads more labels than the template names.
func (x *DaemonSetIndex) affectsFit(prev, cur *corev1.Node) bool {
	readsOtherPods := x.options.Scheduling != nil || x.options.Surge != daemonset.SurgeAnyway
	if !readsOtherPods || prev == nil {
		return false
	}
	return cur == nil || AffectsPlacement(prev, cur)
}

func affectsRollouts(prev, cur *corev1.Node) bool {
	if prev == nil || cur == nil {
		return prev != cur
	}
	if prev.Spec.Unschedulable != cur.Spec.Unschedulable || !maps.Equal(prev.Annotations, cur.Annotations) { // a policy can wait for them
		return true
	}
	if !prev.DeletionTimestamp.Equal(cur.DeletionTimestamp) {
		return true
	}
	a, b := cmp.Or(kube.ReadyCondition(prev), &corev1.NodeCondition{}), cmp.Or(kube.ReadyCondition(cur), &corev1.NodeCondition{})
	return a.Status != b.Status || b.Status != corev1.ConditionTrue && !a.LastTransitionTime.Equal(&b.LastTransitionTime)
}

// NodeChanged returns the DaemonSets that a node event affects. If [DaemonSetIndex.AffectsNode] returns false, it
// affects none. Otherwise it affects all DaemonSets with a rollout policy, because a rollout also counts nodes without a pod.
// If [AffectsPlacement] returns true, it also affects the DaemonSets that
//
//   - should run a pod on the node, but have none there,
//   - must not run a pod on the node, but have one there,
//   - have a pod on the node and misscheduled pods in their status, which may be out of date,
//   - have a pod on a node that was added. The node may have existed before, and the status may not count it, or
//   - have a pod on a node that was shutting down. The pod may be outdated.
//
// The last two rules are differences from Kubernetes v1.37.2. With Options.Scheduling or Options.Surge, such a change or the deletion
// of a node affects all DaemonSets that have a pod there, or should have one before or after the event.
//
// The caller passes all pods that are bound or pinned to the node, in any order. A [PodsByNode] or
// an informer index with [placement.TargetNode] finds them.
func (x *DaemonSetIndex) NodeChanged(prev, cur *corev1.Node, pods []*corev1.Pod) []types.NamespacedName {
	if !x.AffectsNode(prev, cur) {
		return nil
	}
	owners := x.ownersOf(pods)
	affectsPlacement, affectsFit := AffectsPlacement(prev, cur), x.affectsFit(prev, cur)
	var keys []types.NamespacedName
	for _, ds := range x.daemonSets {
		byPlacement := affectsPlacement && ds.isAffected(prev, cur, owners)
		byFit := affectsFit && ds.uses(prev, cur, owners)
		if ds.hasPolicy || byPlacement || byFit {
			keys = append(keys, ds.key)
		}
	}
	return keys
}

// uses reports whether the DaemonSet has a pod on a node, or should have one before or after an event.
func (ds *indexedDaemonSet) uses(prev, cur *corev1.Node, owners []*indexedDaemonSet) bool {
	return slices.Contains(owners, ds) || ds.matcher.Decide(prev).ShouldRun() || ds.matcher.Decide(cur).ShouldRun()
}

// isAffected applies the rules of NodeChanged for a DaemonSet without a rollout policy.
func (ds *indexedDaemonSet) isAffected(prev, cur *corev1.Node, owners []*indexedDaemonSet) bool {
	node := cmp.Or(cur, prev)
	decision := ds.matcher.Decide(node)
	if !slices.Contains(owners, ds) {
		return decision == placement.Run || cur == nil && decision.ShouldRun()
	}
	return decision == placement.Exclude || ds.misscheduled || prev == nil || prev.UID != node.UID || placement.IsShuttingDown(prev)
}

// ownersOf returns the DaemonSets of the pods. It leaves out finished pods that are terminating, because they do not
// prevent a new pod.
func (x *DaemonSetIndex) ownersOf(pods []*corev1.Pod) []*indexedDaemonSet {
	owners := make([]*indexedDaemonSet, 0, len(pods))
	for _, pod := range pods {
		owner, _ := x.options.OwnerOf(pod)
		if ds := x.find(owner); ds != nil && (pod.DeletionTimestamp == nil || !kube.Finished(pod)) {
			owners = append(owners, ds)
		}
	}
	return owners
}
