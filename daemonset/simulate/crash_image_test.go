package simulate_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

func TestCrashImages(t *testing.T) {
	v1, v2 := plantest.DaemonSet("demo/agent"), plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"))
	s := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Node("b"), plantest.Pod(v1, "a"), plantest.Pod(v1, "b"))
	r, err := simulate.Run(t.Context(), s, simulate.Options{Model: simulate.Model{CrashImages: "agent:v20 agent"}})
	require.NoError(t, err)
	require.Equal(t, simulate.Complete, r.Outcome, "only the whole name matches")

	r, err = simulate.Run(t.Context(), s, simulate.Options{Model: simulate.Model{CrashImages: "other agent:v2"}})
	require.NoError(t, err)
	require.Equal(t, simulate.Stalled, r.Outcome)
	require.Equal(t, 1, r.BrokenNodes)

	r, err = simulate.Run(t.Context(), r.Final, simulate.Options{})
	require.NoError(t, err)
	require.Zero(t, r.Complete, "the pod does not recover in a later simulation")
}
