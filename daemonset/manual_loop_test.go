package daemonset_test

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// A caller takes a snapshot, computes a plan and applies it, until the plan is empty. Here a variable stands in for the
// cluster, and the loop applies only the fields that a new DaemonSet needs.
func Example_loop() {
	cluster := daemonset.Objects{
		DaemonSet: plantest.DaemonSet("demo/agent"),
		Nodes:     []*corev1.Node{plantest.Node("a"), plantest.Node("b")},
	}
	for {
		snapshot := daemonset.Snapshot{Objects: cluster, Now: plantest.Now()}
		plan, err := daemonset.Compute(snapshot, daemonset.Options{})
		if err != nil {
			panic(err)
		}
		if plan.Empty() {
			break
		}
		for _, change := range plan.Revisions {
			fmt.Println(change.Op, "revision", change.Revision.Revision)
			cluster.Revisions = append(cluster.Revisions, change.Revision)
		}
		for _, create := range plan.Creates {
			fmt.Println("create pod on", create.Node)
			pod := plan.Pod(create)
			pod.Name = pod.GenerateName + create.Node
			cluster.Pods = append(cluster.Pods, pod)
		}
		if plan.Status != nil {
			fmt.Println("scheduled:", plan.Status.CurrentNumberScheduled)
			cluster.DaemonSet.Status = *plan.Status
		}
	}
	// Output:
	// create revision 1
	// create pod on a
	// create pod on b
	// scheduled: 0
	// scheduled: 2
}
