package controllerruntime_test

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/contract"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/apiserver"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
)

const (
	timeout = 30 * time.Second
	tick    = 5 * time.Millisecond
)

func configFor(s *apiserver.Server) *rest.Config {
	return &rest.Config{Host: s.URL, QPS: -1, ContentConfig: rest.ContentConfig{ContentType: runtime.ContentTypeJSON}}
}

// mapper knows the kinds, because the test server does not support discovery.
func mapper() meta.RESTMapper {
	m := meta.NewDefaultRESTMapper(nil)
	for _, suffix := range []string{"", "List"} {
		m.Add(corev1.SchemeGroupVersion.WithKind("Node"+suffix), meta.RESTScopeRoot)
		m.Add(corev1.SchemeGroupVersion.WithKind("Pod"+suffix), meta.RESTScopeNamespace)
		m.Add(appsv1.SchemeGroupVersion.WithKind("DaemonSet"+suffix), meta.RESTScopeNamespace)
		m.Add(apiserver.CustomResource.GroupVersion().WithKind(apiserver.CustomResource.Kind+suffix), meta.RESTScopeNamespace)
		m.Add(appsv1.SchemeGroupVersion.WithKind("ControllerRevision"+suffix), meta.RESTScopeNamespace)
	}
	return m
}

// recorder keeps events.
type recorder struct {
	mu     sync.Mutex
	events []fake.RecordedEvent
}

// Eventf implements events.EventRecorder.
func (r *recorder) Eventf(regarding, _ runtime.Object, eventType, reason, _, note string, args ...any) { //nolint:revive // the signature of the interface
	ds := regarding.(client.Object)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.events = append(r.events, fake.RecordedEvent{
		About: daemonset.Ref{Namespace: ds.GetNamespace(), Name: ds.GetName(), UID: ds.GetUID()},
		Event: daemonset.Event{Type: eventType, Reason: reason, Note: fmt.Sprintf(note, args...)},
	})
}

func (r *recorder) recorded() []fake.RecordedEvent {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.events
}

func TestContractWithoutCache(t *testing.T) {
	for name, owner := range map[string]controllerruntime.Owner{"DaemonSet": nil, "custom resource": &agent{}} {
		t.Run(name, func(t *testing.T) {
			contract.Test(t, func(t *testing.T) contract.Harness {
				t.Helper()
				s, r := apiserver.New(t), &recorder{}
				c, err := client.New(configFor(s), client.Options{Scheme: schemeWithAgent(t), Mapper: mapper()})
				require.NoError(t, err)
				h := apiserver.Harness(s.Cluster, r.recorded)
				h.API = &controllerruntime.API{Client: c, Live: c, Owner: owner, Recorder: r, AllPods: true}
				h.OtherPodsNamespace = "other"
				h.Sync = func(*testing.T) {}
				h.StallServer = func(*testing.T) func() { return s.Stall() }
				h.Unsupported = []contract.Capability{contract.PauseCache}
				return h
			})
		})
	}
}

func TestContractWithCache(t *testing.T) {
	contract.Test(t, func(t *testing.T) contract.Harness {
		t.Helper()
		s, r := apiserver.New(t), &recorder{}
		cached, err := cache.New(configFor(s), cache.Options{Scheme: scheme.Scheme, Mapper: mapper(), DefaultTransform: trim.Object})
		require.NoError(t, err)
		c, err := client.New(configFor(s), client.Options{Scheme: scheme.Scheme, Mapper: mapper(), Cache: &client.CacheOptions{Reader: cached}})
		require.NoError(t, err)
		live, err := client.New(configFor(s), client.Options{Scheme: scheme.Scheme, Mapper: mapper()})
		require.NoError(t, err)
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan struct{})
		go func() {
			defer close(ended)
			_ = cached.Start(ctx)
		}()
		t.Cleanup(func() { stop(); <-ended })

		h := apiserver.Harness(s.Cluster, r.recorded)
		h.API = &controllerruntime.API{Client: c, Live: live, Recorder: r}
		h.Sync = func(t *testing.T) {
			t.Helper()
			s.Resume()
			store := func(object client.Object) []any {
				informer, err := cached.GetInformer(t.Context(), object)
				require.NoError(t, err)
				return informer.(toolscache.SharedIndexInformer).GetStore().List()
			}
			require.Eventually(t, func() bool {
				return apiserver.IsShown[*corev1.Node](s, store(&corev1.Node{})) && apiserver.IsShown[*corev1.Pod](s, store(&corev1.Pod{})) &&
					apiserver.IsShown[*appsv1.DaemonSet](s, store(&appsv1.DaemonSet{})) &&
					apiserver.IsShown[*appsv1.ControllerRevision](s, store(&appsv1.ControllerRevision{}))
			}, timeout, tick)
		}
		h.Sync(t) // starts all informers
		require.True(t, cached.WaitForCacheSync(ctx))
		h.PauseCache = func(*testing.T) { s.Pause() }
		h.StallServer = func(*testing.T) func() { return s.Stall() }
		return h
	})
}

// TestManager reconciles a DaemonSet in a manager, and updates it.
func TestManager(t *testing.T) {
	testManager(t, apiserver.New(t), nil)
}

// TestManagerWithOwner does the same for a custom resource.
func TestManagerWithOwner(t *testing.T) {
	s := apiserver.New(t)
	s.SetOwner(apiserver.CustomResource)
	testManager(t, s, &agent{})
	for _, pod := range fake.List[*corev1.Pod](s.Cluster, "ops") {
		require.Equal(t, apiserver.CustomResource.Kind, pod.OwnerReferences[0].Kind)
	}
}

func testManager(t *testing.T, s *apiserver.Server, owner controllerruntime.Owner) {
	t.Helper()
	for _, name := range []string{"a", "b", "c"} {
		_, err := fake.Create(s.Cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}})
		require.NoError(t, err)
	}
	labels := map[string]string{"app": "agent"}
	ds, err := fake.Create(s.Cluster, &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "agent"},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "agent", Image: "registry.example/agent:v1"}}},
			},
		},
	})
	require.NoError(t, err)

	stop := startManager(t, s, owner)
	key := types.NamespacedName{Namespace: ds.Namespace, Name: ds.Name}
	for _, version := range []string{"v1", "v2"} {
		ds, err = fake.Edit(s.Cluster, key, func(ds *appsv1.DaemonSet) {
			ds.Spec.Template.Spec.Containers[0].Image = "registry.example/agent:" + version
		})
		require.NoError(t, err)
		require.Eventually(t, func() bool {
			s.Run(100 * time.Millisecond)
			current, err := fake.Get[*appsv1.DaemonSet](s.Cluster, key)
			require.NoError(t, err)
			return current.Status.ObservedGeneration == ds.Generation && current.Status.UpdatedNumberScheduled == 3 && current.Status.NumberAvailable == 3
		}, timeout, tick)
	}
	stop()
	require.NotEmpty(t, s.Recorded())
}

func startManager(t *testing.T, s *apiserver.Server, owner controllerruntime.Owner) func() {
	t.Helper()
	skip := true // several controllers of the process have the same name
	mgr, err := manager.New(configFor(s), manager.Options{
		Scheme:         schemeWithAgent(t),
		MapperProvider: func(*rest.Config, *http.Client) (meta.RESTMapper, error) { return mapper(), nil },
		Metrics:        server.Options{BindAddress: "0"},
		Controller:     config.Controller{SkipNameValidation: &skip},
	})
	require.NoError(t, err)
	_, err = controllerruntime.SetupWithManager(mgr, controllerruntime.Options{Owner: owner, Driver: s.DriverConfig()})
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(ctx) }()

	return func() {
		stop()
		require.NoError(t, <-ended)
	}
}

func TestScenarios(t *testing.T) {
	for name, owner := range map[string]controllerruntime.Owner{"DaemonSet": nil, "custom resource": &agent{}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			apiserver.Scenarios(t, func(t *testing.T, s *apiserver.Server) func() {
				t.Helper()
				if owner != nil {
					s.SetOwner(apiserver.CustomResource)
				}
				return startManager(t, s, owner)
			})
		})
	}
}

func TestOptionErrors(t *testing.T) {
	s := apiserver.New(t)
	mgr, err := manager.New(configFor(s), manager.Options{
		MapperProvider: func(*rest.Config, *http.Client) (meta.RESTMapper, error) { return mapper(), nil },
		Metrics:        server.Options{BindAddress: "0"},
	})
	require.NoError(t, err)
	_, err = controllerruntime.SetupWithManager(mgr, controllerruntime.Options{Driver: clusterapi.Config{API: &controllerruntime.API{}}})
	require.ErrorContains(t, err, "Options.Driver.API is set")
	owner := daemonset.Options{Owner: schema.GroupVersionKind{Kind: "NodeAgent"}}
	_, err = controllerruntime.SetupWithManager(mgr, controllerruntime.Options{Driver: clusterapi.Config{Options: owner}})
	require.ErrorContains(t, err, "use Options.Owner")
	for want, options := range map[string]controllerruntime.Options{
		"Program is empty":     {Steering: &steering.Options{}},
		"Select is nil":        {Steering: &steering.Options{Program: "test"}},
		"set Options.Steering": {Driver: clusterapi.Config{Options: daemonset.Options{Steer: true}}},
	} {
		_, err = controllerruntime.SetupWithManager(mgr, options)
		require.ErrorContains(t, err, want)
	}
}
