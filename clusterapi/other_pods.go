package clusterapi

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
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

// setView must be followed by a load of the planner.
func (s *state) setView(view *podindex.View) { *link.Of(s.planner) = view }

// loadOtherPods updates the index, and gives the planner a new view of it. It returns what has changed for the other planners.
func (s *state) loadOtherPods(load *podindex.Load, o daemonset.Objects) (changes podindex.Changes) {
	switch {
	case s.allPods == nil:
	case load == nil:
		s.setView(s.allPods.Replace(o.Pods, o.OtherPods))
	default:
		changes = load.Merge(o.Pods, o.OtherPods)
		s.setView(s.allPods.View())
	}
	return changes
}

// otherPodChanged passes an event to the index and its views. It returns the DaemonSets whose plans depend on the room of this node.
func (d *Driver) otherPodChanged(prev, cur *corev1.Pod) []types.NamespacedName {
	staysOnNode := prev != nil && cur != nil && prev.UID == cur.UID && !kube.Finished(cur)
	switch {
	case d.allPods == nil && staysOnNode: // comparing what the pod uses would slow down most events
		return nil
	case d.allPods != nil && d.cfg.Incremental:
		d.refreshViews(d.allPods.Update(prev, cur))
	}
	return d.suspensions.PodChanged(prev, cur)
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

// pod returns a pod that the next plan sees; nil if there is none. For a pod that the DaemonSet reads, only its planner counts,
// because the view can be ahead.
func (s *state) pod(key types.NamespacedName) *corev1.Pod {
	if pod := s.planner.Pod(key); pod != nil || s.view() == nil {
		return pod
	}
	if pod := s.view().Pod(key); !s.reads(pod) {
		return pod
	}
	return nil
}

// snapshot returns the input of the planner. With other pods, it has all pods in both lists, by name.
// As in a plan, the pods of the DaemonSet come from the planner, and all others from the view.
func (s *state) snapshot() daemonset.Objects {
	o := s.planner.Snapshot().Objects
	if s.view() == nil {
		return o
	}
	selector, err := metav1.LabelSelectorAsSelector(o.DaemonSet.Spec.Selector)
	isOwn := func(pod *corev1.Pod) bool {
		switch {
		case !s.reads(pod):
			return false
		case metav1.GetControllerOfNoCopy(pod) != nil: // a pod or a pull pod of the DaemonSet
			return true
		}
		return err == nil && selector.Matches(labels.Set(pod.Labels)) // an orphan to adopt
	}
	own := slices.DeleteFunc(o.Pods, func(pod *corev1.Pod) bool { return !isOwn(pod) })
	others := slices.DeleteFunc(s.view().Pods(), func(pod *corev1.Pod) bool { return isOwn(pod) || isOwn(s.planner.Pod(kube.KeyOf(pod))) })
	o.Pods = slices.Concat(own, others)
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
