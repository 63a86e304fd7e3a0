package dump

import corev1 "k8s.io/api/core/v1"

// trim removes the fields that no command reads. In a dump they take most of the memory.
func trim(obj object) {
	obj.SetManagedFields(nil)
	switch obj := obj.(type) {
	case *corev1.Node:
		obj.Annotations = nil
		obj.Status = corev1.NodeStatus{Conditions: obj.Status.Conditions}
	case *corev1.Pod:
		obj.Annotations = nil
		spec := corev1.PodSpec{NodeName: obj.Spec.NodeName, Affinity: obj.Spec.Affinity, HostNetwork: obj.Spec.HostNetwork}
		for i := range obj.Spec.Containers {
			if ports := obj.Spec.Containers[i].Ports; len(ports) > 0 {
				spec.Containers = append(spec.Containers, corev1.Container{Ports: ports})
			}
		}
		obj.Spec = spec
	}
}
