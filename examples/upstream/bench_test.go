package upstream_test

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/growth"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/examples/upstream"
)

// BenchmarkSideBySide alternates between stock syncs and plans of the same snapshot. It reports how many
// times the time, bytes and allocations of a plan a stock sync takes.
//
// Each side makes several calls per iteration, after a garbage collection, so that it collects only its own garbage. The
// benchmark uses the fastest iteration, because other programs can only slow it down.
func BenchmarkSideBySide(b *testing.B) {
	for _, state := range []string{"steady", "update"} {
		for _, affinity := range []string{"none", "exclusion"} {
			for _, nodes := range []int{100, 1000, 5000, 50000} {
				for _, order := range []string{"sorted", "random"} {
					b.Run(fmt.Sprintf("state=%s/affinity=%s/nodes=%d/order=%s", state, affinity, nodes, order), func(b *testing.B) {
						s := newSnapshot(b, nodes, state == "update", affinity == "exclusion")
						if order == "random" {
							shuffle(s.Objects.Nodes, 1)
							shuffle(s.Objects.Pods, 2)
						}
						sideBySide(b, s, daemonset.Options{})
					})
				}
			}
		}
	}
	otherShapes(b)
}

// otherShapes covers the DaemonSets that gain least: a long history of large templates, the same during an update with a
// canary, and a DaemonSet on one of twenty pools.
func otherShapes(b *testing.B) {
	b.Helper()
	large := []plantest.DaemonSetOption{growth.Large}
	for _, set := range []growth.Set{
		{Name: "history", Revisions: 10, Running: 10, Template: large},
		{Name: "canary", Revisions: 10, Running: 9, Template: large, Options: growth.WithPolicy(b, growth.Canary)},
		{Name: "pool", Revisions: 2, Running: 2, Template: []plantest.DaemonSetOption{plantest.Select("pool", "p1")}},
	} {
		for _, nodes := range []int{3, 50, 500, 5000} {
			b.Run(fmt.Sprintf("shape=%s/nodes=%d", set.Name, nodes), func(b *testing.B) {
				sideBySide(b, set.On(b, growth.Nodes(b, nodes)), set.Options)
			})
		}
	}
}

// shuffle gives objects the order that an informer cache returns.
func shuffle[T any](objects []T, seed uint64) {
	rand.New(rand.NewPCG(seed, 0)).Shuffle(len(objects), func(i, j int) { objects[i], objects[j] = objects[j], objects[i] })
}

func sideBySide(b *testing.B, s daemonset.Snapshot, o daemonset.Options) {
	b.Helper()
	// After a sync with writes the controller waits for their events, so that the next sync needs a new controller.
	newController := func() *upstream.Controller {
		c, err := upstream.New(b.Context(), s, daemonset.DefaultBurst)
		require.NoError(b, err)
		return c
	}
	status := s.Objects.DaemonSet.Status
	hasWrites, calls := status.UpdatedNumberScheduled < status.DesiredNumberScheduled, callsPerIteration
	if !hasWrites && len(s.Objects.Nodes) < 100 { // otherwise the cold caches of the first call would dominate
		calls *= 5
	}
	controllers := make([]*upstream.Controller, calls)
	stock := side{call: func(i int) error { return controllers[i].Sync(b.Context()) }}
	plan := side{call: func(int) error { _, err := daemonset.Compute(s, o); return err }}
	withoutReports := o
	withoutReports.NoNodeReports = true
	bare := side{call: func(int) error { _, err := daemonset.Compute(s, withoutReports); return err }}
	c := newController()
	for b.Loop() {
		b.StopTimer()
		for i := range controllers {
			if controllers[i] = c; hasWrites {
				controllers[i] = newController()
			}
		}
		b.StartTimer()
		stock.measure(b, calls)
		plan.measure(b, calls)
		bare.measure(b, calls)
	}
	b.ReportMetric(stock.least.time.Seconds()/plan.least.time.Seconds(), "times-faster")
	b.ReportMetric(stock.least.time.Seconds()/bare.least.time.Seconds(), "times-faster-without-reports")
	b.ReportMetric(float64(stock.least.bytes)/float64(plan.least.bytes), "times-fewer-bytes")
	b.ReportMetric(float64(stock.least.allocs)/float64(plan.least.allocs), "times-fewer-allocs")
	b.ReportMetric(stock.least.time.Seconds()*1e6/float64(calls), "stock-µs")
	b.ReportMetric(plan.least.time.Seconds()*1e6/float64(calls), "plan-µs")
}

const callsPerIteration = 5

// side is one of the two compared functions.
type side struct {
	call  func(i int) error
	least cost // of an iteration
}

type cost struct {
	time          time.Duration
	bytes, allocs uint64
}

func (s *side) measure(b *testing.B, calls int) {
	b.Helper()
	runtime.GC()
	before := totalCost(b)
	for i := range calls {
		require.NoError(b, s.call(i))
	}
	after := totalCost(b)
	s.least.time = least(s.least.time, after.time-before.time)
	s.least.bytes = least(s.least.bytes, after.bytes-before.bytes)
	s.least.allocs = least(s.least.allocs, after.allocs-before.allocs)
}

// least returns the smaller number. If a is 0, it returns b.
func least[T ~int64 | ~uint64](a, b T) T {
	if a == 0 {
		return b
	}
	return min(a, b)
}

// totalCost returns the cost of all iterations until now.
func totalCost(b *testing.B) cost {
	b.Helper()
	var memory runtime.MemStats
	runtime.ReadMemStats(&memory)
	return cost{time: b.Elapsed(), bytes: memory.TotalAlloc, allocs: memory.Mallocs}
}

// newSnapshot returns a cluster with one available pod on each node. The pods can be outdated, and the template can have a
// node affinity.
func newSnapshot(b *testing.B, nodes int, outdated, affine bool) daemonset.Snapshot {
	b.Helper()
	now := time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC)
	s := daemonset.Snapshot{Now: now}
	s.Objects.DaemonSet = daemonSet()
	if affine {
		s.Objects.DaemonSet.Spec.Template.Spec.Affinity = exclusion()
	}
	s.Objects.Revisions = []*appsv1.ControllerRevision{revisionOf(b, s)}
	hash := s.Objects.Revisions[0].Labels[appsv1.ControllerRevisionHashLabelKey]
	if outdated {
		s.Objects.DaemonSet.Spec.Template.Spec.Containers[0].Image = "registry.example/agent:v2"
		next := revisionOf(b, s)
		next.Revision = 2
		s.Objects.Revisions = append(s.Objects.Revisions, next)
	}
	for i := range nodes {
		name := fmt.Sprintf("node-%06d", i)
		s.Objects.Nodes = append(s.Objects.Nodes, &corev1.Node{ObjectMeta: metav1.ObjectMeta{
			Name: name,
			Labels: map[string]string{
				"kubernetes.io/arch":               "amd64",
				"kubernetes.io/hostname":           name,
				"kubernetes.io/os":                 "linux",
				"node.kubernetes.io/instance-type": "m5.xlarge",
				"topology.kubernetes.io/region":    "region-1",
				"topology.kubernetes.io/zone":      fmt.Sprintf("zone-%d", i%3),
			},
		}, Spec: corev1.NodeSpec{Taints: []corev1.Taint{{Key: "pool", Value: "spot", Effect: corev1.TaintEffectNoSchedule}}}})
		s.Objects.Pods = append(s.Objects.Pods, pod(s.Objects.DaemonSet, name, hash, now))
	}
	plan, err := daemonset.Compute(s, daemonset.Options{})
	require.NoError(b, err)
	if plan.Status != nil {
		s.Objects.DaemonSet.Status = *plan.Status
	}
	if outdated {
		require.Len(b, plan.Deletes, min(daemonset.DefaultBurst, (nodes+9)/10), "the update must continue")
	} else {
		require.Empty(b, plan.Deletes)
	}
	return s
}

func daemonSet() *appsv1.DaemonSet {
	ds := &appsv1.DaemonSet{ObjectMeta: metav1.ObjectMeta{Namespace: "ops", Name: "agent", UID: "set", Generation: 1}}
	labels := map[string]string{"app": "agent"}
	history := int32(10)
	unavailable, surge := percent("10%"), percent("0%")
	ds.Spec = appsv1.DaemonSetSpec{
		Selector:             &metav1.LabelSelector{MatchLabels: labels},
		RevisionHistoryLimit: &history,
		UpdateStrategy: appsv1.DaemonSetUpdateStrategy{
			Type:          appsv1.RollingUpdateDaemonSetStrategyType,
			RollingUpdate: &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &unavailable, MaxSurge: &surge},
		},
		Template: corev1.PodTemplateSpec{
			ObjectMeta: metav1.ObjectMeta{Labels: labels},
			Spec:       corev1.PodSpec{Tolerations: []corev1.Toleration{{Key: "pool", Operator: "Exists"}}, Containers: []corev1.Container{{Name: "agent", Image: "registry.example/agent:v1"}}},
		},
	}
	return ds
}

func revisionOf(b *testing.B, s daemonset.Snapshot) *appsv1.ControllerRevision {
	b.Helper()
	s.Objects.Revisions = nil
	plan, err := daemonset.Compute(s, daemonset.Options{})
	require.NoError(b, err)
	return plan.Revisions[0].Revision
}

func pod(ds *appsv1.DaemonSet, node, hash string, now time.Time) *corev1.Pod {
	owner := metav1.NewControllerRef(ds, appsv1.SchemeGroupVersion.WithKind("DaemonSet"))
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "ops", Name: "agent-" + node, UID: types.UID("pod-" + node),
			Labels:            map[string]string{"app": "agent", appsv1.ControllerRevisionHashLabelKey: hash},
			OwnerReferences:   []metav1.OwnerReference{*owner},
			CreationTimestamp: metav1.NewTime(now.Add(-time.Hour)),
		},
		Spec: corev1.PodSpec{NodeName: node},
		Status: corev1.PodStatus{Phase: corev1.PodRunning, Conditions: []corev1.PodCondition{{
			Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(now.Add(-time.Hour)),
		}}},
	}
}

func percent(text string) intstr.IntOrString { return intstr.FromString(text) }

// exclusion returns a node affinity that excludes some kinds of nodes.
func exclusion() *corev1.Affinity {
	term := corev1.NodeSelectorTerm{}
	for _, key := range []string{"example.com/a", "example.com/b", "example.com/c", "d", "e", "f"} {
		term.MatchExpressions = append(term.MatchExpressions, corev1.NodeSelectorRequirement{
			Key: key, Operator: corev1.NodeSelectorOpNotIn, Values: []string{"true"},
		})
	}
	return &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{term}},
	}}
}
