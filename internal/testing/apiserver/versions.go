package apiserver

import (
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
)

// unknownField is a field of the pod spec that k8s.io/api lacks, and the annotation that makes the server return it.
const unknownField = "fieldOfTheFuture"

// asOtherVersion returns a DaemonSet as other versions of Kubernetes do. The template has the null of v1.33, and on request
// an unknown field. Lists and watches need neither, because informers would drop them.
func asOtherVersion(object runtime.Object) (runtime.Object, error) {
	ds, ok := object.(*appsv1.DaemonSet)
	if !ok {
		return object, nil
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(ds)
	if err == nil {
		err = unstructured.SetNestedField(fields, nil, "spec", "template", "metadata", "creationTimestamp")
	}
	if value := ds.Annotations[unknownField]; err == nil && value != "" {
		err = unstructured.SetNestedField(fields, value, "spec", "template", "spec", unknownField)
	}
	return &unstructured.Unstructured{Object: fields}, err
}
