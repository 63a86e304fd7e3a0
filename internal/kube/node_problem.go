package kube

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// FullDisk is the result of NodeProblem for every message about a full disk.
const FullDisk = "DiskPressure"

// NodeProblem returns the problem of the node with which the kubelet explains that a pod does not run; empty if there is none.
func NodeProblem(pod *corev1.Pod) string {
	messages := []string{pod.Status.Message}
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if WaitOf(&c).IsError() {
			messages = append(messages, c.State.Waiting.Message)
		}
	}
	text := strings.Join(messages, " ")
	switch says := func(words string) bool { return strings.Contains(text, words) }; {
	case says("no space left on device"), says("[DiskPressure]"), says("low on resource: ephemeral-storage"):
		return FullDisk
	case says("The node had condition"), says("The node was low on resource"):
		return "NodePressure"
	case IsNodeProblem(pod.Status.Reason):
		return pod.Status.Reason
	}
	return ""
}

// IsNodeProblem reports whether a cause is a result of NodeProblem.
func IsNodeProblem(cause string) bool {
	return cause == FullDisk || cause == "NodePressure" || cause == "UnexpectedAdmissionError" || strings.HasPrefix(cause, "OutOf")
}
