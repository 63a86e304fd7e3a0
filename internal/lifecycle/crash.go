package lifecycle

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// CrashLoop is the reason of a container that waits for its restart after a crash.
const CrashLoop = "CrashLoopBackOff"

// Crashed returns a copy of the pod with the status that a kubelet reports after three crashes of its containers.
func Crashed(pod *corev1.Pod, now time.Time) *corev1.Pod {
	pod = pod.DeepCopy()
	status, isReady := &pod.Status, func(c corev1.PodCondition) bool { return c.Type == corev1.PodReady }
	status.Phase = corev1.PodRunning
	status.Conditions = append(slices.DeleteFunc(status.Conditions, isReady),
		corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(now)})
	for _, c := range pod.Spec.Containers[min(len(status.ContainerStatuses), len(pod.Spec.Containers)):] {
		status.ContainerStatuses = append(status.ContainerStatuses, corev1.ContainerStatus{Name: c.Name})
	}
	for i := range status.ContainerStatuses {
		c := &status.ContainerStatuses[i]
		c.Ready, c.RestartCount, c.State = false, c.RestartCount+3, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: CrashLoop}}
	}
	return pod
}
