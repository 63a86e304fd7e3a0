package dump

import (
	"crypto/sha256"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// trim removes the fields that take most of the memory of a dump, and that the library does not read.
func (d *decoder) trim(obj object) {
	if !d.trims {
		return
	}
	managers := obj.GetManagedFields()
	obj.SetManagedFields(nil)
	switch obj := obj.(type) {
	case *appsv1.DaemonSet: // steer.FollowerOf reads who writes the status, and diff.Merge who has set an annotation
		obj.ManagedFields = managers
	case *corev1.Node:
		obj.Status.Images = nil
	case *corev1.Pod:
		delete(obj.Annotations, corev1.LastAppliedConfigAnnotation)
		if owner := metav1.GetControllerOfNoCopy(obj); owner != nil && slices.Contains([]string{"ReplicaSet", "StatefulSet", "Job"}, owner.Kind) {
			trimWorkloadPod(obj)
		}
		trimSpec(&obj.Spec)
		d.share(&obj.Spec)
		for _, statuses := range [][]corev1.ContainerStatus{obj.Status.InitContainerStatuses, obj.Status.ContainerStatuses} {
			for i := range statuses {
				statuses[i].VolumeMounts, statuses[i].User = nil, nil
			}
		}
	}
}

func trimmedCopy(obj object) object {
	obj, _ = obj.DeepCopyObject().(object) // a copy has the same type
	(&decoder{trims: true}).trim(obj)
	return obj
}

// trimWorkloadPod trims a pod that can never be a daemon pod. Only its use of the node matters.
func trimWorkloadPod(pod *corev1.Pod) {
	pod.Annotations, pod.Spec.Tolerations, pod.Spec.SecurityContext = nil, nil, nil
	if isResizing(pod.Spec.Containers, pod.Status.ContainerStatuses) || isResizing(pod.Spec.InitContainers, pod.Status.InitContainerStatuses) ||
		pod.Spec.Resources != nil {
		return
	}
	pod.Status = corev1.PodStatus{Phase: pod.Status.Phase, StartTime: pod.Status.StartTime, NominatedNodeName: pod.Status.NominatedNodeName}
	for i := range pod.Spec.Containers {
		pod.Spec.Containers[i].Image = ""
	}
}

// isResizing reports whether a container has other resources than it requests.
func isResizing(containers []corev1.Container, statuses []corev1.ContainerStatus) bool {
	requests := map[string]corev1.ResourceList{}
	for i := range containers {
		requests[containers[i].Name] = containers[i].Resources.Requests
	}
	return slices.ContainsFunc(statuses, func(s corev1.ContainerStatus) bool {
		differs := func(has corev1.ResourceList) bool {
			return !maps.EqualFunc(has, requests[s.Name], resource.Quantity.Equal)
		}
		return s.AllocatedResources != nil && differs(s.AllocatedResources) || s.Resources != nil && differs(s.Resources.Requests)
	})
}

// trimSpec keeps the images, and the fields that decide where a pod fits.
func trimSpec(spec *corev1.PodSpec) {
	for _, containers := range [][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i, c := range containers {
			containers[i] = corev1.Container{Name: c.Name, Image: c.Image, Ports: c.Ports, Resources: c.Resources, RestartPolicy: c.RestartPolicy}
			if spec.NodeName == "" { // the scheduler has yet to find a node with the features that these fields need
				containers[i].RestartPolicyRules, containers[i].VolumeMounts = c.RestartPolicyRules, c.VolumeMounts
			}
		}
	}
	spec.Volumes, spec.EphemeralContainers = kube.WithoutLocalVolumes(spec.Volumes), nil
}

// share replaces the lists and maps of a spec with those of an equal spec, so that the pods of a workload share their memory.
func (d *decoder) share(spec *corev1.PodSpec) {
	common := *spec
	common.NodeName, common.Affinity = "", nil
	encoded, err := common.Marshal()
	if err != nil {
		return
	}
	stored, _ := d.specs.LoadOrStore(sha256.Sum256(encoded), spec)
	if first, _ := stored.(*corev1.PodSpec); first != spec {
		common = *first
		common.NodeName, common.Affinity = spec.NodeName, spec.Affinity
		*spec = common
	}
}
