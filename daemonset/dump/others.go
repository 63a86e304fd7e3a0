package dump

import (
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// otherPods returns a function that lists the pods that a DaemonSet does not control. All lists share one array, so that
// memory does not grow with the number of DaemonSets times the number of pods.
func (c *Cluster) otherPods() func(*appsv1.DaemonSet) []*corev1.Pod {
	type owner struct {
		namespace, name string
		uid             types.UID
	}
	var owners []owner
	owned := map[owner][]*corev1.Pod{}
	for _, namespace := range slices.Sorted(maps.Keys(c.pods)) {
		for _, pod := range c.pods[namespace] {
			var o owner
			if ref := metav1.GetControllerOfNoCopy(pod); ref != nil && ref.Kind == daemonSetKind {
				o = owner{namespace: namespace, name: ref.Name, uid: ref.UID}
			}
			if owned[o] == nil {
				owners = append(owners, o)
			}
			owned[o] = append(owned[o], pod)
		}
	}
	var all []*corev1.Pod
	starts := map[owner]int{}
	for _, o := range owners {
		starts[o] = len(all)
		all = append(all, owned[o]...)
	}
	twice := slices.Concat(all, all) // the other pods lie between the two copies of a DaemonSet's pods
	return func(ds *appsv1.DaemonSet) []*corev1.Pod {
		o := owner{namespace: ds.Namespace, name: ds.Name, uid: ds.UID}
		return slices.Clip(twice[starts[o]+len(owned[o]) : starts[o]+len(all)])
	}
}
