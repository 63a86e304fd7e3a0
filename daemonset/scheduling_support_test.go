package daemonset_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	resourcev1 "k8s.io/api/resource/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

func restartAllContainers(ds *appsv1.DaemonSet) {
	ds.Spec.Template.Spec.Containers[0].RestartPolicyRules = []corev1.ContainerRestartRule{{Action: "RestartAllContainers"}}
}

// A controller that binds its own pods waits, and a footprint leaves out only what is known not to fit.
func TestSchedulingWaitsForSupport(t *testing.T) {
	class := &resourcev1.DeviceClass{}
	class.Name = "gpu"
	o := daemonset.Options{Scheduling: &fit.Options{DeviceClasses: []*resourcev1.DeviceClass{class}}}
	for _, tt := range []struct {
		name, kubelet string
		give          plantest.DaemonSetOption
		want          placement.Code
	}{
		{"system", "", func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.OS = &corev1.PodOS{Name: "windows"} }, placement.OSMismatch},
		{"label", "", func(ds *appsv1.DaemonSet) { ds.Spec.Template.Labels[corev1.LabelOSStable] = "windows" }, placement.OSMismatch},
		{"feature", "v1.37.2", restartAllContainers, placement.NodeFeatureMissing},
		{"unknown feature", "", restartAllContainers, placement.FitUnknown},
		{"device of a class", "v1.37.2", plantest.Request("deviceclass.resource.kubernetes.io/gpu", "1"), placement.InsufficientResources},
	} {
		t.Run(tt.name, func(t *testing.T) {
			ds, node := plantest.DaemonSet("ns/agent", tt.give), plantest.Node("a")
			node.Status.NodeInfo.KubeletVersion = tt.kubelet
			plan, err := daemonset.Compute(plantest.Snapshot(ds, node), o)
			require.NoError(t, err)
			assert.Empty(t, plan.Creates)
			assert.Equal(t, []daemonset.Suspension{{Node: "a", Codes: []placement.Code{tt.want}}}, plan.Suspended)

			plan, err = daemonset.Compute(plantest.Snapshot(ds, ds, node, plantest.Pod(ds, "a")), o)
			require.NoError(t, err)
			assert.Empty(t, plan.Deletes, "an updated pod stays")

			footprint := daemonset.NewFootprints([]*appsv1.DaemonSet{ds}, o).OnNode(node)
			assert.Equal(t, tt.want == placement.FitUnknown, len(footprint.Pods) == 1)
		})
	}
}

func TestSurgeWithDeviceOfClass(t *testing.T) {
	const gpu = "example.com/gpu"
	for _, tt := range []struct {
		name, why, cpu   string
		claimed          bool
		scheduling       *fit.Options
		creates, deletes int
	}{
		{name: "room", why: "kube-scheduler decides about a second device", cpu: "1", claimed: true, creates: 1},
		{name: "no room", why: "the new pod gets the device of the old one", cpu: "3", claimed: true, deletes: 1},
		{name: "no room and no claim", why: "an unknown answer deletes nothing", cpu: "3"},
		{name: "own binding", why: "the new pod would get no device", cpu: "1", claimed: true, scheduling: &fit.Options{}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			release := func(image string) *appsv1.DaemonSet {
				return plantest.DaemonSet("ns/agent", plantest.MaxSurge("1"), plantest.Request(gpu, "1"), plantest.Request("cpu", tt.cpu), plantest.Image(image))
			}
			v1, v2 := release("agent:1"), release("agent:2")
			pod := plantest.Pod(v1, "a")
			if tt.claimed {
				pod.Status.ExtendedResourceClaimStatus = &corev1.PodExtendedResourceClaimStatus{
					RequestMappings: []corev1.ContainerExtendedResourceRequest{{ResourceName: gpu}},
				}
			}
			o := daemonset.Options{Surge: daemonset.SurgeOrReplace, Scheduling: tt.scheduling}
			plan, err := daemonset.Compute(plantest.Snapshot(v2, v1, v2, plantest.Node("a"), pod), o)
			require.NoError(t, err)
			assert.Len(t, plan.Creates, tt.creates, tt.why)
			assert.Len(t, plan.Deletes, tt.deletes, tt.why)
		})
	}
}
