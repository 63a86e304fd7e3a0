package dump_test

import (
	"fmt"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/dump"
)

func ExampleCluster_Snapshot() {
	cluster, err := dump.Load("testdata/agent.yaml")
	if err != nil {
		panic(err)
	}
	snapshot, err := cluster.Snapshot("demo/agent")
	if err != nil {
		panic(err)
	}
	plan, err := daemonset.Compute(snapshot, daemonset.Options{})
	fmt.Println(snapshot.Now, len(plan.Nodes), plan.Empty(), err)
	// Output: 2026-03-10 11:59:00 +0000 UTC 3 true <nil>
}
