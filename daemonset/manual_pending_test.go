package daemonset_test

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/expectations"
)

// A caller without the Driver remembers its writes, so that a stale cache causes no second pod.
func Example_pending() {
	ds := plantest.DaemonSet("demo/agent")
	cache := plantest.Snapshot(ds, ds, plantest.Node("a")).Objects
	var server []*corev1.Pod
	createPod := func(pod *corev1.Pod) {
		pod.Name, pod.UID = pod.GenerateName+"x7k2p", "uid-1"
		server = append(server, pod)
	}
	fromCache := func(o expectations.Object) *metav1.ObjectMeta {
		for _, pod := range cache.Pods {
			if pod.Name == o.Name {
				return &pod.ObjectMeta
			}
		}
		return nil
	}

	var writes expectations.Expectations // one for each DaemonSet
	object := func(namespace, name string) expectations.Object {
		return expectations.Object{Kind: "Pod", NamespacedName: types.NamespacedName{Namespace: namespace, Name: name}}
	}
	sync := func() {
		now := plantest.Now()
		pending := writes.Pending(now, fromCache) // first, so that the objects are at least as new
		snapshot := daemonset.Snapshot{Objects: cache, Pending: pending, Now: now}
		plan, err := daemonset.Compute(snapshot, daemonset.Options{})
		if err != nil {
			panic(err)
		}
		for _, create := range plan.Creates {
			pod := plan.Pod(create)
			writes.ExpectCreation(object(pod.Namespace, pod.Name), now) // the name is still empty
			createPod(pod)
			writes.Created(object(pod.Namespace, pod.Name), pod.UID) // after an error, the UID is empty
		}
		fmt.Printf("creates: %d, reason: %q\n", len(plan.Creates), plan.Reason)
	}
	sync()
	sync()
	cache.Pods = server
	sync()
	// Output:
	// creates: 1, reason: ""
	// creates: 0, reason: "WritesPending"
	// creates: 0, reason: ""
}
