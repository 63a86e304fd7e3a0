package daemonset_test

import (
	"fmt"
	"maps"
	"testing"

	"github.com/stretchr/testify/assert"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// largestOverhead tries all combinations of the labels that the node lacks, and returns the most of each resource.
// The value "-" means that the node can stay without the label.
func largestOverhead(f *daemonset.Footprints, node *corev1.Node, possible map[string][]string) corev1.ResourceList {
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
			for name, amount := range largestOverhead(f, next, rest) {
				if amount.Cmp(largest[name]) > 0 {
					largest[name] = amount
				}
			}
		}
		return largest
	}
	return f.OnNode(node).Requests
}

// An autoscaler does not know the zone of the next node, nor whether it is a spot instance.
func Example_largestOverhead() {
	footprints := daemonset.NewFootprints([]*appsv1.DaemonSet{
		plantest.DaemonSet("ops/dns-a", plantest.Request("cpu", "200m"), plantest.Select("zone", "a")),
		plantest.DaemonSet("ops/dns-b", plantest.Request("cpu", "200m"), plantest.Select("zone", "b")),
		plantest.DaemonSet("ops/dns-c", plantest.Request("cpu", "200m"), plantest.Select("zone", "c")),
		plantest.DaemonSet("ops/spot", plantest.Request("cpu", "50m"), plantest.Select("capacity", "spot")),
	}, daemonset.Options{})
	possible := map[string][]string{"zone": {"a", "b", "c"}, "capacity": {"spot", "on-demand"}}
	overhead := largestOverhead(footprints, &corev1.Node{}, possible)
	fmt.Println(overhead.Pods(), overhead.Cpu())
	// Output: 2 250m
}

func TestLargestOverhead(t *testing.T) {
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
		{"the label can be absent", nil, map[string][]string{"zone": {"a", "-"}}, "3 1Gi"},
		{"no value", nil, map[string][]string{"zone": nil}, "1 1Gi"},
	} {
		got := largestOverhead(footprints, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Labels: tt.labels}}, tt.possible)
		assert.Equal(t, tt.want, got.Cpu().String()+" "+got.Memory().String(), tt.name)
	}
}
