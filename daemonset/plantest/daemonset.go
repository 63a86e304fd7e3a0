package plantest

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// DaemonSetOption changes a new DaemonSet.
type DaemonSetOption func(*appsv1.DaemonSet)

// DaemonSet returns the DaemonSet with the key "namespace/name". Its selector is app=name, and its update strategy is
// RollingUpdate with the defaults. The template has one container with that name and the image "registry.example/name:v1".
//
// DaemonSets with the same key have the same UID, so they are versions of one DaemonSet.
func DaemonSet(key string, options ...DaemonSetOption) *appsv1.DaemonSet {
	namespace, name, ok := strings.Cut(key, "/")
	if !ok || namespace == "" || name == "" {
		panic(fmt.Sprintf("plantest: %q is not namespace/name", key))
	}
	labels := map[string]string{"app": name}
	ds := &appsv1.DaemonSet{
		TypeMeta:   metav1.TypeMeta{APIVersion: "apps/v1", Kind: "DaemonSet"},
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, UID: types.UID("set-" + key), Generation: 1},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: map[string]string{"app": name}},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: name, Image: "registry.example/" + name + ":v1"}}},
			},
			UpdateStrategy: appsv1.DaemonSetUpdateStrategy{
				Type:          appsv1.RollingUpdateDaemonSetStrategyType,
				RollingUpdate: &appsv1.RollingUpdateDaemonSet{},
			},
		},
	}
	for _, option := range options {
		option(ds)
	}
	remember(&ds.Spec.Template)
	return ds
}

// Image sets the image of the first container.
func Image(image string) DaemonSetOption {
	return func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.Containers[0].Image = image }
}

// MaxUnavailable sets maxUnavailable to a number such as "2" or a percentage such as "10%".
func MaxUnavailable(limit string) DaemonSetOption {
	return func(ds *appsv1.DaemonSet) { budgetOf(ds).MaxUnavailable = ptr.To(intstr.Parse(limit)) }
}

// MaxSurge sets maxSurge in the same way, and maxUnavailable to 0, because the API allows only one of them.
func MaxSurge(limit string) DaemonSetOption {
	return func(ds *appsv1.DaemonSet) {
		b := budgetOf(ds)
		b.MaxUnavailable, b.MaxSurge = ptr.To(intstr.FromInt32(0)), ptr.To(intstr.Parse(limit))
	}
}

// budgetOf adds the field rollingUpdate if it is missing, as after OnDelete.
func budgetOf(ds *appsv1.DaemonSet) *appsv1.RollingUpdateDaemonSet {
	strategy := &ds.Spec.UpdateStrategy
	strategy.RollingUpdate = cmp.Or(strategy.RollingUpdate, &appsv1.RollingUpdateDaemonSet{})
	return strategy.RollingUpdate
}

// OnDelete sets the update strategy OnDelete. It keeps [MaxUnavailable], which is the budget of steering.
func OnDelete() DaemonSetOption {
	return func(ds *appsv1.DaemonSet) {
		strategy := &ds.Spec.UpdateStrategy
		strategy.Type = appsv1.OnDeleteDaemonSetStrategyType
		if b := strategy.RollingUpdate; b != nil && *b == (appsv1.RollingUpdateDaemonSet{}) {
			strategy.RollingUpdate = nil
		}
	}
}

// Policy sets [policy.Annotation] to a rollout policy in YAML, or to "production". With [OnDelete], the DaemonSet is steered. An invalid
// policy causes no panic, so that tests can show what plans do with it.
func Policy(yaml string) DaemonSetOption {
	return func(ds *appsv1.DaemonSet) { metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.Annotation, yaml) }
}

// MinReady sets minReadySeconds. It rounds the duration down to seconds.
func MinReady(d time.Duration) DaemonSetOption {
	return func(ds *appsv1.DaemonSet) { ds.Spec.MinReadySeconds = int32(d / time.Second) }
}

// Select adds a label to the node selector of the template.
func Select(key, value string) DaemonSetOption {
	return func(ds *appsv1.DaemonSet) {
		spec := &ds.Spec.Template.Spec
		if spec.NodeSelector == nil {
			spec.NodeSelector = map[string]string{}
		}
		spec.NodeSelector[key] = value
	}
}

// Tolerate adds a toleration for a taint to the template. The text has the form that [Taint] accepts.
func Tolerate(taint string) DaemonSetOption {
	return func(ds *appsv1.DaemonSet) {
		t := parseTaint(taint)
		spec := &ds.Spec.Template.Spec
		spec.Tolerations = append(spec.Tolerations, corev1.Toleration{
			Key: t.Key, Operator: corev1.TolerationOpEqual, Value: t.Value, Effect: t.Effect,
		})
	}
}

// Generation sets metadata.generation. The default is 1.
func Generation(generation int64) DaemonSetOption {
	return func(ds *appsv1.DaemonSet) { ds.Generation = generation }
}
