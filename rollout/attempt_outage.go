package rollout

import (
	"slices"
	"time"
)

// An outage is a fault that the release cannot have caused, because nodes without the release get it at the same time. These
// nodes witness the outage. There are two kinds:
//
//   - Nodes go down, as a zone with one updated and two untouched nodes does; see attempt_outage_nodes.go.
//   - Pods fail on working nodes, as the canary and the old pods do without their backend; see attempt_outage_pods.go.

const (
	// outageSpread is the time within which one fault shows on all its nodes. Heartbeats and probes are not in step.
	// With a longer time, unrelated faults would add up to an outage.
	outageSpread = time.Minute
	// nodesPerWitness means that an outage needs a tenth of the nodes. In a large cluster, a few always fail by chance.
	nodesPerWitness = 10
	// leastSharing is the number of nodes from which a fault is shared. Single nodes and pods fail all the time.
	leastSharing = 2
)

// areEnough reports whether so many witnesses among these nodes show an outage. It takes at least one, or a release would
// excuse itself once no such node is left.
func areEnough(witnessing, nodes int) bool {
	return witnessing > 0 && witnessing*nodesPerWitness >= nodes
}

// sharesOutage reports whether an outage explains why the node is down, or why its updated pod does not work.
func (s *observed) sharesOutage() bool {
	switch {
	case s.isDown():
		return slices.ContainsFunc(s.attempt.Record.Outages, func(at time.Time) bool {
			return s.downSince().Sub(at).Abs() <= outageSpread
		})
	case !s.isEvaluatedLater():
		return false
	case s.wasSick(): // the pod fails there without an outage too
		return false
	}
	return s.hasOutageSymptoms(s.updated, s.newPod)
}

// isCauseUnclear reports whether no further node may start, until it is known whether the template is to blame.
func (t *Totals) isCauseUnclear(a *Attempt) bool {
	switch {
	case len(a.Record.Failed) > 0: // the template has the blame already
		return false
	case !a.onTrial(): // an undo must not wait
		return false
	}
	return a.Record.hasPodOutage() || t.waitsForWitnesses() || t.nodes.count(podsThatCanKeepNodeDown) > 0
}

// canKeepNodeDown reports whether the updated pod has errors, and the deadline of its NotReady node has not ended. Either can be
// the cause of the other: the pod can be a network plugin.
func (s *weighed) canKeepNodeDown() bool {
	switch {
	case !s.reportsNotReady() || !s.countsFailures():
		return false
	case !s.reached || s.updated == nil: // the update has put no pod there
		return false
	case s.evidence != nodeOutage: // the node has failed, or is excused
		return false
	case s.sharesOutage(): // the cause is known
		return false
	}
	return keepsRestarting(s.updated.Object) || waitsWithError(s.updated.Object)
}
