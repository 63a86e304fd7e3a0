package controllerruntime_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/daemonplan/daemonplan/clusterapi/controllerruntime"
)

// docs/operators.md shows most of this file.

func isMine(ds *appsv1.DaemonSet) bool { return ds.Labels["managed-by"] == "me" }

var canary = daemonset.Options{
	Policy: policy.ForAll(policy.Canary(1), policy.Approval(), policy.KeepSpec()),
}

func setup(mgr manager.Manager) error {
	_, err := controllerruntime.SetupWithManager(mgr, controllerruntime.Options{
		Driver:   clusterapi.Config{Select: isMine, Options: canary},
		Steering: &steering.Options{Program: "example.com/operator"},
	})
	return err
}

func gate(ctx context.Context, step steering.GateStep) (done bool, err error) {
	if step.Release {
		return true, uncordon(ctx, step.Node)
	}
	return drain(ctx, step.Node) // false while pods remain
}

func drain(ctx context.Context, node string) (done bool, err error) {
	fmt.Println("drain", node) //nolint:forbidigo // the output of the example
	return true, ctx.Err()
}

func uncordon(ctx context.Context, node string) error {
	fmt.Println("uncordon", node) //nolint:forbidigo // the output of the example
	return ctx.Err()
}

// An operator steers an update on a simulated cluster, with a canary, an approval and a gate.
func Example_steering() {
	ctx := context.Background()
	cluster, key := fake.New(1), types.NamespacedName{Namespace: "ops", Name: "agent"}
	ds := plantest.DaemonSet("ops/agent", plantest.OnDelete())
	ds.Labels = map[string]string{"managed-by": "me"}
	must(fake.Create(cluster, ds))
	must(fake.Create(cluster, plantest.Node("a")))
	must(fake.Create(cluster, plantest.Node("b")))
	stock := must(clusterapi.NewDriver(clusterapi.Config{API: cluster.NewClient(), Now: cluster.Now}))

	var status *daemonset.Rollout
	report := func(_ context.Context, _ types.NamespacedName, r *daemonset.Rollout) error {
		status = r
		return nil
	}
	client := cluster.NewClient()
	config := clusterapi.Config{API: client, Now: cluster.Now, Select: isMine, Options: canary}
	wrap := must(steering.Configure(&config, client, steering.Options{Program: "test", Gate: gate, Report: report}))
	operator := wrap(must(clusterapi.NewDriver(config)))
	runMinute := func() {
		for range 60 {
			must(stock.Sync(ctx, key))
			must(operator.Sync(ctx, key))
			cluster.Run(time.Second)
		}
		fmt.Println(status.Phase)
	}
	runMinute()
	must(fake.Edit(cluster, key, plantest.Image("agent:v2")))
	runMinute()
	must(fake.Edit(cluster, key, func(ds *appsv1.DaemonSet) {
		metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.ApprovedAnnotation, status.Approval)
	}))
	runMinute()
	// Output:
	// Complete
	// drain a
	// uncordon a
	// AwaitingApproval
	// drain b
	// uncordon b
	// Complete
}

// TestManualOperator reads the patch of the conditions from the request, because the test server cannot apply it.
func TestManualOperator(t *testing.T) {
	s := serverWithMine(t, plantest.OnDelete())
	var steered atomic.Bool
	s.Refuse(func(r *http.Request) error {
		if r.Method != http.MethodPatch || !strings.HasSuffix(r.URL.Path, "/daemonsets/agent/status") {
			return nil
		}
		patch, err := io.ReadAll(r.Body)
		if strings.Contains(string(patch), "example.com/operator") {
			steered.Store(true)
		}
		return err
	})
	defer runManager(t, s, setup)()
	require.Eventually(t, steered.Load, timeout, tick)
}
