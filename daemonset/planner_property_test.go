package daemonset_test

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// TestPlannerEqualsCompute checks that a Planner returns the same plans and errors as Compute after
// any sequence of changes.
func TestPlannerEqualsCompute(t *testing.T) {
	const steps = 60
	seen := counter{}
	for seed := range uint64(gen.Sample(gen.Seeds(160, 600))) {
		s := newChangeSequence(seed)
		for step := range steps {
			change := s.change()
			if err := s.compare(seen); err != nil {
				t.Fatalf("seed %d, step %d, change %q: %v", seed, step, change, err)
			}
			seen[change]++
		}
	}
	t.Log(seen)
	require.Empty(t, gen.Missing(seen,
		"creates", "deletes", "update", "surge", "claims", "relabels", "revisions", "warnings", "failures", "events",
		"deferred", "pending", "collision", "skipped", "invalid", "until", "next change", "policy", "rollback", "canary", "wave", "limit", "window", "invalid policy", "scheduling", "customized", "empty",
	), "never seen")
}

// compare returns an error if the Planner and Compute return different plans.
func (s *changeSequence) compare(seen counter) error {
	want, wantErr := daemonset.Compute(s.snapshot(), s.options)
	got, gotErr := s.planner.Plan(s.state)
	if wantErr != nil || gotErr != nil {
		seen["invalid"]++
		if fmt.Sprint(wantErr) != fmt.Sprint(gotErr) {
			return errors.Join(errors.New("the errors differ"), wantErr, gotErr)
		}
		return nil
	}
	s.plan = want
	s.count(want, seen)
	if got.Nodes != nil {
		return errors.New("the plan of a Planner must not contain node reports")
	}
	got.Nodes = want.Nodes
	wantText, err := textOf(want)
	if err != nil {
		return err
	}
	gotText, err := textOf(got)
	if err != nil {
		return err
	}
	return errors.Join(compareTexts(wantText, gotText), compareSnapshots(s.snapshot(), s.planner.Snapshot()))
}

// compareSnapshots returns an error if two snapshots do not contain the same objects. Callers get the
// node reports by passing the snapshot of a Planner to Compute.
func compareSnapshots(want, got daemonset.Snapshot) error {
	a, b := want.Objects, got.Objects
	sameObjects := a.DaemonSet == b.DaemonSet && slices.Equal(a.Nodes, b.Nodes) && slices.Equal(a.Pods, b.Pods) &&
		slices.Equal(a.OtherPods, b.OtherPods) && slices.Equal(a.Revisions, b.Revisions)
	want.Objects, got.Objects = daemonset.Objects{}, daemonset.Objects{}
	if !sameObjects || !reflect.DeepEqual(want, got) {
		return errors.New("the Planner returns another snapshot")
	}
	return nil
}

func (s *changeSequence) count(plan daemonset.Plan, seen counter) {
	updates := slices.ContainsFunc(plan.Deletes, func(d daemonset.PodDelete) bool { return d.Reason == daemonset.Outdated })
	surges := slices.ContainsFunc(plan.Creates, func(c daemonset.PodCreate) bool { return c.Reason == daemonset.SurgeStarted })
	waits := slices.ContainsFunc(plan.Nodes, func(n daemonset.NodeReport) bool { return !n.Until.IsZero() })
	seen.addIf(len(plan.Creates) > 0, "creates")
	seen.addIf(len(plan.Deletes) > 0, "deletes")
	seen.addIf(updates, "update")
	seen.addIf(surges, "surge")
	seen.addIf(len(plan.Claims) > 0, "claims")
	seen.addIf(len(plan.Relabels) > 0, "relabels")
	seen.addIf(len(plan.Revisions) > 0, "revisions")
	seen.addIf(len(plan.Warnings) > 0, "warnings")
	seen.addIf(len(plan.Failures) > 0, "failures")
	seen.addIf(len(plan.Events) > 0, "events")
	seen.addIf(plan.Deferred != daemonset.Deferred{}, "deferred")
	seen.addIf(plan.Reason == daemonset.WritesPending, "pending")
	seen.addIf(plan.Reason == daemonset.RevisionCollision, "collision")
	seen.addIf(plan.Reason == daemonset.SetDeleting || plan.Reason == daemonset.SelectsEverything, "skipped")
	seen.addIf(waits, "until")
	seen.addIf(!plan.NextChange.IsZero(), "next change")
	waitsFor := func(reasons ...rollout.Reason) bool {
		return slices.ContainsFunc(plan.Nodes, func(n daemonset.NodeReport) bool { return slices.Contains(reasons, rollout.Reason(n.Reason)) })
	}
	seen.addIf(s.options.Policy != nil && updates, "policy")
	seen.addIf(plan.Rollback != nil, "rollback")
	seen.addIf(waitsFor(rollout.CanaryIncomplete), "canary")
	seen.addIf(waitsFor(rollout.LowerRanksFirst), "wave")
	seen.addIf(waitsFor(rollout.GroupLimitReached, rollout.TooManyUnavailable), "limit")
	seen.addIf(waitsFor(policy.OutsideWindow), "window")
	seen.addIf(waitsFor(rollout.Reason(daemonset.InvalidPolicy)), "invalid policy")
	seen.addIf(s.options.Scheduling != nil, "scheduling")
	seen.addIf(len(plan.Creates) > 0 && plan.Creates[0].Template != nil, "customized")
	seen.addIf(plan.Empty(), "empty")
}
