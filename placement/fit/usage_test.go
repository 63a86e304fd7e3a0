package fit_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/placement/fit"
)

func TestUsage(t *testing.T) {
	ephemeral := volume(corev1.VolumeSource{Ephemeral: &corev1.EphemeralVolumeSource{}})
	pod := podOf("web", &corev1.PodSpec{
		HostNetwork:    true,
		Overhead:       list("cpu", "100m"),
		InitContainers: []corev1.Container{{Name: "init", Resources: requests("memory", "1Gi"), Ports: []corev1.ContainerPort{{ContainerPort: 1}}}},
		Containers:     []corev1.Container{{Name: "web", Resources: requests("cpu", "1"), Ports: []corev1.ContainerPort{{ContainerPort: 80}}}},
		Volumes:        []corev1.Volume{volume(corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}), claimed("data"), ephemeral},
	})
	pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "web", AllocatedResources: list("cpu", "2")}}

	spec := fit.Usage(pod)
	require.Len(t, spec.Containers, 1)
	sum := spec.Containers[0].Resources.Requests
	require.Equal(t, "2100m", sum.Cpu().String(), "the container has yet to shrink")
	require.Equal(t, "1Gi", sum.Memory().String())
	require.Equal(t, []corev1.ContainerPort{{Protocol: corev1.ProtocolTCP, HostIP: "0.0.0.0", HostPort: 80}}, spec.Containers[0].Ports)
	require.Equal(t, []corev1.Volume{claimed("data"), ephemeral}, spec.Volumes)
}
