package apiserver

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/contract"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
)

// Harness returns a harness for the contract of adapters. The caller adds the fields API and Sync, and can add
// PauseCache and StallServer.
func Harness(cluster *fake.Cluster, events func() []fake.RecordedEvent) contract.Harness {
	return contract.Harness{
		Namespace: "default",
		Policies:  true,
		InPlace:   true,
		Create: func(t *testing.T, obj runtime.Object) runtime.Object {
			t.Helper()
			stored, err := accessTo(t, cluster, obj).create()
			require.NoError(t, err)
			return stored
		},
		Get: func(t *testing.T, obj runtime.Object) (runtime.Object, error) {
			t.Helper()
			return accessTo(t, cluster, obj).get()
		},
		UpdateStatus: func(t *testing.T, obj runtime.Object) {
			t.Helper()
			_, err := accessTo(t, cluster, obj).updateStatus()
			require.NoError(t, err)
		},
		Delete: func(t *testing.T, obj runtime.Object) {
			t.Helper()
			require.NoError(t, accessTo(t, cluster, obj).remove())
		},
		StartNodeDeletion: func(t *testing.T, node *corev1.Node) func() {
			t.Helper()
			key := types.NamespacedName{Name: node.Name}
			setFinalizers := func(finalizers ...string) {
				_, err := fake.Edit(cluster, key, func(node *corev1.Node) { node.Finalizers = finalizers })
				require.NoError(t, err)
			}
			setFinalizers("example.com/contract")
			require.NoError(t, fake.Delete[*corev1.Node](cluster, key, metav1.DeleteOptions{}))
			return func() { setFinalizers() }
		},
		Events: func(_ *testing.T, about daemonset.Ref) []daemonset.Event {
			var found []daemonset.Event
			for _, recorded := range events() {
				if recorded.About == about {
					found = append(found, recorded.Event)
				}
			}
			return found
		},
	}
}

// access contains the functions for one object in the cluster.
type access struct {
	create, get, updateStatus func() (runtime.Object, error)
	remove                    func() error
}

func accessTo(t *testing.T, cluster *fake.Cluster, obj runtime.Object) access {
	t.Helper()
	switch obj := obj.(type) {
	case *corev1.Node:
		return typedAccess(cluster, obj)
	case *corev1.Pod:
		return typedAccess(cluster, obj)
	case *appsv1.DaemonSet:
		return typedAccess(cluster, obj)
	case *appsv1.ControllerRevision:
		return typedAccess(cluster, obj)
	}
	require.Fail(t, "unknown type", "%T", obj)
	return access{}
}

func typedAccess[T fake.Object](cluster *fake.Cluster, obj T) access {
	key := types.NamespacedName{Namespace: obj.GetNamespace(), Name: obj.GetName()}
	return access{
		create:       func() (runtime.Object, error) { return fake.Create(cluster, obj) },
		get:          func() (runtime.Object, error) { return fake.Get[T](cluster, key) },
		updateStatus: func() (runtime.Object, error) { return fake.UpdateStatus(cluster, obj) },
		remove:       func() error { return fake.Delete[T](cluster, key, *metav1.NewDeleteOptions(0)) },
	}
}
