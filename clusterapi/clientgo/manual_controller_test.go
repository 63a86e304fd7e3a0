package clientgo_test

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
)

// docs/controllers.md shows isMine, run and TestWithFakeClientset.

func isMine(ds *appsv1.DaemonSet) bool { return ds.Labels["managed-by"] == "me" }

func run(ctx context.Context, client kubernetes.Interface) error {
	controller, err := clientgo.New(clientgo.Config{
		Client: client,
		Driver: clusterapi.Config{Select: isMine},
		Leader: &clientgo.LeaderConfig{Namespace: "ops", Name: "my-controller"},
		Logger: slog.Default(),
	})
	if err != nil {
		return err
	}
	return controller.Run(ctx)
}

func TestManualController(t *testing.T) {
	mine := plantest.DaemonSet("ops/mine")
	mine.Labels = map[string]string{"managed-by": "me"}
	client := fake.NewClientset(plantest.Node("a"), mine, plantest.DaemonSet("ops/other"))
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	ended := make(chan error, 1)
	go func() { ended <- run(ctx, client) }()
	require.Eventually(t, func() bool {
		pods, err := client.CoreV1().Pods("ops").List(ctx, metav1.ListOptions{})
		return err == nil && len(pods.Items) == 1 && metav1.IsControlledBy(&pods.Items[0], mine)
	}, time.Minute, time.Millisecond)
	stop()
	require.NoError(t, <-ended)
}

func TestWithFakeClientset(t *testing.T) {
	client := fake.NewClientset(plantest.DaemonSet("ops/agent"), plantest.Node("a"), plantest.Node("b"))
	controller, err := clientgo.New(clientgo.Config{Client: client, Logger: slog.Default()})
	require.NoError(t, err)
	go func() { _ = controller.Run(t.Context()) }()
	require.Eventually(t, func() bool {
		ds, err := client.AppsV1().DaemonSets("ops").Get(t.Context(), "agent", metav1.GetOptions{})
		return err == nil && ds.Status.CurrentNumberScheduled == 2
	}, 30*time.Second, 10*time.Millisecond)
}
