package status_test

import (
	"encoding/json"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
)

// TestPhases compares the phase of each report with the plan.
func TestPhases(t *testing.T) {
	seen := map[status.Phase]int{}
	eachCase(t, func(c gen.Case, plan daemonset.Plan, r status.Report) {
		seen[r.Phase]++
		acts := len(plan.Creates)+len(plan.Deletes) > 0
		open := slices.IndexFunc(plan.Nodes, func(n daemonset.NodeReport) bool { return !isComplete(n) })
		switch r.Phase {
		case status.Complete:
			assert.True(t, !acts && open < 0 && plan.Reason == "")
			assert.Equal(t, r.Counts.Desired, r.Counts.Available)
			assert.Equal(t, r.Counts.Desired, r.Counts.Updated)
			assert.Equal(t, r.Counts.Desired, r.Counts.Complete)
			assert.GreaterOrEqual(t, r.ObservedGeneration, r.Generation)
		case status.Progressing:
			assert.True(t, acts || r.ObservedGeneration < r.Generation || plan.Reason == daemonset.RevisionCollision)
		case status.Waiting:
			assert.False(t, acts)
			assert.True(t, open >= 0 || plan.Reason == daemonset.WritesPending)
			moves := plan.Reason == daemonset.WritesPending || !r.Until.IsZero() || slices.ContainsFunc(r.Problems, func(t status.Problem) bool { return !t.Overdue })
			shutdown := slices.ContainsFunc(r.Waits, func(w status.Wait) bool { return w.Reason == daemonset.ShuttingDown })
			assert.True(t, moves || shutdown, "another change must follow")
		case status.Stalled:
			assert.True(t, open >= 0 || plan.Reason == daemonset.SelectsEverything)
			for _, problem := range r.Problems {
				assert.True(t, problem.Overdue || problem.Node == "", "%+v", problem)
			}
		case status.WaitingForDelete:
			assert.False(t, acts)
			assert.Positive(t, r.Counts.WaitingForDelete)
		case status.Terminating:
			assert.Equal(t, daemonset.SetDeleting, plan.Reason)
		}
		if r.Phase == status.Waiting || r.Phase == status.Stalled {
			assert.NotEmpty(t, r.MainCause, "the first line must say why: %s", r.Message)
		}
		checkProblems(t, c.Snapshot.Now, r)
		checkConditions(t, r)
	})
	for _, phase := range []status.Phase{status.Complete, status.Progressing, status.Waiting, status.Stalled, status.WaitingForDelete} {
		assert.NotZero(t, seen[phase], phase)
	}
}

// isComplete reports whether a node needs no change. The first pod must not be terminating, because the status counts it.
func isComplete(n daemonset.NodeReport) bool {
	outdated := slices.ContainsFunc(n.Pods, func(on daemonset.PodReport) bool { return !on.Updated && on.State != daemonset.Terminating })
	if !n.Placement.Decision.ShouldRun() {
		return !outdated
	}
	return n.Reason == "" && !outdated && n.Pods[0].State != daemonset.Terminating && slices.ContainsFunc(n.Pods, func(on daemonset.PodReport) bool {
		return on.Updated && on.State == daemonset.Live && on.Health == rollout.Available
	})
}

func checkProblems(t *testing.T, now time.Time, r status.Report) {
	t.Helper()
	for _, problem := range r.Problems {
		if problem.Overdue && !problem.Until.IsZero() {
			assert.False(t, problem.Until.After(now), "%+v", problem)
		}
		if !problem.Overdue {
			assert.True(t, problem.Until.After(now), "%+v", problem)
		}
	}
	_, err := json.Marshal(r)
	require.NoError(t, err)
}

func checkConditions(t *testing.T, r status.Report) {
	t.Helper()
	conditions := r.Conditions(nil)
	require.Len(t, conditions, 3)
	progressing, stalled := conditions[1].Status == metav1.ConditionTrue, conditions[2].Status == metav1.ConditionTrue
	assert.False(t, progressing && stalled)
	assert.Equal(t, r.KStatus() == "InProgress", progressing)
	assert.Equal(t, r.KStatus() == "Failed", stalled)
	for _, c := range conditions {
		assert.NotEmpty(t, c.Reason)
		assert.Equal(t, r.Generation, c.ObservedGeneration)
	}
}

// TestCounts compares the first seven counts with the status in the plan.
func TestCounts(t *testing.T) {
	eachCase(t, func(c gen.Case, plan daemonset.Plan, r status.Report) {
		want := &c.Snapshot.Objects.DaemonSet.Status
		if plan.Status != nil {
			want = plan.Status
		}
		assert.EqualValues(t, want.DesiredNumberScheduled, r.Counts.Desired)
		assert.EqualValues(t, want.CurrentNumberScheduled, r.Counts.Current)
		assert.EqualValues(t, want.NumberReady, r.Counts.Ready)
		assert.EqualValues(t, want.UpdatedNumberScheduled, r.Counts.Updated)
		assert.EqualValues(t, want.NumberAvailable, r.Counts.Available)
		assert.EqualValues(t, want.NumberUnavailable, r.Counts.Unavailable)
		assert.EqualValues(t, want.NumberMisscheduled, r.Counts.Misscheduled)
	})
}

// TestReportsArePure checks that FromPlan does not modify its input, and that the order of the objects does not matter. A
// longer deadline never makes a DaemonSet stalled.
func TestReportsArePure(t *testing.T) {
	relieved := 0
	eachCase(t, func(c gen.Case, plan daemonset.Plan, r status.Report) {
		patient, err := status.FromSnapshot(c.Snapshot, status.Options{Deadline: 1000 * time.Hour, Plan: c.Options})
		require.NoError(t, err)
		if r.Phase == status.Stalled && patient.Phase != status.Stalled {
			relieved++
		}
		if patient.Phase == status.Stalled {
			assert.Equal(t, status.Stalled, r.Phase)
		}
		before, err := json.Marshal(c.Snapshot)
		require.NoError(t, err)
		s := c.Snapshot
		s.Objects.Nodes, s.Objects.Pods = slices.Clone(s.Objects.Nodes), slices.Clone(s.Objects.Pods)
		slices.Reverse(s.Objects.Nodes)
		slices.Reverse(s.Objects.Pods)
		again := status.FromPlan(s, plan, status.Options{Plan: c.Options})
		assert.Equal(t, r, again)
		after, err := json.Marshal(c.Snapshot)
		require.NoError(t, err)
		assert.Equal(t, string(before), string(after))
	})
	assert.NotZero(t, relieved)
}

func eachCase(t *testing.T, check func(c gen.Case, plan daemonset.Plan, r status.Report)) {
	t.Helper()
	for seed := range uint64(max(40, gen.Sample(gen.Seeds(200, 2000)))) { // fewer seeds miss a phase
		c := gen.Make(gen.Bytes(seed), gen.Options{Lenient: seed%4 == 0})
		if seed%3 == 0 { // all deadlines have passed
			c.Snapshot.Now = c.Snapshot.Now.Add(24 * time.Hour)
		}
		plan, err := daemonset.Compute(c.Snapshot, c.Options)
		require.NoError(t, err)
		check(c, plan, status.FromPlan(c.Snapshot, plan, status.Options{Plan: c.Options}))
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
}

func TestConditionsKeepTheirTransitionTime(t *testing.T) {
	r, err := status.FromSnapshot(gen.Make(nil, gen.Options{}).Snapshot, status.Options{})
	require.NoError(t, err)
	first := r.Conditions(nil)
	for _, c := range first {
		assert.True(t, c.LastTransitionTime.Time.Equal(r.At))
	}
	r.At = r.At.Add(time.Hour)
	assert.Equal(t, first, r.Conditions(first), "the status did not change")
	r.Phase = status.Stalled
	later := r.Conditions(first)
	assert.Equal(t, first[0], later[0])
	assert.True(t, later[2].LastTransitionTime.Time.Equal(r.At))
}
