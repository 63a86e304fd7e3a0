package steer_test

import (
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func recording() steer.Options {
	return steer.Options{Plan: daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)}, Record: true}
}

// nextWithRecord returns the decision, and stores its record on the second revision.
func nextWithRecord(tb testing.TB, s daemonset.Snapshot) steer.Decision {
	tb.Helper()
	d, err := steer.Next(s, recording())
	require.NoError(tb, err)
	for _, change := range d.Plan.Revisions {
		s.Objects.Revisions[1] = change.Revision
	}
	return d
}

func TestRecordNeedsTheOption(t *testing.T) {
	s := withAnnotations(snapshot("oooo", "1"), policy.Annotation, "canary: {nodes: 1}")
	d, _ := next(t, s, "")
	require.Empty(t, d.Plan.Revisions)
	require.Len(t, nextWithRecord(t, s).Plan.Revisions, 1)
	require.Empty(t, nextWithRecord(t, s).Plan.Revisions, "the record is stored")
}

// The cache shows the observed DaemonSet, but not yet what kube-controller-manager did to its revision.
func TestRecordWaitsForTheRevision(t *testing.T) {
	for name, change := range map[string]func(*daemonset.Objects){
		"create": func(o *daemonset.Objects) { o.Revisions = o.Revisions[:1] },
		"number": func(o *daemonset.Objects) { o.Revisions[0].Revision = 3 },
		"adopt":  func(o *daemonset.Objects) { o.Revisions[1].OwnerReferences = nil },
	} {
		s := snapshot("oooo", "1")
		change(&s.Objects)
		d := nextWithRecord(t, s)
		require.Equal(t, steer.SpecNotObserved, d.Phase, name)
		require.True(t, d.Plan.Empty(), name)
	}
}

func TestPhasesOfTheRecord(t *testing.T) {
	s := withAnnotations(snapshot("oooo", "1"), policy.Annotation, "canary: {nodes: 1}")
	for range 2 {
		nextWithRecord(t, s)
		s.Objects.Nodes, s.Objects.Pods = s.Objects.Nodes[1:], s.Objects.Pods[1:]
	}
	text := daemonset.Describe(nextWithRecord(t, s).Plan)
	s.Objects.Revisions[1].Annotations[daemonset.RecordAnnotation] = `{"version": 2}`
	plantest.GoldenText(t, "testdata/record.txt", text+daemonset.Describe(nextWithRecord(t, s).Plan))
}

func TestControllerLeavesSteeredConditions(t *testing.T) {
	s := withAnnotations(snapshot("oooo", "1"), policy.Annotation, "paused: true")
	s.Objects.DaemonSet = steer.WithRollingUpdate(s.Objects.DaemonSet)
	plan, err := daemonset.Compute(s, recording().Plan)
	require.NoError(t, err)
	conditions, _ := plan.Rollout.Report(s.Objects.DaemonSet, s.Now)
	require.NotEmpty(t, conditions)
	next(t, s, "steer")
	conditions, _ = plan.Rollout.Report(s.Objects.DaemonSet, s.Now)
	require.Empty(t, conditions)
}
