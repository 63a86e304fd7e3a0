package daemonset

import (
	"reflect"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
)

// replaceRevision applies the change of a revision. Either version can be nil. The result is false if the cluster must be loaded again.
func (c *cluster) replaceRevision(old, obj *appsv1.ControllerRevision) bool {
	if !c.readsRevision(old) && !c.readsRevision(obj) {
		return true
	}
	owned := slices.Concat(c.history.old, c.history.withTemplate())
	i := slices.IndexFunc(owned, func(r *revision) bool { return r.obj == old })
	return i >= 0 && obj != nil && onlyAnnotationsDiffer(old, obj) && c.replaceAnnotations(owned[i], obj)
}

// readsRevision reports whether load depends on a revision. One of another owner matters only if it has the name of a new revision.
func (c *cluster) readsRevision(obj *appsv1.ControllerRevision) bool {
	if obj == nil {
		return false
	}
	owned, change := c.ds.claim(&obj.ObjectMeta)
	return owned || change != "" || obj.Name == c.history.newName || c.ds.ref.UID == "" // see checkUID
}

// onlyAnnotationsDiffer ignores the fields that the API server changes with each write. Plans only copy them.
func onlyAnnotationsDiffer(a, b *appsv1.ControllerRevision) bool {
	like := *a
	like.TypeMeta, like.Annotations = b.TypeMeta, b.Annotations
	like.ResourceVersion, like.Generation, like.ManagedFields = b.ResourceVersion, b.Generation, b.ManagedFields
	return reflect.DeepEqual(&like, b)
}
