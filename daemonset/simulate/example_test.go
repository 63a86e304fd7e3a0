package simulate_test

import (
	"context"
	"fmt"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

// How long does an update of four nodes take, if a pod needs 30 seconds to start?
func ExampleRun() {
	v1 := plantest.DaemonSet("demo/agent")
	v2 := plantest.DaemonSet("demo/agent", plantest.Image("registry.example/agent:v2"), plantest.MaxUnavailable("2"))
	snapshot := plantest.Snapshot(v2, v1,
		plantest.Node("a"), plantest.Pod(v1, "a"), plantest.Node("b"), plantest.Pod(v1, "b"),
		plantest.Node("c"), plantest.Pod(v1, "c"), plantest.Node("d"), plantest.Pod(v1, "d"))

	model := simulate.Model{Start: simulate.DurationRange{Min: 30 * time.Second}}
	result, err := simulate.Run(context.Background(), snapshot, simulate.Options{Model: model})
	if err != nil {
		panic(err)
	}
	fmt.Printf("%s after %s, with at most %d of %d nodes unavailable\n", result.Outcome, result.Duration, result.Worst.Unavailable, result.Desired)
	// Output:
	// Complete after 1m0s, with at most 2 of 4 nodes unavailable
}
