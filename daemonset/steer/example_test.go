package steer_test

import (
	"fmt"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

// The DaemonSet has a new template and the update strategy OnDelete. Its budget allows two nodes, but the canary comes first.
func ExampleNext() {
	v1 := plantest.DaemonSet("demo/agent")
	v2 := plantest.DaemonSet("demo/agent", plantest.Image("registry.example/agent:v2"),
		plantest.OnDelete(), plantest.MaxUnavailable("2"), plantest.Policy("canary: {nodes: 1}"))
	snapshot := plantest.Snapshot(v2, v1, v2,
		plantest.Node("a"), plantest.Pod(v1, "a"),
		plantest.Node("b"), plantest.Pod(v1, "b"))

	decision, err := steer.Next(snapshot, steer.Options{Record: true})
	if err != nil {
		panic(err)
	}
	fmt.Println(decision.Phase)
	for _, d := range decision.Plan.Deletes {
		fmt.Println("delete the pod on node", d.Node)
	}
	// Output:
	// CanaryIncomplete
	// delete the pod on node a
}
