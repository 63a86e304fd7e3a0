package growth_test

import (
	"cmp"
	"fmt"
	"math"
	"runtime"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/growth"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// least keeps the smallest value of each measurement, because other programs can only slow it down.
type least map[string]float64

func (l least) add(name string, value float64) {
	l[name] = min(value, cmp.Or(l[name], math.Inf(1)))
}

// time measures f after a garbage collection, so that f collects only its own garbage.
func (l least) time(b *testing.B, name string, f func()) {
	b.Helper()
	runtime.GC()
	start := b.Elapsed()
	f()
	l.add(name, (b.Elapsed() - start).Seconds())
}

func heap() float64 {
	runtime.GC()
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc)
}

// BenchmarkScheduling fails if the cost of a Driver grows with the product of DaemonSets and pods. It has 30 DaemonSets and
// 15,000 pods on 500 nodes, and reports these ratios:
//
//	scheduling-start   first plans with Options.Scheduling / counting all pods once
//	scheduling-join    its plans for a new node, after a pod has left each node / counting all pods once
//	scheduling-memory  heap of a Driver with Options.Scheduling / without
//	occupancy-memory   the same if the caller supplies Options.Occupancy
//	surge-memory       the same with only Options.Surge, although no DaemonSet has maxSurge
func BenchmarkScheduling(b *testing.B) {
	c, costs := busyCluster(b, 500), least{}
	for b.Loop() {
		used := map[string]*fit.Occupancy{}
		costs.time(b, "count", func() {
			for _, n := range c.objects.Nodes {
				used[n.Name] = fit.NewOccupancy()
			}
			for _, pod := range c.objects.OtherPods {
				used[pod.Spec.NodeName].Add(pod)
			}
		})
		costs.measure(b, "plain", c, daemonset.Options{})
		costs.measure(b, "scheduling", c, daemonset.Options{Scheduling: &fit.Options{}})
		costs.measure(b, "occupancy", c, daemonset.Options{Scheduling: &fit.Options{}, Occupancy: func(node string) *fit.Occupancy { return used[node] }})
		costs.measure(b, "surge", c, daemonset.Options{Surge: daemonset.SurgeIfFits})
		runtime.KeepAlive(used)
	}
	for _, r := range []struct {
		name, base string
		limit      float64
	}{
		{"scheduling-start", "count", 3},
		{"scheduling-join", "count", 0.5},
		{"scheduling-memory", "plain-memory", 3},
		{"occupancy-memory", "plain-memory", 3},
		{"surge-memory", "plain-memory", 3},
	} {
		ratio := costs[r.name] / costs[r.base]
		b.ReportMetric(ratio, r.name)
		assert.True(b, ratio > 0 && ratio <= r.limit, "%s is %.2f; want at most %v", r.name, ratio, r.limit)
	}
}

// measure adds the costs NAME-start, NAME-memory and NAME-join of a Driver.
func (l least) measure(b *testing.B, name string, c *cache, o daemonset.Options) {
	b.Helper()
	before, d := heap(), newController(b, c, o)
	l.time(b, name+"-start", func() { d.sync(c.keys...) })
	l.add(name+"-memory", heap()-before)
	for _, pod := range c.workloads[:len(c.objects.Nodes)] {
		d.sync(d.events.Pod(pod, nil)...)
	}
	l.time(b, name+"-join", func() { require.Equal(b, 10, d.sync(d.events.Node(nil, plantest.Node("new"))...)) })
}

// BenchmarkGrowth alternates between two functions, and reports the ratio of their times:
//
//	live-pods         Footprints.WithLivePods for 30 DaemonSets / for 3, with the same pods
//	empty-set         a node event for a DaemonSet with a policy and no nodes, at 5,000 nodes / at 500
//	canary-history    Compute with a canary / without, for 50 nodes and ten large revisions
//	canary-nodes      the same for 5,000 nodes and two small revisions
//	excluded-reports  Compute with node reports / without, for a DaemonSet on a twentieth of 5,000 nodes
func BenchmarkGrowth(b *testing.B) {
	b.Run("live-pods", func(b *testing.B) {
		c := busyCluster(b, 300)
		compare(b, livePods(c, 30), livePods(c, 3))
	})
	b.Run("empty-set", func(b *testing.B) { compare(b, emptySet(b, 5000), emptySet(b, 500)) })
	b.Run("canary-history", func(b *testing.B) {
		compareCanary(b, growth.Set{Name: "agent", Revisions: 10, Running: 9, Template: []plantest.DaemonSetOption{growth.Large}}, 50)
	})
	b.Run("canary-nodes", func(b *testing.B) { compareCanary(b, growth.Set{Name: "agent", Revisions: 2, Running: 1}, 5000) })
	b.Run("excluded-reports", func(b *testing.B) {
		set := growth.Set{Name: "agent", Revisions: 2, Running: 2, Template: []plantest.DaemonSetOption{plantest.Select("pool", "p1")}}
		s := set.On(b, growth.Nodes(b, 5000))
		compare(b, compute(b, s, daemonset.Options{}), compute(b, s, daemonset.Options{NoNodeReports: true}))
	})
}

func compare(b *testing.B, first, second func()) {
	b.Helper()
	costs := least{}
	for b.Loop() {
		costs.time(b, "first", first)
		costs.time(b, "second", second)
	}
	b.ReportMetric(costs["first"]/costs["second"], "ratio")
}

func compareCanary(b *testing.B, plain growth.Set, size int) {
	b.Helper()
	guarded, nodes := plain, growth.Nodes(b, size)
	guarded.Options = growth.WithPolicy(b, growth.Canary)
	compare(b, compute(b, guarded.On(b, nodes), guarded.Options), compute(b, plain.On(b, nodes), plain.Options))
}

func compute(b *testing.B, s daemonset.Snapshot, o daemonset.Options) func() {
	b.Helper()
	return func() {
		_, err := daemonset.Compute(s, o)
		require.NoError(b, err)
	}
}

func livePods(c *cache, count int) func() {
	var sets []*appsv1.DaemonSet
	for _, key := range c.keys[:count] {
		sets = append(sets, c.sets[key])
	}
	footprints := daemonset.NewFootprints(sets, daemonset.Options{})
	return func() { footprints.WithLivePods(c.objects.OtherPods) }
}

// emptySet returns a function in which ten nodes join a cluster. Its DaemonSet selects no node, and has had an update.
func emptySet(b *testing.B, size int) func() {
	b.Helper()
	set := growth.Set{Name: "agent", Revisions: 2, Running: 2, Template: []plantest.DaemonSetOption{plantest.Select("pool", "none")}}
	set.Options = growth.WithPolicy(b, "production")
	c := cacheOf(set.On(b, growth.Nodes(b, size)))
	d, joined := newController(b, c, set.Options), 0
	d.sync(c.keys...)
	return func() {
		for range 10 {
			joined++
			d.sync(d.events.Node(nil, plantest.Node(fmt.Sprint("new-", joined)))...)
		}
	}
}
