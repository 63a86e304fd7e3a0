package contract_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/clusterapi/contract"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/internal/testing/apiserver"
)

// newHarness connects the contract to a simulated cluster. The client of the cluster is the adapter.
func newHarness(t *testing.T, cluster *fake.Cluster, client *fake.Client) contract.Harness {
	t.Helper()
	t.Cleanup(client.Close)
	h := apiserver.Harness(cluster, cluster.Recorded)
	h.API, h.Timeout = client, 10*time.Second
	client.ObserveAllPods()
	h.OtherPodsNamespace = "other"
	h.Sync = func(*testing.T) {
		client.SetLag(fake.Lag{})
		client.Sync()
	}
	h.PauseCache = func(*testing.T) { client.SetLag(fake.Lag{Hold: true}) }
	h.StallServer = func(*testing.T) func() {
		for _, call := range []fake.Call{fake.GetDaemonSet, fake.GetRevision, fake.AnyWrite} {
			client.Inject(fake.Fault{Call: call, Times: -1, Stall: true})
		}
		return client.ClearFaults
	}
	return h
}

func TestFakeClient(t *testing.T) {
	contract.Test(t, func(t *testing.T) contract.Harness {
		t.Helper()
		cluster := fake.New(1)
		client := cluster.NewClient()
		return newHarness(t, cluster, client)
	})
}

func TestExampleHarness(t *testing.T) { contract.Test(t, exampleHarness) }

// TestSharedServer runs all parts on one server, which also contains objects of other users.
func TestSharedServer(t *testing.T) {
	cluster := fake.New(1)
	node, err := fake.Create(cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "other"}})
	require.NoError(t, err)
	parts := 0
	contract.Test(t, func(t *testing.T) contract.Harness {
		t.Helper()
		parts++
		h := newHarness(t, cluster, cluster.NewClient())
		h.Namespace = fmt.Sprintf("contract-%d", parts)
		return h
	})
	require.Equal(t, []*corev1.Node{node}, fake.List[*corev1.Node](cluster, ""), "the contract must delete its nodes")
}
