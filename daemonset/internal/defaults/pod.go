package defaults

import (
	"cmp"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// Pod returns a copy of a new pod with the defaults that matter for scheduling. The API server gives most of them only to pods,
// so even a stored template lacks them.
func Pod(pod *corev1.Pod) *corev1.Pod {
	pod = pod.DeepCopy()
	spec := &pod.Spec
	defaultPodSpec(spec)
	for _, containers := range [][]corev1.Container{spec.InitContainers, spec.Containers} {
		for i := range containers {
			c := &containers[i]
			c.Resources.Requests = kube.ContainerRequests(c)
			for j, port := range c.Ports {
				if spec.HostNetwork {
					fill(&c.Ports[j].HostPort, port.ContainerPort)
				}
			}
		}
	}
	defaultPodRequests(spec)
	if priority := kube.SystemPriority(spec.PriorityClassName); priority > 0 {
		orDefault(&spec.Priority, priority)
	}
	mergeLabelKeys(pod)
	return pod
}

// defaultPodRequests completes the requests of a pod that has resources as a whole.
func defaultPodRequests(spec *corev1.PodSpec) {
	if r := spec.Resources; r != nil && len(r.Requests)+len(r.Limits) > 0 {
		r.Requests = fit.Requests(&corev1.PodSpec{InitContainers: spec.InitContainers, Containers: spec.Containers, Resources: r})
		maps.DeleteFunc(r.Requests, func(name corev1.ResourceName, _ resource.Quantity) bool { return !kube.IsPodLevel(name) })
	}
}

// mergeLabelKeys adds the labels that matchLabelKeys and mismatchLabelKeys name to their selectors.
func mergeLabelKeys(pod *corev1.Pod) {
	merge := func(selector *metav1.LabelSelector, operator metav1.LabelSelectorOperator, keys []string) {
		for _, key := range keys {
			if value, found := pod.Labels[key]; found && selector != nil {
				selector.MatchExpressions = append(selector.MatchExpressions, metav1.LabelSelectorRequirement{Key: key, Operator: operator, Values: []string{value}})
			}
		}
	}
	for _, constraint := range pod.Spec.TopologySpreadConstraints {
		merge(constraint.LabelSelector, metav1.LabelSelectorOpIn, constraint.MatchLabelKeys)
	}
	affinity := cmp.Or(pod.Spec.Affinity, &corev1.Affinity{})
	near, apart := cmp.Or(affinity.PodAffinity, &corev1.PodAffinity{}), cmp.Or(affinity.PodAntiAffinity, &corev1.PodAntiAffinity{})
	terms := slices.Concat(near.RequiredDuringSchedulingIgnoredDuringExecution, apart.RequiredDuringSchedulingIgnoredDuringExecution)
	for _, weighted := range slices.Concat(near.PreferredDuringSchedulingIgnoredDuringExecution, apart.PreferredDuringSchedulingIgnoredDuringExecution) {
		terms = append(terms, weighted.PodAffinityTerm)
	}
	for _, term := range terms {
		merge(term.LabelSelector, metav1.LabelSelectorOpIn, term.MatchLabelKeys)
		merge(term.LabelSelector, metav1.LabelSelectorOpNotIn, term.MismatchLabelKeys)
	}
}
