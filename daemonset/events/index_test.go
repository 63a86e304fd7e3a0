package events_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/events"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement"
)

func TestDaemonSetIndexOptions(t *testing.T) {
	ds := newDaemonSet("a", func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Key: "db", Operator: "Gt", Value: "1"}}
	})
	node := newNode(func(n *corev1.Node) {
		n.Spec.Taints = []corev1.Taint{{Key: "db", Value: "2", Effect: corev1.TaintEffectNoSchedule}}
	})
	for _, comparison := range []bool{true, false} {
		index := events.NewDaemonSetIndex(daemonset.Options{Placement: placement.Options{ComparisonTolerations: comparison}})
		index.Update(ds)
		assert.Equal(t, comparison, len(index.NodeChanged(nil, node, nil)) == 1)
	}
}

func TestDaemonSetIndexUpdate(t *testing.T) {
	selecting := func(disk string) func(*appsv1.DaemonSet) {
		return func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = map[string]string{"disk": disk} }
	}
	generation := func(g int64) func(*appsv1.DaemonSet) { return func(ds *appsv1.DaemonSet) { ds.Generation = g } }
	recreated := func(ds *appsv1.DaemonSet) { ds.UID = "new" }
	misscheduled := func(ds *appsv1.DaemonSet) { ds.Status.NumberMisscheduled = 1 }
	pods := []*corev1.Pod{newPod(ownedBy("a"))}
	tests := []struct {
		name    string
		why     string
		updates []*appsv1.DaemonSet
		pods    []*corev1.Pod
		want    bool
	}{
		{
			"new generation", "the spec may have changed",
			[]*appsv1.DaemonSet{newDaemonSet("a", selecting("hdd"), generation(1)), newDaemonSet("a", selecting("ssd"), generation(2))},
			nil, true,
		},
		{
			"no generation", "the spec may have changed",
			[]*appsv1.DaemonSet{newDaemonSet("a", selecting("hdd")), newDaemonSet("a", selecting("ssd"))},
			nil, true,
		},
		{
			"recreated with the same generation", "another UID has another spec",
			[]*appsv1.DaemonSet{newDaemonSet("a", selecting("hdd"), generation(1)), newDaemonSet("a", selecting("ssd"), generation(1), recreated)},
			nil, true,
		},
		{
			"now misscheduled", "a status update does not change the generation",
			[]*appsv1.DaemonSet{newDaemonSet("a", generation(1)), newDaemonSet("a", generation(1), misscheduled)},
			pods, true,
		},
		{
			"no longer misscheduled", "a status update does not change the generation",
			[]*appsv1.DaemonSet{newDaemonSet("a", generation(1), misscheduled), newDaemonSet("a", generation(1))},
			pods, false,
		},
		{"nil", "it has no effect", []*appsv1.DaemonSet{nil}, nil, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var index events.DaemonSetIndex
			for _, ds := range tt.updates {
				index.Update(ds)
			}
			assert.Equal(t, tt.want, len(index.NodeChanged(newNode(tainted(corev1.TaintEffectNoSchedule)), newNode(), tt.pods)) == 1, tt.why)
		})
	}
}

// TestDaemonSetIndexOwner updates the template of a custom resource, which can also depend on its annotations.
func TestDaemonSetIndexOwner(t *testing.T) {
	index := events.NewDaemonSetIndex(daemonset.Options{Owner: schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "NodeAgent"}})
	for _, disk := range []string{"hdd", "ssd"} {
		index.Update(newDaemonSet("a", func(ds *appsv1.DaemonSet) {
			ds.Generation, ds.Spec.Template.Spec.NodeSelector = 1, map[string]string{"disk": disk}
		}))
	}
	node := newNode(func(n *corev1.Node) { n.Labels = map[string]string{"disk": "ssd"} })
	assert.Len(t, index.NodeChanged(nil, node, nil), 1)
}

func TestDaemonSetIndexDelete(t *testing.T) {
	index := newIndex()
	index.Delete(keys("missing")[0])
	assert.Equal(t, keys("a", "wide"), index.PodChanged(nil, newPod()))
	index.Delete(keys("a")[0])
	assert.Equal(t, keys("wide"), index.PodChanged(nil, newPod()))
	assert.NotEmpty(t, index.PodChanged(nil, newPod(inNamespace("ns2"))), "the DaemonSet in the other namespace stays")
}

// TestDaemonSetIndexRandom compares the index with an evaluation of the original DaemonSets, after
// random updates and deletes.
func TestDaemonSetIndexRandom(t *testing.T) {
	affected, unaffected, adopters := 0, 0, 0
	for seed := range gen.Seeds(30, 300) {
		r := rand.New(rand.NewPCG(uint64(seed), 1))
		index, daemonSets := randomIndex(r)
		for range 10 {
			node, pods := randomNode(r), randomPods(r)
			old := node.DeepCopy()
			old.Spec.Taints = append(old.Spec.Taints, corev1.Taint{Key: "removed"})
			got := index.NodeChanged(old, node, pods)
			require.Equal(t, affectedByNode(daemonSets, node, pods), got, "seed %d", seed)
			affected += len(got)
			unaffected += len(daemonSets) - len(got)

			orphan := newPod(withApp(pick(r, "a", "b", "c")), inNamespace(pick(r, "ns", "ns2", "n", "ns3")))
			got = index.PodChanged(nil, orphan)
			require.Equal(t, affectedByOrphan(daemonSets, orphan), got, "seed %d", seed)
			adopters += len(got)
		}
	}
	require.Positive(t, affected)
	require.Positive(t, unaffected)
	require.Positive(t, adopters)
}

func randomIndex(r *rand.Rand) (*events.DaemonSetIndex, map[types.NamespacedName]*appsv1.DaemonSet) {
	index, daemonSets := events.NewDaemonSetIndex(daemonset.Options{}), map[types.NamespacedName]*appsv1.DaemonSet{}
	for i := range 40 {
		ds := newDaemonSet(pick(r, "a", "b", "c"), func(ds *appsv1.DaemonSet) {
			ds.Namespace, ds.Generation = pick(r, "ns", "ns2", "n"), int64(i+1)
			ds.UID = types.UID(fmt.Sprint("uid-", r.IntN(3)))
			ds.Status.NumberMisscheduled = int32(r.IntN(2))
			ds.Spec.Template.Spec = randomPodSpec(r)
		})
		key := types.NamespacedName{Namespace: ds.Namespace, Name: ds.Name}
		if old := daemonSets[key]; old != nil && r.IntN(3) == 0 { // only the status changes
			ds.UID, ds.Generation, ds.Spec = old.UID, old.Generation, old.Spec
		}
		if r.IntN(4) == 0 {
			index.Delete(key)
			delete(daemonSets, key)
			continue
		}
		index.Update(ds)
		daemonSets[key] = ds
	}
	return index, daemonSets
}

func randomPodSpec(r *rand.Rand) corev1.PodSpec {
	var spec corev1.PodSpec
	for range r.IntN(3) {
		spec.Tolerations = append(spec.Tolerations, corev1.Toleration{
			Key: pick(r, "", "db", "gpu"), Operator: corev1.TolerationOpExists,
			Effect: pick(r, corev1.TaintEffectNoExecute, corev1.TaintEffectNoSchedule, ""),
		})
	}
	if r.IntN(2) == 0 {
		spec.NodeSelector = map[string]string{"disk": pick(r, "ssd", "hdd")}
	}
	return spec
}

func randomNode(r *rand.Rand) *corev1.Node {
	node := newNode(func(n *corev1.Node) { n.Labels["disk"] = pick(r, "ssd", "hdd") })
	for range r.IntN(3) {
		tainted(pick(r, corev1.TaintEffectNoExecute, corev1.TaintEffectNoSchedule))(node)
		node.Spec.Taints[len(node.Spec.Taints)-1].Key = pick(r, "db", "gpu", "other")
	}
	return node
}

// randomPods returns pods for the keys and UIDs of randomIndex. Some of their owners do not exist.
func randomPods(r *rand.Rand) []*corev1.Pod {
	var pods []*corev1.Pod
	for range r.IntN(20) {
		owner := controlledBy("DaemonSet", pick(r, "a", "b", "c"), fmt.Sprint("uid-", r.IntN(3)))
		pods = append(pods, newPod(inNamespace(pick(r, "ns", "ns2", "n")), owner))
	}
	return pods
}

func affectedByNode(daemonSets map[types.NamespacedName]*appsv1.DaemonSet, node *corev1.Node, pods []*corev1.Pod) []types.NamespacedName {
	return filter(daemonSets, func(ds *appsv1.DaemonSet) bool {
		hasPod := slices.ContainsFunc(pods, func(p *corev1.Pod) bool {
			return metav1.IsControlledBy(p, ds) && p.Namespace == ds.Namespace && p.OwnerReferences[0].Name == ds.Name
		})
		decision := placement.NewMatcher(&ds.Spec.Template.Spec, placement.Options{}).Evaluate(node).Decision
		return decision == placement.Run && !hasPod || hasPod && (decision == placement.Exclude || ds.Status.NumberMisscheduled > 0)
	})
}

func affectedByOrphan(daemonSets map[types.NamespacedName]*appsv1.DaemonSet, pod *corev1.Pod) []types.NamespacedName {
	return filter(daemonSets, func(ds *appsv1.DaemonSet) bool {
		selector, err := metav1.LabelSelectorAsSelector(ds.Spec.Selector)
		return err == nil && ds.Namespace == pod.Namespace && selector.Matches(labels.Set(pod.Labels))
	})
}

func filter(daemonSets map[types.NamespacedName]*appsv1.DaemonSet, affected func(*appsv1.DaemonSet) bool) []types.NamespacedName {
	var found []types.NamespacedName
	for key, ds := range daemonSets {
		if affected(ds) {
			found = append(found, key)
		}
	}
	slices.SortFunc(found, func(a, b types.NamespacedName) int {
		return slices.Compare([]string{a.Namespace, a.Name}, []string{b.Namespace, b.Name})
	})
	return found
}

func pick[T any](r *rand.Rand, from ...T) T { return from[r.IntN(len(from))] }
