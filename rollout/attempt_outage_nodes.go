package rollout

import (
	"slices"
	"time"
)

// This file finds outages in which nodes go down together. A node shows since when it is down, so Record.Outages needs only the
// beginning of each outage.

const (
	// usualZones is the size up to which a cluster can have one node in each zone. A single node is then a whole zone.
	usualZones = 3
	// provenDeadlines is how many deadlines an updated pod must have run, until it is an unlikely cause of the loss of its node.
	// The pod can need the first one to start.
	provenDeadlines = 2
)

// loss describes a node that went down with a pod during the attempt, while the record has no outage at that time.
type loss struct {
	since   time.Time     // zero for all other nodes
	late    bool          // see observed.wentDownLate
	unbaked bool          // see observed.isUnbaked
	age     time.Duration // of the newest pod, when the node went down
}

func (s *observed) findLoss() loss {
	switch {
	case !s.isDown() || !s.countsFailures():
		return loss{}
	case s.downBefore(): // an outage before the attempt has nothing to excuse
		return loss{}
	case s.ended: // the cause is known, so the node must not excuse another one
		return loss{}
	case s.sharesOutage(): // the record has this outage already
		return loss{}
	case len(s.Pods) == 0, s.ageAtOutage() < 0:
		// Nothing shows which revision ran when the node went down. It can also be a new node, which is NotReady at first.
		return loss{}
	}
	return loss{since: s.downSince(), late: s.wentDownLate(), unbaked: s.isUnbaked(), age: s.ageAtOutage()}
}

// ageAtOutage returns how long the newest pod had existed when the node went down. It is zero if all pods terminate.
func (s *observed) ageAtOutage() time.Duration {
	if s.newestPod() == nil {
		return 0
	}
	return s.downSince().Sub(UpdatedAt(s.newestPod().Object))
}

// wentDownEarly reports whether the node went down before its updated pod had run for a deadline.
func (s *observed) wentDownEarly() bool {
	return s.isDown() && s.updated != nil && s.ageAtOutage() < s.deadline()
}

// isUnbaked reports whether the node got its updated pod in the open stage, and is not known to have baked.
func (s *observed) isUnbaked() bool {
	r := &s.attempt.Record
	switch {
	case s.stage == nil || s.updated == nil:
		return false
	case UpdatedAt(s.updated.Object).Before(r.Opened): // the pod belongs to a stage that has passed
		return false
	}
	return !inSet(r.Baked, s.digest)
}

// wentDownLate reports whether the updated pod was proven when the node went down.
func (s *observed) wentDownLate() bool {
	switch {
	case !s.isDown() || s.updated == nil:
		return false
	case s.isUnbaked(): // the user has asked for the bake time to find exactly such late faults
		return false
	}
	return s.ageAtOutage()/provenDeadlines >= s.deadline() // the division prevents an overflow
}

// newOutages returns when enough nodes went down together, oldest first.
func (a *advance) newOutages() (times []time.Time) {
	least := leastSharing
	if a.nodes.count(countedNodes) <= usualZones {
		least = 1
	}
	if a.nodes.count(newLosses) < least {
		return nil
	}
	for _, group := range lostTogether(a.with(func(n *answers) bool { return n.isIn(newLosses) })) {
		if len(group) >= least && a.witnessOutage(group) {
			times = append(times, recordTime(group[0].loss.since))
		}
	}
	return times
}

// lostTogether returns the largest groups of nodes that went down within outageSpread, oldest first. Groups can overlap,
// so that an unrelated earlier loss does not split an outage.
// A part of a group is left out, because it has no further node, and its usual age could make a victim look like a witness.
func lostTogether(nodes []*policyResult) (groups [][]*policyResult) {
	slices.SortFunc(nodes, func(x, y *policyResult) int { return x.loss.since.Compare(y.loss.since) })
	end := 0
	for i, first := range nodes {
		lastEnd := end
		for end < len(nodes) && nodes[end].loss.since.Sub(recordTime(first.loss.since)) <= outageSpread {
			end++
		}
		if end > lastEnd {
			groups = append(groups, nodes[i:end])
		}
	}
	return groups
}

// witnessOutage reports whether nodes that went down together include enough on which the release is not the cause.
func (a *advance) witnessOutage(nodes []*policyResult) bool {
	usualAge := medianAge(nodes)
	untouched, updated := 0, 0
	for _, n := range nodes {
		switch {
		case n.isIn(untouchedNodes):
			untouched++
		case n.loss.isUnlikelyFromRelease(usualAge):
			updated++
		}
	}
	if areEnough(untouched, a.nodes.count(untouchedNodes)) {
		return true
	}
	// Late in an update, a zone can have no untouched node left.
	return areEnough(untouched+updated, a.nodes.count(countedNodes))
}

// isUnlikelyFromRelease reports whether an updated node can witness an outage.
func (l *loss) isUnlikelyFromRelease(usualAge time.Duration) bool {
	switch {
	case l.late:
		return true
	case l.unbaked: // canaries start at different times, and must not excuse each other
		return false
	}
	return (l.age - usualAge).Abs() > outageSpread // a bad release takes its nodes down at the same age
}

// medianAge returns the usual age of the pods when their nodes went down. Of two in the middle, it is the younger one,
// because a young pod is the likelier cause.
func medianAge(nodes []*policyResult) time.Duration {
	ages := make([]time.Duration, len(nodes))
	for i, n := range nodes {
		ages[i] = n.loss.age
	}
	slices.Sort(ages)
	return ages[(len(ages)-1)/2]
}
