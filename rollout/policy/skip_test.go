package policy_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestSkip(t *testing.T) {
	v1, v2 := plantest.DaemonSet("demo/agent"), plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"))
	s := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Node("b"), plantest.Node("c"),
		plantest.Pod(v1, "a"), plantest.Pod(v1, "b"), plantest.Pod(v1, "c"))
	s.Objects.Nodes[0].Labels["frozen"] = "true"
	run := func(selector labels.Selector) simulate.Result {
		o := daemonset.Options{Policy: policy.ForAll(policy.Canary(1), policy.Skip(selector))}
		r, err := simulate.Run(t.Context(), s, simulate.Options{Plan: o, Model: simulate.DefaultModel()})
		require.NoError(t, err)
		require.Empty(t, r.Audit.Violations)
		return r
	}
	r := run(labels.SelectorFromSet(labels.Set{"frozen": "true"}))
	assert.Equal(t, rollout.Complete, r.Rollout.Phase)
	assert.Equal(t, policy.Skipped, r.Rollout.WhyLeftOut("a"))
	assert.Equal(t, 2, r.Complete)
	assert.Equal(t, 1, r.Worst.Unavailable)
	assert.EqualValues(t, daemonset.InvalidPolicy, run(nil).Rollout.Phase)
}
