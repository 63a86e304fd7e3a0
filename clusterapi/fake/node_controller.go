package fake

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/lifecycle"
)

// Health is the health of a node.
type Health uint8

// Values of Health.
const (
	Healthy     Health = iota
	NotReady           // the kubelet reports that the node is not ready; its pods are not ready either
	Unreachable        // the kubelet does not start, stop or report anything
)

// SetNodeHealth changes the health of a node. The node controller then updates the Ready condition, the
// taints, and the Ready conditions of the pods. A recreated node is healthy.
func (c *Cluster) SetNodeHealth(name string, health Health) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nodeHealth[name] = health
	if node := c.nodes.objects.get(types.NamespacedName{Name: name}); node != nil {
		c.scheduleNode(node)
	}
	c.schedulePodsOn(name)
}

// scheduleNode schedules an update of the node if its status or taints are outdated.
func (c *Cluster) scheduleNode(node *corev1.Node) {
	t := task{kind: nodeTask, key: kube.KeyOf(node)}
	updated := copyOf(node)
	c.showHealth(updated)
	if c.nodes.equal(updated, node) {
		delete(c.tasks, t)
	} else {
		c.tasks[t] = c.now
	}
}

// updateNode updates a node and its pods to the health of the node.
func (c *Cluster) updateNode(node *corev1.Node) {
	c.nodes.edit(node, c.showHealth)
	if c.nodeHealth[node.Name] == Healthy {
		return
	}
	for _, pod := range c.pods.objects.in("") {
		if pod.Spec.NodeName == node.Name && kube.IsReady(pod) {
			c.pods.edit(pod, func(pod *corev1.Pod) { c.setCondition(pod, corev1.PodReady, corev1.ConditionFalse) })
		}
	}
}

// showHealth updates the Ready condition and the taints of a node.
func (c *Cluster) showHealth(node *corev1.Node) {
	status := corev1.ConditionTrue
	switch c.nodeHealth[node.Name] {
	case Healthy:
	case NotReady:
		status = corev1.ConditionFalse
	case Unreachable:
		status = corev1.ConditionUnknown
	}
	lifecycle.SetReady(node, status, c.timestamp())
}
