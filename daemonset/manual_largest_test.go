package daemonset_test

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// An autoscaler does not know the zone of the next node, nor whether it is a spot instance.
func ExampleFootprints_Largest() {
	footprints := daemonset.NewFootprints([]*appsv1.DaemonSet{
		plantest.DaemonSet("ops/dns-a", plantest.Request("cpu", "200m"), plantest.Select("zone", "a")),
		plantest.DaemonSet("ops/dns-b", plantest.Request("cpu", "200m"), plantest.Select("zone", "b")),
		plantest.DaemonSet("ops/spot", plantest.Request("cpu", "50m"), plantest.Select("capacity", "spot")),
	}, daemonset.Options{})
	possible := map[string][]string{"zone": {"a", "b"}, "capacity": {"spot", daemonset.NoLabel}}
	worst, err := footprints.Largest(&corev1.Node{}, possible)
	if err != nil {
		panic(err)
	}
	fmt.Println(worst.Requests.Pods(), worst.Requests.Cpu(), len(worst.Pods))
	// Output: 2 250m 3
}
