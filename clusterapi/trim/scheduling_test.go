package trim_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// TestSamePlansWithScheduling checks that plans which depend on other pods are equal for trimmed and for complete objects. The
// plans contain the findings for each node, with their amounts and holders.
func TestSamePlansWithScheduling(t *testing.T) {
	gen.SkipInSmallRun(t)
	options := []daemonset.Options{
		{Scheduling: &fit.Options{}},
		{Scheduling: &fit.Options{NodeConditions: true, CriticalResources: true}, Surge: daemonset.SurgeOrReplace},
		{Scheduling: &fit.Options{}, Policy: policy.ForAll(policy.Canary(1), policy.SkipDown(), policy.MaxFailed(1, time.Minute, true))},
		{Surge: daemonset.SurgeIfFits},
		{Surge: daemonset.SurgeOrReplace},
	}
	seen := map[placement.Code]int{}
	for seed := range uint64(gen.Seeds(400, 20_000)) {
		options, snapshot := options[seed%5], crowdedSnapshot(seed)
		want, wantErr := daemonset.Compute(snapshot, options)
		snapshot.Objects = forScheduling(t, snapshot.Objects)
		got, err := daemonset.Compute(snapshot, options)
		require.Equal(t, wantErr, err)
		require.Equal(t, want, got, "seed %d", seed)
		for _, node := range want.Nodes {
			for _, f := range node.Placement.Findings {
				seen[f.Code]++
			}
		}
	}
	require.Empty(t, gen.Missing(seen,
		placement.InsufficientResources, placement.HostPortTaken, placement.VolumeConflict, placement.VolumeCountExceeded, placement.OSMismatch,
		placement.NodeFeatureMissing, placement.NodeMemoryPressure, placement.NodeDiskPressure, placement.NodePIDPressure,
		placement.NodeNetworkUnavailable, placement.NodeNotReady,
	), "no plan has these findings")
}

// TestSameFit uses package fit as a scheduler does. Unlike in plans, the device classes are unknown, and claims have volumes.
func TestSameFit(t *testing.T) {
	for seed := range uint64(gen.Sample(gen.Seeds(200, 10_000))) {
		complete := crowdedSnapshot(seed).Objects
		short := forScheduling(t, complete)
		matcher := fit.NewMatcher(&complete.DaemonSet.Spec.Template.Spec, fit.Options{Namespace: "shop", PersistentVolumes: exclusiveVolumes()})
		for i := range complete.Nodes {
			evaluate := func(o daemonset.Objects) placement.Result {
				others := o.OtherPods[i*podsPerNode:][:podsPerNode]
				return matcher.Evaluate(o.Nodes[i], fit.NewOccupancy(others...), others[0])
			}
			require.Equal(t, evaluate(complete), evaluate(short), "seed %d, node %d", seed, i)
		}
	}
}

func forScheduling(t *testing.T, o daemonset.Objects) daemonset.Objects {
	t.Helper()
	return daemonset.Objects{
		DaemonSet: transformed(t, trim.ForScheduling, o.DaemonSet),
		Nodes:     all(t, trim.ForScheduling, o.Nodes),
		Pods:      all(t, trim.ForScheduling, o.Pods),
		OtherPods: all(t, trim.ForScheduling, o.OtherPods),
		Revisions: all(t, trim.ForScheduling, o.Revisions),
	}
}

func TestSchedulingKeepsLittleOfAWorkload(t *testing.T) {
	cpu := func(amount string) corev1.ResourceRequirements {
		return corev1.ResourceRequirements{Requests: corev1.ResourceList{"cpu": resource.MustParse(amount)}}
	}
	pod := plantest.Pod(plantest.DaemonSet("shop/web"), "a", plantest.OwnedBy("apps/v1", "ReplicaSet", "web"))
	pod.Spec.Volumes = []corev1.Volume{{Name: "tmp", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
	pod.Spec.Containers = []corev1.Container{
		{Name: "web", Image: "web", Resources: cpu("1"), Ports: []corev1.ContainerPort{{ContainerPort: 8080}}},
		{Name: "proxy", Image: "proxy", Resources: cpu("2"), Ports: []corev1.ContainerPort{{ContainerPort: 8443, HostPort: 443}}},
	}
	got := transformed(t, trim.ForScheduling, pod)
	require.Empty(t, got.Labels)
	require.Empty(t, got.Spec.Volumes)
	require.Empty(t, got.Status.ContainerStatuses)
	require.Len(t, got.Spec.Containers, 1)
	require.Equal(t, "3", got.Spec.Containers[0].Resources.Requests.Cpu().String())
	require.Equal(t, []corev1.ContainerPort{{ContainerPort: 8443, HostPort: 443}}, got.Spec.Containers[0].Ports)

	pod.Status.Phase = corev1.PodSucceeded
	require.Empty(t, transformed(t, trim.ForScheduling, pod).Spec.Containers, "a finished pod uses nothing")
}

// TestReplacedWorkloadKeepsItsPort covers the only rule of package fit that asks whether a pod is ready and not terminating.
func TestReplacedWorkloadKeepsItsPort(t *testing.T) {
	web := plantest.DaemonSet("shop/web")
	web.Spec.Template.Spec.Containers[0].Ports = []corev1.ContainerPort{{ContainerPort: 80, HostPort: 80}}
	own, rival := plantest.Pod(web, "a", plantest.OwnedBy("apps/v1", "ReplicaSet", "web")), plantest.Pod(web, "a", plantest.Named("rival"))
	rival.Status.Phase = corev1.PodPending
	decide := func() placement.Decision {
		pods := all(t, trim.ForScheduling, []*corev1.Pod{own, rival})
		return fit.NewMatcher(&web.Spec.Template.Spec, fit.Options{}).Decide(plantest.Node("a"), fit.NewOccupancy(pods...), pods[0])
	}
	require.Equal(t, placement.Suspend, decide())
	own.DeletionTimestamp = &own.CreationTimestamp
	require.Equal(t, placement.Exclude, decide())
}

func TestSchedulingKeepsLittleOfANode(t *testing.T) {
	room := corev1.ResourceList{"cpu": resource.MustParse("4")}
	node := &corev1.Node{Status: corev1.NodeStatus{
		Capacity: room, Allocatable: room, Images: []corev1.ContainerImage{{Names: []string{"web"}}},
		Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, Message: "text", LastHeartbeatTime: metav1.Unix(2, 0), LastTransitionTime: metav1.Unix(1, 0)}},
	}}
	want := corev1.NodeStatus{Allocatable: room, Conditions: []corev1.NodeCondition{{Type: corev1.NodeReady, LastTransitionTime: metav1.Unix(1, 0)}}}
	require.Equal(t, want, transformed(t, trim.ForScheduling, node).Status)
}
