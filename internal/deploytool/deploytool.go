// Package deploytool finds the program that deploys an object, and that can therefore reverse our changes to it.
package deploytool

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// FieldManager is the manager of the fields that users set with the plugin, or with a command that a message advises. Flux removes
// the fields of each manager whose name starts with kubectl.
const FieldManager = "dsplan"

// Is reports whether the entry belongs to a deploy tool. Helm 3 and Argo CD use no server-side apply, so their names decide.
// Inside another program, Helm 3 has the name of that program, but it still writes the annotation of its release.
func Is(entry metav1.ManagedFieldsEntry) bool {
	// The name of Terraform's provider contains its version, so an earlier name can own the annotation.
	name := strings.TrimPrefix(entry.Manager, "terraform-provider-")
	named := strings.HasPrefix(name, "helm") || strings.HasPrefix(entry.Manager, "argocd")
	return entry.Subresource == "" &&
		(entry.Operation == metav1.ManagedFieldsOperationApply || named || manages(entry, "metadata", "annotations", "meta.helm.sh/release-name"))
}

func manages(entry metav1.ManagedFieldsEntry, path ...string) bool {
	fields, _ := json.Marshal(entry.FieldsV1) // after an error, it has no field
	return Has(fields, "f:", path)
}

// Of returns the names of the deploy tools that manage the field with this path, or else that of the controller of the object.
// It is empty if there is neither.
func Of(object *metav1.ObjectMeta, path ...string) string {
	var names []string
	for _, entry := range object.ManagedFields {
		if Is(entry) && manages(entry, path...) {
			names = append(names, fmt.Sprintf("%.128s", entry.Manager))
		}
	}
	if owner := metav1.GetControllerOfNoCopy(object); owner != nil && len(names) == 0 {
		return fmt.Sprintf("the controller of %.63s %.253s", owner.Kind, owner.Name)
	}
	slices.Sort(names)
	return strings.Join(slices.Compact(names), " and ")
}

// IsRecorded reports whether the object shows who has set its fields, by managed fields or by the last manifest of kubectl apply.
// The managers of the status do not show that.
func IsRecorded(object *metav1.ObjectMeta) bool {
	return object.Annotations[corev1.LastAppliedConfigAnnotation] != "" ||
		slices.ContainsFunc(object.ManagedFields, func(e metav1.ManagedFieldsEntry) bool { return e.Subresource == "" })
}

// Removes reports whether the deploy tool removes an annotation if its next manifest lacks it. Server-side apply leaves one that
// another manager shares. A manager without the selector applies only single fields, and so is not the tool with the manifest.
func Removes(object *metav1.ObjectMeta, key string) bool {
	owners := slices.DeleteFunc(slices.Clone(object.ManagedFields), func(e metav1.ManagedFieldsEntry) bool { return !manages(e, "metadata", "annotations", key) })
	addedByTool := strings.HasPrefix(key, "meta.helm.sh/") || strings.HasPrefix(key, "kubectl.kubernetes.io/")
	return !addedByTool && slices.ContainsFunc(owners, func(e metav1.ManagedFieldsEntry) bool {
		return Is(e) && (e.Operation != metav1.ManagedFieldsOperationApply || len(owners) == 1 && manages(e, "spec", "selector"))
	})
}

// Has reports whether a JSON object has the field with this path. Each key begins with the prefix.
func Has(object json.RawMessage, prefix string, path []string) bool {
	for _, key := range path {
		var fields map[string]json.RawMessage
		if json.Unmarshal(object, &fields) != nil {
			return false
		}
		object = fields[prefix+key]
	}
	return object != nil
}

// SyncOptions is the annotation that tells Argo CD how to write an object. An Application can set some of these options for all its objects.
const SyncOptions = "argocd.argoproj.io/sync-options"

// HasSyncOption reports whether [SyncOptions] lists an option, such as "Replace=true". Like Argo CD, it ignores spaces around the commas.
func HasSyncOption(object *metav1.ObjectMeta, option string) bool {
	return slices.ContainsFunc(strings.Split(object.Annotations[SyncOptions], ","), func(item string) bool { return strings.TrimSpace(item) == option })
}
