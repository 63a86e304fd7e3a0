package rollout_test

import (
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// A policy updates one canary first, and busy nodes last.
func Example() {
	v1 := plantest.DaemonSet("demo/agent")
	v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"))
	snapshot := plantest.Snapshot(v2, v1, v2,
		plantest.Node("a", plantest.Label("busy", "true")), plantest.Pod(v1, "a"),
		plantest.Node("b"), plantest.Pod(v1, "b"),
		plantest.Node("c"), plantest.Pod(v1, "c"))

	busyLast := func(node *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
		if node.Labels["busy"] == "true" {
			return rollout.Terms{Rank: 1}
		}
		return rollout.Terms{}
	}
	p := rollout.All(policy.Canary(1), rollout.Policy{Node: rollout.WithoutRecord(busyLast)})
	plan, err := daemonset.Compute(snapshot, daemonset.Options{Policy: policy.ForAll(p)})
	if err != nil {
		panic(err)
	}
	fmt.Println("delete the pod on", plan.Deletes[0].Node)
	for _, node := range plan.Nodes {
		fmt.Println(node.Name, node.Reason)
	}
	// Output:
	// delete the pod on b
	// a CanaryIncomplete
	// b Outdated
	// c CanaryIncomplete
}

// One of four nodes may be without an available pod. The pod on node d is not available, so its
// replacement uses the budget, and the other nodes wait.
func ExampleDecide() {
	quarter := intstr.FromString("25%")
	budget, err := rollout.BudgetFor(appsv1.DaemonSetUpdateStrategy{
		RollingUpdate: &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &quarter},
	}, 4)
	if err != nil {
		fmt.Println(err)
		return
	}
	result := rollout.Decide(rollout.Input{
		Desired: 4,
		Budget:  budget,
		Nodes: []rollout.Node{
			{Name: "a", Eligible: true, Pods: []rollout.Pod{{Name: "p1", Health: rollout.Available, Updated: true}}},
			{Name: "b", Eligible: true, Pods: []rollout.Pod{{Name: "p2", Health: rollout.Available}}},
			{Name: "c", Eligible: true, Pods: []rollout.Pod{{Name: "p3", Health: rollout.Available}}},
			{Name: "d", Eligible: true, Pods: []rollout.Pod{{Name: "p4", Health: rollout.NotReady}}},
		},
	})
	for _, d := range result.Deletes {
		fmt.Println("delete", d.Pod.Name, "on", d.Node, d.Reason)
	}
	for _, w := range result.Waits {
		fmt.Println("wait", w.Node, w.Reason)
	}
	// Output:
	// delete p4 on d OutdatedUnavailable
	// wait b BudgetExhausted
	// wait c BudgetExhausted
}

// A controller for its own kind of workload updates one canary, and the other nodes ten minutes later. It converts the
// objects of its cache to nodes and pods.
func ExampleDecide_policy() {
	const currentRevision, minReadySeconds = "v2", 30
	now := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	in := rollout.Input{
		Budget: rollout.Budget{MaxUnavailable: 2},
		Policy: rollout.All(policy.Canary(1), policy.Bake(10*time.Minute)),
		Now:    now,
	}
	revisions := map[string]string{"node-a": "v2", "node-b": "v1", "node-c": "v1"} // of the pods, by node
	for name, revision := range revisions {
		node, pod := cachedNode(name), cachedPod(name, revision, now.Add(-4*time.Minute))
		health, _ := rollout.HealthOf(pod, minReadySeconds, now)
		in.Nodes = append(in.Nodes, rollout.Node{Name: name, Object: node, Eligible: true, Pods: []rollout.Pod{{
			Name:        pod.Name,
			UID:         pod.UID,
			Updated:     pod.Labels["revision"] == currentRevision,
			Health:      health,
			Terminating: pod.DeletionTimestamp != nil,
			Object:      pod,
		}}})
	}
	in.Desired = len(in.Nodes)
	for _, w := range rollout.Decide(in).Waits {
		fmt.Println(w.Node, w.Reason, "until", w.Until.Format(time.TimeOnly))
	}
	in.Now = now.Add(6 * time.Minute)
	for _, d := range rollout.Decide(in).Deletes {
		fmt.Println("delete", d.Pod.Name)
	}
	// Output:
	// node-b CanaryIncomplete until 12:06:00
	// node-c CanaryIncomplete until 12:06:00
	// delete pod-on-node-b
	// delete pod-on-node-c
}

func cachedNode(name string) *corev1.Node {
	return &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}}
}

func cachedPod(node, revision string, readySince time.Time) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "pod-on-" + node, Labels: map[string]string{"revision": revision}},
		Status: corev1.PodStatus{Conditions: []corev1.PodCondition{
			{Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(readySince)},
		}},
	}
}
