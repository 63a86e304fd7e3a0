package simulate_test

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// A policy in Go makes busy nodes wait. The simulation shows that the update stalls on such a node.
func Example_ownPolicy() {
	busy := rollout.Policy{Node: rollout.WithoutRecord(func(node *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
		if node.Labels["busy"] == "true" {
			return rollout.Terms{Wait: "Busy"}
		}
		return rollout.Terms{}
	})}
	options := daemonset.Options{Policy: policy.ForAll(rollout.All(busy, policy.Canary(1)))}

	v1 := plantest.DaemonSet("demo/agent")
	v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"))
	snapshot := plantest.Snapshot(v2, v1, v2,
		plantest.Node("a", plantest.Label("busy", "true")), plantest.Pod(v1, "a"),
		plantest.Node("b"), plantest.Pod(v1, "b"))
	result, err := simulate.Run(context.Background(), snapshot, simulate.Options{Model: simulate.DefaultModel(), Plan: options})
	if err != nil {
		panic(err)
	}
	fmt.Println(result.Outcome, result.Complete, result.Waits[0].Reason, result.Audit.Passed())
	// Output: Stalled 1 Busy true
}
