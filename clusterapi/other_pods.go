package clusterapi

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/link"
	"github.com/daemonplan/daemonplan/internal/podindex"
)

// With Options.Scheduling or Options.Surge, plans depend on all pods. Each planner still gets only the pods that its DaemonSet
// reads. It sees the others through a view of the index that all DaemonSets share.

// view returns nil unless plans depend on other pods.
func (s *state) view() *podindex.View { return *link.Of(s.planner) }

// loadOtherPods updates the index, and gives the planner a new view of it. It returns what has changed for the other planners.
func (s *state) loadOtherPods(load *podindex.Load, o daemonset.Objects) (changes podindex.Changes) {
	switch {
	case s.allPods == nil:
	case load == nil:
		*link.Of(s.planner) = s.allPods.Replace(o.Pods, o.OtherPods)
	default:
		changes = load.Merge(o.Pods, o.OtherPods)
		*link.Of(s.planner) = s.allPods.View()
	}
	return changes
}

// otherPodChanged passes an event to the index and its views.
func (d *Driver) otherPodChanged(prev, cur *corev1.Pod) {
	if d.allPods == nil || !d.cfg.Incremental {
		return
	}
	changes, ok := d.allPods.Update(prev, cur)
	if !ok || restored(prev, cur) {
		d.reloadAll()
	}
	d.refreshViews(changes)
}

func (d *Driver) refreshViews(changes podindex.Changes) {
	if len(changes) == 0 {
		return
	}
	refresh := func(s *state) { s.view().Refresh(changes) }
	for _, s := range d.daemonSets {
		s.update(refresh)
	}
}

// pod returns a pod that the DaemonSet can see; nil if there is none. For a pod that it reads, only its planner counts,
// because the index can be ahead.
func (s *state) pod(key types.NamespacedName) *corev1.Pod {
	if pod := s.planner.Pod(key); pod != nil || s.allPods == nil {
		return pod
	}
	if pod := s.allPods.Pod(key); !s.reads(pod) {
		return pod
	}
	return nil
}

// snapshot returns the input of the planner. With other pods, it has all pods in both lists, by name.
func (s *state) snapshot() daemonset.Objects {
	o := s.planner.Snapshot().Objects
	if s.view() == nil {
		return o
	}
	isKnown := func(pod *corev1.Pod) bool { return s.reads(pod) || s.planner.Pod(kube.KeyOf(pod)) != nil }
	o.Pods = append(o.Pods, slices.DeleteFunc(s.view().Pods(), isKnown)...)
	slices.SortFunc(o.Pods, func(a, b *corev1.Pod) int { return kube.CompareKeys(kube.KeyOf(a), kube.KeyOf(b)) })
	o.OtherPods = o.Pods
	return o
}

// watchedNodes returns the nodes on whose free resources the last plan depends.
func (s *state) watchedNodes() []string {
	if s.view() == nil {
		return nil
	}
	return s.view().Watched()
}
