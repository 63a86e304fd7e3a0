package fake

import (
	"cmp"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/ptr"
)

// rules is the behavior of the API server that differs between kinds. The stored object is nil during a
// create.
type rules[T Object] struct {
	kind       Kind
	resource   schema.GroupResource
	prepare    func(obj, stored T) // sets defaults and the fields that only the server can change
	validate   func(obj, stored T) field.ErrorList
	copyStatus func(to, from T)
	status     func(obj T) any // for comparisons
}

func nodeRules() rules[*corev1.Node] {
	return rules[*corev1.Node]{
		kind:     NodeKind,
		resource: corev1.Resource("nodes"),
		prepare: func(node, stored *corev1.Node) {
			if stored == nil && kube.ReadyCondition(node) == nil {
				ready := corev1.NodeCondition{Type: corev1.NodeReady, Status: corev1.ConditionTrue, Reason: "KubeletReady"}
				node.Status.Conditions = append(node.Status.Conditions, ready)
			}
		},
		validate:   func(_, _ *corev1.Node) field.ErrorList { return nil },
		copyStatus: func(to, from *corev1.Node) { to.Status = from.Status },
		status:     func(node *corev1.Node) any { return &node.Status },
	}
}

func podRules() rules[*corev1.Pod] {
	return rules[*corev1.Pod]{
		kind:     PodKind,
		resource: corev1.Resource("pods"),
		prepare: func(pod, stored *corev1.Pod) {
			setPodDefaults(&pod.Spec)
			if stored == nil {
				pod.Generation, pod.Status = 1, corev1.PodStatus{Phase: corev1.PodPending}
			} else if !equality.Semantic.DeepEqual(pod.Spec, stored.Spec) {
				pod.Generation++
			}
		},
		validate:   func(pod, _ *corev1.Pod) field.ErrorList { return validatePodSpec(&pod.Spec, field.NewPath("spec")) },
		copyStatus: func(to, from *corev1.Pod) { to.Status = from.Status },
		status:     func(pod *corev1.Pod) any { return &pod.Status },
	}
}

func setPodDefaults(spec *corev1.PodSpec) {
	spec.RestartPolicy = cmp.Or(spec.RestartPolicy, corev1.RestartPolicyAlways)
	spec.DNSPolicy = cmp.Or(spec.DNSPolicy, corev1.DNSClusterFirst)
	spec.TerminationGracePeriodSeconds = cmp.Or(spec.TerminationGracePeriodSeconds, ptr.To(int64(corev1.DefaultTerminationGracePeriodSeconds)))
}

func validatePodSpec(spec *corev1.PodSpec, path *field.Path) field.ErrorList {
	var errs field.ErrorList
	if len(spec.Containers) == 0 {
		errs = append(errs, field.Required(path.Child("containers"), ""))
	}
	for i, container := range spec.Containers {
		if container.Name == "" {
			errs = append(errs, field.Required(path.Child("containers").Index(i).Child("name"), ""))
		}
		if container.Image == "" {
			errs = append(errs, field.Required(path.Child("containers").Index(i).Child("image"), ""))
		}
	}
	return errs
}

func daemonSetRules() rules[*appsv1.DaemonSet] {
	return rules[*appsv1.DaemonSet]{
		kind:     DaemonSetKind,
		resource: appsv1.Resource("daemonsets"),
		prepare: func(ds, stored *appsv1.DaemonSet) {
			setDaemonSetDefaults(&ds.Spec)
			switch {
			case stored == nil:
				ds.Generation, ds.Status = 1, appsv1.DaemonSetStatus{}
			case !equality.Semantic.DeepEqual(ds.Spec, stored.Spec):
				ds.Generation++
			}
		},
		validate:   validateDaemonSet,
		copyStatus: func(to, from *appsv1.DaemonSet) { to.Status = from.Status },
		status:     func(ds *appsv1.DaemonSet) any { return &ds.Status },
	}
}

func setDaemonSetDefaults(spec *appsv1.DaemonSetSpec) {
	setPodDefaults(&spec.Template.Spec)
	spec.RevisionHistoryLimit = cmp.Or(spec.RevisionHistoryLimit, ptr.To(int32(10)))
	strategy := &spec.UpdateStrategy
	strategy.Type = cmp.Or(strategy.Type, appsv1.RollingUpdateDaemonSetStrategyType)
	if strategy.Type == appsv1.RollingUpdateDaemonSetStrategyType {
		strategy.RollingUpdate = cmp.Or(strategy.RollingUpdate, &appsv1.RollingUpdateDaemonSet{})
		strategy.RollingUpdate.MaxUnavailable = cmp.Or(strategy.RollingUpdate.MaxUnavailable, ptr.To(intstr.FromInt32(1)))
		strategy.RollingUpdate.MaxSurge = cmp.Or(strategy.RollingUpdate.MaxSurge, ptr.To(intstr.FromInt32(0)))
	}
}

func validateDaemonSet(ds, stored *appsv1.DaemonSet) field.ErrorList {
	path := field.NewPath("spec")
	errs := validatePodSpec(&ds.Spec.Template.Spec, path.Child("template", "spec"))
	selector, err := metav1.LabelSelectorAsSelector(ds.Spec.Selector)
	switch {
	case err != nil:
		errs = append(errs, field.Invalid(path.Child("selector"), ds.Spec.Selector, err.Error()))
	case selector.Empty() || ds.Spec.Selector == nil:
		errs = append(errs, field.Required(path.Child("selector"), ""))
	case !selector.Matches(labels.Set(ds.Spec.Template.Labels)):
		errs = append(errs, field.Invalid(path.Child("template", "metadata", "labels"), ds.Spec.Template.Labels, "the selector does not match"))
	}
	if stored != nil {
		errs = append(errs, validation.ValidateImmutableField(ds.Spec.Selector, stored.Spec.Selector, path.Child("selector"))...)
	}
	return errs
}

func revisionRules() rules[*appsv1.ControllerRevision] {
	return rules[*appsv1.ControllerRevision]{
		kind:     RevisionKind,
		resource: appsv1.Resource("controllerrevisions"),
		prepare:  func(_, _ *appsv1.ControllerRevision) {},
		validate: func(revision, stored *appsv1.ControllerRevision) field.ErrorList {
			path := field.NewPath("data")
			if len(revision.Data.Raw) == 0 {
				return field.ErrorList{field.Required(path, "")}
			}
			if stored != nil {
				return validation.ValidateImmutableField(revision.Data, stored.Data, path)
			}
			return nil
		},
		copyStatus: func(_, _ *appsv1.ControllerRevision) {},
		status:     func(*appsv1.ControllerRevision) any { return nil },
	}
}
