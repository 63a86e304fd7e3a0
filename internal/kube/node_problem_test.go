package kube_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

func TestNodeProblem(t *testing.T) {
	waits := func(message string) corev1.PodStatus {
		state := corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull", Message: message}}
		return corev1.PodStatus{InitContainerStatuses: []corev1.ContainerStatus{{State: state}}}
	}
	for _, tt := range []struct {
		give corev1.PodStatus
		want string
	}{
		{corev1.PodStatus{}, ""},
		{waits("write /x: no space left on device"), "DiskPressure"},
		{waits("not found"), ""},
		{corev1.PodStatus{Reason: "Evicted", Message: "Pod was rejected: The node had condition: [MemoryPressure]. "}, "NodePressure"},
		{corev1.PodStatus{Reason: "Evicted", Message: "The node was low on resource: ephemeral-storage. "}, "DiskPressure"},
		{corev1.PodStatus{Reason: "Evicted", Message: "Pod ephemeral local storage usage exceeds the total limit of containers 1Gi. "}, ""},
		{corev1.PodStatus{Reason: "OutOfpods"}, "OutOfpods"},
		{corev1.PodStatus{Reason: "SysctlForbidden"}, ""},
	} {
		got := kube.NodeProblem(&corev1.Pod{Status: tt.give})
		require.Equal(t, tt.want, got, "%+v", tt.give)
		require.Equal(t, tt.want != "", kube.IsNodeProblem(got))
	}
}
