package contract

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// testObserveForPolicies checks nodes and pods. The other parts already require complete revisions, which contain the record.
func testObserveForPolicies(s *suite) {
	if !s.Policies {
		s.Skip("set Harness.Policies if the adapter is used with rollout policies")
	}
	s.rule = "Policies read the creation time of nodes, and their Ready condition with its transition time"
	node := s.node("down", corev1.NodeSpec{})
	node.Status.Conditions = []corev1.NodeCondition{
		{Type: corev1.NodeReady, Status: corev1.ConditionUnknown, LastTransitionTime: metav1.Unix(1700000000, 0)},
	}
	s.UpdateStatus(s.T, node)

	pod := s.pod("crashing", s.daemonSet())
	pod.Spec.NodeName, pod.Spec.Affinity = node.Name, nil
	pod.Spec.InitContainers = []corev1.Container{{Name: "init", Image: "registry.example/init:v1"}}
	pod = create(s, pod)
	waiting := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "init", RestartCount: 3, State: waiting("CrashLoopBackOff")}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "agent", RestartCount: 2, State: waiting("ErrImagePull")}}
	s.UpdateStatus(s.T, pod)
	s.deleteBoundPod(pod)

	objects := s.observe()
	requireObserved(s, objects.Nodes, get(s, node), nodeFieldsForPolicies)
	s.rule = "Policies read the deletion grace period of pods, and the restart counts and waiting states of all containers"
	requireObserved(s, objects.Pods, get(s, pod), podFieldsForPolicies)
}

func nodeFieldsForPolicies(node *corev1.Node) *corev1.Node {
	fields := &corev1.Node{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: node.CreationTimestamp}}
	for _, c := range node.Status.Conditions {
		fields.Status.Conditions = append(fields.Status.Conditions, corev1.NodeCondition{Type: c.Type, Status: c.Status, LastTransitionTime: c.LastTransitionTime})
	}
	return fields
}

func podFieldsForPolicies(pod *corev1.Pod) *corev1.Pod {
	problems := func(containers []corev1.ContainerStatus) []corev1.ContainerStatus {
		containers = slices.Clone(containers)
		for i, c := range containers {
			containers[i] = corev1.ContainerStatus{RestartCount: c.RestartCount, State: c.State}
		}
		return containers
	}
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{DeletionGracePeriodSeconds: pod.DeletionGracePeriodSeconds},
		Status: corev1.PodStatus{
			InitContainerStatuses: problems(pod.Status.InitContainerStatuses), ContainerStatuses: problems(pod.Status.ContainerStatuses),
		},
	}
}
