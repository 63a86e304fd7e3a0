package scenarios_test

import (
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
)

// TestFailedReturnLooksLikeBadNode shows why the judge needs looksLikeBadNode. In one cluster, v1 no longer starts, and v2 and v3 are
// bad, so rule 2 forbids a second node. In the other, all three are good, but each new pod crashes on the canary, so v3 must get a
// second node to complete. The program sees the same objects in both until it has decided.
func TestFailedReturnLooksLikeBadNode(t *testing.T) {
	start := newHistory(t, variant{keepSpec: true, budget: 1})
	probe := start.thenStep("good!")
	canary := probe.nodesWith("v2")[0]

	badReleases, badNode := start.fork(), start.fork()
	badReleases.badImages, badNode.badNode = []string{"v1", "v2", "v3"}, canary
	require.Equal(t, badReleases.untilSecondNode(canary), badNode.untilSecondNode(canary))

	badNode.pass(settled)
	require.True(t, badNode.judge.rolledOut, badNode.message())
	require.Subset(t, badNode.nodesWith("v3"), probe.nodesWith("v1"))

	badReleases.pass(settled)
	working := slices.DeleteFunc(slices.Clone(badReleases.daemons), func(d daemon) bool { return !d.works() })
	require.Len(t, working, liveNodes-2)
	require.Zero(t, badReleases.judge.violations[withinBudget])
}

// untilSecondNode ships v2 and later v3. It returns all that the program has seen until it deletes a pod beside the canary.
func (h *history) untilSecondNode(canary string) (seen []daemonset.Snapshot) {
	h.t.Helper()
	hasDecided := func() bool {
		return slices.ContainsFunc(h.daemons, func(d daemon) bool { return d.node != canary && d.terminating })
	}
	h.trace = func(h *history) { seen = append(seen, h.snapshotNow()) }
	h.ship(version{image: "v2"})
	h.passUntil(settled, hasDecided)
	require.False(h.t, hasDecided(), h.message())
	require.Len(h.t, h.nodesWith("v1"), liveNodes)
	h.ship(version{image: "v3"})
	h.passUntil(settled, hasDecided)
	require.True(h.t, hasDecided(), h.message())
	h.trace = nil
	return seen
}
