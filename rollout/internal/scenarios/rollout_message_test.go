package scenarios_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestCordonedNodeDoesNotHideDownNodes(t *testing.T) {
	v1, v2 := plantest.DaemonSet("demo/agent"), plantest.DaemonSet("demo/agent", plantest.Image("registry.example/agent:v2"))
	s := plantest.Snapshot(v2, v1, v2,
		plantest.Node("a"), plantest.Pod(v1, "a"),
		plantest.Node("cordoned", plantest.Taint("node.kubernetes.io/unschedulable:NoSchedule")), plantest.Pod(v1, "cordoned"),
		plantest.Node("down", plantest.Unreachable()), plantest.Pod(v1, "down", plantest.NotReady()))
	plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.ForAll(policy.CountCordoned())})
	require.NoError(t, err)
	require.Equal(t, 1, plan.Rollout.Reserved)
	require.Contains(t, plan.Rollout.Message, "These nodes can use up the budget: down.")
}
