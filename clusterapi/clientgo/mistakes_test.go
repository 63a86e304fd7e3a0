package clientgo_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	clientfake "k8s.io/client-go/kubernetes/fake"
	kubetesting "k8s.io/client-go/testing"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
)

// By default, client-go allows 25 normal events for one object.
func TestPhaseEventsSurvivePodEvents(t *testing.T) {
	var nodes []string
	for i := range 30 {
		nodes = append(nodes, fmt.Sprint("node-", i))
	}
	server := newServer(t, nodes...)
	options := daemonset.Options{Policy: policy.ForAll(policy.Canary(1))}
	start(t, clientgo.Config{Client: newClient(t, server), Driver: clusterapi.Config{Now: server.Now, Options: options, Conditions: true}})
	require.Eventually(t, func() bool {
		server.Run(100 * time.Millisecond)
		return slices.ContainsFunc(server.Recorded(), func(e fake.RecordedEvent) bool { return e.Event.Reason == string(rollout.Complete) })
	}, timeout, tick)
}

func TestOther404IsNoDeletion(t *testing.T) {
	server := newServer(t)
	api, missing := &clientgo.API{Client: newClient(t, server)}, daemonset.Ref{Namespace: "ops", Name: "missing", UID: "1"}
	errs := func() []error {
		_, getErr := api.GetDaemonSet(t.Context(), types.NamespacedName{Namespace: "ops", Name: "missing"})
		_, patchErr := api.PatchPod(t.Context(), missing, []byte(`{"metadata":{"uid":"1"}}`))
		_, revisionErr := api.GetRevision(t.Context(), types.NamespacedName{Namespace: "ops", Name: "missing"})
		return []error{getErr, patchErr, revisionErr, api.DeletePod(t.Context(), missing), api.DeleteRevision(t.Context(), missing)}
	}
	for i, err := range errs() {
		require.True(t, apierrors.IsNotFound(err), "call %d: %v", i, err)
	}
	server.Refuse(func(r *http.Request) error {
		return apierrors.NewGenericServerResponse(http.StatusNotFound, r.Method, schema.GroupResource{}, "missing", "a page of a proxy", 0, true)
	})
	for i, err := range errs() {
		require.ErrorContains(t, err, "could not find the requested resource")
		require.False(t, apierrors.IsNotFound(err), "call %d", i)
	}
}

// TestUpdateWithFakeClientset has a deadline, which each pod without a creation time would miss.
func TestUpdateWithFakeClientset(t *testing.T) {
	client := clientfake.NewClientset(plantest.DaemonSet("ops/agent", plantest.Image("agent:v1")), plantest.Node("a"), plantest.Node("b"))
	options := daemonset.Options{Policy: policy.ForAll(policy.Canary(1), policy.MaxFailed(1, time.Hour, true))}
	start(t, clientgo.Config{Client: client, Driver: clusterapi.Config{Options: options, Conditions: true}})
	daemonSets, pods := client.AppsV1().DaemonSets("ops"), client.CoreV1().Pods("ops")
	for _, image := range []string{"agent:v1", "agent:v2"} {
		patch := fmt.Appendf(nil, `[{"op":"replace","path":"/spec/template/spec/containers/0/image","value":%q}]`, image)
		_, err := daemonSets.Patch(t.Context(), "agent", types.JSONPatchType, patch, metav1.PatchOptions{})
		require.NoError(t, err)
		require.Eventually(t, func() bool {
			list, _ := pods.List(t.Context(), metav1.ListOptions{}) // cannot fail without a reactor
			updated := 0
			for _, pod := range list.Items {
				if len(pod.Status.Conditions) == 0 { // the pod can be deleted meanwhile
					_, _ = pods.Patch(t.Context(), pod.Name, types.MergePatchType, readyPatch(), metav1.PatchOptions{}, "status")
				} else if pod.Spec.Containers[0].Image == image && pod.UID != "" && !pod.CreationTimestamp.IsZero() {
					updated++
				}
			}
			return updated == 2
		}, timeout, 100*time.Millisecond, image)
	}
}

func readyPatch() []byte {
	return fmt.Appendf(nil, `{"status":{"conditions":[{"type":%q,"status":"True"}]}}`, corev1.PodReady)
}

func TestFakeClientsetWithoutNamespace(t *testing.T) {
	ds := plantest.DaemonSet("ops/agent")
	ds.Namespace = ""
	client := clientfake.NewClientset(ds, plantest.Node("a"))
	start(t, clientgo.Config{Client: client})
	require.Eventually(t, func() bool {
		pods, err := client.CoreV1().Pods("").List(t.Context(), metav1.ListOptions{})
		return err == nil && len(pods.Items) == 1
	}, timeout, tick)
}

func TestReactorStoresNothing(t *testing.T) {
	for _, verb := range []string{"create", "*"} {
		client := clientfake.NewClientset()
		client.PrependReactor(verb, "*", func(action kubetesting.Action) (bool, runtime.Object, error) {
			if create, ok := action.(kubetesting.CreateAction); ok {
				return true, create.GetObject(), nil
			}
			return true, nil, nil
		})
		api, meta := &clientgo.API{Client: client}, metav1.ObjectMeta{Namespace: "ops", Name: "new"}
		pod, err := api.CreatePod(t.Context(), &corev1.Pod{ObjectMeta: meta})
		require.NoError(t, err, verb)
		require.Equal(t, meta, pod.ObjectMeta, verb)
		revision, err := api.CreateRevision(t.Context(), &appsv1.ControllerRevision{ObjectMeta: meta})
		require.NoError(t, err, verb)
		require.Equal(t, meta, revision.ObjectMeta, verb)
	}
}

func TestOwnerCanNameDaemonSet(t *testing.T) {
	options := daemonset.Options{Owner: appsv1.SchemeGroupVersion.WithKind("DaemonSet")}
	_, err := clientgo.New(clientgo.Config{
		Client: clientfake.NewClientset(), Steering: &steering.Options{Program: "operator"},
		Driver: clusterapi.Config{Options: options, Select: func(*appsv1.DaemonSet) bool { return true }},
	})
	require.NoError(t, err)
}

func TestIgnoredAPIIsLogged(t *testing.T) {
	var log strings.Builder
	_, err := clientgo.New(clientgo.Config{
		Client: clientfake.NewClientset(), Driver: clusterapi.Config{API: &clientgo.API{}}, Logger: slog.New(slog.NewTextHandler(&log, nil)),
	})
	require.NoError(t, err)
	require.Contains(t, log.String(), "Config.Driver.API is ignored")
}
