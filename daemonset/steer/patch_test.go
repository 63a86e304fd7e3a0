package steer_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// The DaemonSet controller can give the revision another hash than this program would.
func TestPatchWaitsForRevisionWithoutRecord(t *testing.T) {
	s := withAnnotations(snapshot("oooo", "1"), policy.Annotation, "inPlace: true")
	options := steer.Options{Plan: daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)}}
	decide := func() steer.Decision {
		plan, err := daemonset.Compute(s, options.PlanOptions())
		require.NoError(t, err)
		plan.Updates = []daemonset.PodUpdate{{Node: "a"}}
		return steer.Decide(s.Objects.DaemonSet, plan, s.Now, options)
	}
	require.Len(t, decide().Plan.Updates, 1)

	s.Objects.Revisions = s.Objects.Revisions[:1]
	d := decide()
	require.Equal(t, steer.SpecNotObserved, d.Phase)
	require.Empty(t, d.Plan.Updates)
}
