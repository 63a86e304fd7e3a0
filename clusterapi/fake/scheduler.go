package fake

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// nextSchedulerChange returns the change that the scheduler makes to an unbound pod.
func (c *Cluster) nextSchedulerChange(pod *corev1.Pod, since time.Time) podChange {
	if phaseOf(pod) != podPending {
		return podChange{}
	}
	at := since.Add(c.withJitter(pod, podPending, bindTime))
	node := c.selectNode(pod)
	switch {
	case node != "":
		return c.editPod(at, func(pod *corev1.Pod) {
			pod.Spec.NodeName = node
			c.setCondition(pod, corev1.PodScheduled, corev1.ConditionTrue)
		})
	case kube.PodCondition(pod, corev1.PodScheduled) == nil:
		return c.editPod(at, func(pod *corev1.Pod) {
			c.setCondition(pod, corev1.PodScheduled, corev1.ConditionFalse)
			kube.PodCondition(pod, corev1.PodScheduled).Reason = corev1.PodReasonUnschedulable
		})
	}
	return podChange{}
}

// selectNode returns the first node on which the pod can run. If there is none, it returns an empty name.
func (c *Cluster) selectNode(pod *corev1.Pod) string {
	nodes := c.nodes.objects
	if name, ok := placement.TargetNode(pod); ok {
		i, found := nodes.search(types.NamespacedName{Name: name})
		if !found {
			return ""
		}
		nodes = nodes[i : i+1]
	}
	// The matcher adds the tolerations of daemon pods, which other pods do not have. It therefore checks
	// only the node selector and the affinity.
	matcher := placement.NewMatcher(&corev1.PodSpec{
		NodeSelector: pod.Spec.NodeSelector,
		Affinity:     pod.Spec.Affinity,
		Tolerations:  []corev1.Toleration{{Operator: corev1.TolerationOpExists}},
	}, placement.Options{})
	for _, node := range nodes {
		if matcher.Decide(node) == placement.Run && tolerates(pod, node, corev1.TaintEffectNoSchedule, corev1.TaintEffectNoExecute) {
			return node.Name
		}
	}
	return ""
}

// tolerates reports whether a pod tolerates all taints of a node that have one of the effects.
func tolerates(pod *corev1.Pod, node *corev1.Node, effects ...corev1.TaintEffect) bool {
	return !slices.ContainsFunc(node.Spec.Taints, func(taint corev1.Taint) bool {
		return slices.Contains(effects, taint.Effect) && !slices.ContainsFunc(pod.Spec.Tolerations, func(t corev1.Toleration) bool {
			return (t.Effect == "" || t.Effect == taint.Effect) && (t.Key == "" || t.Key == taint.Key) &&
				(t.Operator == corev1.TolerationOpExists || t.Value == taint.Value)
		})
	})
}
