package plantest_test

import (
	"fmt"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// This snapshot is in the middle of an update. Node c waits, because the new pod on node b is not available yet.
// A test would end with plantest.Golden(t, "testdata/update.txt", plantest.Compute(t, snapshot)).
func ExampleSnapshot() {
	v1 := plantest.DaemonSet("demo/agent", plantest.Image("registry.example/agent:v1"))
	v2 := plantest.DaemonSet("demo/agent", plantest.Image("registry.example/agent:v2"))
	snapshot := plantest.Snapshot(v2, v1, v2, // the DaemonSet, and then its revisions
		plantest.Node("a"), plantest.Pod(v2, "a"),
		plantest.Node("b"), plantest.Pod(v2, "b", plantest.Starting()),
		plantest.Node("c"), plantest.Pod(v1, "c"))

	plan, err := daemonset.Compute(snapshot, daemonset.Options{})
	if err != nil {
		panic(err)
	}
	for _, node := range plan.Nodes {
		fmt.Printf("%s: updated %t, %s, reason %q\n", node.Name, node.Pods[0].Updated, node.Pods[0].Health, node.Reason)
	}
	// Output:
	// a: updated true, Available, reason ""
	// b: updated true, NotReady, reason "PodNotReady"
	// c: updated false, Available, reason "BudgetExhausted"
}
