package clientgo_test

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/contract"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/apiserver"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	clientfake "k8s.io/client-go/kubernetes/fake"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/record"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
)

const (
	timeout = 30 * time.Second
	tick    = 5 * time.Millisecond
)

func newClient(t *testing.T, server *apiserver.Server) kubernetes.Interface {
	t.Helper()
	config := &rest.Config{Host: server.URL, QPS: -1}
	config.ContentType = runtime.ContentTypeJSON
	client, err := kubernetes.NewForConfig(config)
	require.NoError(t, err)
	return client
}

func TestContract(t *testing.T) {
	contract.Test(t, func(t *testing.T) contract.Harness {
		t.Helper()
		server := apiserver.New(t)
		client := newClient(t, server)
		factory := informers.NewSharedInformerFactory(client, 0)
		caches, err := clientgo.NewCaches(factory)
		require.NoError(t, err)
		broadcaster := record.NewBroadcaster(record.WithContext(t.Context()))
		broadcaster.StartRecordingToSink(&typedcorev1.EventSinkImpl{Interface: client.CoreV1().Events("")})
		factory.Start(t.Context().Done())
		t.Cleanup(broadcaster.Shutdown)
		require.Eventually(t, func() bool { return caches.CheckSynced() == nil }, timeout, tick)

		h := apiserver.Harness(server.Cluster, func() []fake.RecordedEvent {
			require.Eventually(t, func() bool { return len(server.Recorded()) > 0 }, timeout, tick)
			return server.Recorded()
		})
		caches.AllPods, h.OtherPodsNamespace = true, "other"
		h.API = &clientgo.API{
			Caches: caches, Client: client, Recorder: broadcaster.NewRecorder(scheme.Scheme, corev1.EventSource{Component: "test"}),
		}
		h.Sync = func(t *testing.T) {
			t.Helper()
			server.Resume()
			core, apps := factory.Core().V1(), factory.Apps().V1()
			require.Eventually(t, func() bool {
				return apiserver.IsShown[*corev1.Node](server, core.Nodes().Informer().GetStore().List()) &&
					apiserver.IsShown[*corev1.Pod](server, core.Pods().Informer().GetStore().List()) &&
					apiserver.IsShown[*appsv1.DaemonSet](server, apps.DaemonSets().Informer().GetStore().List()) &&
					apiserver.IsShown[*appsv1.ControllerRevision](server, apps.ControllerRevisions().Informer().GetStore().List())
			}, timeout, tick)
		}
		h.PauseCache = func(*testing.T) { server.Pause() }
		h.StallServer = func(*testing.T) func() { return server.Stall() }
		return h
	})
}

var agent = types.NamespacedName{Namespace: "ops", Name: "agent"}

// newServer returns a server with the DaemonSet "agent" and nodes that have space for ten pods.
func newServer(t *testing.T, nodes ...string) *apiserver.Server {
	t.Helper()
	server := apiserver.New(t)
	for _, name := range nodes {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}
		node.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("10")}
		_, err := fake.Create(server.Cluster, node)
		require.NoError(t, err)
	}
	labels := map[string]string{"app": "agent"}
	_, err := fake.Create(server.Cluster, &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: agent.Namespace, Name: agent.Name},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "agent", Image: "registry.example/agent:v1"}}},
			},
		},
	})
	require.NoError(t, err)
	return server
}

// start runs a Controller. The function stop ends it and returns the error of Run.
func start(t *testing.T, cfg clientgo.Config) (controller *clientgo.Controller, stop func() error) {
	t.Helper()
	controller, err := clientgo.New(cfg)
	require.NoError(t, err)
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		err = controller.Run(ctx)
	}()
	stop = func() error {
		cancel()
		<-ended
		return err
	}
	t.Cleanup(func() { _ = stop() })
	return controller, stop
}

// requireAvailable lets the kubelets work until all pods have this image and are available.
func requireAvailable(t *testing.T, server *apiserver.Server, image string, nodes int32) {
	t.Helper()
	require.Eventually(t, func() bool {
		server.Run(100 * time.Millisecond)
		ds, err := fake.Get[*appsv1.DaemonSet](server.Cluster, agent)
		require.NoError(t, err)
		for _, pod := range fake.List[*corev1.Pod](server.Cluster, agent.Namespace) {
			if pod.Spec.Containers[0].Image != image {
				return false
			}
		}
		return ds.Status.NumberAvailable == nodes && ds.Status.ObservedGeneration == ds.Generation
	}, timeout, tick)
}

func TestController(t *testing.T) {
	for name, options := range map[string]daemonset.Options{"default": {}, "scheduling": {Scheduling: &fit.Options{}}} {
		t.Run(name, func(t *testing.T) {
			server := newServer(t, "a", "b", "c")
			controller, stop := start(t, clientgo.Config{
				Client: newClient(t, server), Driver: clusterapi.Config{Options: options, Now: server.Now},
			})
			requireAvailable(t, server, "registry.example/agent:v1", 3)
			_, err := fake.Edit(server.Cluster, agent, func(ds *appsv1.DaemonSet) {
				ds.Spec.Template.Spec.Containers[0].Image = "registry.example/agent:v2"
			})
			require.NoError(t, err)
			_, err = fake.Create(server.Cluster, &corev1.Node{
				ObjectMeta: metav1.ObjectMeta{Name: "d"},
				Status:     corev1.NodeStatus{Allocatable: corev1.ResourceList{corev1.ResourcePods: resource.MustParse("10")}},
			})
			require.NoError(t, err)
			requireAvailable(t, server, "registry.example/agent:v2", 4)

			require.Regexp(t, `daemonplan_writes_total{outcome="done",verb="create_pod"} [67]`, get(t, controller, "/metrics"))
			require.Equal(t, "ok\n", get(t, controller, "/readyz"))
			require.Equal(t, "ok\n", get(t, controller, "/healthz"))
			require.NoError(t, stop())
			require.Contains(t, get(t, controller, "/readyz"), "starts or ends")
		})
	}
}

func TestScenarios(t *testing.T) {
	apiserver.Scenarios(t, func(t *testing.T, s *apiserver.Server) func() {
		t.Helper()
		_, stop := start(t, clientgo.Config{Client: newClient(t, s), Driver: s.DriverConfig()})
		return func() { require.NoError(t, stop()) }
	})
}

// TestTemplateIsReadOnceAsJSON uses a client that prefers Protobuf.
func TestTemplateIsReadOnceAsJSON(t *testing.T) {
	server, accepted := newServer(t), make(chan string, 10)
	server.Refuse(func(r *http.Request) error {
		if r.URL.Path == "/apis/apps/v1/namespaces/ops/daemonsets/agent" {
			accepted <- r.Header.Get("Accept")
		}
		return nil
	})
	client, err := kubernetes.NewForConfig(&rest.Config{Host: server.URL, ContentConfig: rest.ContentConfig{ContentType: runtime.ContentTypeProtobuf}})
	require.NoError(t, err)
	factory := informers.NewSharedInformerFactory(client, 0)
	caches, err := clientgo.NewCaches(factory)
	require.NoError(t, err)
	factory.Start(t.Context().Done())
	require.Eventually(t, func() bool { return caches.CheckSynced() == nil }, timeout, tick)
	wrapper := struct{ clusterapi.ClusterAPI }{&clientgo.API{Caches: caches, Client: client}}
	for range 3 {
		objects, err := wrapper.Observe(t.Context(), agent)
		require.NoError(t, err)
		require.Contains(t, string(objects.StoredTemplate), `"creationTimestamp":null`)
	}
	require.Len(t, accepted, 1)
	require.Equal(t, runtime.ContentTypeJSON, <-accepted)
}

// TestCustomizePod checks that Options.CustomizePod gets complete nodes, although the caches trim other objects.
func TestCustomizePod(t *testing.T) {
	server := newServer(t, "a")
	options := daemonset.Options{CustomizePod: func(node *corev1.Node, template *corev1.PodTemplateSpec) {
		metav1.SetMetaDataAnnotation(&template.ObjectMeta, "pods", node.Status.Allocatable.Pods().String())
	}}
	start(t, clientgo.Config{Client: newClient(t, server), Driver: clusterapi.Config{Options: options, Now: server.Now}})
	requireAvailable(t, server, "registry.example/agent:v1", 1)
	require.Equal(t, "10", fake.List[*corev1.Pod](server.Cluster, agent.Namespace)[0].Annotations["pods"])
}

func get(t *testing.T, controller *clientgo.Controller, path string) string {
	t.Helper()
	w := httptest.NewRecorder()
	controller.Handler().ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil))
	body, err := io.ReadAll(w.Result().Body)
	require.NoError(t, err)
	return string(body)
}

// TestUnreadable covers missing permissions. The error must name the resource and the reason.
func TestUnreadable(t *testing.T) {
	server := newServer(t)
	server.Refuse(func(r *http.Request) error {
		if r.URL.Path == "/api/v1/nodes" {
			return apierrors.NewForbidden(corev1.Resource("nodes"), "", nil)
		}
		return nil
	})
	run := func(limit time.Duration) (*clientgo.Controller, error) {
		controller, err := clientgo.New(clientgo.Config{Client: newClient(t, server), CacheSyncTimeout: limit})
		require.NoError(t, err)
		err = controller.Run(t.Context())
		require.ErrorContains(t, err, "the caches were not filled in "+limit.String())
		return controller, err
	}
	controller, err := run(time.Second)
	if !strings.Contains(err.Error(), "nodes is forbidden") {
		controller, err = run(timeout) // on a busy machine, the answer can take longer than a second
	}
	require.ErrorContains(t, err, "nodes is forbidden")
	require.ErrorContains(t, controller.Ready(), "nodes is forbidden")
}

func TestUnreachableServer(t *testing.T) {
	client, err := kubernetes.NewForConfig(&rest.Config{Host: "http://127.0.0.1:1"})
	require.NoError(t, err)
	controller, err := clientgo.New(clientgo.Config{Client: client, CacheSyncTimeout: time.Second})
	require.NoError(t, err)
	require.ErrorContains(t, controller.Run(t.Context()), "connection refused")
}

func TestConfigErrors(t *testing.T) {
	_, err := clientgo.New(clientgo.Config{})
	require.ErrorContains(t, err, "Config.Client is nil")
	custom := clusterapi.Config{Options: daemonset.Options{Owner: apiserver.CustomResource}}
	_, err = clientgo.New(clientgo.Config{Client: newClient(t, apiserver.New(t)), Driver: custom})
	require.ErrorContains(t, err, "reconciles only DaemonSets")
	_, err = clientgo.New(clientgo.Config{Client: newClient(t, apiserver.New(t)), Leader: &clientgo.LeaderConfig{}})
	require.ErrorContains(t, err, "needs a Namespace and a Name")
}

// TestLeaderElection starts two replicas. The second one continues when the first one stops.
func TestLeaderElection(t *testing.T) {
	server := newServer(t, "a")
	leases := clientfake.NewClientset() // the simulated cluster has no leases
	replica := func() (*clientgo.Controller, func() error) {
		return start(t, clientgo.Config{
			Client: newClient(t, server), Driver: clusterapi.Config{Now: server.Now},
			Leader: &clientgo.LeaderConfig{Namespace: "ops", Name: "lease", Client: leases},
		})
	}
	first, stop := replica()
	requireAvailable(t, server, "registry.example/agent:v1", 1)
	second, _ := replica()
	require.Eventually(t, func() bool { return second.Ready() == nil }, timeout, tick)
	require.Contains(t, get(t, first, "/metrics"), "daemonplan_leader 1")
	require.Contains(t, get(t, second, "/metrics"), "daemonplan_leader 0")
	require.NoError(t, stop())
	_, err := fake.Edit(server.Cluster, agent, func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.Containers[0].Image = "registry.example/agent:v2"
	})
	require.NoError(t, err)
	requireAvailable(t, server, "registry.example/agent:v2", 1)
	require.Contains(t, get(t, second, "/metrics"), "daemonplan_leader 1")
}

// TestLeadershipLost deletes the access to the lease.
func TestLeadershipLost(t *testing.T) {
	server := newServer(t, "a")
	leases := clientfake.NewClientset() // the simulated cluster has no leases
	controller, stop := start(t, clientgo.Config{
		Client: newClient(t, server), Driver: clusterapi.Config{Now: server.Now},
		Leader: &clientgo.LeaderConfig{
			Namespace: "ops", Name: "lease", Client: leases,
			LeaseDuration: 3 * time.Second, RenewDeadline: 2 * time.Second, RetryPeriod: 100 * time.Millisecond,
		},
	})
	requireAvailable(t, server, "registry.example/agent:v1", 1)
	leases.PrependReactor("*", "leases", func(clienttesting.Action) (bool, runtime.Object, error) {
		return true, nil, apierrors.NewInternalError(errors.New("no access"))
	})
	require.Eventually(t, func() bool { return controller.Ready() != nil }, timeout, tick, "Run must end by itself")
	require.ErrorIs(t, stop(), clientgo.ErrLeadershipLost)
}
