package upstream

import (
	"encoding/json"
	"slices"

	"github.com/daemonplan/daemonplan/daemonset"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
)

// Shrink removes objects and fields from a snapshot as long as differs returns true. It does not modify s, and differs must
// not modify its argument.
func Shrink(s daemonset.Snapshot, differs func(daemonset.Snapshot) bool) daemonset.Snapshot {
	for {
		next := shrinkObjects(shrinkLists(s, differs), differs)
		if length(next) == length(s) {
			return next
		}
		s = next
	}
}

func length(s daemonset.Snapshot) int {
	text, err := json.Marshal(s)
	if err != nil {
		return 0 // Shrink then stops
	}
	return len(text)
}

func shrinkLists(s daemonset.Snapshot, differs func(daemonset.Snapshot) bool) daemonset.Snapshot {
	stillDiffers := func() bool { return differs(s) }
	shrinkList(&s.Objects.Pods, stillDiffers)
	shrinkList(&s.Objects.Nodes, stillDiffers)
	shrinkList(&s.Objects.Revisions, stillDiffers)
	shrinkList(&s.Backoff, stillDiffers)
	return s
}

// shrinkList tries to remove half of a list, then quarters, and finally single elements.
func shrinkList[S ~[]E, E any](list *S, differs func() bool) {
	for size := (len(*list) + 1) / 2; size > 0; size /= 2 {
		for at := 0; at < len(*list); {
			before := *list
			*list = slices.Delete(slices.Clone(before), at, min(at+size, len(before)))
			if !differs() {
				*list = before
				at += size
			}
		}
	}
}

// shrinkObjects removes fields of the DaemonSet and the nodes.
func shrinkObjects(s daemonset.Snapshot, differs func(daemonset.Snapshot) bool) daemonset.Snapshot {
	for _, cut := range daemonSetCuts() {
		t := s
		t.Objects.DaemonSet = s.Objects.DaemonSet.DeepCopy()
		if cut(t.Objects.DaemonSet); differs(t) {
			s = t
		}
	}
	for i := range s.Objects.Nodes {
		for _, cut := range nodeCuts() {
			t := s
			t.Objects.Nodes = slices.Clone(s.Objects.Nodes)
			t.Objects.Nodes[i] = s.Objects.Nodes[i].DeepCopy()
			if cut(t.Objects.Nodes[i]); differs(t) {
				s = t
			}
		}
	}
	return s
}

func daemonSetCuts() []func(*appsv1.DaemonSet) {
	return []func(*appsv1.DaemonSet){
		func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.Affinity = nil },
		func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = nil },
		func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.Tolerations = nil },
		func(ds *appsv1.DaemonSet) { ds.Spec.Template.Annotations = nil },
		func(ds *appsv1.DaemonSet) { ds.Spec.MinReadySeconds = 0 },
		func(ds *appsv1.DaemonSet) { ds.Spec.RevisionHistoryLimit = nil },
		func(ds *appsv1.DaemonSet) { ds.Annotations = nil },
		func(ds *appsv1.DaemonSet) { ds.Status = appsv1.DaemonSetStatus{} },
	}
}

func nodeCuts() []func(*corev1.Node) {
	return []func(*corev1.Node){
		func(node *corev1.Node) { node.Spec.Taints = nil },
		func(node *corev1.Node) { node.Labels = nil },
		func(node *corev1.Node) { node.Status = corev1.NodeStatus{} },
		func(node *corev1.Node) { node.Spec.Unschedulable = false },
	}
}
