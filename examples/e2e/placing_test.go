package e2e_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/util/retry"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
	"github.com/daemonplan/daemonplan/examples/e2e/witness"
)

// TestPlacing runs the controller with --place-pods on a control plane without kube-scheduler. Only the controller and
// the test bind pods to nodes.
func TestPlacing(t *testing.T) {
	own := controllers()[0]
	plane, err := controlplane.Start(t.Context(), controlplane.Options{Users: []controlplane.User{own.user}, NoScheduler: true})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, plane.Stop()) })
	require.NoError(t, grant(plane))
	own.args = func(l launch) []string { return append(daemonplanArgs(l), "--place-pods") }
	process := own.run(t, plane, launch{replica: "-places"})
	for _, sc := range placingScenarios() {
		t.Run(sc.name, func(t *testing.T) {
			t.Parallel()
			s := newFixture(t, plane, sc.name, 0)
			s.controller = process
			sc.run(s)
			s.checkBoundAtCreation()
		})
	}
}

func placingScenarios() []scenario {
	return []scenario{
		{name: "room", description: "each node gets a pod as soon as the pod fits", run: placeWherePodFits},
		{name: "host-port", description: "a node gets its pod when the host port is free", run: placeOnHostPort},
		{name: "rivals", description: "two DaemonSets compete for nodes on which only one pod fits, and stop creating pods", run: placeCompeting},
	}
}

func placeWherePodFits(s *fixture) {
	s.addNodeWithCPU(0, "1")
	s.addNodeWithCPU(1, "200m")
	s.addNodeWithCPU(2, "1")
	cpu := containerWithRequests("800m", 0)
	otherPod := s.createOtherPod(2, cpu)
	s.create(withRequests("500m", 0), rollingUpdate(intstr.FromInt(1), intstr.FromInt(0)))
	s.waitForStatus(status{desired: 3, current: 1, ready: 1, updated: 1, available: 1, unavailable: 2})
	assert.Equal(s.t, "0=v1", s.images())
	s.checkSuspendedOn(1, 2)

	s.remove(otherPod)
	s.waitForStatus(status{desired: 3, current: 2, ready: 2, updated: 2, available: 2, unavailable: 1})
	assert.Equal(s.t, "0=v1 2=v1", s.images())
	s.setNodeCPU(1, "1")
	s.waitForStatus(complete(3))
	s.checkSuspendedOn(1, 2)

	s.change(image("v2"))
	s.waitForStatus(complete(3))
	assert.Equal(s.t, "0=v2 1=v2 2=v2", s.images())
	assert.Equal(s.t, 6, s.witness.History().CountPods(s.get()), "every pod was made once for each template")
}

func placeOnHostPort(s *fixture) {
	s.addNodeWithCPU(0, "1")
	s.addNodeWithCPU(1, "1")
	otherPod := s.createOtherPod(1, containerWithRequests("0", 9100))
	s.create(withRequests("0", 9100))
	s.waitForStatus(complete(1)) // a node on which the host port is in use is not counted, as in Kubernetes v1.12
	assert.Equal(s.t, "0=v1", s.images())
	s.checkSuspendedOn(1)
	s.remove(otherPod)
	s.waitForStatus(complete(2))
	s.checkSuspendedOn(1)
	assert.Equal(s.t, 2, s.witness.History().CountPods(s.get()))
}

func placeCompeting(s *fixture) {
	// Only one of the two pods fits on each node, so both DaemonSets always have nodes without a pod. The pod that the
	// test deletes then exceeds maxUnavailable.
	s.allowed = append(s.allowed, witness.Missing, witness.OverBudget)
	const nodes = 10
	for i := range nodes {
		s.addNodeWithCPU(i, "1")
	}
	competing := []*appsv1.DaemonSet{
		s.createDaemonSet(s.newDaemonSet("red", withRequests("600m", 0))), s.createDaemonSet(s.newDaemonSet("blue", withRequests("600m", 0))),
	}
	created := func() (created int) {
		for _, ds := range competing {
			created += s.witness.History().CountPods(ds)
		}
		return created
	}
	s.waitForPodOnEachNode(nodes)
	s.waitUntilIdle()
	assert.Equal(s.t, nodes, created(), "nothing was made in vain")

	// After a pod is deleted, either DaemonSet can create the next pod on its node.
	s.remove(&s.allPods()[0])
	s.waitForPodOnEachNode(nodes)
	s.waitUntilIdle()
	assert.Equal(s.t, nodes+1, created())
}

// addNodeWithCPU adds a node with this CPU capacity.
func (s *fixture) addNodeWithCPU(i int, cpu string) {
	s.t.Helper()
	node := &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: s.node(i), Labels: map[string]string{pool: s.ns}},
		Status:     corev1.NodeStatus{Capacity: nodeResources(cpu), Allocatable: nodeResources(cpu)},
	}
	_, err := s.client.CoreV1().Nodes().Create(s.ctx, node, metav1.CreateOptions{})
	require.NoError(s.t, err)
}

func nodeResources(cpu string) corev1.ResourceList {
	return corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse(cpu), corev1.ResourceMemory: resource.MustParse("1Gi"), corev1.ResourcePods: resource.MustParse("10"),
	}
}

// setNodeCPU changes the CPU capacity of a node.
func (s *fixture) setNodeCPU(i int, cpu string) {
	s.t.Helper()
	require.NoError(s.t, retry.RetryOnConflict(retry.DefaultBackoff, func() error {
		node, err := s.client.CoreV1().Nodes().Get(s.ctx, s.node(i), metav1.GetOptions{})
		if err != nil {
			return err
		}
		node.Status.Capacity, node.Status.Allocatable = nodeResources(cpu), nodeResources(cpu)
		_, err = s.client.CoreV1().Nodes().UpdateStatus(s.ctx, node, metav1.UpdateOptions{})
		return err
	}))
}

// containerWithRequests returns a container that requests CPU and a host port. Zero means no host port.
func containerWithRequests(cpu string, port int32) corev1.Container {
	c := corev1.Container{Name: "main", Image: "registry.example/agent:v1"}
	c.Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)}
	if port > 0 {
		c.Ports = []corev1.ContainerPort{{ContainerPort: port, HostPort: port}}
	}
	return c
}

func withRequests(cpu string, port int32) func(*appsv1.DaemonSet) {
	return func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.Containers = []corev1.Container{containerWithRequests(cpu, port)}
	}
}

// createOtherPod creates a pod without an owner that is bound to a node.
func (s *fixture) createOtherPod(node int, container corev1.Container) *corev1.Pod {
	s.t.Helper()
	pod := &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "stranger"},
		Spec: corev1.PodSpec{
			NodeName: s.node(node), Containers: []corev1.Container{container}, TerminationGracePeriodSeconds: new(int64(1)),
		},
	}
	stored, err := s.client.CoreV1().Pods(s.ns).Create(s.ctx, pod, metav1.CreateOptions{})
	require.NoError(s.t, err)
	return stored
}

func (s *fixture) remove(pod *corev1.Pod) {
	s.t.Helper()
	require.NoError(s.t, s.client.CoreV1().Pods(s.ns).Delete(s.ctx, pod.Name, metav1.DeleteOptions{}))
}

// checkSuspendedOn waits for FailedPlacement events of the DaemonSet. It checks that there is one for each of these
// nodes, and none for other nodes.
func (s *fixture) checkSuspendedOn(nodes ...int) {
	s.t.Helper()
	want := map[string]int32{}
	for _, i := range nodes {
		want[s.node(i)] = 1
	}
	s.eventually("events FailedPlacement", func() (bool, string) { return len(s.failedPlacements()) >= len(want), "" })
	assert.Equal(s.t, want, s.failedPlacements())
}

// failedPlacements returns the number of FailedPlacement events of the DaemonSet by node.
func (s *fixture) failedPlacements() map[string]int32 {
	s.t.Helper()
	list, err := s.client.CoreV1().Events(s.ns).List(s.ctx, metav1.ListOptions{})
	require.NoError(s.t, err)
	counts := map[string]int32{}
	for _, event := range list.Items {
		if event.InvolvedObject.Name == daemonSetName && event.Reason == "FailedPlacement" {
			_, rest, _ := strings.Cut(event.Message, " on node ")
			node, _, _ := strings.Cut(rest, ":")
			counts[node] += max(1, event.Count)
		}
	}
	return counts
}

// waitForPodOnEachNode returns when this number of nodes have one running pod each.
func (s *fixture) waitForPodOnEachNode(want int) {
	s.t.Helper()
	s.eventually("a pod on each node", func() (bool, string) {
		var on []string
		for _, pod := range s.allPods() {
			if pod.DeletionTimestamp == nil && pod.Status.Phase == corev1.PodRunning {
				on = append(on, strings.TrimPrefix(pod.Spec.NodeName, s.ns+"-"))
			}
		}
		slices.Sort(on)
		return len(on) == want && len(slices.Compact(slices.Clone(on))) == want, strings.Join(on, " ")
	})
}

// checkBoundAtCreation checks that every pod had a node name when it was created.
func (s *fixture) checkBoundAtCreation() {
	s.t.Helper()
	seen := 0
	for _, change := range s.witness.History() {
		if pod, ok := change.Object.(*corev1.Pod); ok && change.Type == watch.Added {
			seen++
			assert.NotEmpty(s.t, pod.Spec.NodeName, pod.Name)
		}
	}
	assert.NotZero(s.t, seen)
}
