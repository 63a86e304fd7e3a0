package daemonset_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// TestReleasedOrders contains orders as commit 85f19297 writes them. DaemonSets store them, so never remove or change an entry.
func TestReleasedOrders(t *testing.T) {
	v1, v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1")), plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"))
	for _, tt := range []struct {
		give, record, want string
	}{
		{"1798243200 reject new", `{"version":1,"attempt":2,"stable":"old"}`, "new"},
		{"1798243200 retry new", `{"version":1,"attempt":2,"stable":"old","rejected":["new"],"orders":1}`, ""},
		{"1 retry new", `{"version":1,"attempt":2,"stable":"old","rejected":["new"],"orders":1798243200}`, "new"},
	} {
		s := plantest.Snapshot(v2.DeepCopy(), v1, v2, plantest.Node("a"))
		for i, hash := range []string{"old", "new"} {
			s.Objects.Revisions[i].Labels["controller-revision-hash"] = hash
		}
		s.Objects.Revisions[1].Annotations = map[string]string{"daemonplan.dev/rollout-record": tt.record}
		s.Objects.DaemonSet.Annotations = map[string]string{"daemonplan.dev/rollout-policy": "keepSpec: true", "daemonplan.dev/order": tt.give}
		plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)})
		require.NoError(t, err)
		assert.Empty(t, plan.Warnings, tt.give)
		assert.Equal(t, tt.want, plan.Rollout.Rejected, tt.give)
		assert.EqualValues(t, 1798243200, plan.Rollout.Orders, tt.give)
	}
}
