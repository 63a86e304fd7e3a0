package dump

import (
	"cmp"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
)

// eventsOf returns a function that lists the events of a DaemonSet and its pods. It reads each event once, for all
// DaemonSets. Only the name shows the owner of a deleted pod.
func (c *Cluster) eventsOf() func(*appsv1.DaemonSet) []*corev1.Event {
	byPrefix := map[identity][]*corev1.Event{}
	for _, event := range c.events {
		about := &event.InvolvedObject
		id := identity{namespace: cmp.Or(about.Namespace, event.Namespace), name: inspect.PodPrefix(about.Name)}
		if about.Kind == podKind {
			id.name = inspect.PrefixOf(about.Name)
			if pod := c.known[identity{kind: podKind, namespace: id.namespace, name: about.Name}]; pod != nil {
				if name := pod.object.GetAnnotations()[daemonset.PullLabel]; name != "" {
					id.name = inspect.PodPrefix(name)
				} else if owner := metav1.GetControllerOfNoCopy(pod.object); owner != nil {
					id.name = inspect.PodPrefix(owner.Name)
				}
			}
		}
		byPrefix[id] = append(byPrefix[id], event)
	}
	return func(ds *appsv1.DaemonSet) []*corev1.Event {
		return slices.Clip(byPrefix[identity{namespace: ds.Namespace, name: inspect.PodPrefix(ds.Name)}])
	}
}
