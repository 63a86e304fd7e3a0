package daemonset_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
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

func TestPlannerFollowsOtherPods(t *testing.T) {
	s, o, random := twoSlotCluster(4), daemonset.Options{Scheduling: &fit.Options{}}, rand.New(rand.NewPCG(2, 2))
	s.Objects.Pods = s.Objects.Pods[:2]
	p := daemonset.NewPlanner(o)
	p.Load(s.Objects)
	for step := range 300 {
		pod := rivalPod(random.IntN(8), random.IntN(5), 9100+random.IntN(3))
		if random.IntN(3) == 0 {
			p.RemovePod(types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name})
		} else {
			p.PutPod(pod)
		}
		got, err := p.Plan(daemonset.ControllerState{Now: s.Now})
		want, _ := daemonset.Compute(p.Snapshot(), o)
		if want.Nodes = nil; err != nil || !reflect.DeepEqual(got, want) {
			t.Fatalf("step %d: got %v, %v; want %v", step, got, err, want)
		}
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
				start := time.Now()
				check(daemonset.Compute(s, o))
				full := time.Since(start)
				for i := 0; b.Loop(); i++ {
					p.PutPod(rivalPod(0, i%size, 0))
					check(p.Plan(daemonset.ControllerState{Now: s.Now}))
				}
				b.ReportMetric(float64(b.Elapsed())/float64(b.N)/float64(full), "planner/compute")
			})
		}
	}
}
