package dump_test

import (
	"fmt"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// The template in this dump requests 100m. A webhook has added a sidecar with 50m to its pod.
func Example_overhead() {
	cluster, err := dump.Load("testdata/sidecar.yaml")
	if err != nil {
		panic(err)
	}
	var daemonSets []*appsv1.DaemonSet
	var pods []*corev1.Pod
	for _, ds := range cluster.DaemonSets() {
		if ds.Err != nil {
			panic(ds.Err)
		}
		daemonSets = append(daemonSets, ds.Objects.DaemonSet)
		pods = append(pods, ds.Objects.Pods...)
	}
	footprints := daemonset.NewFootprints(daemonSets, daemonset.Options{}).WithLivePods(pods)
	for _, pod := range footprints.OnNode(&corev1.Node{}).Pods {
		requests := fit.Requests(&pod.Spec)
		fmt.Println(pod.Name, requests.Cpu())
	}
	// Output: logs 150m
}
