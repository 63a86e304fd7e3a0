package witness

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/watch"
	podutil "k8s.io/kubernetes/pkg/api/v1/pod"
)

// Change is a change of a DaemonSet, a pod or a node.
type Change struct {
	Type   watch.EventType // Added, Modified or Deleted
	Object metav1.Object   // after the change; if it is deleted, before the change
	Seen   time.Time
}

// Version returns the resource version. All kinds of objects use the same sequence of versions.
func (c Change) Version() uint64 {
	version, err := strconv.ParseUint(c.Object.GetResourceVersion(), 10, 64)
	if err != nil {
		panic("witness: invalid resource version: " + err.Error())
	}
	return version
}

// History contains changes in any order.
type History []Change

// InOrder returns the changes by version. If an object has two changes in one version, the deletion is last.
func (h History) InOrder() History {
	deletions := func(c Change) int {
		if c.Type == watch.Deleted {
			return 1
		}
		return 0
	}
	sorted := slices.Clone(h)
	slices.SortStableFunc(sorted, func(a, b Change) int {
		return cmp.Or(cmp.Compare(a.Version(), b.Version()), cmp.Compare(deletions(a), deletions(b)))
	})
	return sorted
}

// CountPods returns the number of pods that a DaemonSet has ever owned.
func (h History) CountPods(ds *appsv1.DaemonSet) int {
	pods := map[types.UID]bool{}
	for _, change := range h {
		if pod, ok := change.Object.(*corev1.Pod); ok && metav1.IsControlledBy(pod, ds) {
			pods[pod.UID] = true
		}
	}
	return len(pods)
}

// Around returns the changes near a version, in order: at most n before it, and n starting at it. Version 0 means the end.
func (h History) Around(version uint64, n int) History {
	sorted := h.InOrder()
	i := slices.IndexFunc(sorted, func(c Change) bool { return c.Version() >= version })
	if version == 0 || i < 0 {
		i = len(sorted)
	}
	return sorted[max(0, i-n):min(len(sorted), i+n)]
}

// String returns one line for each change.
func (h History) String() string {
	var text strings.Builder
	for _, change := range h.InOrder() {
		fmt.Fprintf(&text, "%d %s %s ", change.Version(), change.Seen.Format("15:04:05.000"), change.Type)
		switch object := change.Object.(type) {
		case *corev1.Pod:
			fmt.Fprintf(&text, "pod %s on %q revision %s phase %s ready %t terminating %t\n", object.Name, nodeOf(object),
				revisionOf(object), object.Status.Phase, podutil.IsPodReady(object), object.DeletionTimestamp != nil)
		case *appsv1.DaemonSet:
			fmt.Fprintf(&text, "DaemonSet %s generation %d observed %d updated %d available %d\n", object.Name, object.Generation,
				object.Status.ObservedGeneration, object.Status.UpdatedNumberScheduled, object.Status.NumberAvailable)
		default:
			fmt.Fprintf(&text, "node %s\n", object.GetName())
		}
	}
	return text.String()
}
