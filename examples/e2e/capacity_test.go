package e2e_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/yaml"
)

// tightRollout is an update of three nodes with 2 CPUs each. Only the first one has other pods. The budget is two nodes, so
// the result does not depend on the order of the controller.
type tightRollout struct {
	name          string
	before, after string   // fields of the pod spec; after changes before
	others        []string // the same for the pods other-0, other-1 and so on
	surge         bool
	limitRange    bool // containers request 600m CPU by default
	stuck         bool // on the first node
	victims       []string
}

func requesting(list string) string {
	return "containers: [{name: main, image: app, resources: {limits: {" + list + "}}}]\n"
}

func tightRollouts() []tightRollout {
	const (
		port  = "containers: [{name: main, image: app, ports: [{containerPort: 80, hostPort: 80}]}]"
		setup = "initContainers: [{name: setup, image: app, resources: {requests: {cpu: 600m}}"
		high  = "priorityClassName: tight-high\n"
	)
	small, large, device := requesting("cpu: 600m"), requesting("cpu: 1100m"), requesting("example.com/gpu: 1")
	half := []string{requesting("cpu: 1")}
	return []tightRollout{
		{name: "cpu", others: half, after: large, stuck: true},
		{name: "exact", others: half, before: small, after: half[0]},
		{name: "memory", others: []string{requesting("memory: 3Gi")}, after: requesting("memory: 2Gi"), stuck: true},
		{name: "device", others: []string{device}, after: device, stuck: true},
		{name: "pod-limit", others: []string{"", ""}, surge: true, stuck: true},
		{name: "host-port", others: []string{port}, after: port, stuck: true},
		{name: "surge", others: half, before: small, surge: true, stuck: true},
		{name: "init", others: half, after: small + setup + "}]"},
		{name: "sidecar", others: half, after: small + setup + ", restartPolicy: Always}]", stuck: true},
		{name: "limit-range", others: half, limitRange: true, surge: true, stuck: true},
		{name: "preempt", others: []string{requesting("cpu: 100m"), half[0]}, before: high, after: large, victims: []string{"other-1"}},
		{name: "preempt-port", others: []string{port}, before: high, after: port, victims: []string{"other-0"}},
		{name: "equal-priority", others: []string{half[0] + high}, after: large + high, stuck: true},
		{name: "never", others: half, before: "priorityClassName: tight-never", after: large, stuck: true},
		{name: "critical", others: []string{half[0] + high}, after: large + "priorityClassName: system-node-critical", victims: []string{"other-0"}},
	}
}

// TestTightRollouts compares simulations with kube-scheduler and the stock controller.
func TestTightRollouts(t *testing.T) {
	t.Parallel()
	plane, process := stockPlane(t)
	for name, policy := range map[string]corev1.PreemptionPolicy{"tight-high": corev1.PreemptLowerPriority, "tight-never": corev1.PreemptNever} {
		class := &schedulingv1.PriorityClass{ObjectMeta: metav1.ObjectMeta{Name: name}, Value: 1000, PreemptionPolicy: &policy}
		if _, err := plane.Client.SchedulingV1().PriorityClasses().Create(t.Context(), class, metav1.CreateOptions{}); err != nil {
			require.ErrorContains(t, err, "already exists")
		}
	}
	for _, tt := range tightRollouts() {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			s := newFixture(t, plane, "tight-"+tt.name, 0)
			s.controller = process
			tt.prepare(s)
			change := func(ds *appsv1.DaemonSet) {
				require.NoError(t, yaml.Unmarshal([]byte(tt.after), &ds.Spec.Template.Spec))
				image("v2")(ds)
			}
			want := tightEnd{outcome: simulate.Complete, complete: 3, victims: tt.victims}
			if tt.stuck {
				want = tightEnd{outcome: simulate.Stalled, complete: 2, stuck: []string{s.node(0)}}
			}
			assert.Equal(t, want, predictTightEnd(s, change), "in the simulation")
			s.change(change)
			s.eventually("the rollout ends", func() (bool, string) {
				got := tt.observe(s)
				return assert.ObjectsAreEqual(want, got), fmt.Sprint(got)
			})
			s.waitUntilIdle()
			assert.Equal(t, want, tt.observe(s), "in the cluster")
		})
	}
}

func (tt tightRollout) prepare(s *fixture) {
	core, quantity := s.client.CoreV1(), resource.MustParse
	size := corev1.ResourceList{"cpu": quantity("2"), "memory": quantity("4Gi"), "pods": quantity("3"), "example.com/gpu": quantity("1")}
	for i := range 3 {
		_, err := core.Nodes().Create(s.ctx, &corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: s.node(i), Labels: map[string]string{pool: s.ns}},
			Status:     corev1.NodeStatus{Capacity: size, Allocatable: size},
		}, metav1.CreateOptions{})
		require.NoError(s.t, err)
	}
	if tt.limitRange {
		_, err := core.LimitRanges(s.ns).Create(s.ctx, &corev1.LimitRange{
			ObjectMeta: metav1.ObjectMeta{Name: "defaults"},
			Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{
				{Type: corev1.LimitTypeContainer, DefaultRequest: corev1.ResourceList{"cpu": quantity("600m")}},
			}},
		}, metav1.CreateOptions{})
		require.NoError(s.t, err)
	}
	for i, fields := range tt.others {
		pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("other-", i)}, Spec: s.newDaemonSet("other").Spec.Template.Spec}
		require.NoError(s.t, yaml.Unmarshal([]byte("nodeName: "+s.node(0)+"\n"+fields), &pod.Spec))
		_, err := core.Pods(s.ns).Create(s.ctx, pod, metav1.CreateOptions{})
		require.NoError(s.t, err)
	}
	unavailable, surge := intstr.FromInt32(2), intstr.FromInt32(0)
	if tt.surge {
		unavailable, surge = surge, unavailable
	}
	s.create(rollingUpdate(unavailable, surge), func(ds *appsv1.DaemonSet) {
		require.NoError(s.t, yaml.Unmarshal([]byte(tt.before), &ds.Spec.Template.Spec))
	})
	s.waitForStatus(complete(3))
}

type tightEnd struct {
	outcome        simulate.Outcome
	complete       int
	stuck, victims []string
}

func predictTightEnd(s *fixture, change func(*appsv1.DaemonSet)) tightEnd {
	text, err := s.plane.Kubectl(s.ctx, "get", "daemonsets,controllerrevisions,pods,nodes", "-n", s.ns, "-o", "json")
	require.NoError(s.t, err)
	var cluster dump.Cluster
	require.NoError(s.t, cluster.Read("dump.json", strings.NewReader(text)))
	snapshot, err := cluster.Snapshot(s.ns + "/" + daemonSetName)
	require.NoError(s.t, err)
	manifest := snapshot.Objects.DaemonSet.DeepCopy()
	change(manifest)
	snapshot.Now, snapshot.Objects.StoredTemplate = time.Now(), nil
	snapshot.Objects.DaemonSet, err = diff.Apply(snapshot.Objects.DaemonSet, manifest)
	require.NoError(s.t, err)
	r, err := simulate.Run(s.ctx, snapshot, simulate.Options{Model: simulate.DefaultModel()})
	require.NoError(s.t, err)
	end := tightEnd{outcome: r.Outcome, complete: r.Complete}
	for _, n := range r.Capacity.Stuck {
		end.stuck = append(end.stuck, n.Node)
	}
	for _, p := range r.Capacity.Preemptions {
		for _, name := range p.Pods {
			end.victims = append(end.victims, strings.TrimPrefix(name, s.ns+"/"))
		}
	}
	return end
}

func (tt tightRollout) observe(s *fixture) tightEnd {
	end, pods := tightEnd{outcome: simulate.Complete}, s.allPods()
	for _, pod := range pointers(pods) {
		if slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool { return c.Reason == corev1.PodReasonUnschedulable }) {
			node, _ := placement.TargetNode(pod)
			end.outcome, end.stuck = simulate.Stalled, append(end.stuck, node)
		} else if hasReadyCondition(pod) && strings.HasSuffix(pod.Spec.Containers[0].Image, ":v2") {
			end.complete++
		}
	}
	for i := range tt.others {
		if name := fmt.Sprint("other-", i); !slices.ContainsFunc(pods, func(p corev1.Pod) bool { return p.Name == name }) {
			end.victims = append(end.victims, name)
		}
	}
	return end
}
