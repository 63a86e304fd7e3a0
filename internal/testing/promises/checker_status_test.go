package promises_test

import (
	"slices"

	"github.com/daemonplan/daemonplan/rollout"
)

// checkNames checks that each named node has one reason, and that the reason is true.
func (k *checker) checkNames() {
	var leftOut, needHelp []string
	for _, g := range k.account.LeftOutBy {
		k.saw("left out: "+string(g.Reason), true)
		for _, name := range g.Nodes {
			leftOut = append(leftOut, name)
			k.check(k.canLeaveOut(k.site(name), g.Reason), "6: a node is left out as "+string(g.Reason)+" without cause")
		}
	}
	for _, g := range k.account.NeedHelpBy {
		k.saw("needs help: "+string(g.Reason), true)
		for _, name := range g.Nodes {
			needHelp = append(needHelp, name)
			k.check(k.canNeedHelp(k.site(name), g.Reason), "a node needs help as "+string(g.Reason)+" without cause")
		}
	}
	slices.Sort(leftOut)
	slices.Sort(needHelp)
	k.check(slices.Equal(leftOut, k.account.LeftOut) && slices.Equal(needHelp, k.account.NeedHelp), "6: a named node has no reason")
	blocks := func(p *pod) bool { // an eviction of a stable pod is no part of an update
		return k.neverEnds(p) && (p.template != k.current || !k.account.WayBack || p.deleted < k.start)
	}
	for _, s := range filter(k.sites, func(s *site) bool { return k.candidate(s) && s.live == 0 && count(s.pods, blocks) > 0 }) {
		k.check(slices.Contains(leftOut, s.name) || slices.Contains(needHelp, s.name), "the status does not name a node whose pod never terminates")
	}
}

// whyNeedsHelp is empty if the status asks for no help on the node.
func (k *checker) whyNeedsHelp(name string) rollout.Reason {
	for _, g := range k.account.NeedHelpBy {
		if slices.Contains(g.Nodes, name) {
			return g.Reason
		}
	}
	return ""
}

func (k *checker) canLeaveOut(s *site, why rollout.Reason) bool {
	passes := k.tolerate != "" && k.account.Stable == k.revision.Hash && s.outdated == nil && !k.fails(s)
	switch why {
	case "Sick":
		untouched := k.tolerate != "" && k.maySick(s) && s.works() && s.updated == nil && s.outdated != nil && !k.available(s.outdated)
		return untouched || k.stillSick(s) && (k.tolerate != "" || !k.candidate(s))
	case "Tolerated":
		return k.tolerate != "" && k.isTolerated(s)
	case "PodBroken", "NodeLost":
		return k.isLeftOutAfterUpdate(s)
	case "NodeNew":
		broken := k.hadItsTime(s.updated) && !s.updated.ready
		return passes && !broken && s.node.created > k.start && k.now-s.node.created < k.deadline
	case "NodeRemoved":
		return passes && s.node == nil
	case "Rejected":
		return k.hasOtherRelease(s)
	case "NodeDown":
		return s.down() && !k.reached(s)
	}
	return why == "Misscheduled" && !k.current.mayStartOn(s.node) && !k.reached(s)
}

func (k *checker) canNeedHelp(s *site, why rollout.Reason) bool {
	switch why {
	case "Sick":
		blamed := slices.Contains(k.blamed, s.name) // it has failed before it turned out to be sick
		return k.stillSick(s) && (k.tolerate == "" || k.saw("a held sick node", s.held) || k.saw("a suspect in the budget", k.canBeSuspect(s))) || blamed && k.canLeaveOut(s, why)
	case "StuckTerminating":
		return k.stuck(s)
	case "Tolerated":
		return s.held && k.canLeaveOut(s, why) || slices.Contains(k.blamed, s.name)
	case "PullFailed":
		return k.canLackImage(s) || slices.Contains(k.blamed, s.name)
	case "AnalysisFailed":
		return k.failsAnalysis(s)
	case "CauseUnclear":
		return k.sharesOutage(s) || k.disturbance.isPossible && k.canShare(s)
	case "Flapping":
		return k.canFlap(s)
	case "NodeLost":
		return s.down() && (k.lost(s) || k.stuck(s))
	}
	return why != ""
}

// areMany reports whether the daemon is broken on so many nodes that the update must not end.
func (k *checker) areMany(nodes int) bool {
	return nodes > min(max(2, count(k.sites, k.inCluster)/10), count(k.sites, k.done))
}

// checkDeadEnds checks the phases in which only the user can help.
func (k *checker) checkDeadEnds() {
	afterUpdate := count(k.sites, k.isLeftOutAfterUpdate)
	switch excused := count(k.sites, k.excused) + afterUpdate; {
	case k.says("ProgressDeadlineExceeded"):
		overdue := count(k.sites, k.canBeOverdue) + count(k.sites, k.neverWorkedInOutage) + count(k.sites, k.brokeAfterUpdate)
		k.check(overdue > 0 && len(k.account.NeedHelp) > 0, "ProgressDeadlineExceeded without an overdue node")
	case k.says("StillBroken"):
		many := k.saw("the daemon is broken on many nodes", excused > min(2, count(k.sites, k.proves)))
		inBudget := count(k.sites, func(s *site) bool { return k.excused(s) && (k.tolerate == "" || k.canBeSuspect(s)) })
		k.check(many || k.account.Stage > 0 || inBudget > 0, "5: StillBroken although few nodes are broken")
		k.check(len(k.sick.possible)+len(k.tolerated)+afterUpdate > 0, "5: StillBroken without a sick node")
	case k.says("CanariesLost") && !k.noRecord:
		harmed := count(k.met, func(name string) bool {
			s := k.site(name)
			return s.node == nil && len(s.pods) > 0 || k.hasLeft(s) && !slices.Contains(k.approvable, name) || k.isTolerated(s)
		})
		k.check(harmed > 1 || k.restaged, "5: CanariesLost although the removed canaries had baked")
	}
}

// followBaked notes the nodes that have baked. Their removal is no evidence against the template, unless they have a problem first.
func (k *checker) followBaked() {
	for _, s := range k.sites {
		k.met = with(k.met, s.name)
		switch early := s.down() && s.updated != nil && s.node.since < s.updated.created+k.deadline; {
		case k.fails(s) || early:
			k.hasBaked, k.approvable = without(k.hasBaked, s.name), without(k.approvable, s.name)
		case k.ripe(s) && (!k.approved() || k.analysis):
			k.hasBaked = with(k.hasBaked, s.name)
			if k.says("AwaitingApproval", "AwaitingAnalysis") {
				k.approvable = with(k.approvable, s.name)
			}
		}
		if k.canFail(s) || k.excused(s) {
			k.approvable = without(k.approvable, s.name)
		}
		if k.excused(s) || k.hasLeft(s) {
			k.replaceable = with(k.replaceable, s.name)
		}
	}
	k.followVictims()
}

// followVictims forgets the removed members that the update has not harmed.
func (k *checker) followVictims() {
	before := k.unharmed
	k.unharmed = filter(k.victims, func(name string) bool { return k.stillSick(k.site(name)) })
	k.victims = filter(k.victims, func(name string) bool {
		s := k.site(name)
		removedSick := s.node == nil && (k.stillSick(s) || len(s.pods) == 0 && slices.Contains(before, name))
		removedUntouched := s.node == nil && s.outdated != nil && s.updated == nil // it only had a request
		return !removedSick && !removedUntouched && !k.saw("a removed baked canary", k.hasLeft(s) && slices.Contains(k.hasBaked, name))
	})
}

// hasLeft reports whether the node is no part of the update any more. A taint or a selector has the same effect as a removal.
func (k *checker) hasLeft(s *site) bool { return len(s.pods) == 0 && !k.wanted(s) }

func (k *checker) checkComplete() {
	if !k.says("Complete") {
		return
	}
	deleted := k.stable != "" && k.revisionOf(k.stable) == nil // nothing shows which nodes it selects
	k.check(k.current.pool != "typo" || k.wayBack || deleted || count(k.cache.nodes, k.byHash[k.account.Stable].mayStartOn) == 0, "6: Complete without any pod")
	broken := count(k.sites, func(s *site) bool {
		if k.account.WhyLeftOut(s.name) == "NodeNew" {
			return false
		}
		return k.candidate(s) && !k.done(s) && (k.hadItsTime(s.updated) || k.excused(s) && k.stuck(s))
	})
	k.check(!k.areMany(broken), "6: Complete although the daemon is broken on many nodes")
	for _, s := range filter(k.sites, func(s *site) bool { return !k.done(s) }) {
		why := k.account.WhyLeftOut(s.name) // checkNames has checked it
		k.saw("Complete with a "+string(why)+" node", k.candidate(s))
		k.check(!k.candidate(s) && !k.reached(s) || why != "" || s.node == nil && k.leftOut(s), "6: Complete while a node lacks an available updated pod")
		if k.saw("a node is left out", k.current.mayStayOn(s.node) && len(s.pods) > 0) {
			k.check(why != "", "6: the status does not name a node that is left out")
		}
	}
}
