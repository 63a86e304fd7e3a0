package trim_test

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// An informer calls Object for each object after informer.SetTransform(trim.Object). A daemon pod keeps what plans read, and the pod
// of a ReplicaSet keeps little more than its name.
func ExampleObject() {
	agent := plantest.DaemonSet("demo/agent")
	for _, pod := range []*corev1.Pod{
		plantest.Pod(agent, "a"),
		plantest.Pod(agent, "a", plantest.Named("web"), plantest.OwnedBy("apps/v1", "ReplicaSet", "web")),
	} {
		obj, _ := trim.Object(pod) // the error is always nil
		if cached, ok := obj.(*corev1.Pod); ok {
			fmt.Printf("%s: node %q, containers: %d\n", cached.Name, cached.Spec.NodeName, len(cached.Spec.Containers))
		}
	}
	// Output:
	// agent-a: node "a", containers: 1
	// web: node "", containers: 0
}

// A trimmed node still has its resources, and a trimmed pod still uses them.
func ExampleForScheduling() {
	scans := plantest.DaemonSet("ops/scans", plantest.Request("cpu", "800m"))
	node, _ := trim.ForScheduling(plantest.Node("a", plantest.Capacity("cpu", "1"))) // the error is always nil
	other, _ := trim.ForScheduling(plantest.Pod(scans, "a"))

	matcher := fit.NewMatcher(&scans.Spec.Template.Spec, fit.Options{})
	fmt.Println(matcher.Decide(node.(*corev1.Node), fit.NewOccupancy(other.(*corev1.Pod))))
	// Output: Suspend
}
