package daemonset_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestPlannerFollowsTheNodesOfTheEarlierTemplate(t *testing.T) {
	for _, text := range []string{"{canary: {nodes: 1}}", "{canary: {nodes: 1}, keepStable: true}"} {
		before := plantest.DaemonSet("ops/agent", plantest.Select("pool", "main"), plantest.Policy(text))
		typo := plantest.DaemonSet("ops/agent", plantest.Select("pool", "mian"), plantest.Policy(text))
		options := daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)}
		planner := daemonset.NewPlanner(options)
		planner.Load(plantest.Snapshot(typo, before, plantest.Node("a")).Objects)
		for i, step := range []struct {
			change func()
			want   bool
		}{
			{func() {}, false},
			{func() { planner.PutNode(plantest.Node("a", plantest.Label("pool", "main"))) }, true},
			{func() { planner.PutNode(plantest.Node("b", plantest.Label("pool", "main"))) }, true},
			{func() { planner.PutNode(plantest.Node("a")) }, true},
			{func() { planner.RemoveNode("b") }, false},
		} {
			step.change()
			got, err := planner.Plan(daemonset.ControllerState{Now: plantest.Now()})
			require.NoError(t, err)
			want, err := daemonset.Compute(planner.Snapshot(), options)
			require.NoError(t, err)
			require.Equal(t, step.want, got.Rollout.Phase == daemonset.NoEligibleNodes, "%s, step %d", text, i)
			require.Equal(t, want.Rollout, got.Rollout, "%s, step %d", text, i)
		}
	}
}
