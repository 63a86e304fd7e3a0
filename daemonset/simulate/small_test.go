package simulate_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestOnlyNodeIsNotCompleteBeforeItsStage(t *testing.T) {
	release := func(policy string) simulate.Result {
		v1 := plantest.DaemonSet("demo/agent", plantest.Image("v1"), plantest.Policy(policy))
		p := plantest.Play(t, plantest.Snapshot(v1, plantest.Node("a")), daemonset.Options{})
		p.Apply(v1, plantest.Image("v2"))
		return run(t, p.Snapshot, simulate.Options{Plan: steer.ProgramOptions()})
	}
	baked := release("{canary: {nodes: 1}, bakeTime: 10m, approval: manual}")
	assert.Equal(t, simulate.Complete, baked.Outcome)
	assert.Equal(t, 10*time.Minute, baked.Duration)

	unjudged := release("{canary: {nodes: 1}, analysis: external}")
	assert.Equal(t, rollout.AwaitingAnalysis, unjudged.Rollout.Phase)
	assert.NotEqual(t, simulate.Complete, unjudged.Outcome)
}

// The second run begins with a canary that awaits its approval, so it writes nothing.
func TestOwnPolicyGetsRealProgress(t *testing.T) {
	window, err := policy.During(policy.Window{Start: "01:00", End: "05:00"})
	require.NoError(t, err)
	own := rollout.Policy{Update: func(p rollout.Progress, _ time.Time) rollout.Pace {
		require.Equal(t, 2, p.Desired)
		require.NotNil(t, p.Attempt)
		return rollout.Pace{}
	}}
	options := daemonset.Options{Policy: policy.ForAll(policy.Canary(1), policy.Approval(), window, own)}
	v1 := plantest.DaemonSet("demo/agent", plantest.Image("v1"))
	p := plantest.Play(t, plantest.Snapshot(v1, plantest.Node("a"), plantest.Node("b")), options)
	p.Apply(v1, plantest.Image("v2"))
	for range 2 {
		assert.Equal(t, 1, run(t, p.Snapshot, simulate.Options{Plan: options}).Rollout.Updated)
		p.Wait(24 * time.Hour)
	}
}
