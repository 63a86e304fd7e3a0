package promises_test

import (
	"slices"
)

// This file decides from nodes and pods when an outage explains a problem. One node is a tenth in most of these clusters.

// disturbance describes the outages of old pods in an attempt. The times are bounds, because a program can know of more sick nodes.
type disturbance struct {
	isPossible bool     // the program can wait for old pods in this sync
	occurred   bool     // it could at some time
	first      int      // when that began
	renewed    int      // the last time at which the program can have begun to wait
	recovered  int      // the last time at which it can have stopped
	earlier    int      // the same before first
	heldUntil  int      // an earlier wait can delay the next one until then
	isHeld     bool     // that time has not come, or no node has an updated pod
	witnesses  []*pod   // that can make it wait
	controls   []string // nodes that it must compare with them
	certain    []string // nodes that have made it wait since first
}

func (k *checker) seesOutages() bool { return k.tolerate != "" || k.maxFailed > 0 }

// followOutages notes when nodes went down together with a witness.
func (k *checker) followOutages() {
	down := filter(k.sites, func(s *site) bool { return k.seesOutages() && s.down() && len(s.pods) > 0 && s.node.since >= k.start })
	few := count(k.sites, func(s *site) bool {
		return k.current.mayStartOn(s.node) || k.current.mayStayOn(s.node) && len(s.pods) > 0
	}) <= 3
	for _, s := range down {
		group := filter(down, func(o *site) bool { return o.node.since >= s.node.since && o.node.since <= s.node.since+minute })
		if (len(group) > 1 || few) && count(group, func(o *site) bool { return k.canWitnessLoss(o, group) }) > 0 {
			k.saw("an outage of one node", len(group) == 1)
			k.outages = with(k.outages, s.node.since)
		}
	}
}

// canWitnessLoss reports whether the template cannot be why the node went down with the group.
func (k *checker) canWitnessLoss(s *site, group []*site) bool {
	differs := func(o *site) bool { return max(s.ageAtLoss()-o.ageAtLoss(), o.ageAtLoss()-s.ageAtLoss()) > minute }
	return s.isUntouched() || k.saw("a proven witness", k.canBeProven(s)) || k.saw("a witness of another age", !k.isOnTrial(s) && count(group, differs) > 0)
}

func (s *site) isUntouched() bool { return s.outdated != nil && s.updated == nil }

// ageAtLoss returns the age of the newest pod when the node went down. It is zero if all pods terminate.
func (s *site) ageAtLoss() int {
	switch {
	case s.updated != nil:
		return s.node.since - s.updated.created
	case s.outdated != nil:
		return s.node.since - s.outdated.created
	}
	return 0
}

// isOnTrial reports whether the node is known to have got its updated pod in the open stage, and has not baked.
func (k *checker) isOnTrial(s *site) bool {
	return k.account.Stage == k.passed+1 && s.updated != nil && s.updated.created >= max(k.opened, k.began) && !slices.Contains(k.hasBaked, s.name)
}

// canBeProven reports whether the node went down after its updated pod had baked, and had run for two deadlines.
func (k *checker) canBeProven(s *site) bool {
	return s.down() && s.updated != nil && s.ageAtLoss() >= 2*k.deadline && !k.isOnTrial(s)
}

func (k *checker) sharesOutage(s *site) bool {
	shares := s.down() && slices.ContainsFunc(k.outages, func(t int) bool { return max(t-s.node.since, s.node.since-t) <= minute })
	k.saw("a shared outage without tolerateFailed", shares && k.tolerate == "")
	k.saw("a shared outage of a NotReady node", shares && s.is(notReady))
	return k.saw("a node in a shared outage", shares)
}

// canBeControl reports whether the node has a stable pod that the program can expect to work.
func (k *checker) canBeControl(s *site) bool {
	return k.seesOutages() && !k.noRecord && !k.account.WayBack && s.works() && s.isUntouched() &&
		(!slices.Contains(k.sick.sure, s.name) || k.isHealed(s)) &&
		count(s.pods, func(p *pod) bool { return p.template == k.byHash[k.account.Stable] }) > 0
}

func (k *checker) isControl(s *site) bool {
	return k.canBeControl(s) && s.live == 1 && s.outdated.hash == k.account.Stable && !k.maySick(s)
}

// isUnwell reports whether a pod has restarted recently, or is not ready although its start is over.
func (k *checker) isUnwell(p *pod) bool {
	switch {
	case p == nil:
		return false
	case p.restarts > 0:
		return !p.ready || k.now-p.since < k.deadline
	}
	return !p.ready && p.canHaveRun() && (p.wasReady() || k.now >= p.created+minute)
}

func (p *pod) wasReady() bool { return p.since > p.created+2 }

// becameUnwell reports whether a pod is unwell since after a time, and no boot of its node explains that.
func (k *checker) becameUnwell(s *site, p *pod, after int) bool {
	booted := p.created < s.node.since && p.since <= s.node.since+minute
	return p.deleted == 0 && k.isUnwell(p) && p.since > after && !booted
}

// canHaveRun reports whether the status of the pod can show a container that has started. A patch keeps the status of the old one.
func (p *pod) canHaveRun() bool { return p.hasRun() || p.patches > 0 }

// canShare reports whether the updated pod can have the symptom of the old pods.
func (k *checker) canShare(s *site) bool {
	return s.works() && k.isUnwell(s.updated) && s.updated.canHaveRun()
}

// mustShare reports whether the program cannot explain that symptom in another way.
func (k *checker) mustShare(s *site) bool {
	return k.canShare(s) && s.updated.hasRun() && !k.maySick(s) && !k.isTolerated(s) && !k.failsAnalysis(s)
}

// findWitnesses sets the witnesses and the controls, and returns the nodes that were not sick before this sync.
func (k *checker) findWitnesses() (healthy []string) {
	d := &k.disturbance
	d.witnesses, d.controls = nil, nil
	for _, s := range filter(k.sites, k.canBeControl) {
		d.witnesses = append(d.witnesses, filter(s.pods, func(p *pod) bool {
			sickAlready := p.since <= k.start && !d.isPossible && p.hash == k.account.Stable && k.failsAlone(s, p)
			return k.becameUnwell(s, p, longAgo) && !sickAlready
		})...)
		if k.isControl(s) {
			healthy = append(healthy, s.name)
		}
		if k.isControl(s) && !k.canBeSick(s) { // one sync can first note a sick node, and then compare the others
			d.controls = append(d.controls, s.name)
		}
	}
	return healthy
}

// followDisturbance decides whether the program can, and whether it must, wait for old pods.
func (k *checker) followDisturbance() {
	d, before := &k.disturbance, k.disturbance
	healthy, hasUpdated := k.findWitnesses(), count(k.sites, func(s *site) bool { return s.node != nil && s.updated != nil }) > 0
	if !before.occurred {
		d.recovered, d.heldUntil = longAgo, longAgo
	}
	isNew := func(p *pod) bool { return !slices.Contains(before.witnesses, p) }
	if count(d.witnesses, isNew) > 0 || !slices.Equal(d.controls, before.controls) {
		d.renewed, d.heldUntil = k.now, d.recovered+k.deadline
	}
	if d.isHeld = !hasUpdated || k.now < d.heldUntil; before.isHeld {
		d.renewed = k.now
	}
	enough := len(d.witnesses) > 1 || len(d.witnesses) == 1 && len(without(d.controls, d.witnesses[0].node)) == 0
	concerns := k.now < d.renewed+k.deadline || count(k.sites, k.canShare) > 0
	d.isPossible = enough && !k.saw("an outage before any updated pod", !hasUpdated) && !k.saw("an outage that spares the updated pods", !concerns)
	if d.isPossible && !before.isPossible {
		d.first, d.earlier, d.certain = k.now, d.recovered, healthy
		if k.saw("an outage soon after another", k.now < d.earlier+k.deadline && count(k.sites, k.mustShare) == 0) {
			d.certain = nil
		}
	}
	if d.isPossible || before.isPossible {
		d.occurred, d.recovered = true, k.now
	}
	d.certain = filter(d.certain, func(name string) bool {
		s := k.site(name)
		return d.isPossible && k.canBeControl(s) && s.live == 1 && s.outdated.hasRun() && k.becameUnwell(s, s.outdated, d.earlier) && k.now < d.first+k.deadline &&
			(s.outdated.since > k.began || k.saw("a witness from before the attempt", !k.canBeSick(s)))
	})
	k.saw("an end of a shared outage", before.isPossible && len(d.witnesses) == 0 && k.waitedForPods)
}

// mustWait reports whether enough old pods are known to witness an outage.
func (k *checker) mustWait() bool {
	return len(k.disturbance.certain) >= max(2, (len(k.sites)+9)/10)
}

// isJudgedLater reports whether an outage of old pods, or the deadline after it, can explain the problem of the updated pod.
func (k *checker) isJudgedLater(s *site) bool {
	d, p := &k.disturbance, s.updated
	switch {
	case !d.occurred:
		return false
	case k.saw("a pod that never ran in a shared outage", !p.canHaveRun() && k.mustWait()):
		return k.now < d.earlier+k.deadline
	case k.saw("an updated pod in a shared outage", d.isPossible && s.works()):
		return true
	case p.ready:
		return !k.lost(s) && p.since < d.recovered+k.deadline
	}
	return k.saw("a pod in the grace after an outage", k.now < d.recovered+k.deadline)
}

// hasJustFailed reports whether the updated pod was ready, and has begun to crash within half a minute.
func (k *checker) hasJustFailed(s *site) bool {
	p := s.updated
	if p == nil || !s.works() || k.failsAnalysis(s) {
		return false
	}
	first, unsteady := k.unsteadySince[p.name]
	return p.wasReady() && p.restarts > 0 && p.restarts < 3 && k.now-p.since < minute/2 &&
		!k.saw("a crash after an earlier restart", unsteady && p.since-first > minute)
}

// followUnsteadyPods notes the updated pods that were ready again after their first deadline, and have not been available since.
func (k *checker) followUnsteadyPods() {
	before := k.unsteadySince
	k.unsteadySince = map[string]int{}
	for _, s := range filter(k.sites, func(s *site) bool { return s.updated != nil && !k.available(s.updated) && !k.disturbance.occurred }) {
		p := s.updated
		if since, known := before[p.name]; known && p.created < since {
			k.unsteadySince[p.name] = since
		} else if s.works() && p.ready && p.since-p.created > k.deadline && k.reached(s) && !k.excused(s) {
			k.unsteadySince[p.name] = k.now
		}
	}
}

// canAwaitWitnesses reports whether all failures are so new that old pods can still follow.
func (k *checker) canAwaitWitnesses() bool {
	return count(k.sites, k.canBeControl) > 0 && count(k.sites, func(s *site) bool { return k.hasJustFailed(s) && k.canFail(s) }) > 0 &&
		count(k.sites, func(s *site) bool { return k.fails(s) && !k.hasJustFailed(s) }) == 0
}

// canSuspectPod reports whether a NotReady node has an updated pod with errors, and it can be too early to say which is the cause.
func (k *checker) canSuspectPod(s *site) bool {
	p := s.updated
	return k.seesOutages() && s.is(notReady) && s.node.since >= k.start && p != nil && (p.restarts > 1 || p.cannotPull) &&
		(!k.lost(s) || !k.hasProblem(s) || k.isJudgedLater(s))
}

// mustSuspectPod reports whether nothing else can explain such a node, so that no further node may start.
func (k *checker) mustSuspectPod(s *site) bool {
	return !k.account.WayBack && k.canSuspectPod(s) && k.reached(s) && !k.hasProblem(s) && !k.sharesOutage(s) && !k.excused(s) &&
		!k.canBeOverdue(s) && !k.failsAnalysis(s)
}

// neverWorkedInOutage reports whether the new pod can share an outage, and has not been ready for two deadlines, or only since then.
func (k *checker) neverWorkedInOutage(s *site) bool {
	if k.canShare(s) && s.updated.ready {
		return s.updated.since-k.began > 2*k.deadline
	}
	return k.canShare(s) && count(s.pods, func(p *pod) bool { return p.template == k.current && !p.ready && k.now-p.since >= 2*k.deadline-2 }) > 0
}

// saysOutage reports whether the status says that old pods or a node can be the cause of a problem.
func (k *checker) saysOutage() bool { return k.account.Reason == "CauseUnclear" && !k.saysSetback() }

// checkOutage checks that the update waits only as long as pods give it a cause, and that nothing moves on meanwhile.
func (k *checker) checkOutage() {
	if k.saw("a wait for a survivor", k.saysSetback()) {
		k.check(k.canAwaitSurvivor() && !k.account.WayBack, "5: a wait for a survivor without a failure")
	}
	k.saw("a failure that no pod has outlived", count(k.sites, k.mustAwaitSurvivor) > 0)
	if !k.saw("CauseUnclear", k.saysOutage()) {
		return
	}
	k.waitedForPods = k.waitedForPods || k.disturbance.isPossible
	k.check(k.disturbance.isPossible || k.saw("a wait for witnesses", k.canAwaitWitnesses()) ||
		k.saw("a pod that can keep its node down", count(k.sites, k.canSuspectPod) > 0), "5: CauseUnclear although the old pods work")
	k.check(!k.account.WayBack, "3: a revision is stable during a shared outage")
	k.check(k.account.Undone != k.revision.Hash || k.isRejected, "3: a rollback during a shared outage")
}
