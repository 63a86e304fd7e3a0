package simulate

import (
	"context" //nolint:depguard // callers must be able to stop a simulation
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/expectations"
)

// Run simulates what happens to the DaemonSet of the snapshot if nothing else changes the cluster. Like a
// controller, it syncs after every change that can affect the plan. All writes succeed at once, and the
// scheduler and the kubelets follow the model. Run does not modify the snapshot.
//
// Run returns when no more changes can happen, or when it reaches a limit of the options. If the context is
// done, Run stops before the next sync and returns the state that it has reached, with the outcome Stopped.
//
// Pods of the snapshot that start or terminate continue by the model. If the model says that a pod should
// have been ready or deleted more than a minute ago, the pod stays as it is. If the Ready condition of a node
// is Unknown, no pod starts or stops there. If it is False, no pod becomes ready. Run counts the writes in
// Snapshot.Pending as observed. Nodes change only because of Model.NodeLossRate.
// If a plan contains a rollback, the simulation ends with the outcome RolledBack. To continue, call Run with
// Result.Final and the template of the previous revision.
//
// The simulated scheduler knows neither resources nor the pods of other owners. It binds a pod after
// Model.Bind, unless another pod of the DaemonSet uses the same host port.
//
// The error is a *daemonset.InvalidError if no plan is possible, or it names the invalid field of the model.
// The result is then zero.
func Run(ctx context.Context, s daemonset.Snapshot, o Options) (Result, error) {
	if err := o.Model.check(); err != nil {
		return Result{}, err
	}
	s.Pending = expectations.Pending{}
	if o.Steer && s.Objects.DaemonSet != nil {
		s.Objects.DaemonSet = steer.WithRollingUpdate(s.Objects.DaemonSet)
	}
	plan, err := daemonset.Compute(s, o.Plan)
	if err != nil {
		return Result{}, err
	}
	sim := newSimulation(s, o.withDefaults(), plan)
	outcome, err := sim.run(ctx)
	if err != nil {
		return Result{}, err
	}
	sim.observe() // the last changes, if the simulation ended early
	return sim.finish(outcome)
}

// run simulates until no more changes can happen, and then returns an empty outcome. If it ends earlier, the outcome says
// why.
func (s *simulation) run(ctx context.Context) (early Outcome, err error) {
	mustSync, isLast := true, false
	for {
		if s.runTasks() || mustSync {
			if early, err = s.syncAll(ctx); early != "" || err != nil {
				return early, err
			}
		}
		s.observe()
		s.reportProgress()

		next, ok := s.nextTime()
		switch {
		case !ok && isLast:
			return "", nil
		case !ok:
			mustSync, isLast = true, true // to write the final status
			continue
		case next > s.options.Limit:
			return s.outcomeAtLimit(next), nil
		}
		mustSync, isLast = next == s.nextSync, false
		s.now = next
	}
}

// outcomeAtLimit returns the outcome if the next change is after the limit. It is empty if nothing happens any more except
// that time windows open and close.
func (s *simulation) outcomeAtLimit(next time.Duration) Outcome {
	if len(s.tasks) == 0 && next-s.result.Duration > 24*time.Hour {
		return ""
	}
	return LimitReached
}

// syncAll syncs until no more changes can happen at the current time. If the simulation must end, it returns the outcome.
func (s *simulation) syncAll(ctx context.Context) (early Outcome, err error) {
	for again := true; again; {
		switch {
		case ctx.Err() != nil:
			return Stopped, nil //nolint:nilerr // a stopped simulation has a result
		case s.work >= s.options.Work:
			return LimitReached, nil
		}
		if again, err = s.sync(); err != nil {
			return "", err
		}
		if s.result.Rollback != "" {
			return RolledBack, nil
		}
		again = s.runTasks() || again
	}
	return "", nil
}

// nextTime returns when the next task or sync is due. It returns false if there is none.
func (s *simulation) nextTime() (at time.Duration, ok bool) {
	if len(s.tasks) > 0 && (s.nextSync == 0 || s.tasks[0].at < s.nextSync) {
		return s.tasks[0].at, true
	}
	return s.nextSync, s.nextSync > 0
}

// sync makes and applies a plan. It reports whether another sync at the same time can change more.
func (s *simulation) sync() (again bool, err error) {
	s.result.Syncs++
	s.work++
	plan, err := s.plan()
	if err != nil {
		return false, err
	}
	if plan.Revision != s.result.Revision {
		s.result.Revision, s.equal = plan.Revision, plan.EqualHashes
		for _, n := range s.nodes { // other pods are updated now
			s.recount(n)
		}
	}
	if len(plan.Creates)+len(plan.Deletes) > 0 {
		s.result.Audit.Plans++
		s.result.Audit.Violations = append(s.result.Audit.Violations, s.audit(plan)...)
	}
	changed := s.apply(plan)
	s.nextSync = s.backoffEnd()
	if !s.policy.IsZero() && !plan.NextChange.IsZero() { // contains the ends of backoffs, too
		s.nextSync = s.roundUp(max(plan.NextChange.Sub(s.result.Start), s.now+1))
	}
	if plan.Rollback != nil {
		s.result.Rollback = plan.Rollback.Event.Note
	}
	if changed || plan.Rollback != nil {
		s.result.Duration = s.now
	}
	return changed && s.canContinue(plan), nil
}

func (s *simulation) plan() (daemonset.Plan, error) {
	if s.options.Steer {
		return s.planWithReports(s.snapshot())
	}
	return s.planner.Plan(s.controllerState())
}

// planWithReports returns a plan with the reports on all nodes. With Options.Steer, it combines the plans of the DaemonSet
// controller and of package steer.
func (s *simulation) planWithReports(snapshot daemonset.Snapshot) (daemonset.Plan, error) {
	if !s.options.Steer {
		return daemonset.Compute(snapshot, s.options.Plan)
	}
	ds := *snapshot.Objects.DaemonSet
	ds.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
	snapshot.Objects.DaemonSet = &ds
	plan, err := daemonset.Compute(snapshot, s.options.Plan)
	if err != nil {
		return plan, err
	}
	ds.Status.ObservedGeneration = ds.Generation // by this plan of the DaemonSet controller
	next, err := steer.Next(snapshot, steer.Options{Plan: s.options.Plan})
	plan.Deletes = append(plan.Deletes, next.Plan.Deletes...)
	plan.Nodes, plan.NextChange = next.Plan.Nodes, next.Plan.NextChange
	return plan, err
}

// canContinue reports whether the next sync can change something without another event. A sync that creates or deletes
// other pods does not update outdated ones, so the next sync can do it.
func (s *simulation) canContinue(plan daemonset.Plan) bool {
	if !s.policy.IsZero() || plan.Deferred != (daemonset.Deferred{}) || changesHistory(plan) {
		return true
	}
	onlyUpdates := len(plan.Creates) == 0 && !slices.ContainsFunc(plan.Deletes, func(d daemonset.PodDelete) bool {
		return d.Reason != daemonset.Outdated && d.Reason != daemonset.OutdatedUnavailable && d.Reason != daemonset.LeftIneligibleNode
	})
	outdated, withoutNode := 0, s.podTotal
	for _, n := range s.nodes {
		outdated += n.count.outdated
		withoutNode -= len(n.pods)
	}
	return !onlyUpdates && outdated+withoutNode > 0
}

// changesHistory reports whether a plan changes owners, revisions or revision labels, except that it deletes old revisions.
func changesHistory(plan daemonset.Plan) bool {
	return plan.Reason != "" || len(plan.Claims)+len(plan.Relabels) > 0 ||
		slices.ContainsFunc(plan.Revisions, func(c daemonset.RevisionChange) bool {
			return c.Op != daemonset.DeleteRevision || !slices.Equal(c.Reasons, []daemonset.Reason{daemonset.HistoryLimit})
		})
}

// backoffEnd returns when the first backoff ends that delays a pod; zero if there is none. All other changes have events.
func (s *simulation) backoffEnd() time.Duration {
	end := time.Duration(0)
	for _, entry := range s.backoff.View(s.result.DaemonSetRef.UID) {
		wait := s.options.Plan.Backoff.Wait(entry, s.clock())
		if wait == 0 || !s.delaysPod(entry.Key) {
			continue
		}
		s.work++ // so that Options.Work ends a simulation in which pods fail again and again
		if end == 0 || s.now+wait < end {
			end = s.now + wait
		}
	}
	return s.roundUp(end)
}

// delaysPod reports whether a backoff delays a new pod, or the replacement of a failed one.
func (s *simulation) delaysPod(key backoff.Key) bool {
	n := s.node(key.Node)
	if n == nil || key.Generation != s.planner.DaemonSet().Status.ObservedGeneration {
		return false
	}
	return n.count.finished > 0 || key.Create && n.eligible && n.count.updated == 0
}
