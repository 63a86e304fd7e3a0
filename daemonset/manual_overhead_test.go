package daemonset_test

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// An autoscaler computes what the daemons request on a node that does not exist yet.
func Example_overhead() {
	daemonSets := []*appsv1.DaemonSet{
		plantest.DaemonSet("ops/logs", plantest.Request("cpu", "200m"), plantest.Request("memory", "256Mi")),
		plantest.DaemonSet("ops/metrics", plantest.Request("cpu", "100m")),
		plantest.DaemonSet("ops/driver", plantest.Select("pool", "gpu")),
	}
	footprints := daemonset.NewFootprints(daemonSets, daemonset.Options{})

	node := &corev1.Node{}
	node.Labels = map[string]string{"kubernetes.io/os": "linux", "pool": "general"}
	footprint := footprints.OnNode(node)

	fmt.Println(footprint.Requests.Pods(), footprint.Requests.Cpu(), footprint.Requests.Memory())
	for _, absent := range footprint.Absent {
		fmt.Println(absent.DaemonSet.Name, absent.Placement)
	}
	// Output:
	// 2 300m 256Mi
	// driver Exclude (NodeSelectorMismatch: pool must be "gpu", the node has "general")
}
