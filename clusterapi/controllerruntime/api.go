package controllerruntime

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/fakeclient"
	"github.com/daemonplan/daemonplan/internal/kube"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// API implements clusterapi.ClusterAPI on a client.Client.
type API struct {
	Client client.Client // can read from a cache
	Live   client.Reader // must not read from a cache; Manager.GetAPIReader returns one
	Owner  Owner         // an empty custom resource of the kind daemonset.Options.Owner; nil means DaemonSets

	// AllPods makes Observe return the pods of all namespaces. Options.Scheduling and Options.Surge need them.
	AllPods  bool
	Recorder events.EventRecorder // nil drops all events

	templates clusterapi.TemplateCache
}

var (
	_ clusterapi.ClusterAPI = (*API)(nil)
	_ clusterapi.PodUpdater = (*API)(nil)
)

// Observe implements clusterapi.Reader. For Objects.StoredTemplate, it reads each generation of a DaemonSet once from Live,
// as an unstructured object.
func (a *API) Observe(ctx context.Context, key types.NamespacedName) (daemonset.Objects, error) {
	if err := ctx.Err(); err != nil { // a cache does not check it
		return daemonset.Objects{}, err
	}
	var (
		nodes     corev1.NodeList
		pods, all corev1.PodList
		revisions appsv1.ControllerRevisionList
	)
	const shared = client.UnsafeDisableDeepCopy // the Driver does not modify the objects
	object, err := a.get(ctx, a.Client, key, shared)
	if apierrors.IsNotFound(err) {
		a.templates.Forget(key)
	}
	if err != nil {
		return daemonset.Objects{}, err
	}
	ds := as[appsv1.DaemonSet](object)
	if a.Owner != nil {
		if err := a.identify(ds, key); err != nil {
			return daemonset.Objects{}, err
		}
	}
	template, err := a.storedTemplate(ctx, ds)
	if err != nil {
		return daemonset.Objects{}, err
	}
	err = errors.Join(
		a.Client.List(ctx, &nodes, shared),
		a.Client.List(ctx, &pods, shared, client.InNamespace(key.Namespace)),
		a.Client.List(ctx, &revisions, shared, client.InNamespace(key.Namespace)),
	)
	if a.AllPods {
		err = errors.Join(err, a.Client.List(ctx, &all, shared))
	}
	return daemonset.Objects{
		DaemonSet: ds, StoredTemplate: template, Nodes: pointers(nodes.Items), Pods: pointers(pods.Items),
		Revisions: pointers(revisions.Items), OtherPods: pointers(all.Items),
	}, kube.NeverNotFound(err)
}

// pointers copies each item, because a pointer into the list would keep all items in memory.
func pointers[T any](items []T) []*T {
	list := make([]*T, len(items))
	for i := range items {
		item := items[i]
		list[i] = &item
	}
	return list
}

// GetDaemonSet implements clusterapi.Reader.
func (a *API) GetDaemonSet(ctx context.Context, key types.NamespacedName) (*appsv1.DaemonSet, error) {
	ds, err := a.get(ctx, a.Live, key)
	return as[appsv1.DaemonSet](ds), err
}

// GetRevision implements clusterapi.Reader.
func (a *API) GetRevision(ctx context.Context, key types.NamespacedName) (*appsv1.ControllerRevision, error) {
	if a.Live == nil {
		return nil, errNoClient
	}
	return result(&appsv1.ControllerRevision{}, func(r *appsv1.ControllerRevision) error { return a.Live.Get(ctx, key, r) })
}

// CreatePod implements clusterapi.Writer.
func (a *API) CreatePod(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	pod = pod.DeepCopy()
	if err := a.Client.Create(ctx, pod); err != nil {
		return nil, err
	}
	return fakeclient.Complete(ctx, pod, a.PatchPod), nil
}

// PatchPod implements clusterapi.Writer.
func (a *API) PatchPod(ctx context.Context, ref daemonset.Ref, mergePatch []byte) (*corev1.Pod, error) {
	return result(&corev1.Pod{ObjectMeta: named(ref)}, func(p *corev1.Pod) error {
		err := a.Client.Patch(ctx, p, client.RawPatch(types.MergePatchType, mergePatch))
		return clusterapi.PatchError(err, corev1.Resource("pods"), ref)
	})
}

// ListsPullPods implements clusterapi.PullPodLister.
func (*API) ListsPullPods() bool { return true }

// UpdatePod implements clusterapi.PodUpdater.
func (a *API) UpdatePod(ctx context.Context, ref daemonset.Ref, strategicPatch []byte) (*corev1.Pod, error) {
	return result(&corev1.Pod{ObjectMeta: named(ref)}, func(p *corev1.Pod) error {
		err := a.Client.Patch(ctx, p, client.RawPatch(types.StrategicMergePatchType, strategicPatch))
		return clusterapi.PatchError(err, corev1.Resource("pods"), ref)
	})
}

// DeletePod implements clusterapi.Writer.
func (a *API) DeletePod(ctx context.Context, ref daemonset.Ref) error {
	return kube.OnlyObjectNotFound(a.Client.Delete(ctx, &corev1.Pod{ObjectMeta: named(ref)}, client.Preconditions{UID: &ref.UID}))
}

// CreateRevision implements clusterapi.Writer.
func (a *API) CreateRevision(ctx context.Context, revision *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
	revision = revision.DeepCopy()
	if err := a.Client.Create(ctx, revision); err != nil {
		return nil, err
	}
	return fakeclient.Complete(ctx, revision, a.PatchRevision), nil
}

// UpdateRevision implements clusterapi.Writer.
func (a *API) UpdateRevision(ctx context.Context, revision *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
	return result(revision.DeepCopy(), func(r *appsv1.ControllerRevision) error { return a.Client.Update(ctx, r) })
}

// PatchRevision implements clusterapi.Writer.
func (a *API) PatchRevision(ctx context.Context, ref daemonset.Ref, mergePatch []byte) (*appsv1.ControllerRevision, error) {
	return result(&appsv1.ControllerRevision{ObjectMeta: named(ref)}, func(r *appsv1.ControllerRevision) error {
		err := a.Client.Patch(ctx, r, client.RawPatch(types.MergePatchType, mergePatch))
		return clusterapi.PatchError(err, appsv1.Resource("controllerrevisions"), ref)
	})
}

// DeleteRevision implements clusterapi.Writer.
func (a *API) DeleteRevision(ctx context.Context, ref daemonset.Ref) error {
	return kube.OnlyObjectNotFound(a.Client.Delete(ctx, &appsv1.ControllerRevision{ObjectMeta: named(ref)}, client.Preconditions{UID: &ref.UID}))
}

// PatchDaemonSet implements clusterapi.Writer.
func (a *API) PatchDaemonSet(ctx context.Context, ref daemonset.Ref, strategicMergePatch []byte) (*appsv1.DaemonSet, error) {
	return result(&appsv1.DaemonSet{ObjectMeta: named(ref)}, func(ds *appsv1.DaemonSet) error {
		err := a.Client.Patch(ctx, ds, client.RawPatch(types.StrategicMergePatchType, strategicMergePatch))
		return clusterapi.PatchError(err, appsv1.Resource("daemonsets"), ref)
	})
}

// UpdateStatus implements clusterapi.Writer.
func (a *API) UpdateStatus(ctx context.Context, ds *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
	if a.Owner == nil {
		return result(ds.DeepCopy(), func(ds *appsv1.DaemonSet) error { return a.Client.Status().Update(ctx, ds) })
	}
	// The status of the custom resource can have more fields than that of the DaemonSet.
	current, err := a.get(ctx, a.Live, client.ObjectKeyFromObject(ds))
	if err != nil {
		return nil, err
	}
	owner := current.(Owner)
	owner.SetDaemonSetStatus(ds.Status)
	owner.SetUID(ds.UID)
	owner.SetResourceVersion(ds.ResourceVersion)
	if err := a.Client.Status().Update(ctx, owner); err != nil {
		return nil, a.statusError(ctx, owner, err)
	}
	return convert(owner), nil
}

// RecordEvent implements clusterapi.Writer.
func (a *API) RecordEvent(_ context.Context, about daemonset.Ref, event daemonset.Event) {
	if a.Recorder == nil {
		return
	}
	object := a.newObject()
	object.SetNamespace(about.Namespace)
	object.SetName(about.Name)
	object.SetUID(about.UID)
	// The recorder counts events that differ only in their notes as repetitions of the first one. It does compare related objects.
	sum := sha256.Sum256([]byte(event.Note))
	related := &corev1.ObjectReference{Kind: "Note", Name: hex.EncodeToString(sum[:8])}
	a.Recorder.Eventf(object, related, event.Type, event.Reason, "Reconcile", "%s", event.Note)
}

// result returns the object after the call, or nil if the call failed.
func result[T any](object *T, call func(*T) error) (*T, error) {
	if err := call(object); err != nil {
		return nil, kube.OnlyObjectNotFound(err)
	}
	return object, nil
}

func named(ref daemonset.Ref) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: ref.Namespace, Name: ref.Name}
}
