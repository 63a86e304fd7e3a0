package controllerruntime_test

import (
	"net/http"
	"runtime"
	"strings"
	"testing"
	"time"
	"weak"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	clientfake "sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
)

func TestOther404IsNoDeletion(t *testing.T) {
	page := apierrors.NewGenericServerResponse(http.StatusNotFound, http.MethodGet, schema.GroupResource{}, "agent", "a page of a proxy", 0, true)
	for name, tt := range map[string]struct {
		options client.Options
		path    string
		err     error
	}{
		"discovery":  {}, // the test server has none
		"proxy":      {client.Options{Mapper: mapper()}, "/", page},
		"named list": {client.Options{Mapper: mapper()}, "/nodes", apierrors.NewNotFound(corev1.Resource("nodes"), "agent")},
	} {
		s := serverWithMine(t)
		s.Refuse(func(r *http.Request) error {
			if strings.Contains(r.URL.Path, tt.path) {
				return tt.err
			}
			return nil
		})
		c := must(client.New(configFor(s), tt.options))
		driver := must(clusterapi.NewDriver(clusterapi.Config{API: &controllerruntime.API{Client: c, Live: c}}))
		result, err := driver.Sync(t.Context(), client.ObjectKey{Namespace: "ops", Name: "agent"})
		require.Error(t, err, name)
		require.False(t, result.NotFound, name)
	}
}

// The Driver keeps only its own pods. That frees the others only if they do not share the memory of a list.
func TestObservedPodsAreFreedSeparately(t *testing.T) {
	mine, other := plantest.DaemonSet("ops/agent"), plantest.DaemonSet("ops/other")
	c := clientfake.NewClientBuilder().WithObjects(mine, plantest.Pod(mine, "a"), plantest.Pod(other, "a")).Build()
	pods := must((&controllerruntime.API{Client: c}).Observe(t.Context(), client.ObjectKeyFromObject(mine))).Pods
	kept, dropped := pods[0], weak.Make(pods[1])
	clear(pods)
	runtime.GC()
	require.Nil(t, dropped.Value())
	runtime.KeepAlive(kept)
}

// TestUpdateWithFakeClient has a deadline, which each pod without a creation time would miss.
func TestUpdateWithFakeClient(t *testing.T) {
	ds := plantest.DaemonSet("ops/agent")
	c, key := clientfake.NewClientBuilder().WithObjects(ds, plantest.Node("a"), plantest.Node("b")).Build(), client.ObjectKeyFromObject(ds)
	driver := must(clusterapi.NewDriver(clusterapi.Config{
		API:     &controllerruntime.API{Client: c, Live: c},
		Options: daemonset.Options{Policy: policy.ForAll(policy.Canary(1), policy.MaxFailed(1, time.Hour, true))},
	}))
	for _, image := range []string{"agent:v1", "agent:v2"} {
		require.NoError(t, c.Get(t.Context(), key, ds))
		plantest.Image(image)(ds)
		require.NoError(t, c.Update(t.Context(), ds))
		var pods corev1.PodList
		for range 5 {
			for range 3 {
				require.Nil(t, must(driver.Sync(t.Context(), key)).Postponed)
			}
			require.NoError(t, c.List(t.Context(), &pods))
			for _, pod := range pods.Items {
				pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
				require.NoError(t, c.Status().Update(t.Context(), &pod))
			}
		}
		require.Len(t, pods.Items, 2)
		for _, pod := range pods.Items {
			require.Equal(t, image, pod.Spec.Containers[0].Image)
			require.NotZero(t, pod.CreationTimestamp)
		}
	}
}
