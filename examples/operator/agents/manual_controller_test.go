package agents //nolint:testpackage // docs/controllers.md shows the unexported setRequests with this test

import (
	"context"
	"fmt"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
)

// Each pod gets the requests for the size of its node. A change of the sizes rolls out.
func Example_requestsByNodeSize() {
	ctx, agent := context.Background(), &NodeAgent{}
	agent.Namespace, agent.Name, agent.Spec.Image = "ops", "logs", "logs:v1"
	agent.Spec.Requests = []SizeRequests{{Resources: cpu("50m")}, {MinCPU: resource.MustParse("16"), Resources: cpu("200m")}}
	cluster, key := fake.New(1), types.NamespacedName{Namespace: "ops", Name: "logs"}
	must(fake.Create(cluster, plantest.Node("large", plantest.Capacity("cpu", "32"))))
	must(fake.Create(cluster, plantest.Node("small", plantest.Capacity("cpu", "4"))))
	must(fake.Create(cluster, agent.DaemonSet()))
	driver := must(clusterapi.NewDriver(clusterapi.Config{
		API: cluster.NewClient(), Now: cluster.Now, Options: daemonset.Options{CustomizePod: setRequests},
	}))
	runMinute := func() {
		for range 60 {
			must(driver.Sync(ctx, key))
			cluster.Run(time.Second)
		}
		requests := map[string]string{}
		for _, pod := range fake.List[*corev1.Pod](cluster, "ops") {
			requests[pod.Spec.NodeName] = pod.Spec.Containers[0].Resources.Requests.Cpu().String()
		}
		fmt.Println(requests)
	}
	runMinute()
	agent.Spec.Requests[1].Resources = cpu("400m")
	must(fake.Edit(cluster, key, func(ds *appsv1.DaemonSet) { ds.Spec = agent.DaemonSet().Spec }))
	runMinute()
	// Output:
	// map[large:200m small:50m]
	// map[large:400m small:50m]
}

func cpu(quantity string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(quantity)}
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}
