package script

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// addNodes adds nodes without labels and taints: "nodes a b c", or "nodes n*3" for n1, n2 and n3. It adds a duplicate
// if the name exists.
func (c *Cluster) addNodes(words []string) error {
	var names []string
	for _, word := range words {
		prefix, number, many := strings.Cut(word, "*")
		if !many {
			names = append(names, word)
			continue
		}
		count := 0
		if err := integer(&count)(number); err != nil {
			return err
		}
		for i := range count {
			names = append(names, fmt.Sprintf("%s%d", prefix, i+1))
		}
	}
	for _, name := range names {
		c.snapshot.Objects.Nodes = append(c.snapshot.Objects.Nodes, &corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: name},
			Status: corev1.NodeStatus{Conditions: []corev1.NodeCondition{
				{Type: corev1.NodeReady, Status: corev1.ConditionTrue},
			}},
		})
	}
	return someWords(words)
}

// changeNode edits a node: "node a unschedulable not-ready memory-pressure" or
// "node a allocatable=cpu:2,memory:4Gi,pods:10". It does not add the taints that Kubernetes adds for conditions.
func changeNode(node *corev1.Node, words []string) error {
	condition := func(name corev1.NodeConditionType, status corev1.ConditionStatus) func(string) error {
		return func(string) error {
			conditions := &node.Status.Conditions
			*conditions = slices.DeleteFunc(*conditions, func(c corev1.NodeCondition) bool { return c.Type == name })
			*conditions = append(*conditions, corev1.NodeCondition{Type: name, Status: status})
			return nil
		}
	}
	return options{
		"unschedulable":     constant(&node.Spec.Unschedulable, true),
		"allocatable":       resources(&node.Status.Allocatable),
		"memory-pressure":   condition(corev1.NodeMemoryPressure, corev1.ConditionTrue),
		"disk-pressure":     condition(corev1.NodeDiskPressure, corev1.ConditionTrue),
		"not-ready":         condition(corev1.NodeReady, corev1.ConditionFalse),
		"unreachable":       condition(corev1.NodeReady, corev1.ConditionUnknown),
		"draining":          condition("DrainInProgress", corev1.ConditionTrue),
		"shutting-down":     condition("GracefulNodeShutdownInProgress", corev1.ConditionTrue),
		"not-shutting-down": condition("GracefulNodeShutdownInProgress", corev1.ConditionFalse),
	}.read(words)
}

// labelNode adds labels: "label a zone=west disk=ssd".
func labelNode(node *corev1.Node, words []string) error {
	labels := pairs(strings.Join(words, ","))
	maps.Copy(labels, node.Labels)
	node.Labels = labels
	return nil
}

// taintNode adds taints: "taint a dedicated=db:NoSchedule" or "taint a dedicated:NoSchedule".
func taintNode(node *corev1.Node, words []string) error {
	for _, word := range words {
		target, effect, ok := strings.Cut(word, ":")
		if !ok {
			return fmt.Errorf("taint %q has no effect", word)
		}
		key, value, _ := strings.Cut(target, "=")
		node.Spec.Taints = append(node.Spec.Taints, corev1.Taint{Key: key, Value: value, Effect: corev1.TaintEffect(effect)})
	}
	return nil
}

// untaintNode removes all taints: "untaint a".
func untaintNode(node *corev1.Node, _ []string) error {
	node.Spec.Taints = nil
	return nil
}

// onNode returns a command that edits the node that its first word names.
func (c *Cluster) onNode(edit func(*corev1.Node, []string) error) func([]string) error {
	return named(func(name string, words []string) error {
		for _, node := range c.snapshot.Objects.Nodes {
			if node.Name == name {
				return edit(node, words)
			}
		}
		return fmt.Errorf("no node %q", name)
	})
}
