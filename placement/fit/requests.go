package fit

import (
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// Requests returns the requests of a new pod with this spec, including its overhead and one of the
// resource "pods". It counts like the scheduler of Kubernetes v1.38. A nil spec means an empty
// one. The caller owns the result.
func Requests(spec *corev1.PodSpec) corev1.ResourceList {
	if spec == nil {
		spec = &corev1.PodSpec{}
	}
	return PodRequests(&corev1.Pod{Spec: *spec})
}

// PodRequests is [Requests] for a pod that exists, as an [Occupancy] counts it. While the kubelet resizes a pod in place, its status can
// change the result. A nil pod means an empty one.
func PodRequests(pod *corev1.Pod) corev1.ResourceList {
	if pod == nil {
		pod = &corev1.Pod{}
	}
	requests := containerRequests(&pod.Spec, kube.ContainerRequests)
	podLevel := podLevelRequests(pod.Spec.Resources, requests)
	add(requests, kube.DeviceRequests(&pod.Status))
	resizeContainers(pod, requests)
	resizePod(pod, podLevel)
	maps.Copy(requests, podLevel.DeepCopy())
	add(requests, pod.Spec.Overhead)
	requests[corev1.ResourcePods] = *resource.NewQuantity(1, resource.DecimalSI)
	return requests
}

// containerRequests returns what the containers need together when they need the most. That is
// either while all containers run, or while an init container runs with the sidecars that have
// started before it.
func containerRequests(spec *corev1.PodSpec, requestsOf func(*corev1.Container) corev1.ResourceList) corev1.ResourceList {
	running, peak := corev1.ResourceList{}, corev1.ResourceList{}
	for i := range spec.InitContainers {
		container := &spec.InitContainers[i]
		if kube.IsSidecar(container) {
			add(running, requestsOf(container))
			continue
		}
		starting := maps.Clone(running)
		add(starting, requestsOf(container))
		raise(peak, starting)
	}
	for i := range spec.Containers {
		add(running, requestsOf(&spec.Containers[i]))
	}
	raise(running, peak)
	return running
}

// podLevelRequests returns the requests of the pod as a whole, which replace those of its
// containers. Like the API server, it derives missing requests from the limits of the pod and the
// requests of its containers.
func podLevelRequests(pod *corev1.ResourceRequirements, containers corev1.ResourceList) corev1.ResourceList {
	if pod == nil || len(pod.Requests)+len(pod.Limits) == 0 {
		return nil
	}
	hugePages := slices.ContainsFunc(names(containers), func(name corev1.ResourceName) bool {
		_, requested := pod.Requests[name]
		return isHugePages(name) && !requested
	})
	requests := corev1.ResourceList{}
	if hugePages || len(pod.Limits) > 0 {
		maps.Copy(requests, containers)
	}
	for _, name := range names(pod.Limits) {
		if _, requested := containers[name]; !requested || isHugePages(name) {
			requests[name] = pod.Limits[name]
		}
	}
	maps.Copy(requests, pod.Requests)
	keepPodLevel(requests)
	return requests
}

// keepPodLevel removes the resources that a pod cannot request as a whole.
func keepPodLevel(requests corev1.ResourceList) {
	maps.DeleteFunc(requests, func(name corev1.ResourceName, _ resource.Quantity) bool { return !kube.IsPodLevel(name) })
}

func names(list corev1.ResourceList) []corev1.ResourceName { return slices.Sorted(maps.Keys(list)) }

// add adds the quantities of list to total. Like the API server, it first rounds them up to
// thousandths.
func add(total, list corev1.ResourceList) {
	for name, quantity := range list {
		sum := total[name].DeepCopy()
		quantity.RoundUp(resource.Milli)
		sum.Add(quantity)
		total[name] = sum
	}
}

// raise replaces the quantities in total that are lower than those in list.
func raise(total, list corev1.ResourceList) {
	for name, quantity := range list {
		current, found := total[name]
		quantity = quantity.DeepCopy()
		quantity.RoundUp(resource.Milli)
		if !found || current.Cmp(quantity) < 0 {
			total[name] = quantity
		}
	}
}
