package controllerruntime_test

import (
	"context"
	"log/slog"
	"net/http"
	"testing"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/apiserver"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	clientfake "sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/config"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
)

// setupController is shown in docs/controllers.md.
func setupController(mgr manager.Manager) error {
	_, err := controllerruntime.SetupWithManager(mgr, controllerruntime.Options{
		Driver: clusterapi.Config{Select: isMine},
	})
	return err
}

func TestManualController(t *testing.T) {
	s := serverWithMine(t)
	defer runManager(t, s, setupController)()
	require.Eventually(t, func() bool { return len(fake.List[*corev1.Pod](s.Cluster, "ops")) == 1 }, timeout, tick)
}

// serverWithMine returns a server with one node and the DaemonSet ops/agent, which isMine selects.
func serverWithMine(t *testing.T, options ...plantest.DaemonSetOption) *apiserver.Server {
	t.Helper()
	s, ds := apiserver.New(t), plantest.DaemonSet("ops/agent", options...)
	ds.Labels = map[string]string{"managed-by": "me"}
	must(fake.Create(s.Cluster, plantest.Node("a")))
	must(fake.Create(s.Cluster, ds))
	return s
}

func runManager(t *testing.T, s *apiserver.Server, setup func(manager.Manager) error) (stop func()) {
	t.Helper()
	skip := true // several controllers of the process have the same name
	mgr, err := manager.New(configFor(s), manager.Options{
		MapperProvider: func(*rest.Config, *http.Client) (meta.RESTMapper, error) { return mapper(), nil },
		Metrics:        server.Options{BindAddress: "0"},
		Controller:     config.Controller{SkipNameValidation: &skip},
	})
	require.NoError(t, err)
	require.NoError(t, setup(mgr))
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() { ended <- mgr.Start(ctx) }()
	return func() {
		cancel()
		require.NoError(t, <-ended)
	}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// TestWithFakeClient is shown in docs/controllers.md.
func TestWithFakeClient(t *testing.T) {
	ds := plantest.DaemonSet("ops/agent")
	c := clientfake.NewClientBuilder().WithObjects(ds, plantest.Node("a"), plantest.Node("b")).Build()
	driver, err := clusterapi.NewDriver(clusterapi.Config{API: &controllerruntime.API{Client: c, Live: c}, Logger: slog.Default()})
	require.NoError(t, err)
	result, err := driver.Sync(t.Context(), client.ObjectKeyFromObject(ds))
	require.NoError(t, err)
	require.Equal(t, 2, result.Count(clusterapi.CreatePod, clusterapi.Done))
}
