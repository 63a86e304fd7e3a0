package fake

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// objectList contains objects sorted by namespace and name. Nothing modifies the objects.
type objectList[T Object] []T

func (l objectList[T]) search(key types.NamespacedName) (i int, found bool) {
	return slices.BinarySearchFunc(l, key, func(obj T, key types.NamespacedName) int {
		return cmp.Or(cmp.Compare(obj.GetNamespace(), key.Namespace), cmp.Compare(obj.GetName(), key.Name))
	})
}

// get returns nil if there is no such object.
func (l objectList[T]) get(key types.NamespacedName) T {
	if i, found := l.search(key); found {
		return l[i]
	}
	return nil
}

// update applies a change. The old object is nil for a create, and the new one for a delete.
func (l *objectList[T]) update(old, obj T) {
	switch i, found := l.search(kube.KeyOf(cmp.Or(obj, old))); {
	case found && obj == nil:
		*l = slices.Delete(*l, i, i+1)
	case found:
		(*l)[i] = obj
	case obj != nil:
		*l = slices.Insert(*l, i, obj)
	}
}

// in returns the objects of a namespace, or all objects if it is empty. The caller owns the slice.
func (l objectList[T]) in(namespaceName string) []T {
	objects := slices.Clone(l)
	if namespaceName == "" {
		return objects
	}
	return slices.DeleteFunc(objects, func(obj T) bool { return obj.GetNamespace() != namespaceName })
}

// store is the part of the API server for one kind.
type store[T Object] struct {
	rules[T]

	cluster *Cluster
	changed func(old, obj T) // schedules the simulated components
	objects objectList[T]
	created map[types.NamespacedName]int // number of objects that had this name
}

func newStore[T Object](c *Cluster, r rules[T], changed func(old, obj T)) *store[T] {
	return &store[T]{rules: r, cluster: c, changed: changed, created: map[types.NamespacedName]int{}}
}

// adds returns an add event for each object.
func (s *store[T]) adds() []Event {
	events := make([]Event, len(s.objects))
	for i, obj := range s.objects {
		events[i] = newEvent(s, nil, obj)
	}
	return events
}

// put stores an object with a new resource version. The store owns obj.
func (s *store[T]) put(obj T) T {
	s.setVersion(obj)
	s.apply(s.objects.get(kube.KeyOf(obj)), obj)
	return obj
}

func (s *store[T]) drop(stored T) {
	last := copyOf(stored)
	s.setVersion(last) // the event contains the version of the delete
	s.apply(last, nil)
}

func (s *store[T]) setVersion(obj T) {
	s.cluster.version++
	obj.SetResourceVersion(strconv.FormatUint(s.cluster.version, 10))
}

// apply stores a change, and passes it to the clients and the simulated components.
func (s *store[T]) apply(old, obj T) {
	s.objects.update(old, obj)
	for _, cl := range s.cluster.clients {
		cl.pending = append(cl.pending, newEvent(s, old, obj))
	}
	s.changed(old, obj)
}

// find returns the stored object. It returns a Conflict error if the UID or the version differs. Empty
// values are not compared.
func (s *store[T]) find(key types.NamespacedName, uid types.UID, version string) (T, error) {
	stored := s.objects.get(key)
	switch {
	case stored == nil:
		return nil, apierrors.NewNotFound(s.resource, key.Name)
	case uid != "" && uid != stored.GetUID():
		return nil, apierrors.NewConflict(s.resource, key.Name, fmt.Errorf("the stored UID is %s, not %s", stored.GetUID(), uid))
	case version != "" && version != stored.GetResourceVersion():
		return nil, apierrors.NewConflict(s.resource, key.Name, errors.New("the object has been modified; please apply your changes to the latest version and try again"))
	}
	return stored, nil
}

func (s *store[T]) create(obj T) (T, error) {
	if obj.GetResourceVersion() != "" {
		return nil, apierrors.NewInternalError(errors.New("resourceVersion should not be set on objects to be created"))
	}
	if err := s.cluster.checkNamespace(s.resource, obj); err != nil {
		return nil, err
	}
	if prefix := obj.GetGenerateName(); obj.GetName() == "" && prefix != "" {
		obj.SetName(prefix + strconv.FormatUint(s.cluster.version, 10)) // every create changes the version
	}
	obj.SetDeletionTimestamp(nil)
	obj.SetDeletionGracePeriodSeconds(nil)
	obj.SetGeneration(0)
	s.prepare(obj, nil)
	if err := s.check(obj, nil); err != nil {
		return nil, err
	}
	if err := s.cluster.checkQuota(obj); err != nil {
		return nil, err
	}
	if s.objects.get(kube.KeyOf(obj)) != nil {
		return nil, apierrors.NewAlreadyExists(s.resource, obj.GetName())
	}
	s.created[kube.KeyOf(obj)]++
	obj.SetUID(s.cluster.randomUID(s.kind, kube.KeyOf(obj), s.created[kube.KeyOf(obj)]))
	obj.SetCreationTimestamp(s.cluster.timestamp())
	return s.put(obj), nil
}

func (s *store[T]) check(obj, stored T) error {
	errs := validation.ValidateObjectMetaAccessor(obj, s.kind != NodeKind, validation.NameIsDNSSubdomain, field.NewPath("metadata"))
	if errs = append(errs, s.validate(obj, stored)...); len(errs) > 0 {
		return apierrors.NewInvalid(schema.GroupKind{Group: s.resource.Group, Kind: string(s.kind)}, obj.GetName(), errs)
	}
	return nil
}

func (s *store[T]) update(obj T) (T, error) {
	stored, err := s.find(kube.KeyOf(obj), obj.GetUID(), obj.GetResourceVersion())
	if err != nil {
		return nil, err
	}
	obj.SetUID(stored.GetUID())
	obj.SetResourceVersion(stored.GetResourceVersion())
	obj.SetGeneration(stored.GetGeneration())
	obj.SetCreationTimestamp(stored.GetCreationTimestamp())
	obj.SetDeletionTimestamp(stored.GetDeletionTimestamp())
	obj.SetDeletionGracePeriodSeconds(stored.GetDeletionGracePeriodSeconds())
	s.copyStatus(obj, stored)
	s.prepare(obj, stored)
	if err := s.check(obj, stored); err != nil {
		return nil, err
	}
	return s.save(obj, stored), nil
}

func (s *store[T]) updateStatus(obj T) (T, error) {
	stored, err := s.find(kube.KeyOf(obj), obj.GetUID(), obj.GetResourceVersion())
	if err != nil {
		return nil, err
	}
	return s.edit(stored, func(updated T) { s.copyStatus(updated, obj) }), nil
}

// edit saves a changed copy of a stored object.
func (s *store[T]) edit(stored T, change func(obj T)) T {
	obj := copyOf(stored)
	change(obj)
	return s.save(obj, stored)
}

// save replaces a stored object. If the object was deleted and nothing delays that any more, save removes
// it. If nothing changed, save writes nothing.
func (s *store[T]) save(obj, stored T) T {
	grace := obj.GetDeletionGracePeriodSeconds()
	switch {
	case s.equal(obj, stored):
		return stored
	case obj.GetDeletionTimestamp() != nil && len(obj.GetFinalizers()) == 0 && (grace == nil || *grace == 0):
		s.drop(stored)
		return obj
	}
	return s.put(obj)
}

// equal reports whether two objects mean the same. Most writes change the status, which a comparison of whole objects reaches last.
func (s *store[T]) equal(a, b T) bool {
	return equality.Semantic.DeepEqual(s.status(a), s.status(b)) && equality.Semantic.DeepEqual(a, b)
}

func (s *store[T]) remove(key types.NamespacedName, options metav1.DeleteOptions) error {
	uid := types.UID("")
	if options.Preconditions != nil && options.Preconditions.UID != nil {
		uid = *options.Preconditions.UID
	}
	stored, err := s.find(key, uid, "")
	if err == nil {
		s.end(stored, options)
	}
	return err
}

// end deletes a stored object. Another delete can only shorten the grace period.
func (s *store[T]) end(stored T, options metav1.DeleteOptions) {
	grace := gracePeriod(stored, options.GracePeriodSeconds)
	before := stored.GetDeletionGracePeriodSeconds()
	if stored.GetDeletionTimestamp() != nil && (before == nil || *before <= grace) {
		return
	}
	s.edit(stored, func(obj T) {
		if obj.GetDeletionTimestamp() == nil && obj.GetGeneration() > 0 {
			obj.SetGeneration(obj.GetGeneration() + 1)
		}
		if policy := options.PropagationPolicy; policy != nil && *policy == metav1.DeletePropagationOrphan {
			obj.SetFinalizers(append(obj.GetFinalizers(), metav1.FinalizerOrphanDependents))
		}
		at := metav1.NewTime(s.cluster.timestamp().Add(time.Duration(grace) * time.Second))
		obj.SetDeletionTimestamp(&at)
		obj.SetDeletionGracePeriodSeconds(&grace)
	})
}

// gracePeriod returns how many seconds an object terminates. Only bound pods have a grace period.
func gracePeriod(obj metav1.Object, requested *int64) int64 {
	pod, ok := obj.(*corev1.Pod)
	if !ok || pod.Spec.NodeName == "" || kube.Finished(pod) {
		return 0
	}
	return *cmp.Or(requested, pod.Spec.TerminationGracePeriodSeconds) // setPodDefaults gives every stored pod a value
}
