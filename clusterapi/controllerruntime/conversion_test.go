package controllerruntime_test

import (
	"context"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/apiserver"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	clientfake "sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
)

// withMetadata returns the DaemonSet of an agent whose annotation "metadata" selects a way to build it.
func withMetadata(ds *appsv1.DaemonSet) *appsv1.DaemonSet {
	built, own := ds.DeepCopy(), map[string]string{"own": "1"}
	switch ds.Annotations["metadata"] {
	case "fresh":
		built.ObjectMeta = metav1.ObjectMeta{Namespace: ds.Namespace, Name: ds.Name + "-daemon", Labels: own, Annotations: own}
	case "empty":
		built.ObjectMeta = metav1.ObjectMeta{}
	case "no version":
		built.ObjectMeta = metav1.ObjectMeta{Namespace: ds.Namespace, Name: ds.Name, UID: ds.UID}
	case "renamed":
		built.Name += "-daemon"
	case "other namespace":
		built.Namespace = "daemons"
	case "replaced":
		built.Labels, built.Annotations = own, own
	case "resumed":
		built.Annotations[policy.PausedAnnotation] = "false"
	default:
		return ds
	}
	return built
}

func newAgent(namespace, metadata string) *agent {
	resource := (*agent)(plantest.DaemonSet("ops/agent"))
	resource.TypeMeta, resource.Namespace, resource.Labels = metav1.TypeMeta{}, namespace, map[string]string{"user": "1"}
	resource.Annotations = map[string]string{"metadata": metadata, policy.PausedAnnotation: "true"}
	return resource
}

func fakeClientWith(t *testing.T, resource *agent) *clientfake.ClientBuilder {
	t.Helper()
	return clientfake.NewClientBuilder().WithScheme(schemeWithAgent(t)).WithObjects(resource, plantest.Node("a"))
}

func syncAgent(t *testing.T, c client.Client, key client.ObjectKey) (clusterapi.Result, error) {
	t.Helper()
	return must(clusterapi.NewDriver(clusterapi.Config{
		API: &controllerruntime.API{Client: c, Live: c, Owner: &agent{}}, Options: daemonset.Options{Owner: apiserver.CustomResource},
	})).Sync(t.Context(), key)
}

func TestIdentityComesFromTheResource(t *testing.T) {
	type set = map[string]string
	const paused = policy.PausedAnnotation
	for metadata, want := range map[string]struct{ labels, annotations set }{
		"copied":          {set{"user": "1"}, set{"metadata": "copied", paused: "true"}},
		"fresh":           {set{"user": "1", "own": "1"}, set{"metadata": "fresh", paused: "true", "own": "1"}},
		"empty":           {set{"user": "1"}, set{"metadata": "empty", paused: "true"}},
		"renamed":         {set{"user": "1"}, set{"metadata": "renamed", paused: "true"}},
		"other namespace": {set{"user": "1"}, set{"metadata": "other namespace", paused: "true"}},
		"replaced":        {set{"own": "1"}, set{"own": "1"}},
		"no version":      {set{"user": "1"}, set{"metadata": "no version", paused: "true"}},
		"resumed":         {set{"user": "1"}, set{"metadata": "resumed", paused: "false"}},
	} {
		t.Run(metadata, func(t *testing.T) {
			resource := newAgent("ops", metadata)
			c, key := fakeClientWith(t, resource).WithStatusSubresource(resource).Build(), client.ObjectKeyFromObject(resource)
			must(syncAgent(t, c, key))
			var pods corev1.PodList
			require.NoError(t, c.List(t.Context(), &pods, client.InNamespace("ops")))
			require.Len(t, pods.Items, 1)
			require.True(t, metav1.IsControlledBy(&pods.Items[0], resource))
			require.Equal(t, "agent", pods.Items[0].OwnerReferences[0].Name)

			ds := must((&controllerruntime.API{Client: c, Live: c, Owner: &agent{}}).GetDaemonSet(t.Context(), key))
			require.Equal(t, want.labels, ds.Labels)
			require.Equal(t, want.annotations, ds.Annotations)
			require.EqualValues(t, 1, ds.Status.ObservedGeneration)
		})
	}
}

// An operator can keep approvals, pauses and orders to itself.
func TestWithheldAnnotations(t *testing.T) {
	for _, key := range []string{policy.ApprovedAnnotation, policy.PausedAnnotation, rollout.OrderAnnotation} {
		for metadata, want := range map[string]bool{"replaced": false, "copied": true, "fresh": true} {
			resource := newAgent("ops", metadata)
			resource.Annotations[key] = "by a user"
			c := fakeClientWith(t, resource).Build()
			objects := must((&controllerruntime.API{Client: c, Live: c, Owner: &agent{}}).Observe(t.Context(), client.ObjectKeyFromObject(resource)))
			require.Equal(t, want, metav1.HasAnnotation(objects.DaemonSet.ObjectMeta, key), "%s in %s metadata", key, metadata)
		}
	}
}

// The name of the DaemonSet is also the key in the work queue.
func TestManagerWithOwnMetadata(t *testing.T) {
	s := apiserver.New(t)
	s.SetOwner(apiserver.CustomResource)
	must(fake.Create(s.Cluster, plantest.Node("a")))
	must(fake.Create(s.Cluster, (*appsv1.DaemonSet)(newAgent("ops", "fresh"))))
	defer startManager(t, s, &agent{})()
	require.Eventually(t, func() bool {
		s.Run(100 * time.Millisecond)
		return fake.List[*appsv1.DaemonSet](s.Cluster, "ops")[0].Status.NumberAvailable == 1
	}, timeout, tick)
}

func TestClusterScopedResource(t *testing.T) {
	scopes := meta.NewDefaultRESTMapper(nil)
	scopes.Add(apiserver.CustomResource, meta.RESTScopeRoot)
	resource := newAgent("", "copied")
	c := fakeClientWith(t, resource).WithRESTMapper(scopes).Build()
	_, err := syncAgent(t, c, client.ObjectKeyFromObject(resource))
	require.ErrorContains(t, err, "is cluster-scoped, and its method DaemonSet must set the namespace")

	c = fakeClientWith(t, newAgent("", "other namespace")).WithRESTMapper(scopes).WithStatusSubresource(resource).Build()
	_, err = syncAgent(t, c, client.ObjectKeyFromObject(resource))
	require.ErrorContains(t, err, `has the namespace "daemons", not ""; sync it with that namespace`)
	require.ErrorIs(t, err, reconcile.TerminalError(nil), "a manager logs it once, and waits for a change")
	result := must(syncAgent(t, c, client.ObjectKey{Namespace: "daemons", Name: "agent"}))
	require.Equal(t, 1, result.Count(clusterapi.CreatePod, clusterapi.Done))
	require.Equal(t, "daemons", result.Plan.DaemonSetRef.Namespace)
}

func TestResourceWithoutStatusSubresource(t *testing.T) {
	resource := newAgent("ops", "copied")
	_, err := syncAgent(t, fakeClientWith(t, resource).Build(), client.ObjectKeyFromObject(resource))
	require.ErrorContains(t, err, "has no status subresource")
}

func TestResourceWithoutUID(t *testing.T) {
	resource := newAgent("ops", "copied")
	resource.UID = ""
	_, err := syncAgent(t, fakeClientWith(t, resource).Build(), client.ObjectKeyFromObject(resource))
	require.ErrorContains(t, err, "a fake client sets no UID, so set metadata.uid")
}

func TestDriverWithoutOwnerKind(t *testing.T) {
	var log strings.Builder
	resource := newAgent("ops", "copied")
	c := fakeClientWith(t, resource).WithStatusSubresource(resource).Build()
	api := &controllerruntime.API{Client: c, Live: c, Owner: &agent{}}
	driver := must(clusterapi.NewDriver(clusterapi.Config{API: api, Logger: slog.New(slog.NewTextHandler(&log, nil))}))
	must(driver.Sync(t.Context(), client.ObjectKeyFromObject(resource)))
	require.Contains(t, log.String(), "Options.Owner is not the kind")
}

func TestAPIWithoutLive(t *testing.T) {
	resource := newAgent("ops", "copied")
	api := &controllerruntime.API{Client: fakeClientWith(t, resource).Build(), Owner: &agent{}}
	_, err := must(clusterapi.NewDriver(clusterapi.Config{API: api})).Sync(t.Context(), client.ObjectKeyFromObject(resource))
	require.ErrorContains(t, err, "needs both Client and Live")
	_, err = api.GetRevision(t.Context(), client.ObjectKeyFromObject(resource))
	require.ErrorContains(t, err, "needs both Client and Live")
}

func TestFakeClientStoresNothing(t *testing.T) {
	discard := func(context.Context, client.WithWatch, client.Object, ...client.CreateOption) error { return nil }
	api := &controllerruntime.API{Client: clientfake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{Create: discard}).Build()}
	name := metav1.ObjectMeta{Namespace: "ops", Name: "new"}
	require.Equal(t, name, must(api.CreatePod(t.Context(), &corev1.Pod{ObjectMeta: name})).ObjectMeta)
	require.Equal(t, name, must(api.CreateRevision(t.Context(), &appsv1.ControllerRevision{ObjectMeta: name})).ObjectMeta)
}
