package controllerruntime

import (
	"context"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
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

	// DaemonSet converts the resource. The DaemonSet has the ObjectMeta of the resource, and the last status that
	// SetDaemonSetStatus received. It can share memory with the resource. The selector must never change, or the old
	// pods lose their owner and keep running.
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

// get reads a DaemonSet or custom resource.
func (a *API) get(ctx context.Context, from client.Reader, key types.NamespacedName, options ...client.GetOption) (client.Object, error) {
	object := a.newObject()
	if err := from.Get(ctx, key, object, options...); err != nil {
		return nil, err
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
	if ds := owner.DaemonSet(); ds != nil {
		return ds
	}
	return &appsv1.DaemonSet{ObjectMeta: meta.AsPartialObjectMetadata(owner).ObjectMeta}
}
