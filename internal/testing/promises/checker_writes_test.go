package promises_test

import (
	"slices"
	"strings"
)

func (k *checker) podCreated(p *pod) {
	k.logf("  create v%d on %s", p.template.id, p.node)
	k.created, k.podWrites = append(k.created, p), k.podWrites+1
	if k.saw("a restored pod", k.returns) {
		k.check(p.template == k.current && p.generation == "", "a pod gets the template or the generation of a rejected revision")
	}
	switch s := k.site(p.node); {
	case k.saw("a stable pod", p.template != k.current):
		k.check(p.template == k.kept() && s.live == 0 && p.template.mayStartOn(s.node), "a pod is created from a wrong template")
	case k.kept() != nil && k.isPrepared(s): // the update of the node has started with its request
	case k.saw("a surge pod", s.outdated != nil), k.kept() != nil:
		k.saw("an added node", !k.needsPod(s))
		k.checkStart(s)
	}
}

func (k *checker) podDeleted(p *pod) {
	k.logf("  delete v%d on %s", p.template.id, p.node)
	k.deleted, k.podWrites = append(k.deleted, p), k.podWrites+1
	s := k.site(p.node)
	excluded := s.node != nil && !k.current.mayStayOn(s.node)
	switch {
	case excluded && (!k.kept().mayStayOn(s.node) || s.updated != nil):
	case s.live > 1: // the end of a surge; of two outdated pods, Kubernetes keeps the older one
		k.check(s.updated == nil || s.live > 2 || !p.ready || k.available(s.updated), "1: a surge ends before the updated pod is available")
	default:
		k.saw("an excluded pod in its turn", excluded)
		k.saw("a pod that a retry replaces", p.template == k.current)
		k.check(p == s.outdated, "an updated pod is deleted")
		k.checkReplacement(s)
	}
}

func (k *checker) rolledBack(to *template) {
	k.saw("a rollback", true)
	k.rolledBackFrom = k.current
	k.check(!k.keepSpec, "the template is written with keepSpec")
	k.check(!k.isRejected, "a rejected template is rolled back")
	works := func(p *pod) bool { return p.template == to && k.available(p) }
	k.check(to == k.byHash[k.stable] && (count(k.cache.pods, works) > 0 || k.stableWorked(true)), "3: a rollback goes to a revision that is not known to work")
	k.check(len(k.blamed) > 0, "3: a rollback without a failed node")
	k.check(k.rollback && !k.wayBack && !k.cache.spec.paused && !k.steers && k.owner.Empty(), "3: a rollback that is not allowed")
}

// checkStart checks the write with which the update of a node starts.
func (k *checker) checkStart(s *site) {
	k.check(!k.halted && !k.unrecorded, "a node starts although the record is unreadable or was not written")
	k.check(!k.rejects(k.current), "a node starts to update to a rejected template")
	k.check(!k.cache.spec.paused, "3: a node starts during a pause")
	k.check(s.node == nil || !s.node.held, "a node starts although the custom policy holds it")
	repair := k.wayBack && (!k.available(s.outdated) || s.down())
	k.check(repair || k.now < k.closes || k.now >= k.opens, "3: a node starts outside the window")
	k.saw("a repair outside the window", k.now >= k.closes && k.now < k.opens)
	risky := s.outdated != nil && s.node != nil && !repair && !k.broken(s, s.outdated) && !k.blocksByFlapping(s)
	if risky {
		k.saw("a return within the budget", k.returns)
		k.checkBudgets(s)
		mustWait := k.saysSetback() || count(k.sites, k.mustAwaitSurvivor) > 0
		k.check(!mustWait || !k.available(s.outdated), "4: a working pod is replaced before a failure is outlived")
	}
	k.check(!k.saysOutage(), "4: a node starts although the status says CauseUnclear")
	k.check(!k.mustWait(), "4: a node starts while old pods fail")
	k.check(count(k.sites, k.mustSuspectPod) == 0, "4: a node starts while an updated pod can keep its node down")
	if !k.noRecord && !k.wayBack {
		k.check(k.failed == nil, "4: a node starts although too many have failed")
		left := count(k.sites, func(o *site) bool { return k.wanted(o) && o.updated == nil && !o.started && !o.requested })
		k.check(!k.wanted(s) || left > k.partition.of(k.desired()), "3: a node starts beyond the partition")
		k.checkTurn(s)
	}
	k.check(!risky || k.noRecord || k.maxFailed == 0 || count(k.sites, k.fails) < k.maxFailed, "4: a working pod is replaced while too many fail")
	outside := k.tolerate != "" && k.maySick(s) && !k.available(s.outdated) // a sick node is unavailable on top of the budget
	s.started, s.risked, k.touched = true, risky && k.wanted(s) && !outside, with(k.touched, s.name)
}

// blocksByFlapping reports whether the outdated pod counts as broken, because it flaps while the budget is full.
func (k *checker) blocksByFlapping(s *site) bool {
	budget := min(k.budget.of(k.desired()), k.maxUnavailable.of(count(k.sites, k.counted)))
	return k.oldPodFlaps(s.outdated) && count(k.sites, k.unavailable) >= budget
}

// checkBudgets checks the start of a node that has something to lose.
func (k *checker) checkBudgets(s *site) {
	if k.surge && !k.wanted(s) { // as in Kubernetes, maxSurge does not protect a pod that gets no replacement
		return
	}
	risked := func(o *site) bool { return o.risked && (!o.asked || !s.requested) } // a prepared node goes before one that was just asked
	damaged := func(o *site) bool { return risked(o) || k.damaged(o) }
	uses, promise := damaged, "1: a briefly unready pod"
	if !k.saw("a briefly unready pod", !k.available(s.outdated)) {
		uses, promise = func(o *site) bool { return risked(o) || k.unavailable(o) || k.reserved(o) && !k.hasOwnPlace(s) }, "1: an available pod"
	}
	used, nodes := count(k.sites, uses), count(k.sites, k.counted)
	k.saw("a full budget", used > 0 && used+1 == k.budget.of(k.desired()))
	k.saw("a tainted node in the budget", count(k.sites, func(o *site) bool { return k.damaged(o) && o.down() && !k.wanted(o) }) > 0)
	k.check(count(k.sites, damaged) < max(1, k.budget.of(k.desired())), promise+" is replaced while reached nodes fill the budget")
	k.check(k.surge || used < max(1, k.budget.of(k.desired())), promise+" is deleted beyond maxUnavailable")
	k.check(used < max(1, k.maxUnavailable.of(nodes)), promise+" is replaced beyond maxUnavailable of the policy")
	k.check(!k.custom || used < customBudget, promise+" is replaced beyond the custom budget")
	zone := filter(k.sites, func(o *site) bool { return o.node != nil && o.node.zone == s.node.zone })
	k.check(!k.saw("a start with perGroup", k.perZone > 0) || count(zone, uses) < k.perZone, promise+" is replaced beyond perGroup")
	k.check(k.zoneShare == "" || count(zone, uses) < max(1, k.zoneShare.of(count(zone, k.counted))), promise+" is replaced beyond the share of its group")
}

// checkTurn checks a start against the stages. The checker does not know which nodes a stage has chosen, so it counts them.
func (k *checker) checkTurn(s *site) {
	if k.passed == len(k.stages) || s.node == nil {
		return
	}
	size := 0
	for _, st := range k.stages[:k.passed+1] {
		if s.inWave(st.wave) {
			return
		}
		size = max(size, st.size.of(k.mostNodes)*len(k.pools(st)))
	}
	if s.outdated != nil && s.is(notReady) && k.needsNoTurn(s) { // a former member with a stable pod again is only repaired
		k.victims = without(k.victims, s.name)
	}
	if k.needsNoTurn(s) || size > 0 && slices.Contains(k.touched, s.name) {
		return
	}
	k.victims = with(filter(k.victims, func(name string) bool { // a node with a stable pod again is unharmed
		o := k.site(name)
		if k.onlyLosesPod(o) {
			return name == s.name
		}
		return (o.started || o.requested || o.updated != nil || o.outdated == nil) && !k.downBefore(o)
	}), s.name)
	victims := k.victims
	if first := k.stages[0]; k.passed == 0 && first.perLabel != "" {
		inPool := func(name string) bool {
			return k.known[name] != nil && k.known[name].poolIn(first) == s.node.poolIn(first)
		}
		victims, size = filter(victims, inPool), first.size.of(min(k.mostNodes, count(k.met, inPool)))
	}
	if size > 0 && len(s.pods) == 0 { // a member that has no pod stays one
		size = max(size, k.formerSize)
	}
	k.checkVictims(victims, size)
}

// onlyLosesPod reports whether only the stable template selects the node. It can have been a member while no node was eligible.
func (k *checker) onlyLosesPod(s *site) bool {
	return k.desired() > 0 && k.kept().mayStayOn(s.node) && !k.current.mayStayOn(s.node)
}

// checkVictims checks how many nodes of a pool have lost a working pod. An excused node is no member, so another takes its place.
func (k *checker) checkVictims(victims []string, size int) {
	victims = filter(victims, func(name string) bool { return !k.stillSick(k.site(name)) })
	present := count(victims, func(name string) bool {
		s := k.site(name)
		return (k.current.mayStayOn(s.node) || k.kept().mayStayOn(s.node)) && !slices.Contains(k.replaceable, name)
	})
	k.saw("a full later step", k.passed > 0 && k.stages[k.passed].step && present == size)
	k.saw("a replaced canary", len(victims) > size)
	k.check(present <= size, "3: a node starts before its turn")
	k.check(k.passed > 0 || len(victims) <= 2*size, "1: the canary uses up more than twice its size")
}

func (k *checker) needsNoTurn(s *site) bool {
	switch {
	case s.outdated == nil:
		return slices.Contains(k.touched, s.name) || s.is(notReady) && k.downBefore(s) || s.held
	case k.oldPodFlaps(s.outdated) && k.now-k.start >= 2*k.deadline: // it gets a fix as a broken pod does
	case !k.broken(s, s.outdated) && !k.blocksByFlapping(s):
		return false
	}
	return k.saw("a repair of a node", s.is(notReady)) || k.saw("a broken pod on a held node", s.held) ||
		k.saw("a broken pod first", count(k.sites, func(o *site) bool { return o.started || k.damaged(o) && !k.excused(o) }) == 0)
}

// awaitsRepair reports whether a pod keeps the node down. An update need not suspect a stable pod, or a ready one that was stable.
func (k *checker) awaitsRepair(n *node) bool {
	trusted := func(p *pod) bool { return p.hash == k.stable || p.ready && slices.Contains(k.onceStable, p.hash) }
	return n.state != up && n.fault == up && count(k.cache.podsOn(n.name), trusted) == 0
}

// checkRepairs checks that the way back replaces unready pods first. As in Kubernetes, missing and excess pods precede any update.
func (k *checker) checkRepairs() {
	if !k.wayBack || k.cache.spec.paused || k.podWrites > count(k.sites, func(s *site) bool { return s.started }) {
		return
	}
	for _, s := range k.sites {
		if s.live == 1 && s.outdated != nil && !s.outdated.ready && k.current.mayStayOn(s.node) && !s.is(unreachable) && !s.node.held {
			k.saw("a repair on the way back", true)
			k.check(s.started || k.canKeepUnreadyPod(s), "3: an unready pod stays on the way back")
		}
	}
}

func (k *checker) canKeepUnreadyPod(s *site) bool {
	return k.waitsForMethod(s) || k.keepsPodWithoutImages(s) || k.hasOtherRelease(s) ||
		k.saw("an unready pod that waits for the result of an undo", k.canRecover(s) && !k.undoWorks())
}

// undoWorks reports whether the way back has given a node a working pod, and can have failed on none.
func (k *checker) undoWorks() bool {
	works := func(s *site) bool { return k.worksAgain(s) && k.proves(s) && s.updated.created >= k.began }
	return count(k.sites, works) > 0 && count(k.sites, k.canFail) == 0
}

// canRecover reports whether an unready pod can work again by itself, so that replacing it is a risk.
func (k *checker) canRecover(s *site) bool {
	p := s.outdated
	hasWorked, isNew := slices.Contains(k.onceStable, p.hash), max(p.since, s.node.since) > k.start
	switch {
	case s.down():
		return hasWorked && isNew
	case k.broken(s, p): // an outage can be the cause, unless the release is known to fail
		return isNew && !strings.Contains(k.account.Message, "Revision "+p.hash+" failed on")
	}
	return hasWorked || isNew
}

// hasOtherRelease reports whether a return can leave the node alone, because its pod is neither rejected nor broken.
func (k *checker) hasOtherRelease(s *site) bool {
	return k.returns && s.works() && s.isUntouched() && !k.rejects(s.outdated.template) && !k.broken(s, s.outdated)
}

// keepsPodWithoutImages reports whether the update has left out the node because of its pull. Its pod then stays until it is broken.
func (k *checker) keepsPodWithoutImages(s *site) bool {
	return k.wentForward && k.namesTolerated(s.name) && k.canLackImage(s) && !k.broken(s, s.outdated)
}
