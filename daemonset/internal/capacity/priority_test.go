package capacity_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/capacity"
)

// TestPriorityClasses fills a node with a pod that has the priority 5 from the class "old".
func TestPriorityClasses(t *testing.T) {
	const (
		high, low     = "metadata: {name: high}, value: 9", "metadata: {name: low}, value: 1"
		isDefault     = ", globalDefault: true"
		node, cluster = "metadata: {name: system-node-critical}, value: 2000001000", "metadata: {name: system-cluster-critical}, value: 2000000000"
		usesHigh      = "priorityClassName: high"
		stays, evicts = capacity.NoRoom, capacity.Preempts
	)
	for _, tt := range []struct {
		name, template string
		classes        []string
		want           capacity.Result
		refusal        string
	}{
		{"higher", usesHigh, []string{high}, evicts, ""},
		{"lower", "priorityClassName: low", []string{high, low}, stays, ""},
		{"never", usesHigh, []string{high + ", preemptionPolicy: Never"}, stays, ""},
		{"no class", "", []string{high}, stays, ""},
		{"default", "", []string{high + isDefault}, evicts, ""},
		{"lowest default", "", []string{high + isDefault, low + isDefault}, stays, ""},
		{"recreated class", "priorityClassName: old", []string{"metadata: {name: old}, value: 9"}, evicts, ""},
		{"first of a name", usesHigh, []string{high, "metadata: {name: high}, value: 1"}, evicts, ""},
		{"partial list", usesHigh, []string{low, node}, stays, ""},
		{"complete list", usesHigh, []string{low, node, cluster}, stays, "the PriorityClass high does not exist"},
		{"complete list without a default", "", []string{node, cluster}, stays, ""},
		{"built in", "priorityClassName: system-node-critical", []string{node, cluster}, evicts, ""},
		{"other priority", usesHigh + ", priority: 8", []string{high}, stays, "spec.priority is 8, but the PriorityClass high has 9"},
		{"other policy", usesHigh + ", preemptionPolicy: Never", []string{high}, stays, "spec.preemptionPolicy differs from that of the PriorityClass high"},
	} {
		o := daemonset.Objects{DaemonSet: &appsv1.DaemonSet{}, PriorityClasses: []*schedulingv1.PriorityClass{nil}}
		o.OtherPods = append(o.OtherPods, parse[corev1.Pod](t, "metadata: {name: p}, spec: {nodeName: a, priorityClassName: old, priority: 5, "+cpu("2")+"}"))
		for _, class := range tt.classes {
			o.PriorityClasses = append(o.PriorityClasses, parse[schedulingv1.PriorityClass](t, class))
		}
		c := capacity.New(daemonset.Snapshot{Objects: o}, func(*corev1.Pod) bool { return false })
		pod := c.ForTemplate(nil, parse[corev1.PodSpec](t, cpu("1")+tt.template))
		got := pod.Check(parse[corev1.Node](t, "metadata: {name: a}, status: {allocatable: {cpu: 2, pods: 9}}"))
		assert.Equal(t, tt.want, got.Result, tt.name)
		assert.Equal(t, tt.refusal, got.Refusal, tt.name)
	}
}
