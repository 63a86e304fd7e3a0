package fake

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/precondition"
)

// PatchConditions merges the conditions into the status of the DaemonSet.
func (cl *Client) PatchConditions(ctx context.Context, ref daemonset.Ref, conditions []appsv1.DaemonSetCondition) (*appsv1.DaemonSet, error) {
	resourceVersion := precondition.Of(ctx)
	return call(ctx, cl, requestFor(PatchConditions, ref), func() (*appsv1.DaemonSet, error) {
		ds, err := copied(cl.cluster.daemonSets.find(keyOfRef(ref), ref.UID, resourceVersion))
		if err != nil {
			return nil, err
		}
		for _, c := range conditions {
			sameType := func(old appsv1.DaemonSetCondition) bool { return old.Type == c.Type }
			ds.Status.Conditions = append(slices.DeleteFunc(ds.Status.Conditions, sameType), c)
		}
		return copied(cl.cluster.daemonSets.updateStatus(ds))
	})
}

// MayUpdateRevisions returns true, unless a [Fault] lets the call fail.
func (cl *Client) MayUpdateRevisions(ctx context.Context, namespace string) (bool, error) {
	return call(ctx, cl, request{call: MayUpdateRevisions, key: types.NamespacedName{Namespace: namespace}}, func() (bool, error) { return true, nil })
}

// PatchNode patches the metadata of the node.
func (cl *Client) PatchNode(ctx context.Context, node daemonset.Ref, mergePatch []byte) error {
	_, err := call(ctx, cl, requestFor(PatchNode, node), func() (*corev1.Node, error) { return cl.cluster.nodes.patch(node, mergePatch) })
	return err
}
