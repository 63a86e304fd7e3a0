package control_test

import (
	"fmt"

	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// A decision only returns a change. The caller sends its patch to the API server, as a strategic merge patch.
func ExamplePause() {
	agent := plantest.DaemonSet("demo/agent", plantest.OnDelete(), plantest.Policy("canary: {nodes: 1}"))
	snapshot := plantest.Snapshot(agent, agent, plantest.Node("a"), plantest.Pod(agent, "a"))

	change, err := control.Pause(snapshot)
	if err != nil {
		panic(err) // the error tells the user why the request cannot work
	}
	stored := snapshot.Objects.DaemonSet
	stored.ResourceVersion = "7" // as from an API server
	patch, err := change.Patch(stored)
	if err != nil {
		panic(err)
	}
	fmt.Println(change.Message)
	fmt.Println(string(patch))
	// Output:
	// Updates are paused. New nodes and replaced pods still get the current template.
	// {"metadata":{"annotations":{"daemonplan.dev/paused":"true"},"resourceVersion":"7","uid":"set-demo/agent"}}
}
