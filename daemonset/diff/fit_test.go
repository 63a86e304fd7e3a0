package diff_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func cpu(amount string) corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceCPU: resource.MustParse(amount)}
}

// TestCheckFit uses a node with 3 CPUs. The old pod and another pod request one each.
func TestCheckFit(t *testing.T) {
	const blocked = "fit: the new pod does not fit on 1 node\n  1 node \\(a\\): insufficient cpu: "
	for _, tt := range []struct {
		name, give, class, want string
		surge, unknown          bool
	}{
		{name: "the old pod makes room", give: "2", want: "^$"},
		{name: "too large", give: "2300m", want: blocked + "2300m requested, 300m missing\n$"},
		{name: "surge", give: "2", surge: true, want: blocked + "2 requested, 1 missing; it fits without maxSurge"},
		{name: "too large for any strategy", give: "8", surge: true, want: blocked + "8 requested, 7 missing\n$"},
		{name: "critical", give: "3", class: "system-node-critical", want: "^fit: the new pod preempts other pods on 1 node"},
		{name: "unknown capacity", give: "8", unknown: true, want: "^note: .*allocatable"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			ds, node := plantest.DaemonSet("demo/agent"), plantest.Node("a")
			old, other := plantest.Pod(ds, "a"), plantest.Pod(plantest.DaemonSet("shop/web"), "a", plantest.Named("web"))
			old.Spec.Containers[0].Resources.Requests, other.Spec.Containers[0].Resources.Requests = cpu("1"), cpu("1")
			node.Status.Allocatable = cpu("3")
			node.Status.Allocatable[corev1.ResourcePods] = resource.MustParse("9")
			if tt.unknown {
				node.Status.Allocatable, node.Status.Capacity = nil, nil
			}
			s := plantest.Snapshot(ds, node, old)
			s.Objects.OtherPods = []*corev1.Pod{other}
			f, err := diff.CheckFit(s, daemonset.Options{})
			require.NoError(t, err)
			assert.Zero(t, f, "a running pod needs no room")

			next := ds.DeepCopy()
			next.Spec.Template.Spec.Containers[0].Resources.Requests, next.Spec.Template.Spec.PriorityClassName = cpu(tt.give), tt.class
			if tt.surge {
				plantest.MaxSurge("1")(next)
			}
			s.Objects.DaemonSet, err = diff.Apply(ds, next)
			require.NoError(t, err)
			f, err = diff.CheckFit(s, daemonset.Options{})
			require.NoError(t, err)
			require.Regexp(t, tt.want, diff.DescribeFit(f, 5))
			if tt.class != "" {
				assert.Equal(t, []string{"shop/web"}, f.Preemptions[0].Pods)
			}
		})
	}
}

func TestCheckFitOfRandomClusters(t *testing.T) {
	eachCase(t, func(c gen.Case) {
		f, err := diff.CheckFit(c.Snapshot, c.Options)
		require.NoError(t, err)
		for _, s := range f.Stuck {
			assert.NotEmpty(t, s.Cause)
		}
	})
}

func TestDescribeFitLimitsCauses(t *testing.T) {
	f := diff.Fit{Stuck: []diff.Shortage{{Node: "a", Cause: "x"}, {Node: "b", Cause: "y"}, {Node: "c", Cause: "y"}}}
	assert.Contains(t, diff.DescribeFit(f, 0), ": x\n  and 2 other nodes\n")
	assert.Contains(t, diff.DescribeFit(f, 1), ": x\n  and 2 other nodes\n")
	assert.Contains(t, diff.DescribeFit(f, -1), "2 nodes (b, c): y\n")
}

func TestSteeredPodsAreReplaced(t *testing.T) {
	ds := plantest.DaemonSet("demo/agent", plantest.OnDelete())
	ds.Annotations = map[string]string{policy.Annotation: "{}"}
	before := plantest.Snapshot(ds, plantest.Node("a"), plantest.Node("b"), plantest.Pod(ds, "a"), plantest.Pod(ds, "b"))
	r, err := diff.Snapshots(before, changed(t, gen.Case{Snapshot: before}, plantest.Image("agent:9")), daemonset.Options{})
	require.NoError(t, err)
	assert.Equal(t, []diff.Count{{Effect: diff.Replaced, Nodes: 2, Now: 1}}, r.Counts())
	assert.Contains(t, diff.Describe(r, 5), "strategy: OnDelete, 2 nodes, maxUnavailable 1, steered\n")
}

func TestPolicyEndsWithSteering(t *testing.T) {
	ds := plantest.DaemonSet("demo/agent", plantest.OnDelete())
	ds.Annotations = map[string]string{policy.Annotation: "prePull: true"}
	before := plantest.Snapshot(ds, plantest.Node("a"), plantest.Pod(ds, "a"))
	after := changed(t, gen.Case{Snapshot: before}, plantest.Image("agent:9"))
	after.Objects.DaemonSet.Spec.UpdateStrategy = plantest.DaemonSet("demo/agent").Spec.UpdateStrategy
	r, err := diff.Snapshots(before, after, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)})
	require.NoError(t, err)
	assert.Equal(t, []diff.Count{{Effect: diff.Replaced, Nodes: 1, Now: 1}}, r.Counts())
}
