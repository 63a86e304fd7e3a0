package daemonset

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/podindex"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// This file finds what the pods of other owners use on a node. It has three sources, of which the first that exists counts:
// Options.Occupancy, the index that all Planners of a Driver share, and the pods of the snapshot.

// loadOtherPods groups the other pods by node. If both lists contain a pod, the one in OtherPods counts.
func (c *cluster) loadOtherPods(o Objects) {
	if !c.readsOtherPods() || c.options.Occupancy != nil {
		return
	}
	c.others = map[string][]*corev1.Pod{}
	listed := make(map[types.NamespacedName]bool, len(o.OtherPods))
	for _, pod := range o.OtherPods {
		if pod != nil {
			listed[kube.KeyOf(pod)] = true
			c.replaceOtherPod(nil, pod)
		}
	}
	for _, pod := range o.Pods {
		if !listed[kube.KeyOf(pod)] {
			c.replaceOtherPod(nil, pod)
		}
	}
}

// followIndex makes a loaded cluster read the other pods from the index of a Driver. Without a view, it does nothing.
func (c *cluster) followIndex(view *podindex.View) {
	if view == nil {
		return
	}
	c.shared, c.others = view, nil
	view.Follow(func(node string) {
		if c.fit != nil { // otherwise no evaluation has read other pods
			c.markNamed(node)
		}
	})
}

// replaceOtherPod records the change of a pod. Either version can be nil.
func (c *cluster) replaceOtherPod(old, pod *corev1.Pod) {
	if name, ok := c.nodeOfOther(old); ok {
		c.setOthers(name, slices.DeleteFunc(c.others[name], func(p *corev1.Pod) bool { return p == old }))
	}
	if name, ok := c.nodeOfOther(pod); ok {
		c.setOthers(name, append(c.others[name], pod))
	}
}

// nodeOfOther returns the node that a pod of another owner uses. A pinned pod counts too, because it will run there.
func (c *cluster) nodeOfOther(pod *corev1.Pod) (string, bool) {
	if pod == nil || c.others == nil || c.isOwn(pod) {
		return "", false
	}
	return placement.TargetNode(pod)
}

// isOwn reports whether the DaemonSet owns, adopts or releases a pod.
func (r *rules) isOwn(pod *corev1.Pod) bool {
	owner, controlled := r.options.OwnerOf(pod)
	owned, _ := r.ds.claim(&pod.ObjectMeta)
	return owned || controlled && owner.UID == r.ds.ref.UID
}

func (c *cluster) setOthers(name string, pods []*corev1.Pod) {
	c.others[name] = pods
	if len(pods) == 0 {
		delete(c.others, name)
	}
	c.markNamed(name)
}

// occupancy adds up what the other pods use on a node, and notes that the outcome depends on it.
func (e *evaluator) occupancy(n *node) *fit.Occupancy {
	n.outcome.readsRoom = true
	switch {
	case e.options.Occupancy != nil:
		return e.options.Occupancy(n.name)
	case e.shared != nil:
		return e.shared.Occupancy(n.name, e.isOwn)
	}
	return fit.NewOccupancy(e.others[n.name]...)
}

// hostPorts is occupancy, but can leave out the pods without a host port.
func (e *evaluator) hostPorts(n *node) *fit.Occupancy {
	switch {
	case e.options.Occupancy != nil:
		return e.options.Occupancy(n.name)
	case e.shared != nil:
		return e.shared.HostPorts(n.name, e.isOwn)
	}
	return fit.NewOccupancy(kube.WithHostPorts(e.others[n.name])...)
}
