package summary_test

import (
	"fmt"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/summary"
)

// One of two DaemonSets has a pod that is not ready.
func ExampleTable() {
	logs, agent := plantest.DaemonSet("demo/logs"), plantest.DaemonSet("demo/agent")
	a, b := plantest.Node("a"), plantest.Node("b")
	healthy, err := status.FromSnapshot(plantest.Snapshot(logs, logs, a, b, plantest.Pod(logs, "a"), plantest.Pod(logs, "b")), status.Options{})
	if err != nil {
		panic(err)
	}
	unready := plantest.Pod(agent, "b", plantest.NotReady())
	failing, err := status.FromSnapshot(plantest.Snapshot(agent, agent, a, b, plantest.Pod(agent, "a"), unready), status.Options{})
	if err != nil {
		panic(err)
	}
	fmt.Print(summary.Table([]status.Report{healthy, failing}, summary.Options{}))
	// Output:
	// NAME   PHASE     UPDATED  AVAILABLE  CAUSE
	// logs   Complete  2/2      2/2        -
	// agent  Stalled   2/2      1/2        NotReady on node b
}
