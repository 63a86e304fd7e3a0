package promises_test

import "strings"

// This file checks the failures that come late: those of the oldest new pods, and those after the end of an update.

// saysSetback reports whether the status says that the update waits for a pod to outlive a failure.
func (k *checker) saysSetback() bool {
	switch {
	case k.account.Reason != "CauseUnclear":
		return false
	case k.account.Stalled: // the message is about that
		return k.canAwaitSurvivor() && !k.disturbance.isPossible
	}
	return strings.Contains(k.account.Message, "The update waits until")
}

// canAwaitSurvivor reports whether a new pod works, and another one has had a failure or can be gone.
func (k *checker) canAwaitSurvivor() bool {
	works := func(s *site) bool { return s.works() && s.updated != nil && s.updated.ready }
	hasFailed := func(s *site) bool { return s.updated != nil && (!works(s) || s.updated.restarts > 0) }
	hasPassedStage := k.account.Stages > 0 && k.account.Stage != 1
	return count(k.sites, works) > 0 && (count(k.sites, hasFailed) > 0 || hasPassedStage)
}

// mustAwaitSurvivor reports whether a tolerated pod has stopped working at an age that none of the working new pods has reached.
func (k *checker) mustAwaitSurvivor(s *site) bool {
	switch p := s.updated; {
	case k.wayBack, k.account.Stable == "", !k.namesTolerated(s.name):
		return false
	case p == nil, p.ready, !p.hasRun(), !s.works():
		return false
	}
	age := min(s.updated.since-s.updated.created, 6*k.deadline)
	working := filter(k.sites, func(o *site) bool { return k.done(o) && k.reached(o) && o.updated.restarts == 0 })
	isOlder := func(o *site) bool { return o != s && o.updated != nil && k.now-o.updated.created >= age }
	return len(working) > 0 && count(k.sites, isOlder) == 0 && k.now < s.updated.created+2*age
}

// brokeAfterUpdate reports whether a node can have failed with the stable revision for a deadline.
func (k *checker) brokeAfterUpdate(s *site) bool {
	if k.account.Stable != k.revision.Hash || s.updated == nil {
		return false
	}
	if k.done(s) && k.now-s.updated.since >= minute/2 { // it is not merely between two crashes
		return false
	}
	return k.lost(s) || k.hadItsTime(s.updated) && k.now-s.updated.created >= k.deadline
}

// isLeftOutAfterUpdate reports whether the next release would leave out such a node.
func (k *checker) isLeftOutAfterUpdate(s *site) bool {
	if !k.brokeAfterUpdate(s) || k.maxFailed != 1 {
		return false
	}
	if s.down() {
		return k.skipDown
	}
	return k.tolerate != ""
}

// namesBrokenAfterUpdate reports whether the status leaves out such a node, and may do so.
func (k *checker) namesBrokenAfterUpdate(s *site) bool {
	why := k.account.WhyLeftOut(s.name)
	return (why == "PodBroken" || why == "NodeLost") && k.isLeftOutAfterUpdate(s)
}
