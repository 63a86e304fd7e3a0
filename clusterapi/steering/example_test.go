package steering_test

import (
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// This example steers an update on a simulated cluster, with a canary and a gate. must panics after an error.
func ExampleConfigure() {
	cluster, key := fake.New(1), types.NamespacedName{Namespace: "demo", Name: "agent"}
	for _, name := range []string{"a", "b"} {
		must(fake.Create(cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}))
	}
	must(fake.Create(cluster, plantest.DaemonSet(key.String(), plantest.OnDelete())))
	controller := must(clusterapi.NewDriver(clusterapi.Config{API: cluster.NewClient(), Now: cluster.Now})) // as kube-controller-manager

	var progress *daemonset.Rollout
	client := cluster.NewClient()
	cfg := clusterapi.Config{
		API: client, Now: cluster.Now, Select: func(ds *appsv1.DaemonSet) bool { return ds.Name == "agent" },
		Options: daemonset.Options{Policy: policy.ForAll(policy.Canary(1), policy.Approval())},
	}
	wrap := must(steering.Configure(&cfg, client, steering.Options{
		Program: "example.com/operator",
		Gate: func(_ context.Context, step steering.GateStep) (done bool, err error) {
			fmt.Printf("node %s, release: %t\n", step.Node, step.Release)
			return true, nil
		},
		Report: func(_ context.Context, _ types.NamespacedName, r *daemonset.Rollout) error {
			progress = r
			return nil
		},
	}))
	operator := wrap(must(clusterapi.NewDriver(cfg)))

	runMinute := func() {
		for range 60 {
			must(controller.Sync(context.Background(), key))
			must(operator.Sync(context.Background(), key))
			cluster.Run(time.Second)
		}
		fmt.Println(progress.Phase)
	}
	runMinute()
	must(fake.Edit(cluster, key, plantest.Image("agent:v2")))
	runMinute()
	// Output:
	// Complete
	// node a, release: false
	// node a, release: true
	// AwaitingApproval
}
