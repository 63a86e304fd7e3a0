package events

import (
	"maps"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
)

// PodChanged returns the DaemonSets that a pod event affects: the one that controls the pod, and the one that
// controlled it before. If an orphan is new, has new labels or was just released, the event also affects
// all DaemonSets that would adopt it. A pull pod affects the DaemonSet for which it pulls. Periodic resyncs affect no DaemonSet.
//
// With Options.Scheduling, a pod that takes or frees a host port also affects the DaemonSets that need this port.
func (x *DaemonSetIndex) PodChanged(prev, cur *corev1.Pod) []types.NamespacedName {
	keys := x.claimants(prev, cur)
	if rivals := x.rivals(prev, cur); len(rivals) > 0 {
		return sorted(keys, rivals)
	}
	return keys
}

// claimants returns the DaemonSets that control or would adopt the pod of an event.
func (x *DaemonSetIndex) claimants(prev, cur *corev1.Pod) []types.NamespacedName {
	switch {
	case prev == nil && cur == nil:
		return nil
	case prev == nil:
		return sorted(x.owners(cur), x.adopters(cur))
	case cur == nil:
		return x.owners(prev)
	case prev.UID != cur.UID:
		return sorted(x.claimants(prev, nil), x.claimants(nil, cur))
	case prev.ResourceVersion == cur.ResourceVersion && cur.ResourceVersion != "":
		return nil
	}
	keys := x.owners(prev, cur)
	if metav1.GetControllerOfNoCopy(prev) != nil || !maps.Equal(prev.Labels, cur.Labels) {
		return sorted(keys, x.adopters(cur))
	}
	return keys
}

// owners returns the DaemonSets that control the pods, or for which they pull.
func (x *DaemonSetIndex) owners(pods ...*corev1.Pod) []types.NamespacedName {
	var keys []types.NamespacedName
	for _, pod := range pods {
		owner, pulls := daemonset.PullFor(pod)
		if !pulls {
			owner, _ = x.options.OwnerOf(pod)
		}
		if ds := x.find(owner); ds != nil {
			keys = append(keys, ds.key)
		}
	}
	return sorted(keys)
}

// adopters returns the DaemonSets that would adopt the pod. As in Kubernetes v1.37.2, no DaemonSet
// adopts a pod without labels.
func (x *DaemonSetIndex) adopters(pod *corev1.Pod) []types.NamespacedName {
	if metav1.GetControllerOfNoCopy(pod) != nil || pod.DeletionTimestamp != nil || len(pod.Labels) == 0 {
		return nil
	}
	var keys []types.NamespacedName
	for _, ds := range x.daemonSets {
		if ds.key.Namespace == pod.Namespace && ds.selector.Matches(labels.Set(pod.Labels)) {
			keys = append(keys, ds.key)
		}
	}
	return keys
}
