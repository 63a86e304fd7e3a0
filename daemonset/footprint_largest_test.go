package daemonset_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/placement/fit"
)

func TestLargest(t *testing.T) {
	notInA := func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
			RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
				MatchExpressions: []corev1.NodeSelectorRequirement{{Key: "zone", Operator: corev1.NodeSelectorOpNotIn, Values: []string{"a"}}},
			}}},
		}}
	}
	footprints := daemonset.NewFootprints([]*appsv1.DaemonSet{
		plantest.DaemonSet("ops/all", plantest.Request("cpu", "1")),
		plantest.DaemonSet("ops/a", plantest.Request("cpu", "2"), plantest.Select("zone", "a")),
		plantest.DaemonSet("ops/not-a", plantest.Request("memory", "1Gi"), notInA),
		plantest.DaemonSet("ops/b-spot", plantest.Request("cpu", "4"), plantest.Select("zone", "b"), plantest.Select("capacity", "spot")),
	}, daemonset.Options{})
	for _, tt := range []struct {
		name     string
		labels   map[string]string
		possible map[string][]string
		want     string
	}{
		{"each resource has its own worst zone", nil, map[string][]string{"zone": {"a", "b"}}, "3 1Gi"},
		{"two labels together", nil, map[string][]string{"zone": {"a", "b"}, "capacity": {"reserved", "spot"}}, "5 1Gi"},
		{"the label of the node wins", map[string]string{"zone": "a"}, map[string][]string{"zone": {"b"}}, "3 0"},
		{"the label can be absent", nil, map[string][]string{"zone": {"a", daemonset.NoLabel}}, "3 1Gi"},
		{"no value", nil, map[string][]string{"zone": nil}, "1 1Gi"},
	} {
		got, err := footprints.Largest(&corev1.Node{ObjectMeta: metav1.ObjectMeta{Labels: tt.labels}}, tt.possible)
		require.NoError(t, err)
		assert.Equal(t, tt.want, got.Requests.Cpu().String()+" "+got.Requests.Memory().String(), tt.name)
	}
}

func TestLargestKeepsTheHostPortOfAZonalDaemon(t *testing.T) {
	footprints := daemonset.NewFootprints([]*appsv1.DaemonSet{
		plantest.DaemonSet("ops/dns", plantest.HostPort(53), plantest.Select("zone", "b")),
		plantest.DaemonSet("ops/far", plantest.Select("zone", "z")),
	}, daemonset.Options{})
	node := plantest.Node("new")
	worst, err := footprints.Largest(node, map[string][]string{"zone": {"a", "b"}})
	require.NoError(t, err)
	workload := fit.NewMatcher(&plantest.DaemonSet("web/dns", plantest.HostPort(53)).Spec.Template.Spec, fit.Options{})
	assert.Equal(t, placement.Exclude, workload.Decide(node, fit.NewOccupancy(worst.Pods...)))
	require.Len(t, worst.Absent, 1)
	assert.Equal(t, `Exclude (NodeSelectorMismatch: zone must be "z", the node has "a")`, worst.Absent[0].Placement.String())

	worst, err = footprints.Largest(nil, map[string][]string{"zone": {"b"}})
	require.NoError(t, err)
	assert.Empty(t, worst.Pods)
}

func TestLargestLimitsTheCombinations(t *testing.T) {
	sets := []*appsv1.DaemonSet{plantest.DaemonSet("ops/dns", plantest.Select("zone", "a"), plantest.Select("type", "small"))}
	footprints := daemonset.NewFootprints(sets, daemonset.Options{})
	var values []string
	for i := range 100 {
		values = append(values, strconv.Itoa(i))
	}
	possible := map[string][]string{"zone": slices.Concat(values, values), "type": values, "unused": values}
	_, err := footprints.Largest(&corev1.Node{}, possible)
	require.NoError(t, err, "repeated values count once, and no daemon selects the third label")

	var invalid *daemonset.InvalidError
	_, err = daemonset.NewFootprints(sets, daemonset.Options{CustomizePod: sizeByZone}).Largest(&corev1.Node{}, possible)
	require.ErrorAs(t, err, &invalid, "the function can read it")

	possible["zone"] = append(possible["zone"], "one more")
	_, err = footprints.Largest(&corev1.Node{}, possible)
	require.EqualError(t, err, `daemonset: invalid possible: 100 values of "type" times 101 values of "zone" are more than 10000 combinations; `+
		"set one of these labels on the node, and call Largest for each of its values")
}

// largestOverhead is the judge of Footprints.Largest. It passes the footprint for each combination to visit, and returns the most of each resource.
func largestOverhead(f *daemonset.Footprints, node *corev1.Node, possible map[string][]string, visit func(daemonset.Footprint)) corev1.ResourceList {
	for key, values := range possible {
		rest, largest := maps.Clone(possible), corev1.ResourceList{}
		delete(rest, key)
		if metav1.HasLabel(node.ObjectMeta, key) || len(values) == 0 {
			values = []string{"-"}
		}
		for _, value := range values {
			next := node.DeepCopy()
			if value != "-" {
				metav1.SetMetaDataLabel(&next.ObjectMeta, key, value)
			}
			for name, amount := range largestOverhead(f, next, rest, visit) {
				if amount.Cmp(largest[name]) > 0 {
					largest[name] = amount
				}
			}
		}
		return largest
	}
	footprint := f.OnNode(node)
	visit(footprint)
	return footprint.Requests
}

func sizeByZone(node *corev1.Node, template *corev1.PodTemplateSpec) {
	if node.Labels["unselected"] == "b" {
		template.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1500m")}
	}
}

func pickOne[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

func randomDaemon(r *rand.Rand, name string) *appsv1.DaemonSet {
	key := func() string { return pickOne(r, "zone", "capacity", "arch") }
	expression := pickOne(r,
		corev1.NodeSelectorRequirement{Key: key(), Operator: corev1.NodeSelectorOpNotIn, Values: []string{"a"}},
		corev1.NodeSelectorRequirement{Key: key(), Operator: corev1.NodeSelectorOpIn, Values: []string{"b", "c"}},
		corev1.NodeSelectorRequirement{Key: key(), Operator: corev1.NodeSelectorOpDoesNotExist},
	)
	affinity := &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{
		NodeSelectorTerms: []corev1.NodeSelectorTerm{{MatchExpressions: []corev1.NodeSelectorRequirement{expression}}},
	}}}
	none := plantest.MinReady(0)
	return plantest.DaemonSet("ops/"+name,
		plantest.Request("cpu", pickOne(r, "0", "100m", "1", "2")),
		pickOne(r, none, plantest.Request("memory", pickOne(r, "1.5Gi", "500M")), plantest.Request("example.com/gpu", "1")),
		pickOne(r, none, plantest.Select(key(), pickOne(r, "a", "b"))), pickOne(r, none, plantest.Affinity(affinity)),
		pickOne(r, none, none, plantest.HostPort(53)), pickOne(r, none, plantest.Tolerate("gpu:NoSchedule")),
	)
}

// amounts returns the positive requests as numbers.
func amounts(requests corev1.ResourceList) map[corev1.ResourceName]int64 {
	numbers := map[corev1.ResourceName]int64{}
	for name, amount := range requests {
		if amount.Sign() > 0 {
			numbers[name] = amount.MilliValue()
		}
	}
	return numbers
}

func TestLargestEqualsAllCombinations(t *testing.T) {
	gen.SkipInSmallRun(t)
	seen := counter{}
	for seed := range uint64(gen.Seeds(300, 5000)) {
		r := rand.New(rand.NewPCG(seed, 1))
		var sets []*appsv1.DaemonSet
		for i := range r.IntN(8) {
			sets = append(sets, randomDaemon(r, fmt.Sprint("daemon-", i)))
		}
		footprints := daemonset.NewFootprints(sets, daemonset.Options{
			Scheduling: pickOne(r, nil, nil, &fit.Options{}, &fit.Options{RequiredLabels: []string{"unselected"}}), CustomizePod: pickOne(r, nil, nil, sizeByZone),
		})
		node := pickOne(r, &corev1.Node{}, plantest.Node("n"), plantest.Node("n", plantest.Label("zone", "b")), plantest.Node("n", plantest.Taint("gpu:NoSchedule")))
		possible := map[string][]string{}
		for _, key := range []string{"zone", "capacity", "arch", "unselected"} {
			possible[key] = pickOne(r, nil, []string{"a"}, []string{"b", "-"}, []string{"a", "b", "c"})
		}
		pods, unchanged := map[string]*corev1.Pod{}, node.DeepCopy()
		present := map[string]bool{}
		want := largestOverhead(footprints, node, possible, func(f daemonset.Footprint) {
			for _, pod := range f.Pods {
				pods[fmt.Sprint(pod.Name, amounts(fit.Requests(&pod.Spec)))], present[pod.Name] = pod, true
			}
		})
		got, err := footprints.Largest(node, possible)
		require.NoError(t, err)
		require.Equal(t, amounts(want), amounts(got.Requests), "seed %d", seed)
		require.ElementsMatch(t, slices.Collect(maps.Values(pods)), got.Pods, "seed %d", seed)
		require.Len(t, got.Absent, len(sets)-len(present), "seed %d", seed)
		for _, absent := range got.Absent {
			require.False(t, present[absent.DaemonSet.Name] || len(absent.Placement.Findings) == 0, "seed %d", seed)
		}
		require.Equal(t, unchanged, node)
		seen.addIf(int64(len(present)) > got.Requests.Pods().Value(), "pods that never run together")
		seen.addIf(len(pods) > len(present), "several pods of a DaemonSet")
		seen.addIf(len(got.Absent) > 0, "absent")
	}
	require.Empty(t, gen.Missing(seen, "pods that never run together", "several pods of a DaemonSet", "absent"), "never seen")
}

// nodePool returns 20 daemons and 600 instance types. Half of the daemons select a label that the nodes lack.
func nodePool() (sets []*appsv1.DaemonSet, nodes []*corev1.Node) {
	selectors := strings.Fields("zone=a zone=b zone=c capacity=spot disk=local arch=1 family=3" + strings.Repeat(" kubernetes.io/os=linux", 3))
	for i, selector := range slices.Concat(selectors, selectors) {
		key, value, _ := strings.Cut(selector, "=")
		sets = append(sets, plantest.DaemonSet(fmt.Sprint("ops/daemon-", i), plantest.Request("cpu", "100m"), plantest.Request("memory", "128Mi"), plantest.Select(key, value)))
	}
	for i := range 600 {
		node := plantest.Node(fmt.Sprint("type-", i), plantest.Label("arch", fmt.Sprint(i%2)), plantest.Label("family", fmt.Sprint(i%10)))
		for j := range 12 {
			node.Labels[fmt.Sprint("example.com/label-", j)] = "value"
		}
		nodes = append(nodes, node)
	}
	return sets, nodes
}

// BenchmarkLargest alternates between Largest and a call of OnNode for each combination.
func BenchmarkLargest(b *testing.B) {
	sets, nodes := nodePool()
	possible := map[string][]string{"zone": {"a", "b", "c"}, "capacity": {"spot", "on-demand", "reserved"}, "disk": {"local", daemonset.NoLabel}}
	footprints := daemonset.NewFootprints(sets, daemonset.Options{})
	var method, loop time.Duration
	for b.Loop() {
		start := b.Elapsed()
		for _, node := range nodes {
			_, err := footprints.Largest(node, possible)
			require.NoError(b, err)
		}
		middle := b.Elapsed()
		for _, node := range nodes {
			largestOverhead(footprints, node, possible, func(daemonset.Footprint) {})
		}
		method, loop = method+middle-start, loop+b.Elapsed()-middle
	}
	b.ReportMetric(loop.Seconds()/method.Seconds(), "times-faster")
	b.ReportMetric(method.Seconds()*1000/float64(b.N), "largest-ms")
}
