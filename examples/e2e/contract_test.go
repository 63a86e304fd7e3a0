package e2e_test

import (
	"context"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi/contract"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// pollInterval is the time between two checks of a condition.
const pollInterval = 10 * time.Millisecond

// contractServer is an API server without controllers, for the contract tests of the adapters.
type contractServer struct {
	plane  *controlplane.Plane
	client client.Client // without a cache
	proxy  *controlplane.Proxy
	cached *rest.Config // for caches; the proxy can pause their connections
	paused bool
}

func newContractServer(t *testing.T, plane *controlplane.Plane) *contractServer {
	t.Helper()
	s := &contractServer{plane: plane}
	var err error
	s.client, err = client.New(plane.Config, client.Options{Scheme: scheme.Scheme})
	require.NoError(t, err)
	s.proxy, err = plane.Proxy()
	require.NoError(t, err)
	kubeconfig, err := plane.Kubeconfig(controlplane.Admin(), "https://"+s.proxy.Address())
	require.NoError(t, err)
	s.cached, err = clientcmd.BuildConfigFromFlags("", kubeconfig)
	require.NoError(t, err)
	s.cached.QPS = -1
	t.Cleanup(s.resumeCache)
	return s
}

// harness returns a harness for a new namespace. The function stores returns the caches by kind. If it is nil, the
// adapter has no caches.
func (s *contractServer) harness(t *testing.T, stores func() map[string]cache.Store) contract.Harness {
	t.Helper()
	h := contract.Harness{
		Namespace: s.createNamespace(t),
		Create: func(t *testing.T, obj runtime.Object) runtime.Object {
			t.Helper()
			stored := obj.DeepCopyObject().(client.Object)
			require.NoError(t, s.client.Create(t.Context(), stored))
			return stored
		},
		Get: func(_ *testing.T, obj runtime.Object) (runtime.Object, error) {
			stored := obj.DeepCopyObject().(client.Object)
			return stored, s.client.Get(context.Background(), client.ObjectKeyFromObject(stored), stored)
		},
		UpdateStatus: func(t *testing.T, obj runtime.Object) {
			t.Helper()
			require.NoError(t, s.client.Status().Update(t.Context(), obj.DeepCopyObject().(client.Object)))
		},
		Delete:             s.delete,
		StartNodeDeletion:  s.startNodeDeletion,
		Events:             s.events,
		Sync:               func(t *testing.T) { t.Helper(); s.sync(t, stores) },
		StallServer:        s.stall,
		OtherPodsNamespace: s.createNamespace(t),
		Policies:           true,
		InPlace:            true,
		Unsupported:        []contract.Capability{contract.PauseCache},
	}
	if stores != nil {
		h.Unsupported = nil
		h.PauseCache = func(*testing.T) {
			s.proxy.Hold()
			s.paused = true
		}
	}
	return h
}

func (s *contractServer) createNamespace(t *testing.T) string {
	t.Helper()
	namespace := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{GenerateName: "contract-"}}
	require.NoError(t, s.client.Create(t.Context(), namespace))
	// The API server accepts no pods without this account.
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: namespace.Name, Name: "default"}}
	require.NoError(t, s.client.Create(t.Context(), account))
	return namespace.Name
}

func (s *contractServer) delete(t *testing.T, obj runtime.Object) {
	t.Helper()
	ctx := context.Background() // the contract tests also delete objects after the end of a test
	object := obj.DeepCopyObject().(client.Object)
	require.NoError(t, client.IgnoreNotFound(s.client.Delete(ctx, object, client.GracePeriodSeconds(0))))
	require.Eventually(t, func() bool {
		return apierrors.IsNotFound(s.client.Get(ctx, client.ObjectKeyFromObject(object), object))
	}, timeout, pollInterval)
}

func (s *contractServer) startNodeDeletion(t *testing.T, node *corev1.Node) (finish func()) {
	t.Helper()
	setFinalizers := func(list string) {
		require.NoError(t, s.client.Patch(t.Context(), node, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"finalizers":`+list+`}}`))))
	}
	setFinalizers(`["example.com/contract"]`)
	require.NoError(t, s.client.Delete(t.Context(), node))
	return func() { setFinalizers(`[]`) }
}

func (s *contractServer) resumeCache() {
	if s.paused {
		s.paused = false
		s.proxy.Release()
	}
}

// stall suspends the process of the API server until the caller calls resume.
func (s *contractServer) stall(t *testing.T) (resume func()) {
	t.Helper()
	require.NoError(t, s.plane.APIServer.Signal(syscall.SIGSTOP))
	require.Eventually(t, func() bool { // the process receives the signal with a delay
		ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
		defer cancel()
		return s.client.List(ctx, &corev1.NamespaceList{}) != nil
	}, timeout, pollInterval)
	return func() { require.NoError(t, s.plane.APIServer.Signal(syscall.SIGCONT)) }
}

// sync waits until the caches show all objects.
func (s *contractServer) sync(t *testing.T, stores func() map[string]cache.Store) {
	t.Helper()
	s.resumeCache()
	if stores == nil {
		return
	}
	for kind, list := range map[string]client.ObjectList{
		"nodes": &corev1.NodeList{}, "pods": &corev1.PodList{},
		"daemonsets": &appsv1.DaemonSetList{}, "revisions": &appsv1.ControllerRevisionList{},
	} {
		require.NoError(t, s.client.List(t.Context(), list))
		require.Eventually(t, func() bool { return shows(t, stores()[kind], list) }, timeout, pollInterval, kind)
	}
}

// shows reports whether a cache contains exactly the objects of a list, or newer versions of them.
func shows(t *testing.T, store cache.Store, list client.ObjectList) bool {
	t.Helper()
	items, err := meta.ExtractList(list)
	require.NoError(t, err)
	version := func(object any) uint64 {
		n, err := strconv.ParseUint(object.(client.Object).GetResourceVersion(), 10, 64)
		require.NoError(t, err)
		return n
	}
	for _, item := range items {
		cached, ok, _ := store.Get(item)
		if !ok || version(cached) < version(item) {
			return false
		}
	}
	return len(store.ListKeys()) == len(items)
}

// events waits until the object has events, and returns them.
func (s *contractServer) events(t *testing.T, about daemonset.Ref) []daemonset.Event {
	t.Helper()
	var found []daemonset.Event
	require.Eventually(t, func() bool {
		list, err := s.plane.Client.CoreV1().Events(about.Namespace).List(t.Context(), metav1.ListOptions{})
		require.NoError(t, err)
		for _, event := range list.Items {
			if event.InvolvedObject.UID == about.UID {
				found = append(found, daemonset.Event{Type: event.Type, Reason: event.Reason, Note: event.Message})
			}
		}
		return len(found) > 0
	}, timeout, pollInterval)
	return found
}
