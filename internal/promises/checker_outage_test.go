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
	witnesses  []*pod   // that can make it wait
	controls   []string // nodes that it must compare with them
	certain    []string // nodes that have made it wait since first
}

func (k *checker) seesOutages() bool { return k.tolerate != "" || k.maxFailed > 0 }

// followOutages notes when nodes went down together with a witness.
func (k *checker) followOutages() {
	down := filter(k.sites, func(s *site) bool { return k.seesOutages() && s.down() && len(s.pods) > 0 && s.node.since >= k.start })
	for _, s := range down {
		group := filter(down, func(o *site) bool { return o.node.since >= s.node.since && o.node.since <= s.node.since+minute })
		if len(group) > 1 && count(group, func(o *site) bool { return k.canWitnessLoss(o, group) }) > 0 {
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

// isOnTrial reports whether the node is known to be a canary that has not baked.
func (k *checker) isOnTrial(s *site) bool {
	return k.isCanary(s) && k.account.Stage == 1 && s.updated != nil && s.updated.created >= k.opened && !slices.Contains(k.hasBaked, s.name)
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
	return k.seesOutages() && !k.account.WayBack && s.works() && s.isUntouched() && (!slices.Contains(k.sick.sure, s.name) || k.isHealed(s)) &&
		count(s.pods, func(p *pod) bool { return p.template == k.byHash[k.account.Stable] }) > 0
}

func (k *checker) isControl(s *site) bool {
	return k.canBeControl(s) && s.live == 1 && s.outdated.hash == k.account.Stable && !k.maySick(s)
}

func (k *checker) isUnwell(p *pod) bool { return p != nil && (!p.ready || k.now-p.since < k.deadline) }

// becameUnwell reports whether a pod is unwell since after a time, and neither its start nor that of its node explains that.
func (k *checker) becameUnwell(s *site, p *pod, after int) bool {
	return p.deleted == 0 && k.isUnwell(p) && p.since > max(after, p.created+minute, s.node.since+minute)
}

// followDisturbance decides whether the program can, and whether it must, wait for old pods.
func (k *checker) followDisturbance() {
	d, before := &k.disturbance, k.disturbance
	var healthy []string
	d.witnesses, d.controls = nil, nil
	for _, s := range filter(k.sites, k.canBeControl) {
		d.witnesses = append(d.witnesses, filter(s.pods, func(p *pod) bool { return k.becameUnwell(s, p, k.start) })...)
		if k.isControl(s) {
			healthy = append(healthy, s.name)
		}
		if k.isControl(s) && !k.canBeSick(s) { // one sync can first note a sick node, and then compare the others
			d.controls = append(d.controls, s.name)
		}
	}
	isNew := func(p *pod) bool { return !slices.Contains(before.witnesses, p) }
	if count(d.witnesses, isNew) > 0 || !slices.Equal(d.controls, before.controls) {
		d.renewed = k.now
	}
	enough := len(d.witnesses) > 1 || len(d.witnesses) == 1 && len(without(d.controls, d.witnesses[0].node)) == 0
	concerns := k.now < d.renewed+k.deadline || count(k.sites, func(s *site) bool { return s.works() && k.isUnwell(s.updated) }) > 0
	d.isPossible = enough && !k.saw("an outage that spares the updated pods", !concerns)
	if d.isPossible || before.isPossible {
		d.occurred, d.recovered = true, k.now
	}
	if d.isPossible && !before.isPossible {
		d.first, d.certain = k.now, healthy
	}
	d.certain = filter(d.certain, func(name string) bool {
		s := k.site(name)
		after := k.began
		if before.occurred && !before.isPossible {
			after = before.recovered
		}
		return k.canBeControl(s) && s.live == 1 && k.becameUnwell(s, s.outdated, after) && k.now < d.first+k.deadline
	})
	k.saw("an end of a shared outage", before.isPossible && len(d.witnesses) == 0 && k.waitedForPods)
}

// mustWait reports whether enough old pods are known to witness an outage.
func (k *checker) mustWait() bool {
	return !k.noRecord && len(k.disturbance.certain) >= max(2, (len(k.sites)+9)/10)
}

// isJudgedLater reports whether an outage of old pods, or the deadline after it, can explain the problem of the updated pod.
func (k *checker) isJudgedLater(s *site) bool {
	d, p := &k.disturbance, s.updated
	switch {
	case !d.occurred:
		return false
	case k.saw("an updated pod in a shared outage", d.isPossible && s.works()):
		return true
	case p.ready:
		return !k.lost(s) && p.since < d.recovered+k.deadline
	}
	return k.saw("a pod in the grace after an outage", k.now < d.recovered+k.deadline)
}

// hasJustFailed reports whether the template had worked, and the updated pod has begun to crash within half a minute.
func (k *checker) hasJustFailed(s *site) bool {
	p := s.updated
	if p == nil || !s.works() || k.failsAnalysis(s) {
		return false
	}
	hadWorked := k.account.Stages > 0 && k.account.Stage != 1 || p.since-p.created > minute
	return hadWorked && p.restarts > 0 && p.restarts < 3 && k.now-p.since < minute/2
}

// canAwaitWitnesses reports whether all failures are so new that old pods can still follow.
func (k *checker) canAwaitWitnesses() bool {
	return count(k.sites, k.canBeControl) > 0 && count(k.sites, func(s *site) bool { return k.hasJustFailed(s) && k.canFail(s) }) > 0 &&
		count(k.sites, func(s *site) bool { return k.fails(s) && !k.hasJustFailed(s) }) == 0
}

// saysOutage reports whether the status says that the update waits for old pods.
func (k *checker) saysOutage() bool { return k.account.Reason == "CauseUnclear" }

// checkOutage checks that the update waits only as long as pods give it a cause, and that nothing moves on meanwhile.
func (k *checker) checkOutage() {
	if !k.saw("CauseUnclear", k.saysOutage()) {
		return
	}
	k.waitedForPods = k.waitedForPods || k.disturbance.isPossible
	k.check(k.disturbance.isPossible || k.saw("a wait for witnesses", k.canAwaitWitnesses()), "8: CauseUnclear although the old pods work")
	k.check(!k.account.WayBack, "3: a revision is stable during a shared outage")
	k.check(k.account.Undone != k.revision.Hash || k.isRejected, "6: a rollback during a shared outage")
	k.check(!k.noRecord || !k.disturbance.isPossible || count(k.disturbance.witnesses, k.isRecent) > 0 ||
		count(k.sites, func(s *site) bool { return s.works() && k.isUnwell(s.updated) }) > 0, "8: without a record, broken old pods stop the update for ever")
}

func (k *checker) isRecent(p *pod) bool { return k.now-p.since < 2*k.deadline }
