// Package policyfields lists the fields of nodes and pods that the rules of rollout policies read. The list has the form of two
// objects, in which each of these fields has a value that an API server accepts.
//
// A test fails if a rule reads another field, or if package trim drops one of these. Package contract checks adapters with them.
package policyfields

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

// Node returns a cordoned node that is being deleted.
func Node() *corev1.Node {
	return &corev1.Node{
		ObjectMeta: metadata(corev1.LabelHostname),
		Spec: corev1.NodeSpec{
			Unschedulable: true,
			Taints:        []corev1.Taint{{Key: corev1.TaintNodeUnschedulable, Effect: corev1.TaintEffectNoSchedule}},
		},
		Status: corev1.NodeStatus{
			Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionFalse, LastTransitionTime: someTime()}},
			NodeInfo:   corev1.NodeSystemInfo{KubeletVersion: "v1.37.2"},
		},
	}
}

// Pod returns a daemon pod that is being deleted.
func Pod() *corev1.Pod {
	pod := &corev1.Pod{
		ObjectMeta: metadata("app"),
		Spec:       corev1.PodSpec{NodeName: "node", ReadinessGates: []corev1.PodReadinessGate{{ConditionType: "example.com/ready"}}},
		Status: corev1.PodStatus{
			Phase: corev1.PodRunning, Reason: "Reason", Message: "message",
			Conditions: []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: someTime()}},
		},
	}
	grace := int64(corev1.DefaultTerminationGracePeriodSeconds)
	pod.Namespace, pod.ResourceVersion, pod.DeletionGracePeriodSeconds = "namespace", "1", &grace
	pod.Annotations = map[string]string{rollout.PatchAnnotation: "{}", rollout.RequestTimeAnnotation: "time", daemonset.PullLabel: "agent"}
	pod.Spec.InitContainers, pod.Status.InitContainerStatuses = containers("init-")
	pod.Spec.Containers, pod.Status.ContainerStatuses = containers("")
	return pod
}

// containers returns one container in each state.
func containers(prefix string) (specs []corev1.Container, statuses []corev1.ContainerStatus) {
	statuses = []corev1.ContainerStatus{
		{
			Name: prefix + "running", Ready: true, ContainerID: "cri://1", ImageID: "sha256:1",
			State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: someTime()}},
		},
		{
			Name: prefix + "waiting", RestartCount: 2, LastTerminationState: crashed(),
			State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff", Message: "message"}},
		},
		{Name: prefix + "terminated", State: crashed()},
	}
	for _, status := range statuses {
		specs = append(specs, corev1.Container{Name: status.Name, Image: "registry.example/agent:v1"})
	}
	return specs, statuses
}

func crashed() corev1.ContainerState {
	return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1, Reason: "Error", StartedAt: someTime(), FinishedAt: someTime()}}
}

func metadata(label string) metav1.ObjectMeta {
	deleted := someTime()
	return metav1.ObjectMeta{Name: "name", UID: "uid", Labels: map[string]string{label: "value"}, CreationTimestamp: someTime(), DeletionTimestamp: &deleted}
}

func someTime() metav1.Time { return metav1.Unix(1700000000, 0) }
