package contract_test

import (
	"context"
	"encoding/json"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
)

type (
	observeFunc        = func(ctx context.Context, key types.NamespacedName) (daemonset.Objects, error)
	getDaemonSetFunc   = func(ctx context.Context, key types.NamespacedName) (*appsv1.DaemonSet, error)
	getRevisionFunc    = func(ctx context.Context, key types.NamespacedName) (*appsv1.ControllerRevision, error)
	createPodFunc      = func(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error)
	patchPodFunc       = func(ctx context.Context, pod daemonset.Ref, patch []byte) (*corev1.Pod, error)
	deleteFunc         = func(ctx context.Context, ref daemonset.Ref) error
	writeRevisionFunc  = func(ctx context.Context, revision *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error)
	patchRevisionFunc  = func(ctx context.Context, revision daemonset.Ref, patch []byte) (*appsv1.ControllerRevision, error)
	writeDaemonSetFunc = func(ctx context.Context, ds *appsv1.DaemonSet) (*appsv1.DaemonSet, error)
	patchDaemonSetFunc = func(ctx context.Context, ds daemonset.Ref, patch []byte) (*appsv1.DaemonSet, error)
	recordEventFunc    = func(ctx context.Context, about daemonset.Ref, event daemonset.Event)
)

// adapter is an implementation whose methods can be replaced.
type adapter struct {
	cluster *fake.Cluster

	observe        observeFunc
	getDaemonSet   getDaemonSetFunc
	getRevision    getRevisionFunc
	createPod      createPodFunc
	patchPod       patchPodFunc
	deletePod      deleteFunc
	createRevision writeRevisionFunc
	updateRevision writeRevisionFunc
	patchRevision  patchRevisionFunc
	deleteRevision deleteFunc
	patchDaemonSet patchDaemonSetFunc
	updateStatus   writeDaemonSetFunc
	recordEvent    recordEventFunc
	updatePod      patchPodFunc
}

func newAdapter(cluster *fake.Cluster, client *fake.Client) *adapter {
	return &adapter{
		cluster, client.Observe, client.GetDaemonSet, client.GetRevision,
		client.CreatePod, client.PatchPod, client.DeletePod,
		client.CreateRevision, client.UpdateRevision, client.PatchRevision, client.DeleteRevision,
		client.PatchDaemonSet, client.UpdateStatus, client.RecordEvent, client.UpdatePod,
	}
}

func (a *adapter) Observe(ctx context.Context, key types.NamespacedName) (daemonset.Objects, error) {
	return a.observe(ctx, key)
}

func (a *adapter) GetDaemonSet(ctx context.Context, key types.NamespacedName) (*appsv1.DaemonSet, error) {
	return a.getDaemonSet(ctx, key)
}

func (a *adapter) GetRevision(ctx context.Context, key types.NamespacedName) (*appsv1.ControllerRevision, error) {
	return a.getRevision(ctx, key)
}

func (a *adapter) CreatePod(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	return a.createPod(ctx, pod)
}

func (a *adapter) PatchPod(ctx context.Context, pod daemonset.Ref, patch []byte) (*corev1.Pod, error) {
	return a.patchPod(ctx, pod, patch)
}

func (a *adapter) DeletePod(ctx context.Context, pod daemonset.Ref) error {
	return a.deletePod(ctx, pod)
}

func (a *adapter) CreateRevision(ctx context.Context, r *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
	return a.createRevision(ctx, r)
}

func (a *adapter) UpdateRevision(ctx context.Context, r *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
	return a.updateRevision(ctx, r)
}

func (a *adapter) PatchRevision(ctx context.Context, r daemonset.Ref, patch []byte) (*appsv1.ControllerRevision, error) {
	return a.patchRevision(ctx, r, patch)
}

func (a *adapter) DeleteRevision(ctx context.Context, r daemonset.Ref) error {
	return a.deleteRevision(ctx, r)
}

func (a *adapter) PatchDaemonSet(ctx context.Context, ds daemonset.Ref, patch []byte) (*appsv1.DaemonSet, error) {
	return a.patchDaemonSet(ctx, ds, patch)
}

func (a *adapter) UpdateStatus(ctx context.Context, ds *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
	return a.updateStatus(ctx, ds)
}

func (a *adapter) RecordEvent(ctx context.Context, about daemonset.Ref, event daemonset.Event) {
	a.recordEvent(ctx, about, event)
}

// changeObjects changes the result of Observe.
func changeObjects(change func(objects *daemonset.Objects)) func(a *adapter) {
	return func(a *adapter) {
		observe := a.observe
		a.observe = func(ctx context.Context, key types.NamespacedName) (daemonset.Objects, error) {
			objects, err := observe(ctx, key)
			if err == nil {
				change(&objects)
			}
			return objects, err
		}
	}
}

// changePods changes copies of the observed pods.
func changePods(change func(pod *corev1.Pod)) func(a *adapter) {
	return changeObjects(func(o *daemonset.Objects) { o.Pods = changed(o.Pods, change) })
}

func hidePods(hidden func(pod *corev1.Pod) bool) func(a *adapter) {
	return changeObjects(func(o *daemonset.Objects) { o.Pods = slices.DeleteFunc(o.Pods, hidden) })
}

func changeNodes(change func(node *corev1.Node)) func(a *adapter) {
	return changeObjects(func(o *daemonset.Objects) { o.Nodes = changed(o.Nodes, change) })
}

func changeRevisions(change func(revision *appsv1.ControllerRevision)) func(a *adapter) {
	return changeObjects(func(o *daemonset.Objects) { o.Revisions = changed(o.Revisions, change) })
}

func changed[T fake.Object](objects []T, change func(obj T)) []T {
	for i, obj := range objects {
		objects[i], _ = obj.DeepCopyObject().(T)
		change(objects[i])
	}
	return objects
}

// before changes a copy of the argument of a write.
func before[T fake.Object](write func(ctx context.Context, obj T) (T, error), change func(obj T)) func(ctx context.Context, obj T) (T, error) {
	return func(ctx context.Context, obj T) (T, error) { return write(ctx, changed([]T{obj}, change)[0]) }
}

// reorderData changes the order of the JSON keys in the data of a revision.
func reorderData(revision *appsv1.ControllerRevision) {
	revision.Data.Raw = []byte(`{"spec":{"template":{"number":9007199254740993,"null":null,"$patch":"replace"}}}`)
}

// withoutField removes a field of the metadata from a patch.
func withoutField(patch []byte, name string) []byte {
	var document map[string]map[string]any
	if err := json.Unmarshal(patch, &document); err != nil {
		return patch
	}
	delete(document["metadata"], name)
	shorter, err := json.Marshal(document)
	if err != nil {
		return patch
	}
	return shorter
}

func keyOfRef(ref daemonset.Ref) types.NamespacedName {
	return types.NamespacedName{Namespace: ref.Namespace, Name: ref.Name}
}
