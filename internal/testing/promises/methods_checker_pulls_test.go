package promises_test

import (
	"slices"

	"github.com/daemonplan/daemonplan/daemonset"
)

// This file contains the promises about pull pods.

// pullHistory is what has happened to the pull pods of one attempt.
type pullHistory struct {
	firstPulls map[string]int // when each node first needed a pull pod
	rejectedOn []string       // nodes whose kubelet has rejected a pull pod
	fullOn     []string       // those of them that had no room for it
	unsent     int            // how many planned pull pods were not created

	wentForward bool // the attempt was an update before its revision became stable, so it is no undo
	lackedPulls bool // its policy or its record cannot show that
}

func (k *checker) undoes() bool { return k.wayBack && !k.wentForward }

// findPullHistory keeps one history for each attempt, because an attempt can continue after a sync whose record was refused.
func (k *checker) findPullHistory(revision daemonset.Revision) {
	if k.pullHistories[revision] == nil {
		k.pullHistories[revision] = &pullHistory{firstPulls: map[string]int{}}
	}
	k.pullHistory = k.pullHistories[revision]
}

func (s *site) hasPulled() bool { return s.pull != nil && s.pull.state == pulled }

// mustFailPull allows for a stale cache, because an error about the image gets a deadline from when the program has seen it.
func (k *checker) mustFailPull(s *site) bool {
	return k.passed == 0 && k.account.Stage <= 1 && (k.account.Stage == 1 || len(k.stages) == 0) && k.failsPull(s) && k.now-s.pull.since >= k.deadline+3*minute
}

// failsPull reports whether the pull can be evidence against the template. Only a lasting error about the image is.
func (k *checker) failsPull(s *site) bool {
	if s.pull == nil || !s.works() {
		return false
	}
	lasts := k.now-max(s.pull.created, s.node.since) >= k.deadline
	k.saw("a brief error about the image", s.pull.state == imageError && !lasts && s.pull.template.isGood())
	k.saw("a lasting error of the registry", s.pull.state == registryError && lasts && k.maxFailed > 0)
	k.saw("a slow pull", s.pull.state == pulling && lasts && k.maxFailed > 0)
	return k.saw("a bad image", s.pull.state == imageError && lasts)
}

// canLackImage reports whether the node can have waited for its image for startGrace.
func (k *checker) canLackImage(s *site) bool {
	since, waits := k.firstPulls[s.name]
	if s.pull != nil && (!waits || s.pull.created < since) {
		since, waits = s.pull.created, true
	}
	return waits && k.now-since >= startGrace && s.outdated != nil && !s.hasPulled()
}

// canToleratePull reports whether the node can have been tolerated in this sync. The status need not name it once its stage has
// passed, which gives the pull a longer deadline, or once the revision is stable.
func (k *checker) canToleratePull(s *site) bool {
	return k.tolerate != "" && k.account.Tolerated > 0 && k.canLackImage(s) && !k.mustFailPull(s)
}

// skipsPull reports whether an undo has met a pull pod that does not run. An error of the pull still keeps the old pod.
func (k *checker) skipsPull(s *site) bool {
	switch {
	case !k.wayBack || k.wentForward && !k.lackedPulls:
		return false
	case s.pull == nil:
		return k.unsent > 0 || k.noRecord || slices.Contains(k.rejectedOn, s.name)
	}
	return s.pull.state == rejected || s.pull.state <= pulling && k.now-s.pull.created >= k.deadline
}

// lacksRoomForPull reports whether a full node can do without its pull, because the release is stable or has a ready pod on another node.
func (k *checker) lacksRoomForPull(s *site) bool {
	works := func(other *site) bool { return other.updated != nil && other.updated.ready }
	return slices.Contains(k.fullOn, s.name) && (k.wayBack || slices.ContainsFunc(k.sites, works))
}

// checkPulls checks that the status names each pull that has had an error for a deadline, and that an undo waits for no other.
func (k *checker) checkPulls(plan *daemonset.Plan) {
	for _, p := range plan.Pulls {
		if _, known := k.firstPulls[p.Node]; !known {
			k.firstPulls[p.Node] = k.now
		}
	}
	k.unsent += len(plan.Pulls)
	k.wentForward = k.wentForward || !k.wayBack
	k.lackedPulls = k.lackedPulls || k.noRecord || k.hasLostRecord() || !k.prePull && !k.inPlace
	for _, s := range filter(k.sites, func(s *site) bool { return s.pull != nil && s.pull.state == rejected }) {
		k.rejectedOn = with(k.rejectedOn, s.name)
		if s.pull.object.Status.Reason == "OutOfpods" {
			k.fullOn = with(k.fullOn, s.name)
		}
	}
	for _, s := range filter(k.sites, func(s *site) bool { return s.pull != nil && k.candidate(s) }) {
		hasError := s.pull.state == imageError || s.pull.state == registryError || s.pull.state == pulling && k.maxFailed > 0 && !k.wayBack
		named := slices.Contains(k.account.NeedHelp, s.name) || slices.Contains(k.account.LeftOut, s.name)
		k.check(named || !hasError || k.now-max(s.pull.created, s.node.since) < k.deadline, "the status does not name a pull with a lasting error")
		k.check(!k.undoes() || s.pull.state != rejected || k.whyNeedsHelp(s.name) != "PullFailed", "an undo waits for a rejected pull pod")
	}
}

func (k *checker) pullCreated(p *pull) {
	k.logf("  pull v%d on %s", p.template.id, p.node)
	k.unsent--
	k.check(!k.rejects(p.template), "a node pulls a rejected template")
	k.check(p.template == k.current && (k.prePull || k.inPlace), "a node pulls an image that the update does not need")
}
