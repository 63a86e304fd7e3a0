package contract

import (
	"slices"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// testObserveForPolicies compares with what the test has written, and not with the stored objects, because the store can be at fault.
// The other parts already require complete revisions, which contain the record.
func testObserveForPolicies(s *suite) {
	if !s.Policies {
		s.Skip("set Harness.Policies if the adapter is used with rollout policies")
	}
	s.rule = "Policies read the creation time of nodes, and their Ready condition with its transition time"
	ds, node := s.daemonSet(), s.node("down", corev1.NodeSpec{})
	node.Status.Conditions = []corev1.NodeCondition{
		{Type: corev1.NodeReady, Status: corev1.ConditionUnknown, LastTransitionTime: metav1.Unix(1700000000, 0)},
	}
	s.UpdateStatus(s.T, node.DeepCopy())
	node.CreationTimestamp = s.requireCreationTime(get(s, node))
	requireObserved(s, s.observe().Nodes, node, nodeFieldsForPolicies)

	s.rule = "Every rollout policy needs the annotations and creation times of revisions"
	revision, err := s.API.CreateRevision(s.Context(), s.revision("current", ds))
	require.NoError(s, err)
	s.requireCreationTime(get(s, revision))

	pod := s.crashingPod(ds, node)
	s.deleteBoundPod(pod)
	stored, pods := get(s, pod), s.observe().Pods
	s.rule = "Their deadlines and bake times count from the creation time of pods, and from the transition time of the Ready condition"
	pod.ObjectMeta = stored.ObjectMeta
	s.requireCreationTime(pod)
	requireObserved(s, pods, pod, timesOf)
	s.rule = "Policies read the deletion grace period of pods, and the restart counts and waiting states of all containers"
	requireObserved(s, pods, pod, podFieldsForPolicies)
	s.checkPolicyFields(ds)
}

func (s *suite) requireCreationTime(stored object) metav1.Time {
	s.Helper()
	created := stored.GetCreationTimestamp()
	require.False(s, created.IsZero(), "the stored %T %q has no metadata.creationTimestamp", stored, stored.GetName())
	return created
}

// crashingPod creates a pod as the Driver does, and returns it with the status that the test has written.
func (s *suite) crashingPod(ds *appsv1.DaemonSet, node *corev1.Node) *corev1.Pod {
	s.Helper()
	pod := s.pod("crashing", ds)
	pod.Spec.NodeName, pod.Spec.Affinity = node.Name, nil
	pod.Spec.InitContainers = []corev1.Container{{Name: "init", Image: "registry.example/init:v1"}}
	pod, err := s.API.CreatePod(s.Context(), pod)
	require.NoError(s, err)
	waiting := func(reason string) corev1.ContainerState {
		return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}}
	}
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.Unix(1700000000, 0)}}
	pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "init", RestartCount: 3, State: waiting("CrashLoopBackOff")}}
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "agent", RestartCount: 2, State: waiting("ErrImagePull")}}
	s.UpdateStatus(s.T, pod.DeepCopy())
	return pod
}

func timesOf(pod *corev1.Pod) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{CreationTimestamp: pod.CreationTimestamp},
		Status:     corev1.PodStatus{Conditions: podFields(pod).Status.Conditions},
	}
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
