package fake

import (
	"bytes"
	"cmp"
	"encoding/json"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/kube"
)

// patch applies a JSON merge patch to the metadata of an object.
func (s *store[T]) patch(ref daemonset.Ref, mergePatch []byte) (T, error) {
	obj, err := s.patchedCopy(ref, mergePatch)
	if err != nil {
		return nil, err
	}
	return s.update(obj)
}

func (s *store[T]) patchedCopy(ref daemonset.Ref, mergePatch []byte) (T, error) {
	stored, err := s.find(keyOfRef(ref), ref.UID, "")
	if err != nil {
		return nil, err
	}
	obj := copyOf(stored)
	metadata, _ := obj.GetObjectMeta().(*metav1.ObjectMeta)
	if *metadata, err = patched(metadata, mergePatch); err != nil {
		return nil, apierrors.NewBadRequest("invalid patch: " + err.Error())
	}
	if kube.KeyOf(obj) != kube.KeyOf(stored) {
		return nil, apierrors.NewBadRequest("a patch cannot change the name of an object")
	}
	return obj, nil
}

func patched(metadata *metav1.ObjectMeta, mergePatch []byte) (result metav1.ObjectMeta, err error) {
	var patch struct {
		Metadata map[string]any `json:"metadata"`
	}
	decoder := json.NewDecoder(bytes.NewReader(mergePatch))
	decoder.DisallowUnknownFields() // because the Driver patches only metadata
	if err := decoder.Decode(&patch); err != nil {
		return result, err
	}
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(metadata)
	if err != nil {
		return result, err
	}
	err = runtime.DefaultUnstructuredConverter.FromUnstructured(merge(fields, patch.Metadata), &result)
	return result, err
}

// merge implements RFC 7396 for two objects.
func merge(target, patch map[string]any) map[string]any {
	if target == nil {
		target = map[string]any{}
	}
	for name, value := range patch {
		if value == nil {
			delete(target, name)
			continue
		}
		if object, ok := value.(map[string]any); ok {
			field, _ := target[name].(map[string]any)
			value = merge(field, object)
		}
		target[name] = value
	}
	return target
}

// replaceTemplate applies a strategic merge patch to a DaemonSet. It supports only patches that replace spec.template.
func (c *Cluster) replaceTemplate(ref daemonset.Ref, patch []byte) (*appsv1.DaemonSet, error) {
	var given appsv1.DaemonSet
	if err := json.Unmarshal(patch, &given); err != nil {
		return nil, apierrors.NewBadRequest("invalid patch: " + err.Error())
	}
	ds, err := copied(c.daemonSets.find(keyOfRef(ref), given.UID, ""))
	if err != nil {
		return nil, err
	}
	ds.Spec.Template = given.Spec.Template
	ds.ResourceVersion = cmp.Or(given.ResourceVersion, ds.ResourceVersion)
	return c.daemonSets.update(ds)
}
