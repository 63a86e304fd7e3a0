package gen

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/ptr"
)

func nodeName(i int) string { return fmt.Sprintf("node-%02d", i) }

func (b *builder) addNodes(most int) {
	if most == 0 {
		most = 12
	}
	count := 1 + b.below(most)
	if b.oneIn(60) {
		count = 0
	}
	for i := range count {
		b.nodes = append(b.nodes, b.node(i))
	}
}

func (b *builder) node(i int) *corev1.Node {
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{
		Name: nodeName(i), UID: types.UID("uid-" + nodeName(i)),
		CreationTimestamp: at(epoch().Add(-72 * time.Hour)),
	}}
	if !b.isUnusual() {
		node.Labels = map[string]string{
			corev1.LabelHostname: node.Name,
			zoneLabel:            pick(b, "a", "a", "a", "b", "c"),
			coresLabel:           pick(b, "4", "8", "2", "many"),
		}
	}
	if b.oneIn(8) || b.isUnusual() {
		node.Spec.Taints = append(node.Spec.Taints, b.taint())
	}
	if b.isUnusual() {
		node.Spec.Taints = append(node.Spec.Taints, b.taint())
	}
	if b.oneIn(10) {
		node.Spec.Unschedulable = true
		if b.oneIn(2) {
			node.Spec.Taints = append(node.Spec.Taints, taint(corev1.TaintNodeUnschedulable, "", corev1.TaintEffectNoSchedule))
		}
	}
	if b.oneIn(20) {
		node.Status.Conditions = []corev1.NodeCondition{
			{Type: "GracefulNodeShutdownInProgress", Status: corev1.ConditionTrue},
			{Type: "DrainInProgress", Status: pick(b, corev1.ConditionTrue, corev1.ConditionTrue, corev1.ConditionUnknown)},
		}
	}
	return node
}

func (b *builder) taint() corev1.Taint {
	t := pick(b,
		taint(dedicated, "db", corev1.TaintEffectNoSchedule),
		taint(dedicated, "db", corev1.TaintEffectNoSchedule),
		taint(corev1.TaintNodeNotReady, "", corev1.TaintEffectNoExecute),
		taint(corev1.TaintNodeNotReady, "", corev1.TaintEffectNoSchedule),
		taint(corev1.TaintNodeDiskPressure, "", corev1.TaintEffectNoSchedule),
		taint(corev1.TaintNodeNetworkUnavailable, "", corev1.TaintEffectNoSchedule),
		taint(dedicated, "gpu", corev1.TaintEffectPreferNoSchedule),
		taint(dedicated, "gpu", corev1.TaintEffectNoExecute),
		taint(coresLabel, "8", corev1.TaintEffectNoSchedule),
	)
	if b.oneIn(4) {
		t.TimeAdded = ptr.To(at(b.now.Add(-time.Minute)))
	}
	return t
}

func taint(key, value string, effect corev1.TaintEffect) corev1.Taint {
	return corev1.Taint{Key: key, Value: value, Effect: effect}
}
