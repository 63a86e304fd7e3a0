package fit_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

func TestNamelessDaemonPodCountsOnce(t *testing.T) {
	t.Parallel()
	of := func(kind, name string) *corev1.Pod {
		yes := true
		return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{OwnerReferences: []metav1.OwnerReference{{Kind: kind, Name: name, Controller: &yes}}}}
	}
	o := fit.NewOccupancy(of("DaemonSet", "a"), of("DaemonSet", "a"), of("DaemonSet", "b"), of("Job", "a"), of("Job", "a"))
	assert.Equal(t, 4, o.Len())
	assert.True(t, o.Remove(of("DaemonSet", "a")))
	assert.Equal(t, 3, o.Len())
}

func TestNoDaemonTolerations(t *testing.T) {
	t.Parallel()
	cordoned := &corev1.Node{}
	cordoned.Spec.Taints = []corev1.Taint{{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule}}
	o := placement.Options{NoDaemonTolerations: true}
	assert.Empty(t, placement.Tolerations(nil, o))
	assert.Equal(t, placement.Keep, fit.NewMatcher(nil, fit.Options{Placement: o}).Evaluate(cordoned, nil).Decision)
}

func TestOrdinaryPodsOnTroubledNodes(t *testing.T) {
	t.Parallel()
	ordinary := fit.Options{Placement: placement.Options{NoDaemonTolerations: true}}
	room := corev1.ResourceList{corev1.ResourcePods: resource.MustParse("1"), corev1.ResourceCPU: resource.MustParse("1")}
	spec := &corev1.PodSpec{HostNetwork: true}
	tolerant := &corev1.PodSpec{Tolerations: placement.Tolerations(spec, placement.Options{})}
	assert.Len(t, tolerant.Tolerations, 7)
	node := &corev1.Node{Status: corev1.NodeStatus{Allocatable: room}}
	check := func(want placement.Decision) {
		assert.Equal(t, want, fit.NewMatcher(spec, ordinary).Decide(node, nil), node.Spec.Taints)
		assert.Equal(t, placement.Run, fit.NewMatcher(spec, fit.Options{}).Decide(node, nil), node.Spec.Taints)
		assert.Equal(t, placement.Run, fit.NewMatcher(tolerant, ordinary).Decide(node, nil), node.Spec.Taints)
	}
	want := map[corev1.TaintEffect]placement.Decision{corev1.TaintEffectNoSchedule: placement.Keep, corev1.TaintEffectNoExecute: placement.Exclude}
	for _, toleration := range tolerant.Tolerations {
		node.Spec.Taints = []corev1.Taint{{Key: toleration.Key, Effect: toleration.Effect}}
		check(want[toleration.Effect])
		assert.Equal(t, want[toleration.Effect], placement.NewMatcher(spec, ordinary.Placement).Decide(node))
	}
	node.Spec.Taints = nil
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeMemoryPressure, Status: corev1.ConditionTrue}}
	check(placement.NodeMemoryPressure.Decision())
	spec.Containers = []corev1.Container{{Resources: corev1.ResourceRequirements{Requests: room}}}
	check(placement.Run) // the kubelet refuses only best-effort pods
}
