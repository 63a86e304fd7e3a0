package scenarios_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func waitOn(name string, reason rollout.Reason) func(*corev1.Node, []rollout.Pod, time.Time) rollout.Terms {
	return func(n *corev1.Node, _ []rollout.Pod, _ time.Time) (terms rollout.Terms) {
		if n.Name == name {
			terms.Wait = reason
		}
		return terms
	}
}

func TestComputeEndsIfTwoNodesHaveOneDigest(t *testing.T) {
	x, y := "n-10bhtqvhtn", "n-1pe1xu4bso"
	require.Equal(t, rollout.DigestOf(x), rollout.DigestOf(y))
	old, ds := plantest.DaemonSet("demo/agent", plantest.Image("agent:1")), plantest.DaemonSet("demo/agent", plantest.Image("agent:2"))
	for name, wait := range map[string]rollout.Reason{"both can start": "", "one cannot be a canary": "Busy"} {
		s, rounds := plantest.Snapshot(ds, old, ds, plantest.Node(x), plantest.Node(y), plantest.Pod(old, x), plantest.Pod(old, y)), 0
		count := rollout.Policy{Node: waitOn(y, wait), Update: func(rollout.Progress, time.Time) rollout.Pace {
			rounds++
			require.Less(t, rounds, 1000, name)
			return rollout.Pace{}
		}}
		plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.ForAll(policy.Canary(1), count)})
		require.NoError(t, err)
		if wait == "" {
			require.Len(t, plan.Deletes, 1)
			require.Less(t, rounds, 10)
		} else {
			require.Greater(t, rounds, 100, "the limit of rounds must be what ends this plan")
		}
	}
}
