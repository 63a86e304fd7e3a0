package diff

import (
	"errors"
	"fmt"
	"maps"
	"reflect"
	"strconv"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/daemonplan/daemonplan/daemonset/internal/defaults"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/internal/revisiondata"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Apply returns the DaemonSet that an API server of Kubernetes v1.37.2 stores for a new spec. It adds the defaults
// of the API, and ignores the status and other fields that the server sets. If the spec changes, the generation grows by
// one. If stored is nil, the DaemonSet does not exist, and the result has generation 1 and no UID. As in v1.38, an omitted podNetwork stays.
//
// The spec is that of the manifest, which suits a changed copy of the stored DaemonSet. For a file that a user wrote, use [Merge].
// Stored labels and annotations stay if the last applied manifest did not contain them.
// If the last applied manifest is unknown, the pod template keeps only the annotation of kubectl rollout restart.
//
// Apply returns an error if the manifest is nil, or if the name or the selector differ, because the server rejects such
// changes. It does not modify its inputs, and the result shares no memory with them.
func Apply(stored, manifest *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
	if manifest == nil {
		return nil, errors.New("diff: the manifest is nil")
	}
	applied := manifest.DeepCopy()
	defaults.Set(applied)
	applied.Status = appsv1.DaemonSetStatus{}
	if stored == nil {
		applied.UID, applied.ResourceVersion, applied.Generation = "", "", 1
		return applied, nil
	}
	if err := checkIdentity(stored, applied); err != nil {
		return nil, err
	}
	mergeMetadata(applied, stored)
	return update(stored, applied), nil
}

// update returns what the server stores when it receives the labels, annotations and spec of sent.
func update(stored, sent *appsv1.DaemonSet) *appsv1.DaemonSet {
	applied := stored.DeepCopy()
	applied.TypeMeta, applied.Labels, applied.Annotations, applied.Spec = sent.TypeMeta, sent.Labels, sent.Annotations, sent.Spec
	keepPodNetwork(&applied.Spec.Template, stored.Spec.Template.DeepCopy())
	defaults.Set(applied)
	if generation, ok := stored.Annotations[appsv1.DeprecatedTemplateGeneration]; ok {
		applied.Annotations = merge(applied.Annotations, map[string]string{appsv1.DeprecatedTemplateGeneration: generation}, notIn(nil))
	}
	if _, hadPolicy := stored.Annotations[policy.Annotation]; hadPolicy && steer.HasOwnPolicy(applied) {
		applied.Status.Conditions = nil // the policy is removed, so its program withdraws them
	}
	before := stored.DeepCopy()
	defaults.Set(before)
	if !equality.Semantic.DeepEqual(before.Spec.Template, applied.Spec.Template) {
		raiseTemplateGeneration(applied, stored)
	}
	if equality.Semantic.DeepEqual(before.Spec, applied.Spec) {
		applied.Spec = *stored.Spec.DeepCopy()
		return applied
	}
	applied.Generation++
	return applied
}

// keepPodNetwork keeps the stored podNetwork if an update omits it, as Kubernetes v1.38 does. Before k8s.io/api v0.38, a dump has it as a mark.
func keepPodNetwork(sent, stored *corev1.PodTemplateSpec) {
	if sent.Spec.HostNetwork {
		return
	}
	sent.Annotations = merge(stored.Annotations, sent.Annotations, func(key string) bool { return key == plain.MarkPrefix+"spec.podNetwork" })
	if network := kube.Field(&stored.Spec, ".PodNetwork"); network.IsValid() && !kube.Field(&sent.Spec, ".PodNetwork").IsValid() {
		reflect.ValueOf(&sent.Spec).Elem().FieldByName("PodNetwork").Set(network.Addr())
	}
}

// mergeMetadata adds the stored metadata that the manifest does not remove.
func mergeMetadata(applied, stored *appsv1.DaemonSet) {
	last, known := lastApplied(stored)
	applied.Labels = merge(stored.Labels, applied.Labels, notIn(last.Labels))
	applied.Annotations = merge(stored.Annotations, applied.Annotations, notIn(last.Annotations))

	template, old := &applied.Spec.Template, &stored.Spec.Template
	if !known {
		onlyRestart := func(key string) bool { return key == revisiondata.RestartedAt }
		template.Annotations = merge(old.Annotations, template.Annotations, onlyRestart)
		return
	}
	template.Labels = merge(old.Labels, template.Labels, notIn(last.Spec.Template.Labels))
	template.Annotations = merge(old.Annotations, template.Annotations, notIn(last.Spec.Template.Annotations))
}

func checkIdentity(stored, manifest *appsv1.DaemonSet) error {
	if stored.Name != manifest.Name || stored.Namespace != manifest.Namespace {
		return fmt.Errorf("diff: the manifest is for %s/%s, not for %s/%s", manifest.Namespace, manifest.Name, stored.Namespace, stored.Name)
	}
	if !equality.Semantic.DeepEqual(stored.Spec.Selector, manifest.Spec.Selector) {
		return fmt.Errorf("diff: spec.selector of %s/%s cannot be changed", stored.Namespace, stored.Name)
	}
	return nil
}

// lastApplied returns the manifest that kubectl apply stored in an annotation. It returns false if there is no valid one.
func lastApplied(stored *appsv1.DaemonSet) (*appsv1.DaemonSet, bool) {
	last, err := decode([]byte(stored.Annotations[corev1.LastAppliedConfigAnnotation]))
	if err != nil {
		return &appsv1.DaemonSet{}, false
	}
	return last, true
}

// notIn returns a function that reports whether a key is not in m.
func notIn(m map[string]string) func(key string) bool {
	return func(key string) bool {
		_, in := m[key]
		return !in
	}
}

// merge returns the manifest's labels or annotations and the stored ones that stay.
func merge(stored, manifest map[string]string, stays func(key string) bool) map[string]string {
	result := maps.Clone(stored)
	maps.DeleteFunc(result, func(key, _ string) bool { return !stays(key) })
	if len(result) == 0 {
		return maps.Clone(manifest)
	}
	maps.Copy(result, manifest)
	return result
}

// raiseTemplateGeneration increments the template generation if the DaemonSet has this annotation, as the server does.
func raiseTemplateGeneration(applied, stored *appsv1.DaemonSet) {
	generation, err := strconv.ParseInt(stored.Annotations[appsv1.DeprecatedTemplateGeneration], 10, 64)
	if err != nil {
		return
	}
	applied.Annotations[appsv1.DeprecatedTemplateGeneration] = strconv.FormatInt(generation+1, 10)
}
