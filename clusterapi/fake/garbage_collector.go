package fake

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

func (c *Cluster) scheduleGarbageCollector() {
	garbage := task{kind: garbageTask}
	if _, ok := c.tasks[garbage]; !ok {
		c.tasks[garbage] = c.now.Add(garbageTime)
	}
}

// collectGarbage deletes objects without an existing owner, and the objects of terminating namespaces. It
// releases the dependents of DaemonSets that were deleted with the propagation Orphan.
func (c *Cluster) collectGarbage() {
	for _, ds := range c.daemonSets.objects.in("") {
		if ds.DeletionTimestamp == nil || !slices.Contains(ds.Finalizers, metav1.FinalizerOrphanDependents) {
			continue
		}
		removeOwner(c.pods, ds.UID)
		removeOwner(c.revisions, ds.UID)
		finalizers := slices.DeleteFunc(slices.Clone(ds.Finalizers), func(finalizer string) bool {
			return finalizer == metav1.FinalizerOrphanDependents
		})
		c.daemonSets.edit(ds, func(obj *appsv1.DaemonSet) { obj.Finalizers = finalizers })
	}
	collect(c.daemonSets)
	collect(c.revisions)
	collect(c.pods)
}

func removeOwner[T Object](s *store[T], uid types.UID) {
	for _, stored := range s.objects.in("") {
		s.edit(stored, func(obj T) {
			obj.SetOwnerReferences(slices.DeleteFunc(obj.GetOwnerReferences(), func(owner metav1.OwnerReference) bool {
				return owner.UID == uid
			}))
		})
	}
}

func collect[T Object](s *store[T]) {
	for _, stored := range s.objects.in("") {
		owners := s.cluster.existingOwners(stored)
		all := len(stored.GetOwnerReferences())
		switch {
		case all > 0 && len(owners) == 0, s.cluster.terminating[stored.GetNamespace()]:
			s.end(stored, metav1.DeleteOptions{})
		case len(owners) < all:
			s.edit(stored, func(obj T) { obj.SetOwnerReferences(owners) })
		}
	}
}

// existingOwners returns the owner references without those to missing pods, DaemonSets and custom resources.
func (c *Cluster) existingOwners(obj metav1.Object) []metav1.OwnerReference {
	return slices.DeleteFunc(slices.Clone(obj.GetOwnerReferences()), func(owner metav1.OwnerReference) bool {
		key := types.NamespacedName{Namespace: obj.GetNamespace(), Name: owner.Name}
		if owner.Kind == string(PodKind) {
			pod := c.pods.objects.get(key)
			return pod == nil || pod.UID != owner.UID
		}
		ds := c.daemonSets.objects.get(key)
		if schema.FromAPIVersionAndKind(owner.APIVersion, owner.Kind) == c.owner {
			return ds == nil || ds.UID != owner.UID
		}
		return owner.Kind == string(DaemonSetKind)
	})
}
