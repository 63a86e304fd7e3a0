package diff_test

import (
	"fmt"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// What happens if the DaemonSet gets a node selector? One node loses its pod, and the other gets a new one.
func ExampleSnapshots() {
	agent := plantest.DaemonSet("demo/agent")
	before := plantest.Snapshot(agent, agent,
		plantest.Node("a", plantest.Label("disk", "ssd")), plantest.Pod(agent, "a"),
		plantest.Node("b"), plantest.Pod(agent, "b"))

	edited := before.Objects.DaemonSet.DeepCopy()
	edited.Spec.Template.Spec.NodeSelector = map[string]string{"disk": "ssd"}
	applied, err := diff.Apply(before.Objects.DaemonSet, edited)
	if err != nil {
		panic(err)
	}
	after := before
	after.Objects.DaemonSet = applied

	report, err := diff.Snapshots(before, after, daemonset.Options{})
	if err != nil {
		panic(err)
	}
	for _, node := range report.Nodes {
		fmt.Println(node.Name, node.Effect)
	}
	// Output:
	// a Replaced
	// b Removed
}
