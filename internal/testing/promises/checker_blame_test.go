package promises_test

import (
	"slices"
)

// This file decides from nodes and pods which problems the template can have caused.

// sickness contains the nodes on which the daemon was broken before an update touched them. The lists differ where a program can
// know more or less, for example after the loss of a record.
type sickness struct {
	sure     []string // the program must excuse these
	possible []string // the program can excuse these
	ever     []string // an old record can contain these
	suspects []string // an undo has met these, so the program can keep them in the budget, or find them sick
}

// followEarlierOutage lets the program blame the new pods of sick nodes, once old pods recover where most nodes were sick.
func (k *checker) followEarlierOutage() {
	recovers := func(s *site) bool { return k.maySick(s) && s.updated == nil && k.isHealed(s) }
	if count(k.sites, recovers) > 0 && 2*len(k.sick.possible) > count(k.sites, k.inCluster) {
		k.sick.sure = filter(k.sick.sure, func(name string) bool { return k.site(name).updated == nil })
	}
}

func (k *checker) followSickness() {
	k.followEarlierOutage()
	proof := k.account.WayBack && count(k.sites, func(s *site) bool { return k.done(s) && s.updated.created >= k.start }) > 0
	for _, s := range k.sites {
		if k.isHealed(s) {
			k.saw("a healed node", slices.Contains(k.sick.sure, s.name))
			k.sick.possible, k.sick.sure = without(k.sick.possible, s.name), without(k.sick.sure, s.name)
		}
		k.followSuspect(s)
		if k.canBeSick(s) && !k.mustWait() || proof && k.canBeSuspect(s) && k.hasProblem(s) {
			k.sick.possible, k.sick.ever = with(k.sick.possible, s.name), with(k.sick.ever, s.name)
		}
		if k.mustBeSick(s) {
			k.sick.sure = with(k.sick.sure, s.name)
		}
	}
	k.sick.sure = filter(k.sick.sure, func(name string) bool { // a program can forget a node that is no part of the update
		s := k.site(name)
		oneOfTwoWorks := s.live > 1 && s.updated == nil && count(s.pods, k.available) > 0 // a program can read either pod
		return (k.wanted(s) || s.updated != nil) && !oneOfTwoWorks
	})
}

func (k *checker) worksAgain(s *site) bool {
	sharesOutage := k.disturbance.isPossible && k.isUnwell(s.updated)
	return k.done(s) && !k.hasProblem(s) && !k.stillSick(s) && !k.canBeOverdue(s) && !sharesOutage
}

// followSuspect notes a node to which a way back gives a new pod, until a later one finds the node working.
func (k *checker) followSuspect(s *site) {
	switch {
	case !k.account.WayBack:
	case s.updated == nil, s.outdated != nil, s.updated.created >= k.start:
		k.sick.suspects = with(k.sick.suspects, s.name)
	case k.isHealed(s):
		k.sick.suspects = without(k.sick.suspects, s.name)
	}
}

func (k *checker) canBeSuspect(s *site) bool { return slices.Contains(k.sick.suspects, s.name) }

// mustBeSick reports whether a release on trial meets a stable pod that fails by itself.
func (k *checker) mustBeSick(s *site) bool {
	hasStablePod := s.live == 1 && s.outdated != nil && s.outdated.hash == k.account.Stable
	if hasStablePod && s.outdated.since > k.began && k.now-s.outdated.since < minute/2 { // other old pods can still follow
		return false
	}
	return !k.account.WayBack && s.works() && k.wanted(s) && hasStablePod && k.failsAlone(s, s.outdated) && !k.disturbance.isPossible
}

// canBeSick reports whether a ready node has a problem with a pod that is known to work, and that this attempt has not touched.
func (k *checker) canBeSick(s *site) bool {
	return k.lackedPodBefore(s) || s.works() && slices.ContainsFunc(s.pods, func(p *pod) bool {
		switch {
		case p.deleted != 0:
			return s.live == 0 && p.deleted < k.began && k.neverEnds(p)
		case p.template == k.current:
			return k.account.WayBack && p.created < k.began && k.failsAlone(s, p)
		}
		wasStable := p.hash == k.account.Stable || slices.Contains(k.onceStable, p.hash)
		forgotten := k.noRecord && k.account.WayBack // the program can have replaced its guess in this sync
		return s.updated == nil && (wasStable || forgotten) && (k.failsAlone(s, p) || k.oldPodFlaps(p))
	})
}

// lackedPodBefore reports whether a ready node has had no pod since the attempt began, which is a minute ago or more.
func (k *checker) lackedPodBefore(s *site) bool {
	since, waits := k.emptySince[s.name]
	return waits && s.works() && since <= k.start && k.now-k.began >= min(minute, k.deadline)
}

// oldPodFlaps reports whether an outdated pod has lost its readiness again, a deadline after a sync saw it unavailable.
// In between, it or another pod must have been unavailable in each sync. After that, it must change at least once in a deadline.
func (k *checker) oldPodFlaps(p *pod) bool {
	since, unavailable := k.unavailableSince[p.name]
	return unavailable && !p.ready && p.since > since+k.deadline
}

func (k *checker) followOldPods() {
	before := k.unavailableSince
	k.unavailableSince = map[string]int{}
	someUnavailable := count(k.sites, func(s *site) bool { return s.works() && s.live > 0 && count(s.pods, k.available) == 0 }) > 0
	for _, s := range filter(k.sites, func(s *site) bool { return s.outdated != nil }) {
		p := s.outdated
		switch since, known := before[p.name]; {
		case known && (someUnavailable || p.since > since+k.deadline && k.now-p.since <= k.deadline):
			k.unavailableSince[p.name] = since
		case !k.available(p):
			k.unavailableSince[p.name] = k.now
		}
	}
}

// failsAlone reports whether a pod is broken or crashes, and no outage of its node explains that.
func (k *checker) failsAlone(s *site, p *pod) bool {
	if p.ready {
		return k.justCrashed(p) && p.since-s.node.since >= k.deadline
	}
	return p.cannotPull || k.broken(s, p) && k.now-s.node.since >= k.deadline
}

func (k *checker) justCrashed(p *pod) bool { return p.restarts > 1 && k.now-p.since < k.deadline }
func (k *checker) crashes(p *pod) bool {
	return p.restarts > 1 && k.now-p.since < p.restarts*k.deadline
}
func (k *checker) lost(s *site) bool       { return s.down() && k.now-s.node.since >= k.deadline }
func (k *checker) maySick(s *site) bool    { return slices.Contains(k.sick.possible, s.name) }
func (k *checker) mustExcuse(s *site) bool { return slices.Contains(k.sick.sure, s.name) && !k.lost(s) }

func (k *checker) isHealed(s *site) bool {
	if p := s.updated; p != nil {
		return k.account.Stable == p.hash && k.done(s) && k.now-p.since >= max(1, p.restarts)*k.deadline
	}
	return s.works() && s.live == 1 && k.available(s.outdated) && !k.justCrashed(s.outdated)
}

// startGrace is how long a pod or a pull pod can fail to pull. A judge does not import it from the engine.
const startGrace = minute

// hadItsTime reports whether an updated pod does not work, whatever the cause.
func (k *checker) hadItsTime(p *pod) bool {
	switch {
	case p == nil:
		return false
	case p.ready:
		return k.crashes(p)
	}
	return p.restarts > 1 || k.now-p.since >= k.deadline || p.cannotPull && k.now-p.since >= startGrace
}

// hasProblem reports whether the updated pod does not work, and no recent change of its node explains that.
func (k *checker) hasProblem(s *site) bool {
	p, graceEnds := s.updated, longAgo
	if p == nil {
		return false
	}
	if s.node != nil {
		graceEnds = s.node.since + k.deadline
	}
	if p.ready {
		return k.lost(s) || k.maxFailed > 0 && k.crashes(p) && p.since >= graceEnds
	}
	if k.saw("a pod that crashed long before its node went down", s.is(notReady) && p.restarts > 1 && s.node.since-p.since > k.deadline) {
		return true
	}
	k.saw("a pod in the grace of its node", k.hadItsTime(p) && k.now < graceEnds)
	k.saw("a pull that can be retried", p.cannotPull && !k.hadItsTime(p))
	return k.hadItsTime(p) && k.now >= graceEnds
}

// neverEnds reports whether a pod has been terminating for too long. A change of its node gives it a new deadline.
func (k *checker) neverEnds(p *pod) bool {
	n := k.cache.node(p.node)
	return p.deleted != 0 && k.now >= p.deleted+minute+k.deadline && (n == nil || k.now-n.since >= k.deadline)
}

// stuck reports whether the node gets no pod because the old one does not terminate.
func (k *checker) stuck(s *site) bool { return s.live == 0 && count(s.pods, k.neverEnds) > 0 }

// canFlap reports whether the readiness of the updated pod or its node has changed more than two deadlines after the creation.
func (k *checker) canFlap(s *site) bool {
	p := s.updated
	return p != nil && (p.since > p.created+2*k.deadline || s.node != nil && s.node.since > p.created+2*k.deadline)
}

// canBeOverdue reports whether the node makes no progress, although it need not have a broken pod.
func (k *checker) canBeOverdue(s *site) bool {
	return k.stuck(s) || k.canFlap(s) && !k.ripe(s) || k.canLackPod(s)
}

// canLackPod reports whether the node has had no updated pod for a deadline, although it could have got one.
func (k *checker) canLackPod(s *site) bool {
	since, waits := k.withoutPod[s.name]
	return waits && k.maxFailed > 0 && k.now-since >= k.deadline || k.lackedPodBefore(s)
}

func (k *checker) followMissingPods() {
	wasEmpty := k.emptySince
	k.emptySince = map[string]int{}
	for _, s := range filter(k.sites, func(s *site) bool { return len(s.pods) == 0 }) {
		k.emptySince[s.name] = k.now
		if since, known := wasEmpty[s.name]; known {
			k.emptySince[s.name] = since
		}
	}
	before := k.withoutPod
	k.withoutPod = map[string]int{}
	for _, s := range filter(k.sites, func(s *site) bool { return k.candidate(s) && s.updated == nil && (len(s.pods) == 0 || k.surge) }) {
		k.withoutPod[s.name] = k.now
		if since, waits := before[s.name]; waits {
			k.withoutPod[s.name] = since
		}
	}
}

// stillSick reports whether the update has not helped a node that can be sick.
func (k *checker) stillSick(s *site) bool {
	return k.maySick(s) && !k.lost(s) && (k.hadItsTime(s.updated) || k.canBeOverdue(s))
}

func (k *checker) isTolerated(s *site) bool {
	return slices.Contains(k.tolerated, s.name) && (s.updated != nil || s.outdated == nil || k.namesTolerated(s.name) && k.canLackImage(s))
}

// excused reports whether the node itself can get the blame for its problem.
func (k *checker) excused(s *site) bool {
	return (k.stillSick(s) || k.isTolerated(s)) && !k.failsAnalysis(s)
}

// proves reports whether the node is evidence for the template.
func (k *checker) proves(s *site) bool { return k.done(s) && !k.excused(s) }

// leftOut reports whether the update need not wait for the node.
func (k *checker) leftOut(s *site) bool {
	isExcused := k.tolerate != "" && k.excused(s)
	return (isExcused || k.namesBrokenAfterUpdate(s)) && !s.held
}

// fails reports whether the program must count the node against the template.
func (k *checker) fails(s *site) bool {
	if k.namesBrokenAfterUpdate(s) {
		return false
	}
	return k.failsAnalysis(s) || k.mustFailPull(s) && !k.saw("a tolerated bad image", k.isTolerated(s)) ||
		k.failsWithoutOutage(s) && !k.sharesOutage(s)
}

// failsWithoutOutage reports whether only an outage of nodes can excuse the updated pod.
func (k *checker) failsWithoutOutage(s *site) bool {
	return k.hasProblem(s) && k.reached(s) && !k.excused(s) && !k.isJudgedLater(s)
}

// canFail reports whether the program can count the node against the template.
func (k *checker) canFail(s *site) bool {
	hasProblem := k.hasProblem(s) && !k.saw("a pod that must not fail in an outage", s.works() && s.updated.hasRun() && k.mustWait())
	return k.failsAnalysis(s) || k.failsPull(s) || (hasProblem || k.canLackPod(s)) && !k.saw("a sick node that does not fail", k.mustExcuse(s))
}

// checkBlame checks that only nodes with a problem of their own stop the update. Only a working pod clears a node.
func (k *checker) checkBlame() {
	k.blamed = filter(k.blamed, func(name string) bool { s := k.site(name); return !k.done(s) || k.excused(s) })
	for _, s := range filter(k.sites, k.canFail) {
		k.blamed = with(k.blamed, s.name)
	}
	k.check(k.account.Failed <= len(k.blamed), "4: a node fails although it is sick or has no problem")
	k.check(!k.says("TooManyFailed") || len(k.blamed) > 0, "4: TooManyFailed without a failed node")
}

// followTolerated accepts the nodes that the status tolerates. It cannot name a node that is no part of the update any more.
func (k *checker) followTolerated() {
	named := count(k.sites, func(s *site) bool { return k.namesTolerated(s.name) })
	k.tolerated = filter(k.tolerated, func(name string) bool { return !k.worksAgain(k.site(name)) })
	for _, s := range filter(k.sites, func(s *site) bool { return !slices.Contains(k.tolerated, s.name) }) {
		hasCause := k.canFail(s) || k.canBeOverdue(s) || k.canLackImage(s)
		if k.namesTolerated(s.name) || (s.node == nil && hasCause || k.canToleratePull(s) && k.account.WayBack) && k.account.Tolerated > named {
			k.check(hasCause, "a node without a problem is tolerated")
			k.checkToleratedCanary(s)
			k.tolerated = with(k.tolerated, s.name)
		}
	}
	removed := count(k.named, func(name string) bool { return k.site(name).node == nil })
	k.saw("a removed tolerated node", removed > 0)
	k.check(k.account.Tolerated >= named && (k.account.WayBack || k.account.Tolerated >= named+removed), "the status forgets tolerated nodes")
	k.check(k.account.Tolerated <= max(k.toleratedBefore, k.tolerance()), "more nodes are tolerated than tolerateFailed allows")
	k.saw("a percentage that is rounded up", k.tolerate.isPercentage() && k.account.Tolerated > max(k.toleratedBefore, k.tolerate.of(100)*len(k.sites)/100))
	k.toleratedBefore = k.account.Tolerated
	k.named = filter(k.tolerated, func(name string) bool {
		return k.namesTolerated(name) || k.site(name).node == nil && slices.Contains(k.named, name)
	})
}

// checkToleratedCanary checks a node that has just been tolerated. A canary must be the first, must be the cause itself, and needs another one.
func (k *checker) checkToleratedCanary(s *site) {
	if s.node == nil || !k.isCanary(s) {
		return
	}
	k.check(k.saw("a tolerated canary without its image", s.isUntouched() && k.canLackImage(s)) || k.saw("a tolerated proven canary", k.canBeProven(s)) ||
		k.saw("a tolerated canary with a full disk", s.updated != nil && s.updated.diskFull), "a canary is tolerated although the template can be the cause")
	k.check(count(k.sites, func(o *site) bool { return k.isCanary(o) && k.namesTolerated(o.name) }) == 1, "two canaries are tolerated")
	k.check(count(k.named, k.namesTolerated) == 0, "a canary is tolerated after another node")
	k.check(count(k.sites, func(o *site) bool { return o != s && k.counted(o) && !k.mustExcuse(o) }) > 0, "the only healthy node is tolerated as a canary")
}

// namesTolerated reports whether the status calls the node tolerated. A held node is not left out, but needs help.
func (k *checker) namesTolerated(name string) bool {
	return k.account.WhyLeftOut(name) == "Tolerated" || k.whyNeedsHelp(name) == "Tolerated"
}

// isCanary reports whether the node is known to be a member of the open first stage.
func (k *checker) isCanary(s *site) bool {
	if k.account.WayBack || k.passed > 0 || len(k.stages) == 0 || !k.stages[0].canary || !k.knowsStages() {
		return false
	}
	return s.inWave(k.stages[0].wave) && !k.joined(s) || slices.Contains(k.victims, s.name) && !k.onlyLosesPod(s)
}

func (k *checker) tolerance() int {
	all := count(k.sites, k.inCluster)
	if !k.tolerate.isPercentage() {
		return k.tolerate.of(all)
	}
	most := k.tolerate.of(max(count(k.sites, k.done), all/5, 1))
	if all >= 20 || count(k.sites, k.pointsAtNode) > 0 { // the percentage can be rounded up
		return most
	}
	return min(most, k.tolerate.of(100)*all/100)
}

// pointsAtNode reports whether the node has a problem for which no container of the template can be to blame.
func (k *checker) pointsAtNode(s *site) bool {
	untried := s.updated != nil && !s.updated.running && (s.works() || s.updated.diskFull) && k.hadItsTime(s.updated)
	canBeCanary := len(k.stages) > 0 && k.stages[0].canary && (k.passed == 0 || k.account.Stage == 1 || !k.knowsStages()) // changed stages begin again
	return k.canLackImage(s) || canBeCanary && k.canBeProven(s) || untried
}

// inCluster reports whether the node belongs to all nodes, of which the rules of blame take a share.
func (k *checker) inCluster(s *site) bool { return s.node != nil && (k.counted(s) || len(s.pods) > 0) }

func (k *checker) checkFailures() {
	if k.failed == nil && !k.says("TooManyFailed") && k.canAwaitWitnesses() {
		return
	}
	k.failed = filter(k.failed, func(name string) bool { s := k.site(name); return !k.done(s) && !s.hasPulled() })
	for _, s := range filter(k.sites, k.fails) {
		k.failed = with(k.failed, s.name)
		k.saw("a ready pod that crashes", k.hasProblem(s) && s.updated.ready)
	}
	limit := k.maxFailed
	if k.passed == 0 && len(k.stages) > 0 {
		first := k.stages[0]
		limit = min(limit, max(1, first.size.of(k.mostNodes), count(k.sites, func(s *site) bool { return s.inWave(first.wave) })))
	}
	if limit == 0 || len(k.failed) < limit || k.wayBack {
		k.failed = nil
		return
	}
	k.saw("a removed failed node", count(k.failed, func(name string) bool { return k.site(name).node == nil }) > 0)
	k.check(k.says("TooManyFailed", "Paused", "OutsideWindow", "NoEligibleNodes") || k.isRejected, "4: the status forgets failed nodes")
}
