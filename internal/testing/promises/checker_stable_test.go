package promises_test

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
)

// This file checks that no revision escapes its stages by becoming stable, or a way back, without evidence.

// checkLastPods checks that maxFailed applies to the last nodes, too, before a new revision becomes stable.
func (k *checker) checkLastPods() {
	if k.maxFailed == 0 || k.stable == "" {
		return
	}
	k.check(count(k.sites, k.fails) < k.maxFailed, "4: a revision becomes stable although too many have failed")
	lost := count(k.sites, func(s *site) bool { return k.lost(s) && s.node.created <= k.start && k.failsWithoutOutage(s) })
	k.check(lost < k.maxFailed, "4: a revision becomes stable while its nodes share an outage")
	for _, s := range filter(k.sites, func(s *site) bool { return k.candidate(s) && k.reached(s) && s.node.created <= k.start }) {
		k.check(k.done(s) || k.excused(s) || k.canFail(s), "4: a revision becomes stable before its last pods have a result")
	}
}

// guessStable accepts what a program can conclude without a record: a revision that was stable or complete, or that of the oldest pod.
func (k *checker) guessStable() {
	claim := k.account.Stable
	isOldest := func(p *pod) bool {
		return p.hash == claim && (count(k.cache.pods, func(o *pod) bool { return o.born < p.born }) == 0 ||
			count(k.cache.pods, func(o *pod) bool { return o.created < p.created }) == 0)
	}
	for _, p := range k.cache.pods {
		if claim == k.revision.Hash { // the guess can have become the previous revision at once
			k.onceStable = with(k.onceStable, p.hash)
		}
	}
	wasComplete := func(c appsv1.DaemonSetCondition) bool { return c.Type == "Steered" && c.Reason == claim }
	if claim == "" || slices.ContainsFunc(k.cache.spec.object.Status.Conditions, wasComplete) ||
		slices.Contains(k.saved.onceStable, claim) || count(k.cache.pods, isOldest) > 0 {
		k.stable = claim
	}
}

// checkStable checks the evidence with which a revision becomes stable.
func (k *checker) checkStable() {
	hash, done := k.revision.Hash, count(k.sites, k.done)
	behind := count(k.sites, func(s *site) bool {
		return s.works() && s.outdated != nil && k.current.mayStartOn(s.node) && !k.excused(s) && !k.canToleratePull(s)
	})
	if k.account.Stable != k.stable {
		k.check(k.account.Stable == hash && behind == 0 && 2*done > k.desired(), "3: a revision becomes stable without evidence")
		waiting := count(k.sites, func(s *site) bool { return k.current.mayStayOn(s.node) && s.outdated != nil && s.updated == nil })
		released := k.approved() && k.partition.of(k.desired()) == 0
		k.check(waiting == 0 || released || k.hasBeenStable(k.current), "3: an outage of the waiting nodes makes a revision stable")
		k.check(!k.waited || k.approved() || k.hasBeenStable(k.current), "3: a revision becomes stable because the waiting nodes have left")
		k.checkLastPods()
		k.stable = hash
	}
	if k.says("AwaitingApproval") && k.stable != "" {
		k.saw("an approval that only new pods await", k.waited && behind == 0)
		k.waited = k.waited || behind > 0
	}
	stopped := k.cache.spec.paused || k.now >= k.closes && k.now < k.opens || k.account.Failed > 0
	restWaits := count(k.sites, k.proves) < len(k.sites) && (stopped || k.account.Stage > 0 || k.partition.of(len(k.sites)) > 0)
	k.check(k.stable == hash || !k.says("Complete") || 2*count(k.sites, k.proves) <= len(k.sites) || restWaits, "3: a complete revision is not stable")
}

// checkWayBack accepts a way back to any revision that has been stable. The search of histories checks where the pods go.
func (k *checker) checkWayBack() {
	hash := k.revision.Hash
	k.wayBack, k.onceStable = k.account.WayBack, with(k.onceStable, k.stable)
	k.saw("a return to the previous revision", k.wayBack && hash != k.stable)
	k.check(k.wayBack || hash != k.stable, "3: the stable revision is on trial")
	k.check(!k.wayBack || k.hasBeenStable(k.current), "3: a revision that was never stable needs no stages")
	k.check(!k.wayBack || k.account.Stage == 0 && !k.says("AwaitingApproval", "CanaryIncomplete", "PartitionReached"), "3: the way back waits")
}

// hasBeenStable compares templates, because a deleted revision can return with another hash.
func (k *checker) hasBeenStable(t *template) bool {
	return slices.ContainsFunc(k.onceStable, func(hash string) bool { return k.byHash[hash] == t })
}
