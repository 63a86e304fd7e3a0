package simulate_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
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
