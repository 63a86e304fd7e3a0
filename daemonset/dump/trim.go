package dump

import (
	"crypto/sha256"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// trim removes the fields that take most of the memory of a dump, and that the library does not read.
func (d *decoder) trim(obj object) {
	obj.SetManagedFields(nil)
	switch obj := obj.(type) {
	case *corev1.Node:
		obj.Status.Images = nil
	case *corev1.Pod:
		delete(obj.Annotations, corev1.LastAppliedConfigAnnotation)
		if owner := metav1.GetControllerOfNoCopy(obj); owner != nil && slices.Contains([]string{"ReplicaSet", "StatefulSet", "Job"}, owner.Kind) {
			obj.Annotations = nil
		}
		trimSpec(&obj.Spec)
		obj.Spec = d.specs.share(obj.Spec)
		for _, statuses := range [][]corev1.ContainerStatus{obj.Status.InitContainerStatuses, obj.Status.ContainerStatuses} {
			for i := range statuses {
				statuses[i].VolumeMounts, statuses[i].User = nil, nil
			}
		}
	}
}

// trimSpec keeps the images, and the fields that decide where a pod fits.
func trimSpec(spec *corev1.PodSpec) {
	for _, containers := range [][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i, c := range containers {
			containers[i] = corev1.Container{Name: c.Name, Image: c.Image, Ports: c.Ports, Resources: c.Resources, RestartPolicy: c.RestartPolicy}
		}
	}
	var disks []corev1.Volume
	for _, v := range spec.Volumes {
		if v.Projected == nil && v.ConfigMap == nil && v.Secret == nil && v.DownwardAPI == nil && v.EmptyDir == nil && v.HostPath == nil {
			disks = append(disks, v)
		}
	}
	spec.Volumes, spec.EphemeralContainers = disks, nil
}

// specs lets the pods of a workload share the memory of their specs.
type specs struct {
	mutex  sync.Mutex
	byHash map[[sha256.Size]byte]*corev1.PodSpec
}

// share returns an equal spec.
func (s *specs) share(spec corev1.PodSpec) corev1.PodSpec {
	common := spec
	common.NodeName, common.Affinity = "", nil
	encoded, err := common.Marshal()
	if err != nil {
		return spec
	}
	hash := sha256.Sum256(encoded)
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.byHash == nil {
		s.byHash = map[[sha256.Size]byte]*corev1.PodSpec{}
	}
	if s.byHash[hash] == nil {
		s.byHash[hash] = &common
	}
	shared := *s.byHash[hash]
	shared.NodeName, shared.Affinity = spec.NodeName, spec.Affinity
	return shared
}
