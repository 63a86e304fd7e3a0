package events

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// With Options.Scheduling, the host port of another pod can take a node from a running pod. Suspensions does not know such a node,
// because no DaemonSet waits there.

// portMatcher returns a matcher for only the host ports of a template; nil if plans do not check any.
func (x *DaemonSetIndex) portMatcher(spec *corev1.PodSpec) *fit.Matcher {
	if x.options.Scheduling == nil || !kube.HasHostPort(spec) {
		return nil
	}
	var ports []corev1.ContainerPort
	for _, container := range kube.RunningContainers(spec) {
		ports = append(ports, container.Ports...)
	}
	return fit.NewMatcher(&corev1.PodSpec{HostNetwork: spec.HostNetwork, Containers: []corev1.Container{{Ports: ports}}}, fit.Options{})
}

// rivals returns the DaemonSets that need a host port which a pod takes, frees or begins to use.
func (x *DaemonSetIndex) rivals(prev, cur *corev1.Pod) []types.NamespacedName {
	if x.options.Scheduling == nil {
		return nil
	}
	before, after := portHolder(prev), portHolder(cur)
	switch {
	case before == nil && after == nil: // most pods have no host port
		return nil
	case sameNode(before, after) && sameUsage(before, after):
		return nil
	}
	var keys []types.NamespacedName
	used := []*fit.Occupancy{fit.NewOccupancy(before), fit.NewOccupancy(after)}
	for _, ds := range x.daemonSets {
		if x.options.CustomizePod != nil || slices.ContainsFunc(used, ds.needsPortOf) { // the function can add any port
			keys = append(keys, ds.key)
		}
	}
	return keys
}

// portHolder returns the pod if it has a host port on a node, and otherwise nil.
func portHolder(pod *corev1.Pod) *corev1.Pod {
	if _, ok := occupiedNode(pod); !ok || !kube.HasHostPort(&pod.Spec) {
		return nil
	}
	return pod
}

func sameNode(a, b *corev1.Pod) bool {
	nodeOfA, _ := placement.TargetNode(a)
	nodeOfB, _ := placement.TargetNode(b)
	return nodeOfA == nodeOfB
}

func (ds *indexedDaemonSet) needsPortOf(used *fit.Occupancy) bool {
	return ds.ports != nil && ds.ports.Decide(&corev1.Node{}, used) == placement.Exclude
}
