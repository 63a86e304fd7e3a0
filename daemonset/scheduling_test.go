package daemonset_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// twoSlotCluster has nodes with room for two pods. Each runs a daemon pod with a host port.
func twoSlotCluster(size int) daemonset.Snapshot {
	ds := plantest.DaemonSet("ns/agent", plantest.MaxSurge("1"))
	ds.Spec.Template.Spec.Containers[0].Ports = []corev1.ContainerPort{{HostPort: 9100}}
	s, random := plantest.Snapshot(ds), rand.New(rand.NewPCG(1, 1))
	for _, i := range random.Perm(size) {
		node := plantest.Node(fmt.Sprint("n", i))
		node.Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("2")}
		s.Objects.Nodes = append(s.Objects.Nodes, node)
	}
	for _, i := range random.Perm(size) {
		s.Objects.Pods = append(s.Objects.Pods, plantest.Pod(ds, fmt.Sprint("n", i)))
	}
	return s
}

func rivalPod(id, node, port int) *corev1.Pod {
	pod := &corev1.Pod{}
	pod.Namespace, pod.Name, pod.Spec.NodeName = "other", fmt.Sprint("p", id), fmt.Sprint("n", node)
	pod.CreationTimestamp.Time, pod.Status.Phase = plantest.Now(), corev1.PodPending
	pod.Spec.Containers = []corev1.Container{{Ports: []corev1.ContainerPort{{HostPort: int32(port)}}}}
	return pod
}

func TestOtherPodsCount(t *testing.T) {
	type pods = []*corev1.Pod
	s := twoSlotCluster(1)
	own, a, b := s.Objects.Pods, rivalPod(1, 0, 0), rivalPod(2, 0, 0)
	running, older := rivalPod(1, 0, 9100), rivalPod(1, 0, 9100)
	running.Status.Phase, older.CreationTimestamp.Time = corev1.PodRunning, time.Unix(1, 0)
	for name, c := range map[string]struct {
		pods, others     pods
		creates, deletes int
	}{
		"in Pods":       {pods{a, b}, nil, 0, 0},
		"one in each":   {pods{a}, pods{b}, 0, 0},
		"in both":       {pods{a}, pods{a.DeepCopy()}, 1, 0},
		"newer rival":   {own, pods{rivalPod(1, 0, 9100)}, 0, 0},
		"older rival":   {own, pods{older}, 0, 1},
		"running rival": {own, pods{running}, 0, 1},
	} {
		s.Objects.Pods, s.Objects.OtherPods = c.pods, c.others
		plan, err := daemonset.Compute(s, daemonset.Options{Scheduling: &fit.Options{}})
		if err != nil || len(plan.Creates) != c.creates || len(plan.Deletes) != c.deletes {
			t.Errorf("%s: creates %v, deletes %v, error %v", name, plan.Creates, plan.Deletes, err)
		}
	}
}

func TestContestedPodStays(t *testing.T) {
	disk := []corev1.Volume{{VolumeSource: corev1.VolumeSource{AWSElasticBlockStore: &corev1.AWSElasticBlockStoreVolumeSource{VolumeID: "d"}}}}
	ds := plantest.DaemonSet("ns/agent", plantest.HostPort(9100))
	ds.Spec.Template.Spec.Volumes = disk
	pinned, planned, withDisk, running := rivalPod(1, 0, 9100), rivalPod(1, 0, 9100), rivalPod(1, 0, 0), rivalPod(1, 0, 9100)
	pinned.Spec.NodeName, pinned.Spec.Affinity = "", &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
			MatchFields: []corev1.NodeSelectorRequirement{{Key: "metadata.name", Operator: corev1.NodeSelectorOpIn, Values: []string{"n0"}}},
		}}},
	}}
	planned.Name, planned.Status.Phase, planned.CreationTimestamp.Time = "", "", time.Time{}
	withDisk.Spec.Volumes, running.Status.Phase = disk, corev1.PodRunning
	ready, notReady := plantest.Pod(ds, "n0"), plantest.Pod(ds, "n0", plantest.NotReady())
	for name, c := range map[string]struct {
		own, rival *corev1.Pod
		code       placement.Code
		want       placement.Decision
	}{
		"bound":     {ready, rivalPod(1, 0, 9100), placement.HostPortTaken, placement.Suspend},
		"pinned":    {ready, pinned, placement.HostPortTaken, placement.Suspend},
		"planned":   {ready, planned, placement.HostPortTaken, placement.Suspend},
		"disk":      {ready, withDisk, placement.VolumeConflict, placement.Suspend},
		"running":   {ready, running, placement.HostPortTaken, placement.Exclude},
		"not ready": {notReady, pinned, placement.HostPortTaken, placement.Exclude},
	} {
		for _, occupancy := range []daemonset.OccupancyFunc{nil, func(string) *fit.Occupancy { return fit.NewOccupancy(c.own, c.rival) }} {
			s := plantest.Snapshot(ds, twoSlotCluster(1).Objects.Nodes[0], c.own)
			if occupancy == nil {
				s.Objects.OtherPods = []*corev1.Pod{c.rival}
			}
			plan, err := daemonset.Compute(s, daemonset.Options{Scheduling: &fit.Options{}, Occupancy: occupancy})
			require.NoError(t, err, name)
			require.Equal(t, c.want == placement.Exclude, len(plan.Deletes) > 0, name)
			require.Equal(t, c.want, plan.Nodes[0].Placement.Decision, name)
			require.Equal(t, c.code, plan.Nodes[0].Placement.Findings[0].Code, name)
		}
	}
}

func TestPlannerFollowsOtherPods(t *testing.T) {
	for _, o := range []daemonset.Options{
		{Scheduling: &fit.Options{}},
		{Scheduling: &fit.Options{}, Surge: daemonset.SurgeOrReplace},
		{Surge: daemonset.SurgeIfFits},
		{Surge: daemonset.SurgeOrReplace},
	} {
		s, random, p := twoSlotCluster(4), rand.New(rand.NewPCG(2, 2)), daemonset.NewPlanner(o)
		for _, pod := range s.Objects.Pods {
			pod.Labels["controller-revision-hash"], pod.Labels["pod-template-generation"] = "old", "0"
		}
		s.Objects.DaemonSet.Spec.Template.Spec.Containers[0].Ports[0].HostPort++ // two pods can fit
		p.Load(s.Objects)
		state, suspended, blocked := daemonset.ControllerState{Now: s.Now}, 0, 0
		for step := range 250 {
			changeOccupancy(p, s.Objects, random)
			got, err := p.Plan(state)
			want, _ := daemonset.Compute(p.Snapshot(), o)
			if want.Nodes = nil; err != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("step %d: got %v, %v; want %v", step, got, err, want)
			}
			state.Suspended, suspended, blocked = got.Suspended, suspended+len(got.Suspended), blocked+len(got.SurgeBlocked)
		}
		require.Positive(t, blocked)
		require.Equal(t, o.Scheduling != nil, suspended > 0)
	}
}

// changeOccupancy puts or removes one node, own pod or other pod.
func changeOccupancy(p *daemonset.Planner, o daemonset.Objects, random *rand.Rand) {
	pod, node := rivalPod(random.IntN(8), random.IntN(5), 9100+random.IntN(3)), o.Nodes[random.IntN(len(o.Nodes))]
	pod.Status.Phase = []corev1.PodPhase{corev1.PodPending, corev1.PodRunning, corev1.PodFailed}[random.IntN(3)]
	if random.IntN(3) == 0 {
		pod = o.Pods[random.IntN(len(o.Pods))]
	}
	switch random.IntN(12) {
	case 0:
		p.RemoveNode(node.Name)
	case 1, 2, 3:
		p.PutNode(node)
	case 4, 5:
		p.RemovePod(types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name})
	default:
		p.PutPod(pod)
	}
}

func BenchmarkOtherPodChange(b *testing.B) {
	for _, size := range []int{5000, 50000} {
		for name, o := range map[string]daemonset.Options{"scheduling": {Scheduling: &fit.Options{}}, "surge": {Surge: daemonset.SurgeOrReplace}} {
			b.Run(fmt.Sprint(size, "/", name), func(b *testing.B) {
				s, p := twoSlotCluster(size), daemonset.NewPlanner(o)
				check := func(_ daemonset.Plan, err error) {
					if err != nil {
						b.Fatal(err)
					}
				}
				p.Load(s.Objects)
				check(p.Plan(daemonset.ControllerState{Now: s.Now}))
				start := b.Elapsed()
				check(daemonset.Compute(s, o))
				full := b.Elapsed() - start
				for i := 0; b.Loop(); i++ {
					p.PutPod(rivalPod(0, i%size, 0))
					check(p.Plan(daemonset.ControllerState{Now: s.Now}))
				}
				b.ReportMetric(float64(b.Elapsed())/float64(b.N)/float64(full), "planner/compute")
			})
		}
	}
}
