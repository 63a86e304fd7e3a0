package diff

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// stillNeeded returns the value of Report.StillNeeded. During an update, the stable revision can need other objects than the present template.
func (c *comparison) stillNeeded(revisions []*appsv1.ControllerRevision) []corev1.ObjectReference {
	if !c.report.Template.Changed || !c.after.hasPolicy() {
		return nil
	}
	r, needed := cmp.Or(c.before.plan.Rollout, &daemonset.Rollout{}), references{}
	for _, revision := range revisions {
		if revision != nil && metav1.IsControlledBy(revision, c.before.ds) && revision.Labels[appsv1.ControllerRevisionHashLabelKey] == r.Stable {
			needed = referencesOf(revision.Data)
		}
	}
	// No rollback returns to a template that is rejected or being undone.
	if undoes := c.report.Template.Rollback && c.after.plan.Revision.Hash == r.Stable; !undoes && !r.IsRejected() {
		maps.Copy(needed, referencesOf(c.before.ds.Spec.Template))
	}
	used := referencesOf(c.after.ds.Spec.Template)
	maps.DeleteFunc(needed, func(ref corev1.ObjectReference, _ bool) bool { return used[ref] })
	return slices.SortedFunc(maps.Keys(needed), func(a, b corev1.ObjectReference) int {
		return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Name, b.Name))
	})
}

func (s *side) hasPolicy() bool {
	return s.plan.Rollout != nil || metav1.HasAnnotation(s.ds.ObjectMeta, policy.Annotation)
}

// references is a set of ConfigMaps and Secrets.
type references map[corev1.ObjectReference]bool

// referencesOf returns the objects that a template or the data of a revision names. Unreadable data names none.
func referencesOf(template any) references {
	var fields any
	text, _ := json.Marshal(template)
	_ = json.Unmarshal(text, &fields)
	found := references{}
	found.collect("", "", fields)
	return found
}

// collect adds the references in a JSON value, which is the field key of the field parent.
func (r references) collect(parent, key string, value any) {
	switch v := value.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(v)) {
			r.collect(key, name, v[name])
		}
	case []any:
		for _, item := range v {
			r.collect(parent, key, item)
		}
	case string:
		if kind := kindNamedBy(parent + "." + key); kind != "" && v != "" {
			r[corev1.ObjectReference{Kind: kind, Name: v}] = true
		}
	}
}

// kindNamedBy returns the kind of the object whose name is in a field of a pod. It is empty for all other fields.
func kindNamedBy(field string) string {
	switch field {
	case "configMap.name", "configMapRef.name", "configMapKeyRef.name":
		return "ConfigMap"
	case "secret.name", "secretRef.name", "secretKeyRef.name",
		"secret.secretName", "azureFile.secretName", "nodePublishSecretRef.name", "imagePullSecrets.name":
		return "Secret"
	}
	return ""
}
