package simulate

import (
	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

// forDaemonSet applies what the DaemonSet shows of who follows its policy. Options.Plan is then for the DaemonSet controller.
func (o Options) forDaemonSet(ds *appsv1.DaemonSet) Options {
	o.Plan.NoNodeReports = false
	if !o.Steer && !o.Plan.Steer {
		o.Plan, _ = steer.Assume(ds, o.Plan)
	}
	if steer.FollowerOf(ds) == steer.BySteering {
		program := steer.OptionsFor(ds, o.Plan)
		o.Steer, o.Plan.Policy, o.Plan.NoRecord = true, program.Plan.Policy, !program.Record
	}
	if o.Steer, o.Plan.Steer = o.Steer || o.Plan.Steer, false; o.Steer && o.Plan.Policy == nil {
		o.Plan.Policy = steer.ProgramOptions().Policy // as the plans do; the audit needs it too
	}
	return o
}

// steering returns the options of the program that steers.
func (o Options) steering() daemonset.Options {
	return steer.Options{Plan: o.Plan, Record: !o.Plan.NoRecord}.PlanOptions()
}

// each shows a change to the DaemonSet controller, and to the program that steers.
func (s *simulation) each(change func(*daemonset.Planner)) {
	change(s.planner)
	if s.steering != nil {
		change(s.steering)
	}
}

// plan returns the next plan. With steering, it contains the changes of both programs.
func (s *simulation) plan() (daemonset.Plan, error) {
	state := s.controllerState()
	plan, err := s.planner.Plan(state)
	if err != nil || s.steering == nil || plan.Reason != "" {
		return plan, err
	}
	steering, err := s.steering.Plan(state)
	return steer.Combine(plan, steering), err
}

// planWithReports is plan with the reports on all nodes.
func (s *simulation) planWithReports() (daemonset.Plan, error) {
	snapshot := s.snapshot()
	plan, err := daemonset.Compute(snapshot, s.options.Plan)
	if err != nil || s.steering == nil || plan.Reason != "" {
		return plan, err
	}
	steering, err := daemonset.Compute(snapshot, s.options.steering())
	return steer.Combine(plan, steering), err
}
