package diff_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement"
)

func eachCase(t *testing.T, check func(c gen.Case)) {
	t.Helper()
	for seed := range uint64(gen.Seeds(100, 1000)) {
		check(gen.Make(gen.Bytes(seed), gen.Options{Lenient: seed%4 == 0}))
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}

func TestEqualSnapshots(t *testing.T) {
	eachCase(t, func(c gen.Case) {
		r, err := diff.Snapshots(c.Snapshot, c.Snapshot, c.Options)
		require.NoError(t, err)
		assert.True(t, r.Empty(), "%+v", r)
		assert.Equal(t, len(c.Snapshot.Objects.Nodes), r.Unchanged)
		assert.Empty(t, r.Counts())
	})
}

// changed returns a snapshot with another spec, as a server would store it.
func changed(t *testing.T, c gen.Case, change func(*appsv1.DaemonSet)) daemonset.Snapshot {
	t.Helper()
	given := c.Snapshot.Objects.DaemonSet.DeepCopy()
	change(given)
	ds, err := diff.Apply(c.Snapshot.Objects.DaemonSet, given)
	require.NoError(t, err)
	after := c.Snapshot
	after.Objects.DaemonSet = ds
	return after
}

// TestReportsAgreeWithPlans makes many kinds of changes and compares the effects with the two plans.
func TestReportsAgreeWithPlans(t *testing.T) {
	gen.SkipInSmallRun(t)
	seen := map[diff.Effect]int{}
	changes := map[string]func(*appsv1.DaemonSet){
		"image": func(s *appsv1.DaemonSet) {
			for i := range s.Spec.Template.Spec.Containers {
				s.Spec.Template.Spec.Containers[i].Image = "registry.example/new:1"
			}
		},
		"tolerate all": func(s *appsv1.DaemonSet) {
			s.Spec.Template.Spec.Tolerations = []corev1.Toleration{{Operator: corev1.TolerationOpExists}}
		},
		"tolerate none": func(s *appsv1.DaemonSet) { s.Spec.Template.Spec.Tolerations = nil },
		"anywhere": func(s *appsv1.DaemonSet) {
			s.Spec.Template.Spec.NodeSelector, s.Spec.Template.Spec.Affinity = nil, nil
		},
		"nowhere": func(s *appsv1.DaemonSet) { s.Spec.Template.Spec.NodeSelector = map[string]string{"no": "where"} },
		"onDelete": func(s *appsv1.DaemonSet) {
			s.Spec.UpdateStrategy = appsv1.DaemonSetUpdateStrategy{Type: appsv1.OnDeleteDaemonSetStrategyType}
		},
		"all at once": func(s *appsv1.DaemonSet) {
			s.Spec.UpdateStrategy = appsv1.DaemonSetUpdateStrategy{RollingUpdate: &appsv1.RollingUpdateDaemonSet{MaxUnavailable: ptr.To(intstr.FromString("100%"))}}
		},
		"one by one": func(s *appsv1.DaemonSet) { s.Spec.UpdateStrategy = appsv1.DaemonSetUpdateStrategy{} },
		"later":      func(s *appsv1.DaemonSet) { s.Spec.MinReadySeconds = 3000 },
	}
	eachCase(t, func(c gen.Case) {
		before, err := daemonset.Compute(c.Snapshot, c.Options)
		require.NoError(t, err)
		for name, change := range changes {
			snapshot := changed(t, c, change)
			r, err := diff.Snapshots(c.Snapshot, snapshot, c.Options)
			require.NoError(t, err)
			after, err := daemonset.Compute(snapshot, c.Options)
			require.NoError(t, err)
			assert.Len(t, after.Nodes, len(r.Nodes)+r.Unchanged)
			if before.Revision == after.Revision && before.Revision.Hash != "" && before.Reason == "" {
				assert.False(t, r.Template.Changed, name)
			}
			for i := range r.Nodes {
				n := &r.Nodes[i]
				seen[n.Effect]++
				checkNode(t, n, before, after)
			}
		}
	})
	for _, effect := range []diff.Effect{diff.Added, diff.NowEligible, diff.Removed, diff.NoLongerEligible, diff.Replaced, diff.Outdated, diff.Kept, diff.Delayed, diff.StartsNow, diff.Changed} {
		assert.NotZero(t, seen[effect], effect)
	}
}

// checkNode compares an effect with the reports of the plans on the node.
func checkNode(t *testing.T, n *diff.Node, before, after daemonset.Plan) {
	t.Helper()
	was, _ := before.Node(n.Name)
	is, ok := after.Node(n.Name)
	require.True(t, ok)
	assert.Equal(t, is.Reason, n.Reason)
	assert.Equal(t, is.Until, n.Until)
	assert.Equal(t, was.Placement.Decision, n.Before)
	assert.Equal(t, is.Placement.Decision, n.After)
	acts := slices.ContainsFunc(after.Creates, func(c daemonset.PodCreate) bool { return c.Node == n.Name }) ||
		slices.ContainsFunc(after.Deletes, func(d daemonset.PodDelete) bool { return d.Node == n.Name })
	assert.Equal(t, acts, n.Now)
	switch n.Effect {
	case diff.Added, diff.NowEligible:
		assert.True(t, !n.Before.ShouldRun() && n.After.ShouldRun())
		assert.NotEmpty(t, n.Because)
	case diff.NoLongerEligible:
		assert.True(t, n.Before.ShouldRun() && !n.After.ShouldRun())
		assert.NotEmpty(t, n.Because)
	case diff.Removed:
		assert.NotEqual(t, placement.Run, n.After)
		assert.NotEmpty(t, n.Pods)
		assert.NotEmpty(t, n.Because)
	case diff.Replaced, diff.Outdated, diff.Patched:
		for _, name := range n.Pods {
			assert.True(t, slices.ContainsFunc(is.Pods, func(on daemonset.PodReport) bool { return on.Ref.Name == name && !on.Updated }))
		}
	case diff.Delayed:
		assert.False(t, n.Now)
	case diff.StartsNow:
		assert.True(t, n.Now)
	case diff.Kept, diff.Changed:
	}
}

// TestMissingDefaults removes default values, which must have no effect.
func TestMissingDefaults(t *testing.T) {
	eachCase(t, func(c gen.Case) {
		after := changed(t, c, func(s *appsv1.DaemonSet) {
			spec := &s.Spec.Template.Spec
			spec.DNSPolicy, spec.RestartPolicy, spec.SchedulerName = "", "", ""
			spec.TerminationGracePeriodSeconds, spec.SecurityContext = nil, nil
			for i := range spec.Containers {
				spec.Containers[i].ImagePullPolicy = ""
				spec.Containers[i].TerminationMessagePath = ""
				spec.Containers[i].TerminationMessagePolicy = ""
			}
		})
		r, err := diff.Snapshots(c.Snapshot, after, c.Options)
		require.NoError(t, err)
		assert.True(t, r.Empty(), "%+v", r)
	})
}

// TestNewAndDeletedDaemonSet checks that every eligible node gets a pod, and that every pod is removed.
func TestNewAndDeletedDaemonSet(t *testing.T) {
	removed := 0
	eachCase(t, func(c gen.Case) {
		plan, err := daemonset.Compute(c.Snapshot, c.Options)
		require.NoError(t, err)
		none := daemonset.Snapshot{Now: c.Snapshot.Now}
		r, err := diff.Snapshots(none, c.Snapshot, c.Options)
		require.NoError(t, err)
		assert.Equal(t, plan.DaemonSetRef, r.DaemonSetRef)
		r2, err := diff.Snapshots(c.Snapshot, none, c.Options)
		require.NoError(t, err)
		assert.Equal(t, plan.DaemonSetRef, r2.DaemonSetRef)
		eligible := 0
		for _, report := range plan.Nodes {
			staying := slices.ContainsFunc(report.Pods, func(on daemonset.PodReport) bool { return on.State != daemonset.Terminating })
			if report.Placement.Decision.ShouldRun() {
				eligible++
			}
			i := slices.IndexFunc(r2.Nodes, func(n diff.Node) bool { return n.Name == report.Name })
			if staying {
				removed++
				require.GreaterOrEqual(t, i, 0)
				assert.Equal(t, diff.Removed, r2.Nodes[i].Effect)
			}
		}
		added := 0
		for _, n := range r.Nodes {
			if n.Effect == diff.Added {
				added++
			}
		}
		assert.Equal(t, eligible, added)
	})
	assert.NotZero(t, removed)
}
