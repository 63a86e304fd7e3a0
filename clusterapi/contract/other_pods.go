package contract

import (
	"slices"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// testObserveOtherPods checks what plans need to decide whether a pod fits.
func testObserveOtherPods(s *suite) {
	if s.OtherPodsNamespace == "" {
		s.Skip("set Harness.OtherPodsNamespace if the adapter is used with Options.Scheduling or Options.Surge")
	}
	s.rule = "OtherPods must contain the pods of other owners in all namespaces. This includes pinned and terminating pods"
	require.NotEqual(s, s.Namespace, s.OtherPodsNamespace, "Harness.OtherPodsNamespace must differ from Harness.Namespace")
	ds, node := s.daemonSet(), s.node("full", corev1.NodeSpec{})
	node.Status.Allocatable = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1")}
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeDiskPressure, Status: corev1.ConditionTrue}}
	s.UpdateStatus(s.T, node)
	other := func(namespace, name, nodeName string) *corev1.Pod {
		pod := s.pod(s.Namespace+"-"+name, ds)
		pod.Namespace, pod.Labels, pod.Spec.NodeName = namespace, nil, nodeName
		pod.OwnerReferences[0].Kind, pod.OwnerReferences[0].UID = "ReplicaSet", "00000000-0000-4000-8000-000000000001"
		pod.Spec.Containers[0].Ports = []corev1.ContainerPort{{ContainerPort: 80, HostPort: 8080}}
		return create(s, pod)
	}
	own, pinned := create(s, s.pod("own", ds)), other(s.OtherPodsNamespace, "pinned", "")
	pods := []*corev1.Pod{
		pinned, other(s.Namespace, "neighbor", node.Name), other(s.OtherPodsNamespace, "bound", node.Name),
		s.deleteBoundPod(other(s.OtherPodsNamespace, "terminating", node.Name)),
	}
	objects := s.observe()
	all := slices.Concat(objects.OtherPods, objects.Pods)
	requireObserved(s, objects.OtherPods, get(s, pinned), podFields)
	for _, pod := range pods {
		requireObserved(s, all, get(s, pod), podFields)
	}

	s.rule = "Options.Scheduling and Options.Surge also read OtherPods, the complete specs of pods, " +
		"and the allocatable resources and all conditions of nodes"
	spec := func(pod *corev1.Pod) *corev1.Pod { return &corev1.Pod{Spec: pod.Spec} }
	requireObserved(s, objects.Pods, get(s, own), spec)
	requireObserved(s, objects.Nodes, get(s, node), func(node *corev1.Node) *corev1.Node {
		return &corev1.Node{Status: corev1.NodeStatus{Allocatable: node.Status.Allocatable, Conditions: node.Status.Conditions}}
	})
	for _, pod := range pods {
		requireObserved(s, all, get(s, pod), spec)
		s.Delete(s.T, pod)
	}

	s.rule = ruleDeleted
	requireNotObserved(s, s.observe().OtherPods, pinned)
}
