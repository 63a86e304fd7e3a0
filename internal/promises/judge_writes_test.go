package promises_test

import (
	"slices"
)

func (j *judge) podCreated(p *pod) {
	j.logf("  create v%d on %s", p.template.id, p.node)
	j.created, j.podWrites = append(j.created, p), j.podWrites+1
	switch s := j.site(p.node); {
	case j.saw("a stable pod", p.template != j.current):
		j.check(p.template == j.kept() && s.live == 0 && p.template.mayStartOn(s.node), "a pod is created from a wrong template")
	case j.saw("a surge pod", s.outdated != nil), j.kept() != nil:
		j.saw("an added node", !j.needsPod(s))
		j.checkStart(s)
	}
}

func (j *judge) podDeleted(p *pod) {
	j.logf("  delete v%d on %s", p.template.id, p.node)
	j.deleted, j.podWrites = append(j.deleted, p), j.podWrites+1
	s := j.site(p.node)
	excluded := s.node != nil && !j.current.mayStayOn(s.node)
	switch {
	case excluded && (!j.kept().mayStayOn(s.node) || s.updated != nil):
	case s.live > 1: // the end of a surge; of two outdated pods, Kubernetes keeps the older one
		j.check(s.updated == nil || s.live > 2 || !p.ready || j.available(s.updated), "1: a surge ends before the updated pod is available")
	default:
		j.saw("an excluded pod in its turn", excluded)
		j.check(p == s.outdated, "an updated pod is deleted")
		j.checkStart(s)
	}
}

func (j *judge) rolledBack(to *template) {
	j.saw("a rollback", true)
	works := func(p *pod) bool { return p.template == to && j.available(p) }
	j.check(to == j.byHash[j.stable] && count(j.cache.pods, works) > 0, "6: a rollback goes to a revision that is not known to work")
	j.check(j.rollback && !j.wayBack && !j.cache.spec.paused && !j.steers && j.owner.Empty(), "6: a rollback that is not allowed")
}

// checkStart checks the write with which the update of a node starts.
func (j *judge) checkStart(s *site) {
	j.check(!j.halted && !j.unrecorded, "a node starts although the record is unreadable or was not written")
	j.check(!j.cache.spec.paused, "6: a node starts during a pause")
	j.check(s.node == nil || !s.node.held, "a node starts although the custom policy holds it")
	repair := j.wayBack && (!j.available(s.outdated) || s.down())
	j.check(repair || j.now < j.closes || j.now >= j.opens, "6: a node starts outside the window")
	j.saw("a repair outside the window", j.now >= j.closes && j.now < j.opens)
	risky := s.outdated != nil && s.node != nil && !repair && !j.broken(s, s.outdated)
	if risky {
		j.checkBudgets(s)
	}
	if !j.noRecord && !j.wayBack {
		j.check(j.failed == nil, "4: a node starts although too many have failed")
		left := count(j.sites, func(o *site) bool { return j.wanted(o) && o.updated == nil && !o.started })
		j.check(!j.wanted(s) || left > j.partition.of(j.desired()), "3: a node starts beyond the partition")
		j.checkTurn(s)
	}
	j.check(!risky || j.noRecord || j.maxFailed == 0 || count(j.sites, j.fails) < j.maxFailed, "4: a working pod is replaced while too many fail")
	s.started, s.risked, j.touched = true, risky && j.wanted(s), with(j.touched, s.name)
}

// checkBudgets checks the start of a node that has something to lose.
func (j *judge) checkBudgets(s *site) {
	if j.surge && !j.wanted(s) { // as in Kubernetes, maxSurge does not protect a pod that gets no replacement
		return
	}
	damaged := func(o *site) bool { return o.risked || j.damaged(o) }
	uses, promise := damaged, "2: a briefly unready pod"
	if !j.saw("a briefly unready pod", !j.available(s.outdated)) {
		uses, promise = func(o *site) bool { return o.risked || j.unavailable(o) }, "1: an available pod"
	}
	used, nodes := count(j.sites, uses), count(j.sites, j.counted)
	j.saw("a tainted node in the budget", count(j.sites, func(o *site) bool { return j.damaged(o) && o.down() && !j.wanted(o) }) > 0)
	j.check(count(j.sites, damaged) < max(1, j.budget.of(j.desired())), promise+" is replaced while reached nodes fill the budget")
	j.check(j.surge || used < max(1, j.budget.of(j.desired())), promise+" is deleted beyond maxUnavailable")
	j.check(used < max(1, j.maxUnavailable.of(nodes)), promise+" is replaced beyond maxUnavailable of the policy")
	j.check(!j.custom || used < customBudget, promise+" is replaced beyond the custom budget")
	if j.saw("a start with perGroup", j.perZone > 0) {
		inZone := func(o *site) bool { return o.node != nil && o.node.zone == s.node.zone && uses(o) }
		j.check(count(j.sites, inZone) < j.perZone, promise+" is replaced beyond perGroup")
	}
}

// checkTurn checks a start against the stages. The judge does not know which nodes a stage has chosen, so it counts them.
func (j *judge) checkTurn(s *site) {
	if j.passed == len(j.stages) || s.node == nil {
		return
	}
	size := 0
	for _, st := range j.stages[:j.passed+1] {
		if s.inWave(st.wave) {
			return
		}
		size = max(size, st.size.of(j.mostNodes))
	}
	if j.needsNoTurn(s) || size > 0 && slices.Contains(j.touched, s.name) {
		return
	}
	j.victims = with(filter(j.victims, func(name string) bool { // a node with a stable pod again is unharmed
		o := j.site(name)
		if j.desired() > 0 && j.kept().mayStayOn(o.node) && !j.current.mayStayOn(o.node) { // it was a member while no node was eligible
			return name == s.name
		}
		return (o.started || o.updated != nil || o.outdated == nil) && !j.downBefore(o)
	}), s.name)
	present := count(j.victims, func(name string) bool { n := j.site(name).node; return j.current.mayStayOn(n) || j.kept().mayStayOn(n) })
	j.saw("a replaced canary", len(j.victims) > size)
	j.check(present <= size, "3: a node starts before its turn")
	j.check(j.passed > 0 || len(j.victims) <= 2*size, "2: the canary uses up more than twice its size")
}

func (j *judge) needsNoTurn(s *site) bool {
	switch {
	case s.outdated == nil:
		return slices.Contains(j.touched, s.name) || s.is(notReady) && j.downBefore(s)
	case !j.broken(s, s.outdated):
		return false
	}
	return j.saw("a repair of a node", s.is(notReady)) ||
		j.saw("a broken pod first", count(j.sites, func(o *site) bool { return o.started || j.damaged(o) }) == 0)
}

// awaitsRepair reports whether a pod keeps the node down. An update need not suspect a stable pod, or a ready one that was stable.
func (j *judge) awaitsRepair(n *node) bool {
	trusted := func(p *pod) bool { return p.hash == j.stable || p.ready && slices.Contains(j.onceStable, p.hash) }
	return n.state != up && n.fault == up && count(j.cache.podsOn(n.name), trusted) == 0
}

// checkRepairs checks that the way back replaces unready pods first. As in Kubernetes, missing and excess pods precede any update.
func (j *judge) checkRepairs() {
	if !j.wayBack || j.cache.spec.paused || j.podWrites > count(j.sites, func(s *site) bool { return s.started }) {
		return
	}
	for _, s := range j.sites {
		if s.live == 1 && s.outdated != nil && !s.outdated.ready && j.current.mayStayOn(s.node) && !s.is(unreachable) && !s.node.held {
			j.saw("a repair on the way back", true)
			j.check(s.started, "6: an unready pod stays on the way back")
		}
	}
}
