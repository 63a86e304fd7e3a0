package gate_test

import (
	"context"
	"fmt"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/fake"

	"github.com/daemonplan/daemonplan/examples/drain/gate"
)

// A rollout has requested node a. The gate cordons and drains the node, and then answers with the token of the request.
func ExampleGate_Sync() {
	agent := plantest.DaemonSet("demo/agent", plantest.Policy("gate: example.com/drained"))
	pod := plantest.Pod(agent, "a")
	pod.Labels[rollout.RequestLabel] = "token-1"
	client := fake.NewSimpleClientset(agent, pod, plantest.Node("a"))

	ctx, g := context.Background(), gate.Gate{Client: client, Namespace: "demo", Name: "agent", Label: "example.com/drained"}
	for range 2 { // a program repeats this every few seconds
		if err := g.Sync(ctx, plantest.Now()); err != nil {
			panic(err)
		}
		node, err := client.CoreV1().Nodes().Get(ctx, "a", metav1.GetOptions{})
		if err != nil {
			panic(err)
		}
		fmt.Printf("cordoned: %t, answer: %s\n", node.Spec.Unschedulable, node.Labels[g.Label])
	}
	// Output:
	// cordoned: true, answer: working
	// cordoned: true, answer: token-1
}
