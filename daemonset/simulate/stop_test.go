package simulate_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// TestStopped checks that a stopped simulation returns the state that it has reached.
func TestStopped(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	s := updated(cluster(20, strategy{}))
	o := simulate.Options{Model: steady(), Progress: func(p simulate.Progress) {
		if p.Complete == 5 {
			stop()
		}
	}}
	r, err := simulate.Run(ctx, s, o)
	require.NoError(t, err)
	assert.Equal(t, simulate.Stopped, r.Outcome)
	assert.Equal(t, 5, r.Complete)
	assert.Equal(t, 85*time.Second, r.Duration, "each node takes 16 seconds, and the next sync follows 5 seconds later")
	assert.Len(t, r.Final.Objects.Nodes, 20)

	again, err := simulate.Run(ctx, s, o)
	require.NoError(t, err)
	assert.Equal(t, simulate.Stopped, again.Outcome)
	assert.Len(t, again.Curve, 1, "the state at the start")
	assert.Zero(t, again.Syncs)
}

// TestWork checks that the limit stops pods that fail again and again long before the simulated time ends.
func TestWork(t *testing.T) {
	model := steady()
	model.FailureRate = 1
	ds := plantest.DaemonSet("demo/agent", plantest.MaxSurge("1"))
	r := run(t, plantest.Snapshot(ds, ds, plantest.Node("a")), simulate.Options{Model: model, Work: 1_000})
	assert.Equal(t, simulate.LimitReached, r.Outcome)
	assert.Less(t, r.Duration, simulate.DefaultLimit/2)
	assert.Less(t, r.Syncs, 1_000)

	var nodes []runtime.Object
	for i := range 100 {
		nodes = append(nodes, plantest.Node(fmt.Sprintf("node-%d", i)))
	}
	many := run(t, plantest.Snapshot(ds, append(nodes, ds)...), simulate.Options{Model: model, Work: 100_000})
	assert.Less(t, many.Syncs, 550, "each backoff that delays a pod counts as work, too; otherwise there are 592 syncs")
}

// TestDefaultWork checks that the default is enough for clusters ten times larger than this one, even if pods fail.
func TestDefaultWork(t *testing.T) {
	gen.SkipInSmallRun(t)
	model := simulate.DefaultModel()
	model.FailureRate = 0.1
	for _, s := range []strategy{{unavailable: "1", minReady: 10}, {unavailable: "10%", minReady: 10}, {surge: "10%", minReady: 10}} {
		r := run(t, updated(cluster(2_000, s)), simulate.Options{Model: model, Work: simulate.DefaultWork / 10})
		assert.Equal(t, simulate.Complete, r.Outcome, "%+v", s)
	}
}
