package fit

import corev1 "k8s.io/api/core/v1"

// Usage returns a short spec that uses as much of a node as pod does. Its only container has all host ports and the sum of the
// requests, which includes the overhead and a running resize. Of the volumes, it keeps those that other pods can use too.
// A cache that stores this spec needs neither the other fields of the spec, nor the resources in the status; see trim.ForScheduling.
// The result shares the volumes with pod.
func Usage(pod *corev1.Pod) corev1.PodSpec {
	container := corev1.Container{Resources: corev1.ResourceRequirements{Requests: podRequests(pod)}}
	for _, p := range hostPorts(&pod.Spec) {
		container.Ports = append(container.Ports, corev1.ContainerPort{Protocol: p.protocol, HostIP: p.address, HostPort: p.port})
	}
	spec := corev1.PodSpec{Containers: []corev1.Container{container}}
	for i := range pod.Spec.Volumes {
		if diskOf(&pod.Spec.Volumes[i], pod.Namespace, pod.Name).kind != "" {
			spec.Volumes = append(spec.Volumes, pod.Spec.Volumes[i])
		}
	}
	return spec
}
