package expectations_test

import (
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/expectations"
)

// A controller creates a pod, and makes no further plan until its cache shows that pod.
func ExampleExpectations() {
	now := time.Date(2026, time.March, 10, 12, 0, 0, 0, time.UTC)
	cache := map[expectations.Object]*metav1.ObjectMeta{}
	get := func(o expectations.Object) *metav1.ObjectMeta { return cache[o] }
	pod := expectations.Object{Kind: "Pod", NamespacedName: types.NamespacedName{Namespace: "demo", Name: "agent-a"}}

	var writes expectations.Expectations
	writes.ExpectCreation(pod, now) // before the request
	writes.Created(pod, "uid-1")    // after the response
	_, wait := writes.Unsatisfied(now, get)
	fmt.Println("the cache is stale, wait:", wait)

	cache[pod] = &metav1.ObjectMeta{UID: "uid-1"}
	_, wait = writes.Unsatisfied(now, get)
	fmt.Println("the cache shows the pod, wait:", wait)
	// Output:
	// the cache is stale, wait: true
	// the cache shows the pod, wait: false
}
