package explain_test

import (
	"fmt"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// Why does a node get no pod?
func ExampleNode() {
	snapshot := plantest.Snapshot(plantest.DaemonSet("demo/agent"), plantest.Node("gpu-1", plantest.Taint("dedicated=gpu:NoSchedule")))
	plan, err := daemonset.Compute(snapshot, daemonset.Options{})
	if err != nil {
		panic(err)
	}
	if explanation, ok := explain.Node(snapshot, plan, "gpu-1"); ok {
		fmt.Print(explain.Describe(explanation))
	}
	// Output:
	// node gpu-1: not eligible, existing pods stay
	//   because taint dedicated=gpu:NoSchedule is not tolerated (UntoleratedNoScheduleTaint)
	//     Removing the taint admits other pods, so ask its owner. Or add a toleration for all such nodes, which replaces all pods: {key: dedicated, operator: Exists, effect: NoSchedule}
}
