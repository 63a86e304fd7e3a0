package daemonset_test

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement"
)

// lookalikeNode returns one of many nodes that differ in few details, each of which can change a finding.
func lookalikeNode(r *rand.Rand, name string) *corev1.Node {
	node := plantest.Node(name)
	for _, key := range []string{"zone", "capacity", "arch"} {
		if value := pickOne(r, "-", "-", "", "a", "b"); value != "-" {
			node.Labels[key] = value
		}
	}
	if r.IntN(3) == 0 {
		node.Spec.Taints = []corev1.Taint{{
			Key: pickOne(r, "gpu", "db"), Value: pickOne(r, "", "x"), Effect: pickOne(r, corev1.TaintEffectNoSchedule, corev1.TaintEffectNoExecute),
			TimeAdded: pickOne(r, nil, nil, &metav1.Time{Time: plantest.Now()}),
		}}
	}
	if r.IntN(10) == 0 {
		node.Status.Conditions = []corev1.NodeCondition{{Type: "GracefulNodeShutdownInProgress", Status: "True"}, {Type: "DrainInProgress", Status: "True"}}
	}
	return node
}

func TestReportsOfExcludedNodesEqualTheMatcher(t *testing.T) {
	seen := counter{}
	for seed := range uint64(gen.Sample(gen.Seeds(40, 400))) {
		r := rand.New(rand.NewPCG(seed, 2))
		ds := randomDaemon(r, "agent")
		spec, s := &ds.Spec.Template.Spec, plantest.Snapshot(ds)
		switch r.IntN(8) {
		case 0:
			spec.NodeName = "n001"
		case 1:
			spec.Affinity = placement.PinTo(nil, "n001")
		}
		s.Objects.DaemonSet = ds
		for i := range 200 {
			s.Objects.Nodes = append(s.Objects.Nodes, lookalikeNode(r, fmt.Sprintf("n%03d", i)))
			if r.IntN(10) == 0 {
				s.Objects.Pods = append(s.Objects.Pods, plantest.Pod(ds, fmt.Sprintf("n%03d", i)))
			}
		}
		plan, err := daemonset.Compute(s, daemonset.Options{})
		require.NoError(t, err)
		require.Len(t, plan.Nodes, 200)
		matcher := placement.NewMatcher(spec, placement.Options{})
		for i, report := range plan.Nodes {
			require.Equal(t, s.Objects.Nodes[i].Name, report.Name)
			require.Equal(t, matcher.Evaluate(s.Objects.Nodes[i]), report.Placement, "seed %d, node %s", seed, report.Name)
			excluded := report.Placement.Decision == placement.Exclude
			seen.addIf(excluded, "excluded")
			seen.addIf(excluded && len(report.Pods) > 0, "excluded with a pod")
			clear(append(report.Placement.Findings, placement.Finding{})) // no later report may share this memory
			clear(report.Placement.Findings)
		}
	}
	require.Empty(t, gen.Missing(seen, "excluded", "excluded with a pod"), "never seen")
}
