package simulate_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

// TestLostNodes changes a complete DaemonSet on three nodes, and compares the simulation with the plan and the diff.
func TestLostNodes(t *testing.T) {
	type change func(*corev1.PodSpec, *corev1.Node)
	selects := func(zone string) change {
		return func(spec *corev1.PodSpec, _ *corev1.Node) {
			spec.NodeSelector = map[string]string{corev1.LabelTopologyZone: zone}
		}
	}
	taints := func(effect corev1.TaintEffect) change {
		return func(_ *corev1.PodSpec, n *corev1.Node) { n.Spec.Taints = []corev1.Taint{{Key: "a", Effect: effect}} }
	}
	for name, tt := range map[string]struct {
		give change
		lost int
		want string
	}{
		"selector":   {selects("zone-a"), 2, "2 nodes lose the daemon"},
		"no node":    {selects("typo"), 3, "3 nodes lose the daemon"},
		"node name":  {func(spec *corev1.PodSpec, n *corev1.Node) { spec.NodeName = n.Name }, 2, "2 nodes lose the daemon"},
		"NoExecute":  {taints(corev1.TaintEffectNoExecute), 1, "1 node loses the daemon"},
		"NoSchedule": {taints(corev1.TaintEffectNoSchedule), 0, "(complete|unchanged)"},
	} {
		t.Run(name, func(t *testing.T) {
			before, s := cluster(3, strategy{}), cluster(3, strategy{})
			tt.give(&s.Objects.DaemonSet.Spec.Template.Spec, s.Objects.Nodes[0])
			r := run(t, s, simulate.Options{})
			assert.Len(t, r.Lost, tt.lost)
			assert.Regexp(t, "^outcome.*Complete.*"+tt.want+"\n", simulate.Report(r))
			assert.Regexp(t, "^.{1,80}\n", simulate.Report(r))
			assert.Empty(t, run(t, r.Final, simulate.Options{}).Lost, "a node without a pod loses nothing")

			plan, err := daemonset.Compute(s, daemonset.Options{Burst: 1})
			require.NoError(t, err)
			assert.Len(t, plan.LostNodes(), tt.lost)
			report, err := diff.Snapshots(before, s, daemonset.Options{})
			require.NoError(t, err)
			assert.Regexp(t, "^template: .*"+tt.want, report.Text(5))
		})
	}
}

func TestLostNeedsALastingCause(t *testing.T) {
	for key, want := range map[string]int{"dedicated": 1, corev1.TaintNodeNotReady: 0} {
		s := updated(cluster(3, strategy{}))
		s.Objects.Nodes[0].Spec.Taints = []corev1.Taint{{Key: key, Effect: corev1.TaintEffectNoSchedule}}
		r := run(t, s, simulate.Options{})
		require.Len(t, r.Final.Objects.Pods, 2, "the update deletes the outdated pod")
		assert.Len(t, r.Lost, want, key)
	}
	assert.Empty(t, run(t, updated(cluster(3, strategy{})), simulate.Options{Model: simulate.Model{Leaves: 2}}).Lost)
}

func TestFirstLineNamesWhyTheUpdateStalls(t *testing.T) {
	r := run(t, updated(cluster(3, strategy{})), simulate.Options{Model: simulate.Model{StuckRate: 1}})
	assert.Regexp(t, "^outcome +Stalled .* complete, PodNotReady\n(.*\n)*run +\\d+ syncs, seed 0\n$", simulate.Report(r))
}

func TestLostUnderAPolicy(t *testing.T) {
	for text, want := range map[string]int{
		"paused: true":                                       2,
		"{paused: true, keepStable: true}":                   0,
		"maxFailed: {pods: 1, deadline: 1m, rollback: true}": 0,
	} {
		s, o := cluster(3, strategy{}), methodOptions(text)
		s.Objects.DaemonSet.Spec.Template.Spec.NodeSelector = map[string]string{corev1.LabelTopologyZone: "zone-a"}
		o.Model.StuckRate = 1
		assert.Len(t, run(t, s, o).Lost, want, text)
	}
}
