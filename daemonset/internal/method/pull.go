package method

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

const pullCommand = "/dev/null/daemonplan-pull" // no image can contain it, because the runtime supplies /dev/null

// PullPod copies what registries and admission check. It has no labels of the template, so that no Service selects it. It has
// no priority class, so that it displaces no pod. Its controller and its annotation let kubectl drain and autoscalers evict it.
func PullPod(name string, outdated *corev1.Pod, node string, spec *corev1.PodSpec) *corev1.Pod {
	from, controls := spec.DeepCopy(), true
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: outdated.Namespace, Name: name,
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "v1", Kind: "Pod", Name: outdated.Name, UID: outdated.UID, Controller: &controls}},
			Annotations:     map[string]string{"cluster-autoscaler.kubernetes.io/safe-to-evict": "true"},
		},
		Spec: corev1.PodSpec{
			NodeName: node, RestartPolicy: corev1.RestartPolicyNever,
			AutomountServiceAccountToken: new(bool), EnableServiceLinks: new(bool), TerminationGracePeriodSeconds: new(int64),
			ImagePullSecrets: from.ImagePullSecrets, ServiceAccountName: from.ServiceAccountName, Tolerations: from.Tolerations,
			HostNetwork: from.HostNetwork, HostUsers: from.HostUsers, OS: from.OS,
			RuntimeClassName: from.RuntimeClassName, SecurityContext: from.SecurityContext,
		},
	}
	nothing := corev1.ResourceList{corev1.ResourceCPU: {}, corev1.ResourceMemory: {}} // passes quotas and fits on full nodes
	for _, container := range slices.Concat(from.InitContainers, from.Containers) {
		if !slices.Contains(Images(&pod.Spec), container.Image) {
			pod.Spec.Containers = append(pod.Spec.Containers, corev1.Container{
				Name: container.Name, Image: container.Image, ImagePullPolicy: container.ImagePullPolicy,
				Command: []string{pullCommand}, SecurityContext: container.SecurityContext,
				Resources: corev1.ResourceRequirements{Requests: nothing.DeepCopy(), Limits: nothing.DeepCopy()},
			})
		}
	}
	return pod
}

// NeedsImages reports whether the new pod has an image that the outdated one lacks.
func NeedsImages(spec *corev1.PodSpec, outdated *corev1.Pod) bool {
	has := Images(&outdated.Spec)
	return slices.ContainsFunc(Images(spec), func(image string) bool { return !slices.Contains(has, image) })
}

// Images returns the images of all containers, in their order.
func Images(spec *corev1.PodSpec) []string {
	var images []string
	for _, containers := range [...][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range containers {
			images = append(images, containers[i].Image)
		}
	}
	return images
}
