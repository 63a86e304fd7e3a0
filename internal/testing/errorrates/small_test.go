package errorrates_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// crashOnLast returns a release that crashes only on the nodes that update last. The names decide the order.
func crashOnLast(nodes int) release {
	return release{name: "last", breaks: func(n *node) bool {
		later := 0
		for _, other := range n.nodes {
			if other.name > n.name {
				later++
			}
		}
		return later < nodes
	}}
}

// switchOffOthers leaves only the first node up.
func switchOffOthers(health fake.Health) func(*trial) {
	return func(t *trial) {
		for _, n := range t.nodes[1:] {
			n.enter(silent)
			t.cluster.SetNodeHealth(n.name, health)
		}
	}
}

// underBothPrograms runs a test with the controller and with steering. The seeds give a template with and without a
// readiness probe, and with and without a toleration for all taints.
func underBothPrograms(t *testing.T, s scenario, test func(*testing.T, *trial)) {
	t.Helper()
	for _, s.rule = range []rule{recommended, steered} {
		for seed := range uint64(4) {
			t.Run(fmt.Sprint(s.rule.name, "/", seed), func(t *testing.T) { test(t, s.prepare(t, seed)) })
		}
	}
}

func TestFailedReleaseGoesBackWithoutAvailableStablePod(t *testing.T) {
	takesDown := killsNode
	takesDown.staysDown = true
	for _, test := range []struct {
		name     string
		size     int
		give     release
		before   func(*trial) // can be nil
		wantHarm int
	}{
		{name: "the last node of eight", size: 8, give: crashOnLast(1), wantHarm: 1},
		{name: "the last batch of two nodes", size: 19, give: crashOnLast(2), wantHarm: 2},
		{name: "one node", size: 1, give: crash, wantHarm: 1},
		{name: "one node, during the bake", size: 1, give: lateCrash, wantHarm: 1},
		{name: "one node, which goes down", size: 1, give: takesDown, wantHarm: 1},
		{name: "the second of two nodes", size: 2, give: crashOnLast(1), wantHarm: 1},
		{name: "the other nodes are not ready", size: 5, give: crash, before: switchOffOthers(fake.NotReady), wantHarm: 1},
		{name: "the other nodes are unreachable", size: 5, give: crash, before: switchOffOthers(fake.Unreachable), wantHarm: 1},
		{name: "one node is sick, and the other goes down", size: 2, give: takesDown, before: func(t *trial) { t.nodes[0].sicken() }, wantHarm: 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			underBothPrograms(t, scenario{profile: quiet, size: test.size, release: test.give}, func(t *testing.T, got *trial) {
				t.Helper()
				if test.before != nil {
					test.before(got)
					got.runFor(leadTime)
				}
				got.deploy(newImage)
				for !got.isRejected() && got.now-got.released < time.Hour {
					got.advance(step)
					require.False(t, got.reportsEnd())
				}
				require.True(t, got.isRejected(), "%+v", got.ds.Status.Conditions)
				require.Equal(t, test.wantHarm, got.harm)

				if got.rule.steered { // the deploy tool must go back
					got.deploy(oldImage)
				}
				for _, n := range got.nodes {
					if n.state == silent {
						n.reconnect()
					}
				}
				got.runFor(aftermath)
				require.False(t, got.runs(newImage))
				require.True(t, got.runs(oldImage))
			})
		})
	}
}

func TestOnlyNodeBakes(t *testing.T) {
	underBothPrograms(t, scenario{profile: quiet, size: 1, release: good}, func(t *testing.T, got *trial) {
		t.Helper()
		got.deploy(newImage)
		got.runFor(9 * time.Minute)
		require.True(t, got.runs(newImage))
		require.False(t, got.reportsEnd())
		got.runFor(2 * time.Minute)
		require.True(t, got.reportsEnd())
	})
}

func TestSmallClusters(t *testing.T) {
	gen.SkipInSmallRun(t)
	const seeds = 4
	for _, size := range []int{1, 2, 3, 5, 20} {
		for _, release := range releases {
			s := scenario{profile: spot, size: size, rule: recommended, release: release}
			t.Run(s.String(), func(t *testing.T) {
				got := s.measure(t, 0, seeds)
				require.Empty(t, got.wrong)
				require.GreaterOrEqual(t, got.trials, seeds-1, "a bad release must reach a working node")
			})
		}
	}
}
