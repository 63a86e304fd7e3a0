package fake

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
)

// Object is a type that a cluster stores.
type Object interface {
	*corev1.Node | *corev1.Pod | *appsv1.DaemonSet | *appsv1.ControllerRevision
	metav1.Object
	metav1.ObjectMetaAccessor
	runtime.Object
}

// Kind is the kind of an [Object].
type Kind string

// Kinds of objects.
const (
	NodeKind      Kind = "Node"
	PodKind       Kind = "Pod"
	DaemonSetKind Kind = "DaemonSet"
	RevisionKind  Kind = "ControllerRevision"
)

// Create creates an object as a user does, and returns it as stored. The server sets the UID, the
// resource version, the creation time and defaults. It clears the status, except that of nodes. A node
// without a Ready condition becomes ready.
func Create[T Object](c *Cluster, obj T) (T, error) {
	return write(c, obj, (*store[T]).create)
}

// Update replaces an object except for its status, and returns it as stored. If the UID or the resource
// version differs from the stored one, it returns a Conflict error. An empty value is not compared. An
// update without changes writes nothing.
func Update[T Object](c *Cluster, obj T) (T, error) {
	return write(c, obj, (*store[T]).update)
}

// UpdateStatus replaces only the status of a node, pod or DaemonSet, and returns the object as stored. It
// compares the UID and the resource version as [Update] does.
func UpdateStatus[T Object](c *Cluster, obj T) (T, error) {
	return write(c, obj, (*store[T]).updateStatus)
}

// write calls the function with a copy of obj, and returns a copy of the stored object.
func write[T Object](c *Cluster, obj T, function func(s *store[T], obj T) (T, error)) (T, error) {
	if obj == nil {
		return nil, apierrors.NewBadRequest("the object is nil")
	}
	obj = copyOf(obj)
	c.mu.Lock()
	defer c.mu.Unlock()
	return copied(function(storeOf[T](c), obj))
}

// Edit gets an object, calls change with a copy, and updates the object as [Update] does.
func Edit[T Object](c *Cluster, key types.NamespacedName, change func(obj T)) (T, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	s := storeOf[T](c)
	obj, err := copied(s.find(key, "", ""))
	if err != nil {
		return nil, err
	}
	change(obj)
	return copied(s.update(obj))
}

// Delete deletes an object as a user does. A bound pod terminates until its kubelet has stopped it. An
// object with finalizers terminates until they are removed. Other objects are deleted immediately.
// Delete uses only the grace period, the UID and the propagation policy Orphan of the options.
func Delete[T Object](c *Cluster, key types.NamespacedName, options metav1.DeleteOptions) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	return storeOf[T](c).remove(key, options)
}

// Get returns a copy of an object.
func Get[T Object](c *Cluster, key types.NamespacedName) (T, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	return copied(storeOf[T](c).find(key, "", ""))
}

// List returns copies of all objects in a namespace, sorted by namespace and name. An empty namespace
// means all namespaces.
func List[T Object](c *Cluster, namespaceName string) []T {
	c.mu.Lock()
	defer c.mu.Unlock()
	objects := storeOf[T](c).objects.in(namespaceName)
	for i, obj := range objects {
		objects[i] = copyOf(obj)
	}
	return objects
}

func storeOf[T Object](c *Cluster) *store[T] {
	for _, candidate := range []any{c.nodes, c.pods, c.daemonSets, c.revisions} {
		if s, ok := candidate.(*store[T]); ok {
			return s
		}
	}
	panic(fmt.Sprintf("fake: no store for %T", *new(T))) // impossible, because Object lists all types
}

// copyOf returns a copy without TypeMeta, as a typed client does.
func copyOf[T Object](obj T) T {
	c, _ := obj.DeepCopyObject().(T)
	c.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{})
	return c
}

func copied[T Object](obj T, err error) (T, error) {
	if err != nil {
		return nil, err
	}
	return copyOf(obj), nil
}
