package contract_test //nolint:testableexamples // the example needs a *testing.T, so TestExampleHarness runs its harness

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

// This is a complete harness. The server is a simulated cluster, and its client stands for your implementation.
func ExampleTest() {
	var t *testing.T // that of your test
	contract.Test(t, exampleHarness)
}

func exampleHarness(t *testing.T) contract.Harness {
	t.Helper()
	cluster := fake.New(1)
	client := cluster.NewClient()
	t.Cleanup(client.Close)
	return contract.Harness{
		API:       client,
		Namespace: "default",
		Policies:  true,
		Create: func(t *testing.T, obj runtime.Object) runtime.Object {
			t.Helper()
			stored, err := call(cluster, "create", obj)
			require.NoError(t, err)
			return stored
		},
		Get: func(_ *testing.T, obj runtime.Object) (runtime.Object, error) { return call(cluster, "get", obj) },
		UpdateStatus: func(t *testing.T, obj runtime.Object) {
			t.Helper()
			_, err := call(cluster, "update status", obj)
			require.NoError(t, err)
		},
		Delete: func(t *testing.T, obj runtime.Object) {
			t.Helper()
			_, err := call(cluster, "delete", obj)
			require.NoError(t, err)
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
		Events: func(_ *testing.T, about daemonset.Ref) (events []daemonset.Event) {
			for _, recorded := range cluster.Recorded() {
				if recorded.About == about {
					events = append(events, recorded.Event)
				}
			}
			return events
		},
		Sync:        func(*testing.T) { client.Sync() },
		Unsupported: []contract.Capability{contract.PauseCache, contract.StallServer},
	}
}

// call goes to the server directly, and not through the implementation.
func call(cluster *fake.Cluster, verb string, obj runtime.Object) (runtime.Object, error) {
	switch obj := obj.(type) {
	case *corev1.Node:
		return callTyped(cluster, verb, obj)
	case *corev1.Pod:
		return callTyped(cluster, verb, obj)
	case *appsv1.DaemonSet:
		return callTyped(cluster, verb, obj)
	case *appsv1.ControllerRevision:
		return callTyped(cluster, verb, obj)
	}
	panic("the contract uses no other type")
}

func callTyped[T fake.Object](cluster *fake.Cluster, verb string, obj T) (runtime.Object, error) {
	key := types.NamespacedName{Namespace: obj.GetNamespace(), Name: obj.GetName()}
	switch verb {
	case "create":
		return fake.Create(cluster, obj)
	case "update status":
		return fake.UpdateStatus(cluster, obj)
	case "delete":
		return nil, fake.Delete[T](cluster, key, *metav1.NewDeleteOptions(0))
	}
	return fake.Get[T](cluster, key)
}
