package e2e_test

import (
	"context"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
	"github.com/daemonplan/daemonplan/clusterapi/contract"
	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/tools/record"
	ctrlcache "sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// TestContract runs the contract tests for adapters on a real API server, without controllers and kubelets.
func TestContract(t *testing.T) {
	t.Parallel()
	plane, err := controlplane.Start(t.Context(), controlplane.Options{Bare: true})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, plane.Stop()) })
	for name, newHarness := range map[string]func(*testing.T, *contractServer) contract.Harness{
		"client-go":                        clientGoHarness,
		"controller-runtime":               cachedRuntimeHarness,
		"controller-runtime-without-cache": runtimeHarness,
	} {
		t.Run(name, func(t *testing.T) {
			contract.Test(t, func(t *testing.T) contract.Harness {
				t.Helper()
				return newHarness(t, newContractServer(t, plane))
			})
		})
	}
}

// needsOtherPods reports whether a part of the contract needs the setup for Options.Scheduling. The others run with trimmed caches.
func needsOtherPods(t *testing.T) bool {
	t.Helper()
	return strings.HasSuffix(t.Name(), "other_pods")
}

func transformFor(t *testing.T) cache.TransformFunc {
	t.Helper()
	if needsOtherPods(t) {
		return nil
	}
	return trim.Object
}

func clientGoHarness(t *testing.T, s *contractServer) contract.Harness {
	t.Helper()
	factory := informers.NewSharedInformerFactoryWithOptions(kubernetes.NewForConfigOrDie(s.cached), 0, informers.WithTransform(transformFor(t)))
	caches, err := clientgo.NewCaches(factory)
	require.NoError(t, err)
	ctx, stop := context.WithCancel(t.Context())
	broadcaster := record.NewBroadcaster(record.WithContext(ctx))
	broadcaster.StartRecordingToSink(&typedcorev1.EventSinkImpl{Interface: s.plane.Client.CoreV1().Events("")})
	factory.StartWithContext(ctx)
	t.Cleanup(func() {
		s.resumeCache()
		broadcaster.Shutdown()
		stop()
		factory.Shutdown()
	})
	require.Eventually(t, func() bool { return caches.CheckSynced() == nil }, timeout, pollInterval)
	h := s.harness(t, func() map[string]cache.Store {
		return map[string]cache.Store{
			"nodes":      factory.Core().V1().Nodes().Informer().GetStore(),
			"pods":       factory.Core().V1().Pods().Informer().GetStore(),
			"daemonsets": factory.Apps().V1().DaemonSets().Informer().GetStore(),
			"revisions":  factory.Apps().V1().ControllerRevisions().Informer().GetStore(),
		}
	})
	caches.AllPods = needsOtherPods(t)
	h.API = &clientgo.API{
		Caches: caches, Client: s.plane.Client, Recorder: broadcaster.NewRecorder(scheme.Scheme, corev1.EventSource{Component: "e2e"}),
	}
	return h
}

func recorderFor(t *testing.T, s *contractServer) events.EventRecorder {
	t.Helper()
	broadcaster := events.NewBroadcaster(&events.EventSinkImpl{Interface: s.plane.Client.EventsV1()})
	require.NoError(t, broadcaster.StartRecordingToSinkWithContext(t.Context()))
	t.Cleanup(broadcaster.Shutdown)
	return broadcaster.NewRecorder(scheme.Scheme, "e2e")
}

func runtimeHarness(t *testing.T, s *contractServer) contract.Harness {
	t.Helper()
	h := s.harness(t, nil)
	h.API = &controllerruntime.API{Client: s.client, Live: s.client, Recorder: recorderFor(t, s), AllPods: true}
	return h
}

func cachedRuntimeHarness(t *testing.T, s *contractServer) contract.Harness {
	t.Helper()
	c, err := ctrlcache.New(s.cached, ctrlcache.Options{Scheme: scheme.Scheme, DefaultTransform: transformFor(t)})
	require.NoError(t, err)
	stores := map[string]cache.Store{}
	for kind, object := range map[string]client.Object{
		"nodes": &corev1.Node{}, "pods": &corev1.Pod{}, "daemonsets": &appsv1.DaemonSet{}, "revisions": &appsv1.ControllerRevision{},
	} {
		informer, err := c.GetInformer(t.Context(), object, ctrlcache.BlockUntilSynced(false))
		require.NoError(t, err)
		stores[kind] = informer.(cache.SharedIndexInformer).GetStore()
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- c.Start(ctx) }()
	t.Cleanup(func() {
		s.resumeCache()
		stop()
		require.NoError(t, <-ended)
	})
	require.True(t, c.WaitForCacheSync(ctx))
	cached, err := client.New(s.plane.Config, client.Options{
		Scheme: scheme.Scheme, Cache: &client.CacheOptions{Reader: c},
		Mapper: s.client.RESTMapper(), // a new mapper would read the API groups without a context
	})
	require.NoError(t, err)
	h := s.harness(t, func() map[string]cache.Store { return stores })
	h.API = &controllerruntime.API{Client: cached, Live: s.client, Recorder: recorderFor(t, s), AllPods: needsOtherPods(t)}
	return h
}
