package clientgo

import (
	"context"
	"encoding/json"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/fakeclient"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/precondition"
	appsv1 "k8s.io/api/apps/v1"
	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/record"
)

// API implements clusterapi.ClusterAPI. It observes the cluster through Caches, and sends everything else to the API
// server.
type API struct {
	*Caches

	Client   kubernetes.Interface
	Recorder record.EventRecorder // nil drops all events
}

var (
	_ clusterapi.ClusterAPI = (*API)(nil)
	_ clusterapi.PodUpdater = (*API)(nil)
)

// GetDaemonSet implements clusterapi.Reader.
func (a *API) GetDaemonSet(ctx context.Context, key types.NamespacedName) (*appsv1.DaemonSet, error) {
	ds, err := a.Client.AppsV1().DaemonSets(key.Namespace).Get(ctx, key.Name, metav1.GetOptions{})
	return ds, kube.OnlyObjectNotFound(err)
}

// GetRevision implements clusterapi.Reader.
func (a *API) GetRevision(ctx context.Context, key types.NamespacedName) (*appsv1.ControllerRevision, error) {
	revision, err := a.Client.AppsV1().ControllerRevisions(key.Namespace).Get(ctx, key.Name, metav1.GetOptions{})
	return revision, kube.OnlyObjectNotFound(err)
}

// CreatePod implements clusterapi.Writer.
func (a *API) CreatePod(ctx context.Context, pod *corev1.Pod) (*corev1.Pod, error) {
	sent := *pod // client-go sets the type while it encodes an object
	stored, err := a.Client.CoreV1().Pods(pod.Namespace).Create(ctx, &sent, metav1.CreateOptions{})
	if err != nil {
		return stored, err
	}
	return fakeclient.Complete(ctx, stored, a.PatchPod), nil
}

// PatchPod implements clusterapi.Writer.
func (a *API) PatchPod(ctx context.Context, pod daemonset.Ref, mergePatch []byte) (*corev1.Pod, error) {
	stored, err := a.Client.CoreV1().Pods(pod.Namespace).Patch(ctx, pod.Name, types.MergePatchType, mergePatch, metav1.PatchOptions{})
	return stored, patchError(err, corev1.Resource("pods"), pod)
}

// ListsPullPods implements clusterapi.PullPodLister.
func (*API) ListsPullPods() bool { return true }

// UpdatePod implements clusterapi.PodUpdater.
func (a *API) UpdatePod(ctx context.Context, pod daemonset.Ref, strategicPatch []byte) (*corev1.Pod, error) {
	stored, err := a.Client.CoreV1().Pods(pod.Namespace).Patch(ctx, pod.Name, types.StrategicMergePatchType, strategicPatch, metav1.PatchOptions{})
	return stored, patchError(err, corev1.Resource("pods"), pod)
}

// DeletePod implements clusterapi.Writer.
func (a *API) DeletePod(ctx context.Context, pod daemonset.Ref) error {
	options := *metav1.NewPreconditionDeleteOptions(string(pod.UID))
	return kube.OnlyObjectNotFound(a.Client.CoreV1().Pods(pod.Namespace).Delete(ctx, pod.Name, options))
}

// CreateRevision implements clusterapi.Writer.
func (a *API) CreateRevision(ctx context.Context, revision *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
	sent := *revision // as in CreatePod
	stored, err := a.Client.AppsV1().ControllerRevisions(revision.Namespace).Create(ctx, &sent, metav1.CreateOptions{})
	if err != nil {
		return stored, err
	}
	return fakeclient.Complete(ctx, stored, a.PatchRevision), nil
}

// UpdateRevision implements clusterapi.Writer.
func (a *API) UpdateRevision(ctx context.Context, revision *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
	sent := *revision // as in CreatePod
	stored, err := a.Client.AppsV1().ControllerRevisions(revision.Namespace).Update(ctx, &sent, metav1.UpdateOptions{})
	return stored, kube.OnlyObjectNotFound(err)
}

// PatchRevision implements clusterapi.Writer.
func (a *API) PatchRevision(ctx context.Context, revision daemonset.Ref, mergePatch []byte) (*appsv1.ControllerRevision, error) {
	stored, err := a.Client.AppsV1().ControllerRevisions(revision.Namespace).
		Patch(ctx, revision.Name, types.MergePatchType, mergePatch, metav1.PatchOptions{})
	return stored, patchError(err, appsv1.Resource("controllerrevisions"), revision)
}

// DeleteRevision implements clusterapi.Writer.
func (a *API) DeleteRevision(ctx context.Context, revision daemonset.Ref) error {
	options := *metav1.NewPreconditionDeleteOptions(string(revision.UID))
	return kube.OnlyObjectNotFound(a.Client.AppsV1().ControllerRevisions(revision.Namespace).Delete(ctx, revision.Name, options))
}

// PatchDaemonSet implements clusterapi.Writer.
func (a *API) PatchDaemonSet(ctx context.Context, ds daemonset.Ref, strategicMergePatch []byte) (*appsv1.DaemonSet, error) {
	stored, err := a.Client.AppsV1().DaemonSets(ds.Namespace).
		Patch(ctx, ds.Name, types.StrategicMergePatchType, strategicMergePatch, metav1.PatchOptions{})
	return stored, patchError(err, appsv1.Resource("daemonsets"), ds)
}

// UpdateStatus implements clusterapi.Writer. It sends a JSON patch, because an API server of Kubernetes v1.37.2 also
// replaces labels and annotations if the whole object is updated.
func (a *API) UpdateStatus(ctx context.Context, ds *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
	patch, err := json.Marshal([]map[string]any{
		{"op": "add", "path": "/metadata/uid", "value": ds.UID},
		{"op": "add", "path": "/metadata/resourceVersion", "value": ds.ResourceVersion},
		{"op": "add", "path": "/status", "value": ds.Status},
	})
	if err != nil {
		return nil, err
	}
	stored, err := a.Client.AppsV1().DaemonSets(ds.Namespace).Patch(ctx, ds.Name, types.JSONPatchType, patch, metav1.PatchOptions{}, "status")
	return stored, patchError(err, appsv1.Resource("daemonsets"), daemonset.Ref{Name: ds.Name, UID: ds.UID})
}

// PatchConditions merges conditions into the status of the DaemonSet, by their type. It changes no other field. Package
// steering makes it fail with a conflict if the DaemonSet has changed since the plan; other calls never conflict with a status write.
func (a *API) PatchConditions(ctx context.Context, ds daemonset.Ref, conditions []appsv1.DaemonSetCondition) (*appsv1.DaemonSet, error) {
	patch, err := json.Marshal(map[string]any{
		"metadata": precondition.Metadata(ctx, ds.UID),
		"status":   map[string]any{"conditions": conditions},
	})
	if err != nil {
		return nil, err
	}
	stored, err := a.Client.AppsV1().DaemonSets(ds.Namespace).
		Patch(ctx, ds.Name, types.StrategicMergePatchType, patch, metav1.PatchOptions{}, "status")
	return stored, patchError(err, appsv1.Resource("daemonsets"), ds)
}

// MayUpdateRevisions implements steering.Client. By default, every authenticated user may ask that.
func (a *API) MayUpdateRevisions(ctx context.Context, namespace string) (bool, error) {
	review, err := a.Client.AuthorizationV1().SelfSubjectAccessReviews().Create(ctx, &authorizationv1.SelfSubjectAccessReview{
		Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &authorizationv1.ResourceAttributes{
			Namespace: namespace, Verb: "update", Group: appsv1.GroupName, Resource: "controllerrevisions",
		}},
	}, metav1.CreateOptions{})
	return err == nil && review.Status.Allowed, err
}

// PatchNode implements steering.Client.
func (a *API) PatchNode(ctx context.Context, node daemonset.Ref, mergePatch []byte) error {
	_, err := a.Client.CoreV1().Nodes().Patch(ctx, node.Name, types.MergePatchType, mergePatch, metav1.PatchOptions{})
	return patchError(err, corev1.Resource("nodes"), node)
}

// RecordEvent implements clusterapi.Writer.
func (a *API) RecordEvent(_ context.Context, about daemonset.Ref, event daemonset.Event) {
	if a.Recorder == nil {
		return
	}
	a.Recorder.Event(&corev1.ObjectReference{
		APIVersion: appsv1.SchemeGroupVersion.String(), Kind: string(daemonset.DaemonSetKind),
		Namespace: about.Namespace, Name: about.Name, UID: about.UID,
	}, event.Type, event.Reason, event.Note)
}

func patchError(err error, resource schema.GroupResource, ref daemonset.Ref) error {
	return clusterapi.PatchError(kube.OnlyObjectNotFound(err), resource, ref)
}
