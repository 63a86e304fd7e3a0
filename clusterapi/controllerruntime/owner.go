package controllerruntime

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/daemonplan/daemonplan/internal/kube"
	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// Owner is a custom resource that runs a pod on every eligible node. The controller reconciles it like a DaemonSet. Its
// status must be a subresource. It needs no finalizer, because its pods and revisions have an owner reference.
//
// The schema of the CRD must refuse values that the Go type cannot decode, because the controller never receives such an object.
//
// The controller creates no pods from a template with fields that are newer than its k8s.io/api. It looks for them in every field
// under spec whose Go type is PodTemplateSpec or PodSpec. It does not look into lists and maps, or at smaller parts such as a Container.
type Owner interface {
	client.Object

	// DaemonSet converts the resource. The result can share memory with the resource, and should have the last status that
	// SetDaemonSetStatus received. The selector must never change, or the old pods lose their owner and keep running.
	//
	// The name, namespace and UID always come from the resource. For a cluster-scoped resource, set the namespace of the pods, and
	// never change it. If the result has a copy of the ObjectMeta, its labels and annotations stay as they are. A pause,
	// approval, abort or retry then has no effect if the method drops its annotation. With other metadata, the labels and annotations
	// are added to those of the resource. A copy has the name, namespace, UID, resource version and generation of the resource.
	//
	// Nil means that the resource cannot be converted. Such a resource, or one with an invalid DaemonSet, keeps its pods
	// and gets a Warning event with the reason InvalidSpec, at most every 30 minutes for each generation.
	DaemonSet() *appsv1.DaemonSet

	// SetDaemonSetStatus changes the status of the resource. The controller then writes the status to the API server.
	SetDaemonSetStatus(status appsv1.DaemonSetStatus)
}

// newObject returns an empty DaemonSet or custom resource.
func (a *API) newObject() client.Object {
	if a.Owner == nil {
		return &appsv1.DaemonSet{}
	}
	return a.Owner.DeepCopyObject().(client.Object)
}

var errNoClient = errors.New("controllerruntime: API needs both Client and Live; in a test, they can be the same client")

// get reads a DaemonSet or custom resource.
func (a *API) get(ctx context.Context, from client.Reader, key types.NamespacedName, options ...client.GetOption) (client.Object, error) {
	if from == nil {
		return nil, errNoClient
	}
	object := a.newObject()
	if err := from.Get(ctx, a.storedKey(key), object, options...); err != nil {
		return nil, kube.OnlyObjectNotFound(err)
	}
	return object, nil
}

// as returns an object as a *T. It converts custom resources to DaemonSets. If the object is nil, it returns nil.
func as[T any](object client.Object) *T {
	if owner, ok := object.(Owner); ok {
		object = convert(owner)
	}
	typed, _ := any(object).(*T)
	return typed
}

// convert never returns nil, because the Driver needs the metadata to publish an event.
func convert(owner Owner) *appsv1.DaemonSet {
	resource := meta.AsPartialObjectMetadata(owner).ObjectMeta
	built := owner.DaemonSet()
	if built == nil {
		return &appsv1.DaemonSet{ObjectMeta: resource}
	}
	ds := *built // can be the object in the cache

	resource.Namespace = cmp.Or(resource.Namespace, built.Namespace)
	if !sameVersion(&built.ObjectMeta, &resource) {
		ds.ObjectMeta = resource
		ds.Labels, ds.Annotations = labels.Merge(resource.Labels, built.Labels), labels.Merge(resource.Annotations, built.Annotations)
	}
	return &ds
}

// sameVersion reports whether both describe the same version of one object. The name and UID are not enough to tell a copy:
// a method that sets only these relies on the annotations of the resource, and would lose its policy.
func sameVersion(a, b *metav1.ObjectMeta) bool {
	return a.Namespace == b.Namespace && a.Name == b.Name && a.UID == b.UID && a.ResourceVersion == b.ResourceVersion && a.Generation == b.Generation
}

// clusterScoped is false if the scope is unknown, as in a fake client without a RESTMapper.
func (a *API) clusterScoped() bool {
	if a.Owner == nil || a.Client == nil {
		return false
	}
	namespaced, err := a.Client.IsObjectNamespaced(a.Owner)
	return err == nil && !namespaced
}

// storedKey returns the key of the object that a DaemonSet stands for.
func (a *API) storedKey(key types.NamespacedName) types.NamespacedName {
	if a.clusterScoped() {
		key.Namespace = ""
	}
	return key
}

// identify gives the DaemonSet of a custom resource its kind, which the Driver compares with Options.Owner. It returns an error if
// the resource is cluster-scoped, and its pods do not belong in the namespace of the key. Only a change of the resource can end that.
func (a *API) identify(ds *appsv1.DaemonSet, key types.NamespacedName) error {
	kind, err := a.Client.GroupVersionKindFor(a.Owner)
	ds.SetGroupVersionKind(kind)
	switch {
	case err != nil:
		return err
	case ds.Spec.Selector == nil: // the Driver reports a failed conversion
		ds.Namespace = key.Namespace
		return nil
	case ds.Namespace != key.Namespace:
		err = fmt.Errorf("its DaemonSet has the namespace %q, not %q; sync it with that namespace, and delete any pods that it has left in the other one",
			ds.Namespace, key.Namespace)
	case ds.Namespace == "" && a.clusterScoped():
		err = errors.New("its method DaemonSet must set the namespace of the pods")
	default:
		return nil
	}
	return reconcile.TerminalError(fmt.Errorf("controllerruntime: %s is cluster-scoped, and %w", kind.Kind, err))
}

// statusError explains a failed write of the status. Without a status subresource, the API server says that the resource is missing.
func (a *API) statusError(ctx context.Context, owner Owner, err error) error {
	if err = kube.OnlyObjectNotFound(err); !apierrors.IsNotFound(err) {
		return err
	}
	if _, err := a.get(ctx, a.Live, client.ObjectKeyFromObject(owner)); err != nil {
		return err
	}
	return fmt.Errorf("controllerruntime: %T has no status subresource; enable it in the CRD, or with WithStatusSubresource of a fake client", owner)
}
