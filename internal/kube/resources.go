package kube

import (
	"maps"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// ContainerRequests returns the requests that the API server gives a container: a limit also counts as a missing request.
// Kubernetes v1.38 adds limits for swap and pids, which never do. Callers must not modify the result.
func ContainerRequests(container *corev1.Container) corev1.ResourceList {
	if container.Resources.Limits == nil {
		return container.Resources.Requests
	}
	requests := maps.Clone(container.Resources.Limits)
	delete(requests, "swap")
	delete(requests, "pids")
	maps.Copy(requests, container.Resources.Requests)
	return requests
}

// DeviceRequests returns the CPU and memory that the scheduler has added for the resource claims of a pod, since Kubernetes v1.38.
func DeviceRequests(status *corev1.PodStatus) corev1.ResourceList {
	entries := Field(status, ".ExtraNodeAllocatableResources")
	for i := 0; entries.IsValid() && i < entries.Len(); i++ {
		if entry := entries.Index(i); entry.FieldByName("ContainerName").IsZero() { // this one is for the whole pod
			requests, _ := reflect.TypeAssert[corev1.ResourceList](entry.FieldByName("Requests"))
			return requests
		}
	}
	return nil
}

// IsPodLevel reports whether a pod can request a resource as a whole.
func IsPodLevel(name corev1.ResourceName) bool {
	return name == corev1.ResourceCPU || name == corev1.ResourceMemory || strings.HasPrefix(string(name), corev1.ResourceHugePagesPrefix)
}

// IsSidecar reports whether an init container keeps running beside the other containers.
func IsSidecar(initContainer *corev1.Container) bool {
	return initContainer.RestartPolicy != nil && *initContainer.RestartPolicy == corev1.ContainerRestartPolicyAlways
}

// RunningContainers returns the containers and the sidecars. The other init containers have completed when the pod runs.
func RunningContainers(spec *corev1.PodSpec) []corev1.Container {
	return slices.Concat(spec.Containers, slices.DeleteFunc(slices.Clone(spec.InitContainers), func(c corev1.Container) bool { return !IsSidecar(&c) }))
}

// RequiredTerms returns the terms of the required node affinity; nil if there is none.
func RequiredTerms(spec *corev1.PodSpec) []corev1.NodeSelectorTerm {
	a := spec.Affinity
	if a == nil || a.NodeAffinity == nil || a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution == nil {
		return nil
	}
	return a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms
}

// HasHostPort reports whether a container of any kind has a port on the node. With hostNetwork, every port is one.
func HasHostPort(spec *corev1.PodSpec) bool {
	onNode := func(p corev1.ContainerPort) bool { return p.HostPort > 0 || spec.HostNetwork }
	for _, containers := range [][]corev1.Container{spec.Containers, spec.InitContainers} {
		for i := range containers {
			if slices.ContainsFunc(containers[i].Ports, onNode) {
				return true
			}
		}
	}
	return false
}

// WithHostPorts returns the pods for which [HasHostPort] is true.
func WithHostPorts(pods []*corev1.Pod) (kept []*corev1.Pod) {
	for _, pod := range pods {
		if HasHostPort(&pod.Spec) {
			kept = append(kept, pod)
		}
	}
	return kept
}

// WithoutLocalVolumes returns the volumes that can decide where a pod fits. It leaves out the usual ones that need no disk.
func WithoutLocalVolumes(volumes []corev1.Volume) (kept []corev1.Volume) {
	for _, v := range volumes {
		if v.Projected == nil && v.ConfigMap == nil && v.Secret == nil && v.DownwardAPI == nil && v.EmptyDir == nil && v.HostPath == nil {
			kept = append(kept, v)
		}
	}
	return kept
}

// Field follows a path such as ".Spec.PodNetwork" through structs and pointers. It reads fields that the lowest supported k8s.io/api
// lacks. The result is not valid if this version lacks a field, or a pointer is nil.
func Field(object any, path string) reflect.Value {
	v := reflect.Indirect(reflect.ValueOf(object))
	for name := range strings.SplitSeq(path[1:], ".") {
		if v.IsValid() {
			v = reflect.Indirect(v.FieldByName(name))
		}
	}
	return v
}
