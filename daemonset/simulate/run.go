package simulate

import (
	"cmp"
	"context" //nolint:depguard // callers must be able to stop a simulation
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/expectations"
	"github.com/daemonplan/daemonplan/rollout"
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
// Snapshot.Pending as observed. A pod that cannot start or has restarted twice never becomes ready.
// If a plan contains a rollback, the simulation ends with the outcome RolledBack. To continue, call Run with
// Result.Final and the template of the previous revision. With keepSpec, the same outcome follows the rejection, and
// Result.Final continues as it is. Such a run simulates the return of the pods, and ends with RolledBack if they all return.
//
// Each plan is checked as by [Audit]. The nodes that it changes get new terms from the policy for this. Other nodes keep theirs as long
// as rollout.Policy allows.
//
// A new pod needs room next to the other pods of the snapshot: resources, the pod limit and host ports count, and so do the
// operating system and the declared features of the node. Without room, it preempts pods with a lower priority or stays pending.
// A node that shows no resources has enough of them.
// A kubelet under pressure rejects three pods, and the fourth never starts. See Result.Capacity.
//
// The error is a *daemonset.InvalidError if no plan is possible, or it names the invalid field of the model.
// The result is then zero.
func Run(ctx context.Context, s daemonset.Snapshot, o Options) (Result, error) {
	sim, err := start(s, o)
	if err != nil {
		return Result{}, err
	}
	outcome, err := sim.run(ctx)
	if err != nil {
		return Result{}, err
	}
	sim.observe() // the last changes, if the simulation ended early
	return sim.finish(outcome)
}

// start returns a simulation with its first tasks.
func start(s daemonset.Snapshot, o Options) (*simulation, error) {
	if err := o.Model.check(); err != nil {
		return nil, err
	}
	s.Pending = expectations.Pending{}
	o = o.forDaemonSet(s.Objects.DaemonSet)
	if o.Steer && s.Objects.DaemonSet != nil && steer.FollowerOf(s.Objects.DaemonSet) != steer.BySteering {
		s.Objects.DaemonSet = steer.WithRollingUpdate(s.Objects.DaemonSet)
	}
	plan, err := daemonset.Compute(s, o.Plan)
	if err != nil {
		return nil, err
	}
	o.Limit = cmp.Or(max(o.Limit, 0), DefaultLimit)
	o.Work = cmp.Or(max(o.Work, 0), DefaultWork)
	sim := newSimulation(s, o, plan)
	sim.scheduleNodeChanges()
	sim.scheduleUnready()
	sim.assumeContainers()
	return sim, nil
}

// run simulates until no more changes can happen, and then returns an empty outcome. If it ends earlier, the outcome says
// why.
func (s *simulation) run(ctx context.Context) (early Outcome, err error) {
	mustSync, isLast := true, false
	for {
		switch {
		case s.runTasks() || mustSync:
			early, err = s.syncAll(ctx)
		case s.now == s.recheck || s.now == s.nextSync:
			early, err = s.syncQuietly(ctx)
		}
		if early != "" || err != nil {
			return early, err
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
		mustSync, isLast = s.needsSync(next), false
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

// syncQuietly is syncAll, but does not count a sync that changes only the record or the account.
func (s *simulation) syncQuietly(ctx context.Context) (early Outcome, err error) {
	syncs := s.result.Syncs
	if early, err = s.syncAll(ctx); s.result.Duration < s.now {
		s.result.Syncs = syncs
	}
	return early, err
}

// needsSync reports whether a sync is due at a time. It is false if a pod only begins to count as broken, because that usually
// changes nothing but the account.
func (s *simulation) needsSync(at time.Duration) bool {
	if at != s.nextSync || !s.policy.Rules.LimitDamage && !s.options.Steer {
		return at == s.nextSync
	}
	isDue := func(t time.Time) bool { return !t.IsZero() && s.roundUp(t.Sub(s.result.Start)) == at }
	breaks := func(p *pod) bool {
		health, _ := s.health(p)
		return health == rollout.NotReady && isDue(rollout.BrokenAt(p.obj, s.deadline()))
	}
	s.takeCensus()
	due := s.census.expiries[:s.census.expiredBy(at)]
	return !slices.ContainsFunc(due, func(e expiry) bool { return slices.ContainsFunc(e.node.pods, breaks) }) ||
		slices.ContainsFunc(due, func(e expiry) bool { return isDue(e.node.view.terms.Until) })
}

// deadline returns how long a pod can be not ready before it counts as broken.
func (s *simulation) deadline() time.Duration {
	if limit := s.policy.Rules.MaxFailed; limit != nil {
		return limit.Deadline
	}
	return rollout.DefaultDeadline
}

// nextTime returns when the next task or sync is due. It returns false if there is none.
func (s *simulation) nextTime() (at time.Duration, ok bool) {
	at = min(cmp.Or(s.nextSync, s.recheck), cmp.Or(s.recheck, s.nextSync))
	if len(s.tasks) > 0 && (at == 0 || s.tasks[0].at < at) {
		return s.tasks[0].at, true
	}
	return at, at > 0
}

// sync makes and applies a plan. It reports whether another sync at the same time can change more.
func (s *simulation) sync() (again bool, err error) {
	s.result.Syncs++
	s.work++
	plan, err := s.plan()
	if err != nil {
		return false, err
	}
	if s.beginsReturn(plan) {
		s.result.Rollback, s.result.Duration = rejectionNote(plan.Rollout), s.now
		return false, nil
	}
	s.followRevision(plan)
	s.auditWrites(plan)
	endsBackoffs := s.endsBackoffs(plan)
	changed := s.apply(plan) || rejects(plan)
	err = s.applyMethod(plan)
	s.runPrograms(plan)
	s.scheduleSync(plan)
	if plan.Rollback != nil {
		s.result.Rollback = plan.Rollback.Event.Note
	}
	if s.endsLastWait(plan.Rollout) || changed || plan.Rollback != nil {
		s.result.Duration = s.now
	}
	return endsBackoffs || changed && s.canContinue(plan), err
}

// auditWrites audits a plan that changes pods or the record.
func (s *simulation) auditWrites(plan daemonset.Plan) {
	if changesPods := len(plan.Creates)+len(plan.Deletes)+methodWrites(plan) > 0; changesPods || plan.Rollout != nil && len(plan.Revisions) > 0 {
		s.result.Audit.Plans += toInt(changesPods)
		s.result.Audit.Violations = append(s.result.Audit.Violations, s.audit(plan)...)
	}
}

// endsBackoffs reports whether the plan observes a new generation while a pod is in its backoff. Each generation has its own
// backoffs, so the sync that the status write triggers can replace the pod.
func (s *simulation) endsBackoffs(plan daemonset.Plan) bool {
	return plan.Status != nil && plan.Status.ObservedGeneration != s.planner.DaemonSet().Status.ObservedGeneration &&
		len(s.backoff.View(s.result.DaemonSetRef.UID)) > 0
}

// endsLastWait reports whether the update ends with the bake of a stage that has all nodes, or with the wait after a failure.
// It must see every plan.
func (s *simulation) endsLastWait(r *daemonset.Rollout) bool {
	waited := s.waiting
	s.waiting = inspect.IsBaking(r) || r != nil && r.Reason == rollout.CauseUnclear
	return waited && !inspect.IsUnfinished(r)
}

func (s *simulation) followRevision(plan daemonset.Plan) {
	if plan.Revision != s.result.Revision {
		s.result.Revision, s.equal = plan.Revision, plan.EqualHashes
		for _, n := range s.nodes { // other pods are updated now
			s.recount(n)
		}
	}
}

// beginsReturn reports whether the plan leaves the simulated revision, because that is rejected.
func (s *simulation) beginsReturn(plan daemonset.Plan) bool {
	return inspect.Restores(plan.Rollout) && !s.restores
}

// rejects reports whether the plan gives up its revision in the record. No event triggers the next sync.
func rejects(plan daemonset.Plan) bool {
	r := plan.Rollout
	return r != nil && r.Undone == plan.Revision.Hash && !r.IsRejected() && len(plan.Revisions) > 0
}

func rejectionNote(r *daemonset.Rollout) string {
	return "The pods return to the stable revision " + r.Stable + ". The template stays, and its revision " + r.Rejected + " stays rejected."
}

// scheduleSync notes when the plan changes without an event.
func (s *simulation) scheduleSync(plan daemonset.Plan) {
	after := func(t time.Time) time.Duration { return s.roundUp(max(t.Sub(s.result.Start), s.now+1)) }
	s.nextSync, s.recheck = s.backoffEnd(), 0
	if (!s.policy.IsZero() || s.options.Steer) && !plan.NextChange.IsZero() { // contains the ends of backoffs, too
		s.nextSync = after(plan.NextChange)
	}
	if at := s.nextRecheck(plan); !at.IsZero() && after(at) <= s.options.Limit {
		s.recheck = after(at)
	}
}

// nextRecheck returns Rollout.Recheck. In an idle cluster, it skips the times at which a window changes only the status.
// Otherwise a stalled update would run until the limit, and a closed window would hide why it waits.
func (s *simulation) nextRecheck(plan daemonset.Plan) time.Time {
	for now := s.clock(); plan.Rollout != nil; {
		at := plan.Rollout.Recheck
		if at.IsZero() || len(s.tasks) > 0 || s.policy.Update == nil || at.Sub(s.result.Start) > s.options.Limit ||
			s.work >= s.options.Work || !at.Equal(s.paceChange(plan, now)) {
			return at
		}
		snapshot, options := s.snapshot(), s.options.Plan
		if s.steering != nil {
			options = s.options.steering()
		}
		snapshot.Now, now = at, at
		s.work++
		var err error
		if plan, err = daemonset.Compute(snapshot, options); err != nil || len(plan.Revisions) > 0 {
			return at
		}
	}
	return time.Time{}
}

// paceChange returns when the pace of the policy changes by itself. A user's function can rely on all fields of the progress.
func (s *simulation) paceChange(plan daemonset.Plan, now time.Time) time.Time {
	a := s.attempt
	if a == nil { // no plan has needed an audit yet
		a = s.loadAttempt(s.planner.Snapshot().Objects.Revisions, plan)
	}
	s.takeCensus()
	return s.pace(a, now).Until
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
	withoutNode := s.podTotal - s.totals.pods
	return !onlyUpdates && s.totals.outdated+withoutNode > 0
}

// changesHistory reports whether a plan changes owners, revisions or revision labels, except that it deletes old revisions.
func changesHistory(plan daemonset.Plan) bool {
	return plan.Reason != "" || len(plan.Claims)+len(plan.Relabels) > 0 ||
		slices.ContainsFunc(plan.Revisions, func(c daemonset.RevisionChange) bool {
			return !c.OnlyRecord() && (c.Op != daemonset.DeleteRevision || !slices.Equal(c.Reasons, []daemonset.Reason{daemonset.HistoryLimit}))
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
