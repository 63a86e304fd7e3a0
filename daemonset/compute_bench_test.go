package daemonset_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// benchCase is a cluster to measure, with the expected number of changes including deferred ones.
type benchCase struct {
	name    string
	make    func(nodes int) gen.Case
	creates func(nodes int) int
	deletes func(nodes int) int
}

func none(int) int                  { return 0 }
func half(nodes int) int            { return nodes / 2 }
func tenth(nodes int) int           { return nodes / 10 }
func percent10() intstr.IntOrString { return intstr.FromString("10%") }

func benchCases() []benchCase {
	zero := intstr.FromInt32(0)
	cluster := func(maxUnavailable, maxSurge intstr.IntOrString, pods podLayout) func(int) gen.Case {
		return func(nodes int) gen.Case {
			return withStatus(clusterCase(nodes, rollingUpdate(maxUnavailable, maxSurge), pods))
		}
	}
	complete := cluster(percent10(), zero, updatedPods)
	return []benchCase{
		{"complete", complete, none, none},
		{"shuffled", func(nodes int) gen.Case { return withShuffledLists(complete(nodes)) }, none, none},
		{"update", cluster(percent10(), zero, halfUpdated), none, tenth},
		{"missing", cluster(percent10(), zero, halfMissing), half, none},
		{"surge", cluster(zero, percent10(), halfUpdated), tenth, none},
	}
}

// withShuffledLists changes the order of the objects, because lists from an informer are not sorted.
func withShuffledLists(c gen.Case) gen.Case {
	c.Snapshot = shuffled(c.Snapshot, 1)
	return c
}

// withStatus sets the planned status, so that the plan of a complete DaemonSet is empty.
func withStatus(c gen.Case) gen.Case {
	plan, err := daemonset.Compute(c.Snapshot, c.Options)
	if err == nil && plan.Status != nil {
		c.Snapshot.Objects.DaemonSet.Status = *plan.Status
	}
	return c
}

// newCase returns the case for a number of nodes, and checks its plan.
func (bc benchCase) newCase(tb testing.TB, nodes int) gen.Case {
	tb.Helper()
	c := bc.make(nodes)
	plan, err := daemonset.Compute(c.Snapshot, c.Options)
	require.NoError(tb, err)
	require.Len(tb, plan.Nodes, nodes)
	require.Equal(tb, bc.creates(nodes), len(plan.Creates)+plan.Deferred.Creates)
	require.Equal(tb, bc.deletes(nodes), len(plan.Deletes)+plan.Deferred.Deletes)
	require.Equal(tb, bc.creates(nodes)+bc.deletes(nodes) == 0, plan.Empty())
	require.Empty(tb, plan.Reason)
	return c
}

func BenchmarkCompute(b *testing.B) {
	for _, bc := range benchCases() {
		for _, nodes := range []int{100, 1_000, 5_000, 50_000} {
			b.Run(fmt.Sprintf("state=%s/nodes=%d", bc.name, nodes), func(b *testing.B) {
				c := bc.newCase(b, nodes)
				b.ReportAllocs()
				for b.Loop() {
					if _, err := daemonset.Compute(c.Snapshot, c.Options); err != nil {
						b.Fatal(err)
					}
				}
				b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(nodes), "ns/node")
			})
		}
	}
}

// BenchmarkReadObjects measures reading the fields on which a plan depends. No planner can be faster.
func BenchmarkReadObjects(b *testing.B) {
	for _, nodes := range []int{100, 1_000, 5_000, 50_000} {
		b.Run(fmt.Sprintf("nodes=%d", nodes), func(b *testing.B) {
			c := benchCases()[0].make(nodes)
			require.Equal(b, 2*nodes, readObjects(c.Snapshot.Objects))
			b.ReportAllocs()
			for b.Loop() {
				readObjects(c.Snapshot.Objects)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N)/float64(nodes), "ns/node")
		})
	}
}

// BenchmarkComputeVersusRead reports how much longer Compute takes than readObjects. It runs them
// alternately, because then other programs slow down both.
func BenchmarkComputeVersusRead(b *testing.B) {
	for _, bc := range benchCases() {
		b.Run("state="+bc.name+"/nodes=5000", func(b *testing.B) {
			c := bc.newCase(b, 5_000)
			var plan, read durations
			for b.Loop() {
				plan.measure(b, func() { _, _ = daemonset.Compute(c.Snapshot, c.Options) })
				read.measure(b, func() { readObjects(c.Snapshot.Objects) })
			}
			b.ReportMetric(plan.shortest()/read.shortest(), "plan/read")
			b.ReportMetric(plan.shortest()/1e3, "plan-µs")
			b.ReportMetric(read.shortest()/1e3, "read-µs")
		})
	}
}

// durations are measurements of the same function. The shortest one is the best, because other
// programs only make the function slower.
type durations []time.Duration

func (d *durations) measure(b *testing.B, f func()) {
	b.Helper()
	start := b.Elapsed()
	f()
	*d = append(*d, b.Elapsed()-start)
}

func (d durations) shortest() float64 { return float64(slices.Min(d)) }

// BenchmarkComputeGrowth reports how much more time Compute needs per node with 50,000 nodes than
// with 5,000. It does the same for readObjects, because only the small cluster fits in the CPU cache.
func BenchmarkComputeGrowth(b *testing.B) {
	const few, many = 5_000, 50_000
	for _, bc := range benchCases() {
		b.Run("state="+bc.name, func(b *testing.B) {
			small, large := bc.newCase(b, few), bc.newCase(b, many)
			var planFew, planMany, readFew, readMany durations
			for b.Loop() {
				for range 10 {
					planFew.measure(b, func() { _, _ = daemonset.Compute(small.Snapshot, small.Options) })
				}
				planMany.measure(b, func() { _, _ = daemonset.Compute(large.Snapshot, large.Options) })
				for range 10 {
					readFew.measure(b, func() { readObjects(small.Snapshot.Objects) })
				}
				readMany.measure(b, func() { readObjects(large.Snapshot.Objects) })
			}
			plan := planMany.shortest() / planFew.shortest() * few / many
			read := readMany.shortest() / readFew.shortest() * few / many
			b.ReportMetric(plan, "plan-many/few")
			b.ReportMetric(read, "read-many/few")
			b.ReportMetric(plan/read, "plan/read-growth")
		})
	}
}

// readObjects reads every field on which a plan depends, in the order of the lists. It counts the
// nodes and pods that need no change.
func readObjects(objects daemonset.Objects) int {
	count := 0
	for _, node := range objects.Nodes {
		if node.Name != "" && len(node.Spec.Taints) == 0 {
			count++
		}
	}
	for _, pod := range objects.Pods {
		controller := metav1.GetControllerOfNoCopy(pod)
		owned := controller != nil && controller.UID == objects.DaemonSet.UID && controller.Name == objects.DaemonSet.Name
		if owned && pod.Namespace == objects.DaemonSet.Namespace && readPod(pod) {
			count++
		}
	}
	return count
}

func readPod(pod *corev1.Pod) bool {
	if pod.Name == "" || pod.Labels["app"] != "agent" || pod.Labels[appsv1.ControllerRevisionHashLabelKey] == "" {
		return false
	}
	if pod.DeletionTimestamp != nil || pod.Status.Phase == corev1.PodFailed || pod.Spec.NodeName == "" {
		return false
	}
	for i := range pod.Status.Conditions {
		if c := &pod.Status.Conditions[i]; c.Type == corev1.PodReady {
			return c.Status == corev1.ConditionTrue
		}
	}
	return false
}

// TestAllocations checks that the number of allocations does not grow with the number of nodes. Only
// slices and maps may grow, and most other allocations come from the template.
func TestAllocations(t *testing.T) {
	allocations := func(bc benchCase, nodes int) float64 {
		c := bc.newCase(t, nodes)
		return testing.AllocsPerRun(5, func() { _, _ = daemonset.Compute(c.Snapshot, c.Options) })
	}
	for _, bc := range benchCases() {
		few, many := allocations(bc, 500), allocations(bc, 4_000)
		t.Logf("%s: %.0f allocations with 500 nodes, %.0f with 4,000", bc.name, few, many)
		assert.LessOrEqual(t, many, few+60, bc.name)
		assert.LessOrEqual(t, few, 600.0, bc.name)
	}
}
