package daemonset_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// daemonSetWithCPU returns a DaemonSet whose pods request that much CPU.
func daemonSetWithCPU(name, cpu string, options ...func(*appsv1.DaemonSet)) *appsv1.DaemonSet {
	labels := map[string]string{"app": name}
	ds := &appsv1.DaemonSet{
		ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: name},
		Spec: appsv1.DaemonSetSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{
				ObjectMeta: metav1.ObjectMeta{Labels: labels},
				Spec: corev1.PodSpec{Containers: []corev1.Container{{Name: "main", Image: "i", Resources: corev1.ResourceRequirements{
					Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(cpu)},
				}}}},
			},
		},
	}
	for _, option := range options {
		option(ds)
	}
	return ds
}

// nodeWithCPU returns a node with that much allocatable CPU.
func nodeWithCPU(name, cpu string) *corev1.Node {
	return &corev1.Node{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Status: corev1.NodeStatus{Allocatable: corev1.ResourceList{
			corev1.ResourceCPU: resource.MustParse(cpu), corev1.ResourcePods: resource.MustParse("10"),
		}},
	}
}

// podNames returns the names of the pods in a footprint.
func podNames(f daemonset.Footprint) []string {
	var names []string
	for _, pod := range f.Pods {
		names = append(names, pod.Name)
	}
	return names
}

// absences returns a line for each DaemonSet without a pod: its name, the decision, and the first finding or the error.
func absences(f daemonset.Footprint) []string {
	var lines []string
	for _, a := range f.Absent {
		line := a.DaemonSet.Name + " " + a.Placement.Decision.String()
		if len(a.Placement.Findings) > 0 {
			line += " " + string(a.Placement.Findings[0].Code)
		}
		if a.Err != nil {
			line += " " + a.Err.Error()
		}
		lines = append(lines, line)
	}
	return lines
}

func TestFootprint(t *testing.T) {
	priority := int32(1000)
	important := func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.Priority = &priority }
	class := func(name string) func(*appsv1.DaemonSet) {
		return func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.PriorityClassName = name }
	}
	gpu := func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = map[string]string{"gpu": "yes"} }
	invalid := func(ds *appsv1.DaemonSet) { ds.Spec.MinReadySeconds = -1 }
	deleting := func(ds *appsv1.DaemonSet) { ds.DeletionTimestamp = &metav1.Time{} }
	daemonSets := []*appsv1.DaemonSet{
		daemonSetWithCPU("b", "100m"), daemonSetWithCPU("a", "100m", class("custom")), nil, daemonSetWithCPU("driver", "0", gpu),
		daemonSetWithCPU("last", "500m"), daemonSetWithCPU("important", "200m", important),
		daemonSetWithCPU("cluster", "300m", class("system-cluster-critical")), daemonSetWithCPU("node", "300m", class("system-node-critical")),
		daemonSetWithCPU("invalid", "1m", invalid), daemonSetWithCPU("deleting", "1m", deleting),
	}
	all := []string{"node", "cluster", "important", "a", "b", "last"}
	notEligible := []string{
		"driver Exclude NodeSelectorMismatch",
		"invalid Undecided daemonset: invalid daemonSet.spec.minReadySeconds: -1 is negative",
	}
	noRoom := slices.Concat(notEligible, []string{"last Suspend InsufficientResources"})
	scheduling := daemonset.Options{Scheduling: &fit.Options{}}
	shutdown := nodeWithCPU("old", "1")
	shutdown.Status.Conditions = []corev1.NodeCondition{
		{Type: "GracefulNodeShutdownInProgress", Status: corev1.ConditionTrue}, {Type: "DrainInProgress", Status: corev1.ConditionTrue},
	}
	tests := []struct {
		name, why  string
		give       daemonset.Options
		node       *corev1.Node
		wantPods   []string
		wantCPU    string
		wantAbsent []string
	}{
		{"all pods", "Kubernetes creates pods that do not fit, and they stay pending", daemonset.Options{}, nodeWithCPU("new", "1"), all, "1500m", notEligible},
		{"only pods that fit", "pods are added by priority and name until the node is full", scheduling, nodeWithCPU("new", "1"), all[:5], "1", noRoom},
		{"unknown resources", "the size of a node that has not reported its resources is not known", scheduling, &corev1.Node{}, all, "1500m", notEligible},
		{"shutdown", "the node can be the model of a new one", daemonset.Options{}, shutdown, all, "1500m", notEligible},
		{"shutdown, only pods that fit", "a shutdown does not hide other findings", scheduling, shutdown, all[:5], "1", noRoom},
		{"no node", "there is nothing to evaluate", scheduling, nil, nil, "0", notEligible[1:]},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			before := tt.node.DeepCopy()
			got := daemonset.NewFootprints(daemonSets, tt.give).OnNode(tt.node)
			assert.Equal(t, tt.wantPods, podNames(got), tt.why)
			assert.Equal(t, tt.wantCPU, got.Requests.Cpu().String())
			assert.EqualValues(t, len(tt.wantPods), got.Requests.Pods().Value())
			assert.Equal(t, tt.wantAbsent, absences(got))
			assert.Equal(t, before, tt.node, "the node is only read")
		})
	}

	pod := daemonset.NewFootprints(daemonSets, daemonset.Options{}).OnNode(&corev1.Node{}).Pods[2]
	assert.Equal(t, map[string]string{"app": "important"}, pod.Labels)
	assert.Len(t, pod.Spec.Tolerations, 6, "all pods of DaemonSets get default tolerations")
	assert.NotNil(t, metav1.GetControllerOf(pod))
	assert.Zero(t, daemonset.NewFootprints(nil, daemonset.Options{}).OnNode(nodeWithCPU("new", "1")))
}

func TestFootprintWithoutSelector(t *testing.T) {
	bare := func(ds *appsv1.DaemonSet) { ds.Spec.Selector, ds.Spec.Template.Labels = nil, nil }
	got := daemonset.NewFootprints([]*appsv1.DaemonSet{
		daemonSetWithCPU("bare", "100m", bare),
		daemonSetWithCPU("deleting", "1", bare, func(ds *appsv1.DaemonSet) { ds.DeletionTimestamp = &metav1.Time{} }),
		daemonSetWithCPU("empty", "1", func(ds *appsv1.DaemonSet) { ds.Spec.Selector = &metav1.LabelSelector{} }),
	}, daemonset.Options{CustomizePod: func(*corev1.Node, *corev1.PodTemplateSpec) {}}).OnNode(&corev1.Node{})
	assert.Equal(t, "100m", got.Requests.Cpu().String())
	assert.Empty(t, got.Absent)
}

func TestFootprintWithLivePods(t *testing.T) {
	node, uid := nodeWithCPU("new", "1"), func(ds *appsv1.DaemonSet) { ds.UID = "1" }
	cpu := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m")}
	live := func(request string, change func(*corev1.Pod)) *corev1.Pod {
		pod, err := daemonset.PodFor(daemonSetWithCPU("a", request, uid), nodeWithCPU("old", "1"), daemonset.Options{})
		require.NoError(t, err)
		change(pod)
		return pod
	}
	old, newer := live("2", func(*corev1.Pod) {}), live("200m", func(p *corev1.Pod) { p.CreationTimestamp = metav1.Unix(1, 0) })
	tests := []struct {
		name string
		give []*corev1.Pod
		want string
	}{
		{"newest pod", []*corev1.Pod{old, nil, newer, old, {}}, "201m"},
		{"does not fit", []*corev1.Pod{old}, "1m"},
		{"overhead", []*corev1.Pod{live("100m", func(p *corev1.Pod) { p.Spec.Overhead = cpu })}, "151m"},
		{"init container", []*corev1.Pod{live("100m", func(p *corev1.Pod) { p.Spec.InitContainers = newer.Spec.Containers })}, "201m"},
		{"pod level", []*corev1.Pod{live("0", func(p *corev1.Pod) { p.Spec.Resources = &corev1.ResourceRequirements{Requests: cpu} })}, "51m"},
		{"failed pod", []*corev1.Pod{live("300m", func(p *corev1.Pod) { p.Status.Phase = corev1.PodFailed })}, "301m"},
		{"other namespace", []*corev1.Pod{live("2", func(p *corev1.Pod) { p.Namespace = "other" })}, "101m"},
		{"other UID", []*corev1.Pod{live("2", func(p *corev1.Pod) { p.OwnerReferences[0].UID = "2" })}, "101m"},
		{"other kind", []*corev1.Pod{live("2", func(p *corev1.Pod) { p.OwnerReferences[0].Kind = "Job" })}, "101m"},
		{"DaemonSet without UID", []*corev1.Pod{live("5m", func(p *corev1.Pod) { p.OwnerReferences[0].Name = "b" })}, "105m"},
	}
	for _, customize := range []func(*corev1.Node, *corev1.PodTemplateSpec){nil, func(*corev1.Node, *corev1.PodTemplateSpec) {}} {
		f := daemonset.NewFootprints([]*appsv1.DaemonSet{daemonSetWithCPU("a", "100m", uid), daemonSetWithCPU("b", "1m")},
			daemonset.Options{Scheduling: &fit.Options{}, CustomizePod: customize})
		for _, tt := range tests {
			got, original := f.WithLivePods(tt.give).OnNode(node), f.OnNode(node)
			assert.Equal(t, tt.want, got.Requests.Cpu().String(), tt.name)
			assert.Equal(t, "101m", original.Requests.Cpu().String(), tt.name)
		}
	}
}

func TestOccupancyReservesPlannedPods(t *testing.T) {
	custom := schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "NodeAgent"}
	for _, o := range []daemonset.Options{{}, {Owner: custom}, {Scheduling: &fit.Options{}}, {Owner: custom, Scheduling: &fit.Options{}}} {
		planned := func(name, cpu string) *corev1.Pod {
			plan, err := daemonset.Compute(daemonset.Snapshot{Now: metav1.Unix(1, 0).Time, Objects: daemonset.Objects{
				DaemonSet: daemonSetWithCPU(name, cpu), Nodes: []*corev1.Node{nodeWithCPU("n", "4")},
			}}, o)
			require.NoError(t, err)
			return plan.Pod(plan.Creates[0])
		}
		occupancy := fit.NewOccupancy(planned("a", "1"), planned("a", "1"), planned("a", "2"), planned("b", "1"))
		assert.Equal(t, 3, occupancy.Len(), "one pod for each owner and revision")
		assert.True(t, occupancy.Remove(planned("a", "1")))
		assert.False(t, occupancy.Remove(planned("a", "1")))
		assert.Equal(t, 2, occupancy.Len())

		replica := planned("a", "1")
		owner := &replica.OwnerReferences[0]
		owner.APIVersion, owner.Kind = "apps/v1", "StatefulSet"
		assert.Equal(t, 2, fit.NewOccupancy(replica, replica).Len(), "replicas of a built-in workload")
		owner.APIVersion, owner.Kind, replica.Spec.Tolerations = "example.com/v1", "CloneSet", replica.Spec.Tolerations[:2]
		assert.Equal(t, 2, fit.NewOccupancy(replica, replica).Len(), "replicas of a custom workload")
	}
}

// The end-to-end tests compare more specs with the pods that an API server stores.
func TestFootprintPodsHaveDefaults(t *testing.T) {
	ds := daemonSetWithCPU("a", "1")
	ds.Spec.Template.Spec = corev1.PodSpec{
		HostNetwork: true, PriorityClassName: "system-node-critical",
		Containers: []corev1.Container{{
			Name: "main", Ports: []corev1.ContainerPort{{ContainerPort: 53}},
			Resources: corev1.ResourceRequirements{Limits: corev1.ResourceList{"cpu": resource.MustParse("500m"), "swap": resource.MustParse("1Gi")}},
		}},
	}
	before := ds.DeepCopy()
	limitPod := func(_ *corev1.Node, t *corev1.PodTemplateSpec) {
		t.Spec.Resources = &corev1.ResourceRequirements{Limits: corev1.ResourceList{"memory": resource.MustParse("1Gi")}}
	}
	for _, o := range []daemonset.Options{{}, {CustomizePod: limitPod}} {
		spec := daemonset.NewFootprints([]*appsv1.DaemonSet{ds}, o).OnNode(&corev1.Node{}).Pods[0].Spec
		assert.Len(t, spec.Containers[0].Resources.Requests, 1)
		assert.Equal(t, "500m", spec.Containers[0].Resources.Requests.Cpu().String())
		assert.Equal(t, []corev1.ContainerPort{{ContainerPort: 53, HostPort: 53, Protocol: "TCP"}}, spec.Containers[0].Ports)
		assert.EqualValues(t, 2000001000, *spec.Priority)
		if o.CustomizePod != nil {
			assert.Equal(t, "500m 1Gi", spec.Resources.Requests.Cpu().String()+" "+spec.Resources.Requests.Memory().String())
		}
		assert.Equal(t, before, ds)
	}
}
