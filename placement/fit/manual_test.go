package fit_test

import (
	"fmt"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// A node can be eligible for a pod that does not fit there now.
func Example_eligibleButFull() {
	spec := &plantest.DaemonSet("ops/logs", plantest.Request("cpu", "500m")).Spec.Template.Spec
	node := plantest.Node("a", plantest.Capacity("cpu", "1"))
	other := plantest.Pod(plantest.DaemonSet("ops/scans", plantest.Request("cpu", "800m")), "a")

	fmt.Println(placement.NewMatcher(spec, placement.Options{}).Evaluate(node).Decision)
	result := fit.NewMatcher(spec, fit.Options{}).Evaluate(node, fit.NewOccupancy(other))
	fmt.Println(result.Decision, result.Findings[0].Code)
	// Output:
	// Run
	// Suspend InsufficientResources
}
