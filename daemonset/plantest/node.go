package plantest

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// NodeOption changes a new node.
type NodeOption func(*corev1.Node)

// Node returns a ready node without taints. It has 4 CPUs and 16 GiB for 110 pods, and the labels for the host name and the
// operating system.
func Node(name string, options ...NodeOption) *corev1.Node {
	node := &corev1.Node{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Node"},
		ObjectMeta: metav1.ObjectMeta{
			Name: name, UID: types.UID("node-" + name),
			Labels: map[string]string{corev1.LabelHostname: name, corev1.LabelOSStable: "linux"},
		},
		Status: corev1.NodeStatus{
			Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}},
			Capacity:   resources(), Allocatable: resources(),
		},
	}
	for _, option := range options {
		option(node)
	}
	return node
}

func resources() corev1.ResourceList {
	return corev1.ResourceList{
		corev1.ResourceCPU:    resource.MustParse("4"),
		corev1.ResourceMemory: resource.MustParse("16Gi"),
		corev1.ResourcePods:   resource.MustParse("110"),
	}
}

// Label adds a label.
func Label(key, value string) NodeOption {
	return func(node *corev1.Node) { node.Labels[key] = value }
}

// Zone adds the label for the zone.
func Zone(zone string) NodeOption { return Label(corev1.LabelTopologyZone, zone) }

// Taint adds a taint. As in kubectl, the text is "key=value:Effect" or "key:Effect".
func Taint(taint string) NodeOption {
	return func(node *corev1.Node) { node.Spec.Taints = append(node.Spec.Taints, parseTaint(taint)) }
}

// Unreachable sets the Ready condition to Unknown and adds the taints that Kubernetes then adds.
func Unreachable() NodeOption {
	return func(node *corev1.Node) {
		node.Status.Conditions[0].Status = corev1.ConditionUnknown
		node.Spec.Taints = append(node.Spec.Taints,
			corev1.Taint{Key: corev1.TaintNodeUnreachable, Effect: corev1.TaintEffectNoSchedule},
			corev1.Taint{Key: corev1.TaintNodeUnreachable, Effect: corev1.TaintEffectNoExecute})
	}
}

func parseTaint(text string) corev1.Taint {
	rest, effect, _ := strings.Cut(text, ":")
	key, value, _ := strings.Cut(rest, "=")
	effects := []corev1.TaintEffect{corev1.TaintEffectNoSchedule, corev1.TaintEffectPreferNoSchedule, corev1.TaintEffectNoExecute}
	if key == "" || !slices.Contains(effects, corev1.TaintEffect(effect)) {
		panic(fmt.Sprintf("plantest: %q is not a taint; want key=value:Effect or key:Effect", text))
	}
	return corev1.Taint{Key: key, Value: value, Effect: corev1.TaintEffect(effect)}
}
