package events_test

import (
	"fmt"

	"github.com/daemonplan/daemonplan/daemonset/events"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// The handlers of informers ask the index which DaemonSets to enqueue.
func ExampleDaemonSetIndex() {
	logs := plantest.DaemonSet("demo/logs")
	var index events.DaemonSetIndex
	index.Update(logs)
	index.Update(plantest.DaemonSet("demo/gpu-driver", plantest.Select("gpu", "true")))

	node, pod := plantest.Node("a"), plantest.Pod(logs, "a")
	fmt.Println("a node is added:", index.NodeChanged(nil, node, nil))
	fmt.Println("a pod is added:", index.PodChanged(nil, pod))

	var pods events.PodsByNode
	pods.Update(nil, pod)
	labeled := plantest.Node("a", plantest.Label("gpu", "true"))
	fmt.Println("the node gets a label:", index.NodeChanged(node, labeled, pods.Get("a")))
	// Output:
	// a node is added: [demo/logs]
	// a pod is added: [demo/logs]
	// the node gets a label: [demo/gpu-driver]
}
