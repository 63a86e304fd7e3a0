package rollout

import (
	"math"
	"slices"
)

// This file contains the parts of Select for the limits that only an attempt sets.

// stopIfFailed changes the pace if the revision is rejected, if too many nodes fail, or if the cause of a failure is unclear.
func (t *Totals) stopIfFailed(a *Attempt) {
	switch {
	case a.isRejected():
		t.pace = Pace{Partition: AllNodes, Reason: Rejected}
	case t.isCauseUnclear(a):
		t.pace = t.pace.and(Pace{Partition: AllNodes, Reason: CauseUnclear})
	case a.Rules.MaxFailed == nil:
		return
	case t.trustedRevisionFails(a): // an undo that fails too must leave the pods alone that can still work
		t.pace.OnlyRepairs = TooManyFailed
	case len(a.Record.Failed) > 0:
		stop := Pace{Partition: AllNodes, Reason: TooManyFailed}
		if a.Rules.MaxFailed.Rollback && t.pace.Reason != Paused { // a pause lets the user examine the failed pods
			stop.Rollback = TooManyFailed
		}
		t.pace = t.pace.and(stop)
	}
}

// allowFirst decides about nodes without a pod and held nodes, before the other nodes can use their quotas.
func (t *Totals) allowFirst(in *Input, q *quotas) {
	t.readBaking()
	if t.needStep(LimitReached, limitRiskyRepair, limitLast) {
		disrupted := t.nodes.count(disruptedNodes)
		q.afterReached = t.budgetOf(in.budget()-disrupted, disrupted, func(b *bucket) int { return b.disrupted })
	}
	t.gates = stricter(max(in.budget(), 1), t.pace.Budget) - t.nodes.count(heldNodes)
	// A broken pod can need a request, unless its node is left out.
	t.yields = t.nodes.count(brokenOldPods) > 0 && t.needStep(LimitPolicy, limitHeld, LimitRepair, limitRiskyRepair, LimitEarly, limitFixDue)
	for _, b := range t.buckets {
		t.allow(b, LimitMissing, t.rankQuota(q, b))
		if t.allow(b, LimitRequested, q.forReserved.group(b.group), &q.forReserved.all) > 0 {
			t.yields = false
		}
		q.afterReached.use(b.group, t.allow(b, limitHeld, t.rankQuota(q, b), &q.ordinary))
	}
}

// allowLast decides about the nodes that get what the others leave. It returns the number of repeated pulls. They are no progress,
// and must not change the phase.
func (t *Totals) allowLast(a *Attempt, q *quotas) (repeatedPulls int) {
	if a == nil {
		return 0
	}
	for _, b := range t.buckets {
		t.allowRiskyRepairs(a, q, b)
		t.allow(b, LimitReached, t.rankQuota(q, b), &q.ordinary, &q.working, q.afterReached.group(b.group), &q.afterReached.all)
	}
	t.allowOutOfTurn(a, q)
	retries := quota{math.MaxInt, t.pace.Reason}
	if t.pace.Partition == AllNodes {
		retries.nodes = 0
	}
	for _, b := range t.buckets {
		repeatedPulls += t.allow(b, limitPull, &retries)
	}
	t.selected -= repeatedPulls
	return repeatedPulls
}

// allowOutOfTurn decides about nodes that wait for the open stage, and about sick nodes that wait for the working ones.
func (t *Totals) allowOutOfTurn(a *Attempt, q *quotas) {
	closed := quota{0, t.whyBeforeTurn(a, q.start)}
	early, last := closed, quota{math.MaxInt, BudgetExhausted}
	if t.workingNodesWait() {
		last.nodes = 0
	}
	stageWaits := t.needStep(LimitBudget, LimitInPlace, LimitReserved)
	if t.hasRefusedCreate() {
		early.nodes = toInt(t.canFixBesideRefusal(stageWaits))
	} else if stageWaits && t.isIdle() { // broken pods of later stages can fill the budget for ever
		early.nodes = 1
	}
	fixDue := &early
	if early.nodes == 0 && t.canFixEarly(closed.reason) { // only one node at a time goes early
		fixDue = &quota{1, closed.reason}
	}
	lastFix := fixDue
	if stageWaits || t.needStep(LimitTurn) {
		lastFix = &closed
	}
	for _, b := range t.buckets {
		t.allow(b, limitFixDue, fixDue, t.rankQuota(q, b))
		t.allow(b, limitLastFix, lastFix, t.rankQuota(q, b))
		t.allow(b, LimitEarly, &early, t.rankQuota(q, b))
		t.allow(b, LimitTurn, &closed)
		t.allow(b, limitLast, t.rankQuota(q, b), &q.ordinary, &last, q.afterReached.group(b.group), &q.afterReached.all)
	}
}

// whyBeforeTurn returns why nodes wait that do not belong to the open stage. The quota is that of nodes that start.
func (t *Totals) whyBeforeTurn(a *Attempt, start quota) Reason {
	stage := a.openStage()
	if stage == nil {
		return ""
	}
	phase := Reason(t.stagePhase(a))
	stopped := t.pace.Partition == AllNodes
	switch {
	case stopped && t.pace.Until.IsZero(): // a pause, a failure or a rejection
		return t.pace.Reason
	case phase == NoCanaryNodes, phase == CanariesLost, phase == StillBroken: // a closed window must not hide that the user must act
		return phase
	case stopped: // a closed window
		return start.reason
	case stage.chooses() && start.nodes <= 0: // the partition lets no further node start anyway
		return start.reason
	case stage.Canary:
		return CanaryIncomplete
	}
	return LowerRanksFirst
}

// workingNodesWait reports whether nodes with an available pod can update before a sick one.
func (t *Totals) workingNodesWait() bool {
	onlySickMembers := t.nodes.members() > 0 && t.nodes.delayingStage()+t.nodes.byStanding[memberBaked] == 0
	switch {
	case t.hasRefusedCreate():
		return false
	case t.needStep(LimitBudget, LimitReserved):
		return true
	case onlySickMembers: // the nodes of later stages wait for the sick ones
		return false
	}
	return t.needStep(LimitTurn)
}

// missingPods returns how many nodes get a pod in their turn; see Node.Missing.
func (t *Totals) missingPods() (nodes int) {
	for _, b := range t.buckets {
		nodes += b.steps[LimitMissing]
	}
	return nodes
}

// needStep reports whether some node needs a step with one of the limits.
func (t *Totals) needStep(limits ...Limit) bool {
	return slices.ContainsFunc(t.buckets, func(b *bucket) bool {
		return slices.ContainsFunc(limits, func(l Limit) bool { return b.steps[l] > 0 })
	})
}

func (l Limit) isBeforeTurn() bool { return l == LimitTurn || l.isEarly() }
func (l Limit) isEarly() bool      { return l == LimitEarly || l == limitFixDue || l == limitLastFix }
