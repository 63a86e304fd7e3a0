package clusterapi

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// sendPull creates a pull pod. A LimitRange or a quota can refuse a pod without requests, so after a refusal it tries again with the
// resources of the template.
func (a *applier) sendPull(ctx context.Context, m methodWrite) (*corev1.Pod, error) {
	pull := m.pull.DeepCopy()
	if o, ok := a.cfg.API.(PullPodLister); !ok || !o.ListsPullPods() {
		for i := range pull.OwnerReferences {
			pull.OwnerReferences[i].Controller = nil
		}
	}
	stored, err := callForObject(ctx, m.Ref, a.cfg.API.CreatePod, pull)
	mentions := func(word string) bool { return strings.Contains(err.Error(), word) }
	if !isRefusal(err) || !slices.ContainsFunc([]string{"quota", "request", "limit"}, mentions) {
		return stored, err
	}
	spec := &a.daemonSet.Spec.Template.Spec
	for _, from := range slices.Concat(spec.InitContainers, spec.Containers) {
		if i := slices.IndexFunc(pull.Spec.Containers, func(c corev1.Container) bool { return c.Name == from.Name }); i >= 0 {
			pull.Spec.Containers[i].Resources = corev1.ResourceRequirements{Requests: withoutDevices(from.Resources.Requests), Limits: withoutDevices(from.Resources.Limits)}
		}
	}
	stored, second := callForObject(ctx, m.Ref, a.cfg.API.CreatePod, pull)
	if isRefusal(second) && second.Error() != err.Error() {
		return nil, fmt.Errorf("%w; with the resources of the template: %w", err, second)
	}
	return stored, second
}

// withoutDevices returns the resources without devices and huge pages, which the outdated pod can hold.
func withoutDevices(all corev1.ResourceList) corev1.ResourceList {
	list := corev1.ResourceList{}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage} {
		if q, ok := all[name]; ok {
			list[name] = q
		}
	}
	return list
}
