package daemonset_test

import (
	"fmt"
	"math"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// loadedPlanner is a Planner with all objects of a case, after its first plan.
type loadedPlanner struct {
	*daemonset.Planner
	objects   daemonset.Objects
	state     daemonset.ControllerState
	hasPolicy bool
}

func newLoadedPlanner(tb testing.TB, c gen.Case) *loadedPlanner {
	tb.Helper()
	s := c.Snapshot
	p := &loadedPlanner{
		Planner: daemonset.NewPlanner(c.Options), objects: s.Objects, hasPolicy: c.Options.Policy != nil,
		state: daemonset.ControllerState{Now: s.Now, Pending: s.Pending, Backoff: s.Backoff, Suspended: s.Suspended},
	}
	p.Load(s.Objects)
	p.plan(tb)
	return p
}

func (p *loadedPlanner) plan(tb testing.TB) {
	tb.Helper()
	if _, err := p.Plan(p.state); err != nil {
		tb.Fatal(err)
	}
}

// repeatedChange is a change that a benchmark makes many times. Before the measurement, prepare copies
// the object of the change, because a new object is not yet in the CPU cache.
type repeatedChange struct {
	name          string
	make, prepare func(i int)
}

func repeatedChanges(p *loadedPlanner) []repeatedChange {
	pods := changedAndOriginal(p.objects.Pods, func(pod *corev1.Pod) {
		for i := range pod.Status.Conditions { // a pod that has long been unready would make its node sick, and change the record
			pod.Status.Conditions[i].Status, pod.Status.Conditions[i].LastTransitionTime = corev1.ConditionFalse, metav1.NewTime(p.state.Now)
		}
	})
	taint := corev1.Taint{Key: "dedicated", Effect: corev1.TaintEffectNoSchedule}
	nodes := changedAndOriginal(p.objects.Nodes, func(node *corev1.Node) { node.Spec.Taints = []corev1.Taint{taint} })
	ds := p.objects.DaemonSet
	otherStatus := ds.DeepCopy()
	otherStatus.Status.Conditions = append(otherStatus.Status.Conditions, appsv1.DaemonSetCondition{Type: "Written"})
	nothing := func(int) {}
	return []repeatedChange{
		{"none", nothing, nothing},
		{"time", func(int) { p.state.Now = p.state.Now.Add(time.Millisecond) }, nothing},
		{"pod", func(i int) { p.PutPod(*at(pods, i)) }, func(i int) { *at(pods, i) = (*at(pods, i)).DeepCopy() }},
		{"node", func(i int) { p.PutNode(*at(nodes, i)) }, func(i int) { *at(nodes, i) = (*at(nodes, i)).DeepCopy() }},
		{"status", func(i int) { p.SetDaemonSet([...]*appsv1.DaemonSet{otherStatus, ds}[i%2]) }, nothing},
	}
}

func at[T any](list []T, i int) *T { return &list[i%len(list)] }

// changedAndOriginal returns up to 10,000 of the objects. Each changed copy is followed by its
// original.
func changedAndOriginal[T any, P interface {
	*T
	DeepCopy() *T
}](objects []P, change func(P)) []P {
	count := min(len(objects), 10_000)
	list := make([]P, 0, 2*count)
	for i := range count {
		object := objects[i*len(objects)/count]
		changed := P(object.DeepCopy())
		change(changed)
		list = append(list, changed, object)
	}
	return list
}

// plannerBenchCases returns the two most frequent states: a complete DaemonSet, and an update that
// waits for new pods.
func plannerBenchCases() []benchCase {
	waiting := func(n int) gen.Case {
		c := clusterCase(n, rollingUpdate(percent10(), intstr.FromInt32(0)), halfUpdated)
		for i, pod := range c.Snapshot.Objects.Pods[:n/5] {
			if i%2 == 1 { // an updated pod
				pod.Status.Conditions = nil
			}
		}
		return withStatus(c)
	}
	cases := []benchCase{benchCases()[0], {"waiting", waiting, none, none}}
	for name, p := range map[string]rollout.Policy{
		"paused":  policy.Pause(),
		"baking":  rollout.All(policy.SkipDown(), policy.Canary(math.MaxInt32), policy.Bake(24*time.Hour)),
		"canary":  rollout.All(policy.SkipDown(), policy.Canary(1), policy.Bake(24*time.Hour), policy.Approval()),
		"zones":   rollout.All(policy.SkipDown(), policy.PerGroup(corev1.LabelOSStable, 1)),
		"failing": policy.MaxFailed(1, time.Nanosecond, false),
	} {
		cases = append(cases, benchCase{name, func(n int) gen.Case {
			c := waiting(n)
			c.Options.Policy = policy.ForAll(p)
			c.Snapshot = withRecord(c.Snapshot, c.Options)
			return c
		}, none, none})
	}
	slices.SortFunc(cases[2:], func(a, b benchCase) int { return strings.Compare(a.name, b.name) })
	return cases
}

// withRecord returns the snapshot after a controller has stored the record of the rollout.
func withRecord(s daemonset.Snapshot, o daemonset.Options) daemonset.Snapshot {
	plan, _ := daemonset.Compute(s, o) // the next plan has the same error
	s.Objects.Revisions = slices.Clone(s.Objects.Revisions)
	for i, r := range s.Objects.Revisions {
		if r.Name == plan.Revision.Name && len(plan.Revisions) > 0 {
			s.Objects.Revisions[i] = plan.Revisions[0].Revision
		}
	}
	return s
}

// BenchmarkPlanner measures one change and the next plan.
func BenchmarkPlanner(b *testing.B) {
	for _, bc := range plannerBenchCases() {
		for _, nodes := range []int{1_000, 5_000, 100_000} {
			p := newLoadedPlanner(b, bc.make(nodes))
			for _, change := range repeatedChanges(p) {
				b.Run(fmt.Sprintf("state=%s/nodes=%d/change=%s", bc.name, nodes, change.name), func(b *testing.B) {
					b.ReportAllocs()
					for i := 0; b.Loop(); i++ {
						change.make(i)
						p.plan(b)
					}
				})
			}
		}
	}
}

// BenchmarkPlannerGrowth reports how much longer the same change takes with 100,000 nodes than with
// 1,000.
func BenchmarkPlannerGrowth(b *testing.B) {
	const few, many = 1_000, 100_000
	for _, bc := range plannerBenchCases() {
		small, large := newLoadedPlanner(b, bc.make(few)), newLoadedPlanner(b, bc.make(many))
		changesOfLarge := repeatedChanges(large)
		for i, change := range repeatedChanges(small) {
			b.Run("state="+bc.name+"/change="+change.name, func(b *testing.B) {
				var withFew, withMany durations
				for round := 0; b.Loop(); round++ {
					withFew = append(withFew, measureChanges(b, small, change, round))
					withMany = append(withMany, measureChanges(b, large, changesOfLarge[i], round))
				}
				b.ReportMetric(withMany.shortest()/withFew.shortest(), "many/few")
				b.ReportMetric(withFew.shortest()/100, "few-ns")
			})
		}
	}
}

// measureChanges returns how long 100 changes take, each with a plan.
func measureChanges(b *testing.B, p *loadedPlanner, change repeatedChange, round int) time.Duration {
	b.Helper()
	for i := range 100 {
		change.prepare(100*round + i)
	}
	start := b.Elapsed()
	for i := range 100 {
		change.make(100*round + i)
		p.plan(b)
	}
	return b.Elapsed() - start
}

// TestPlannerAllocations checks that a change and the next plan need few allocations in a large
// cluster.
func TestPlannerAllocations(t *testing.T) {
	gen.SkipInSmallRun(t)
	for _, bc := range plannerBenchCases() {
		p := newLoadedPlanner(t, bc.make(5_000))
		for _, change := range repeatedChanges(p) {
			if name := bc.name + " " + change.name; name == "baking node" || name == "failing pod" {
				continue // the plan must write a record with other members or failures
			}
			i := 0
			allocations := testing.AllocsPerRun(999, func() {
				change.make(i)
				p.plan(t)
				i++
			})
			t.Logf("%s, %s: %.0f allocations", bc.name, change.name, allocations)
			limit := 10.0
			// Comparing the specs allocates memory, and so does a new message that names the tainted node.
			if change.name == "status" || change.name == "node" && p.hasPolicy {
				limit = 40
			}
			assert.LessOrEqual(t, allocations, limit, "%s, %s", bc.name, change.name)
		}
	}
}

// TestPlannerMemory checks that the memory of a Planner grows with the number of nodes and pods, but
// not with the number of changes.
func TestPlannerMemory(t *testing.T) {
	gen.SkipInSmallRun(t)
	const nodes = 20_000
	c := plannerBenchCases()[1].make(nodes)
	before := heapSize()
	p := newLoadedPlanner(t, c)
	perNode := (heapSize() - before) / nodes
	t.Logf("%.0f bytes per node", perNode)
	assert.LessOrEqual(t, perNode, 600.0)

	for i, pod := range c.Snapshot.Objects.Pods { // replace every pod
		p.RemovePod(types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name})
		if i%100 == 0 {
			p.plan(t)
		}
		pod = pod.DeepCopy()
		pod.Name += "-next"
		c.Snapshot.Objects.Pods[i] = pod
		p.PutPod(pod)
	}
	p.plan(t)
	t.Logf("%.0f bytes per node after the changes", (heapSize()-before)/nodes)
	assert.LessOrEqual(t, (heapSize()-before)/nodes, 1.5*perNode+100)
	runtime.KeepAlive(p)
}

// heapSize returns the number of bytes that are in use.
func heapSize() float64 {
	runtime.GC()
	runtime.GC()
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	return float64(stats.HeapAlloc)
}

// TestPlannerMemoryWhileSkipped: a Planner forgets deleted nodes also while its DaemonSet is deleted.
func TestPlannerMemoryWhileSkipped(t *testing.T) {
	c := gen.Make(nil, gen.Options{})
	c.Snapshot.Objects.DaemonSet.DeletionTimestamp = &metav1.Time{Time: time.Unix(0, 0)}
	planner := daemonset.NewPlanner(daemonset.Options{})
	planner.SetDaemonSet(c.Snapshot.Objects.DaemonSet)
	before := heapSize()
	for i := range 20_000 {
		name := fmt.Sprint("node-", i)
		planner.PutNode(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: name}})
		planner.RemoveNode(name)
		_, err := planner.Plan(daemonset.ControllerState{Now: c.Snapshot.Now})
		require.NoError(t, err)
	}
	assert.Less(t, heapSize()-before, 1e6)
	runtime.KeepAlive(planner)
}
