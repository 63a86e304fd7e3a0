package controllerruntime

import (
	"context"
	"encoding/json"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/precondition"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// PatchConditions implements steering.Client.
func (a *API) PatchConditions(ctx context.Context, ref daemonset.Ref, conditions []appsv1.DaemonSetCondition) (*appsv1.DaemonSet, error) {
	patch, err := json.Marshal(map[string]any{"metadata": precondition.Metadata(ctx, ref.UID), "status": map[string]any{"conditions": conditions}})
	if err != nil {
		return nil, err
	}
	return result(&appsv1.DaemonSet{ObjectMeta: named(ref)}, func(ds *appsv1.DaemonSet) error {
		err := a.Client.Status().Patch(ctx, ds, client.RawPatch(types.StrategicMergePatchType, patch))
		return clusterapi.PatchError(err, appsv1.Resource("daemonsets"), ref)
	})
}

// MayUpdateRevisions implements steering.Client. The review is unstructured, so that the scheme need not contain its type.
func (a *API) MayUpdateRevisions(ctx context.Context, namespace string) (bool, error) {
	review := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview",
		"spec": map[string]any{"resourceAttributes": map[string]any{
			"namespace": namespace, "verb": "update", "group": appsv1.GroupName, "resource": "controllerrevisions",
		}},
	}}
	if err := a.Client.Create(ctx, review); err != nil {
		return false, err
	}
	allowed, _, err := unstructured.NestedBool(review.Object, "status", "allowed")
	return allowed, err
}

// PatchNode implements steering.Client.
func (a *API) PatchNode(ctx context.Context, ref daemonset.Ref, mergePatch []byte) error {
	err := a.Client.Patch(ctx, &corev1.Node{ObjectMeta: named(ref)}, client.RawPatch(types.MergePatchType, mergePatch))
	return clusterapi.PatchError(err, corev1.Resource("nodes"), ref)
}
