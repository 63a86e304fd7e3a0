package clientgo_test

import (
	"context"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
)

// TestPodsAreTrimmedPageByPage checks that a list which is not streamed never holds more than one page of complete pods.
func TestPodsAreTrimmedPageByPage(t *testing.T) {
	server := newServer(t)
	for _, name := range []string{"a", "b", "c", "d", "e"} {
		_, err := fake.Create(server.Cluster, &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "web", Name: name},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "web", Image: "web", Args: []string{"--verbose"}}}},
		})
		require.NoError(t, err)
	}
	client := newClient(t, server)
	pods := &pageSpy{PodInterface: client.CoreV1().Pods(""), t: t}
	controller, stop := start(t, clientgo.Config{Trim: true, Client: clientWithPods{client, coreWithPods{client.CoreV1(), pods}}})
	require.Eventually(t, func() bool { return controller.Ready() == nil }, timeout, tick)
	require.NoError(t, stop())
	require.Len(t, pods.pages, 3)
}

// pageSpy checks the earlier pages of a list whenever it reads another one.
type pageSpy struct {
	typedcorev1.PodInterface

	t     *testing.T
	pages []*corev1.PodList
}

func (s *pageSpy) List(ctx context.Context, options metav1.ListOptions) (*corev1.PodList, error) {
	assert.Empty(s.t, options.ResourceVersion, "a real API server would ignore the limit")
	for _, page := range s.pages {
		assert.Empty(s.t, page.Items[0].Spec.Containers[0].Args)
	}
	page, err := s.PodInterface.List(ctx, options)
	s.pages = append(s.pages, page)
	return page, err
}

type clientWithPods struct {
	kubernetes.Interface

	core coreWithPods
}

func (c clientWithPods) CoreV1() typedcorev1.CoreV1Interface { return c.core }

type coreWithPods struct {
	typedcorev1.CoreV1Interface

	pods typedcorev1.PodInterface
}

func (c coreWithPods) Pods(string) typedcorev1.PodInterface { return c.pods }

// TestCachesForScheduling checks that a pod of another owner still takes its host port, although the caches trim it.
func TestCachesForScheduling(t *testing.T) {
	server := newServer(t, "a", "b")
	port := []corev1.ContainerPort{{ContainerPort: 80, HostPort: 80}}
	_, err := fake.Create(server.Cluster, &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "web", Name: "web"},
		Spec:       corev1.PodSpec{NodeName: "a", Containers: []corev1.Container{{Name: "web", Image: "web", Args: []string{"--verbose"}, Ports: port}}},
	})
	require.NoError(t, err)
	_, err = fake.Edit(server.Cluster, agent, func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.Containers[0].Ports = port })
	require.NoError(t, err)
	options := daemonset.Options{Scheduling: &fit.Options{}}
	controller, stop := start(t, clientgo.Config{Trim: true, Client: newClient(t, server), Driver: clusterapi.Config{Options: options, Now: server.Now}})
	requireAvailable(t, server, "registry.example/agent:v1", 1)
	require.NoError(t, stop())
	require.Equal(t, "b", fake.List[*corev1.Pod](server.Cluster, agent.Namespace)[0].Spec.NodeName)

	server.Run(time.Hour) // the Driver no longer waits for its writes
	observation, err := controller.Driver().Observe(t.Context(), agent)
	require.NoError(t, err)
	others := observation.Snapshot().Objects.OtherPods
	require.Len(t, others, 2)
	require.Equal(t, "web", others[1].Name)
	require.Empty(t, others[1].Spec.Containers[0].Args)
}
