package clusterapi

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// sendPull creates a pull pod. It requests nothing, which a LimitRange or a quota can forbid. The second attempt therefore has the
// resources that the template gets past them.
func (a *applier) sendPull(ctx context.Context, m methodWrite) (*corev1.Pod, error) {
	pull := m.pull.DeepCopy()
	if o, ok := a.cfg.API.(PullObserver); !ok || !o.ObservesPulls() {
		for i := range pull.OwnerReferences {
			pull.OwnerReferences[i].Controller = nil
		}
	}
	create := func(ctx context.Context) (*corev1.Pod, error) { return a.cfg.API.CreatePod(ctx, pull) }
	stored, err := callForObject(ctx, a.Driver, m.Ref, create)
	if !isRefusal(err) {
		return stored, err
	}
	spec := &a.daemonSet.Spec.Template.Spec
	for _, from := range slices.Concat(spec.InitContainers, spec.Containers) {
		if i := slices.IndexFunc(pull.Spec.Containers, func(c corev1.Container) bool { return c.Name == from.Name }); i >= 0 {
			pull.Spec.Containers[i].Resources = corev1.ResourceRequirements{Requests: shared(from.Resources.Requests), Limits: shared(from.Resources.Limits)}
		}
	}
	return callForObject(ctx, a.Driver, m.Ref, create)
}

// shared returns the resources without devices and huge pages, which the outdated pod can hold.
func shared(all corev1.ResourceList) corev1.ResourceList {
	list := corev1.ResourceList{}
	for _, name := range []corev1.ResourceName{corev1.ResourceCPU, corev1.ResourceMemory, corev1.ResourceEphemeralStorage} {
		if q, ok := all[name]; ok {
			list[name] = q
		}
	}
	return list
}
