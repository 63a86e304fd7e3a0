package status_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// TestPlansOfAPlanner checks that plans without node reports get the same answers as those of Compute.
func TestPlansOfAPlanner(t *testing.T) {
	policies, cases := []string{"", "", `{"paused":true}`, `{"skipDownNodes":true}`, `{"partition":1}`}, 0
	eachCase(t, func(c gen.Case, _ daemonset.Plan, _ status.Report) {
		s := c.Snapshot
		if cases++; policies[cases%len(policies)] != "" {
			metav1.SetMetaDataAnnotation(&s.Objects.DaemonSet.ObjectMeta, policy.Annotation, policies[cases%len(policies)])
			c.Options.Policy, c.Options.Steer = policy.FromAnnotation(policy.Annotation), cases%7 == 0
		}
		full, err := daemonset.Compute(s, c.Options)
		require.NoError(t, err)
		planner := daemonset.NewPlanner(c.Options)
		planner.Load(s.Objects)
		plan, err := planner.Plan(daemonset.ControllerState{Now: s.Now, Pending: s.Pending, Backoff: s.Backoff, Suspended: s.Suspended})
		require.NoError(t, err)
		require.Empty(t, plan.Nodes)

		o := status.Options{Plan: c.Options}
		assert.Equal(t, status.FromPlan(s, full, o), status.FromPlan(planner.Snapshot(), plan, o))
		assert.Equal(t, explain.NodesWith(s, full, o), explain.NodesWith(s, plan, o))
		remarked := map[string]bool{}
		for _, r := range explain.Remarks(plan) {
			remarked[r.Subject+string(r.Reason)] = true
		}
		for _, d := range full.Deletes {
			_, exists := full.Node(d.Node)
			assert.Equal(t, !exists, remarked["Pod "+d.Pod.Name+string(d.Reason)])
		}
		if c.Options.Placement.ComparisonTolerations {
			return // a plan does not show these options
		}
		assert.Equal(t, status.FromPlan(s, full, status.Options{}), status.FromPlan(s, plan, status.Options{}))
		want := explain.Nodes(s, full)
		assert.Equal(t, want, explain.Nodes(s, plan))
		if len(want) > 0 {
			got, _ := explain.Node(s, plan, want[0].Node)
			assert.Equal(t, want[0], got)
		}
	})
}
