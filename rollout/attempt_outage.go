package rollout

import (
	"slices"
	"time"
)

// This file compares the updated nodes with the others. A symptom is no evidence against the template if a tenth of the nodes on
// which the template cannot be the cause get it at the same time. These nodes witness an outage.
//
// A node that is down shows since when, so Record.Outages needs only the beginning of each outage. A pod that crashes again and
// again does not show that, so Record.Disturbed and Record.Recovered have the beginning and the end.

// outageSpread is the time within which the nodes of one outage go down.
const outageSpread = time.Minute

// areEnough reports whether so many of these nodes witness an outage.
func areEnough(witnesses, nodes int) bool { return witnesses > 0 && 10*witnesses >= nodes }

// seesOutages reports whether an outage can change a result.
func (s *observed) seesOutages() bool { return s.tolerates() || s.attempt.Rules.MaxFailed != nil }

// sharesOutage reports whether the node went down in an outage, or its updated pod is unwell while Record.Disturbed is set.
func (s *observed) sharesOutage() bool {
	if !s.isDown() {
		return s.isEvaluatedLater() && !s.wasSick() && s.isUnwell(s.updated)
	}
	return slices.ContainsFunc(s.attempt.Record.Outages, func(at time.Time) bool {
		return s.downSince().Sub(at).Abs() <= outageSpread
	})
}

// isEvaluatedLater reports whether the updated pod of a working node cannot fail now, because old pods witness an outage.
// A pod that has never run has another symptom.
func (s *observed) isEvaluatedLater() bool {
	return !s.attempt.Record.Disturbed.IsZero() && s.works() && s.updated != nil && hasRun(s.updated.Object)
}

// ranDuringDisturbance reports whether a pod existed while old pods witnessed an outage, or within a deadline after that.
func (s *observed) ranDuringDisturbance(p *Pod) bool {
	r := &s.attempt.Record
	return !r.Disturbed.IsZero() || !r.Recovered.IsZero() && UpdatedAt(p.Object).Before(r.Recovered.Add(s.deadline()))
}

// isUnwell reports whether a pod is not ready after its start, or has restarted and was not ready within the last deadline.
func (s *observed) isUnwell(p *Pod) bool {
	if restarts, _ := containerProblems(p.Object); restarts > 0 {
		return p.Health == NotReady || !s.hasCome(ReadyChanged(p.Object).Add(s.deadline()))
	}
	return p.Health == NotReady && hasRun(p.Object) && (wasEverReady(p.Object) || s.hasCome(UpdatedAt(p.Object).Add(outageSpread)))
}

// podSharesOutage reports whether the updated pod is unwell while old pods are, or within a deadline after that.
func (s *weighed) podSharesOutage() bool {
	r := &s.attempt.Record
	isRecent := !r.Disturbed.IsZero() || !r.Recovered.IsZero() && !s.hasCome(r.Recovered.Add(s.deadline()))
	return isRecent && s.works() && s.updated != nil && !s.wasSick() && !s.evidence.isExcuse() && s.evidence != failedAnalysis && s.isUnwell(s.updated)
}

// canWitness reports whether the node has a pod of the stable revision that is expected to work. It is false without a record,
// which could not remember when an outage began.
func (s *observed) canWitness() bool {
	compares := s.seesOutages() && s.onTrial && !s.attempt.Record.Started.IsZero()
	return compares && s.works() && s.isUntouched() && s.hasStableHash(s.outdated) && !s.wasSick()
}

// isWitness reports whether the outdated pod is unwell, on a node that can witness an outage. It is false if the node has just booted,
// or was sick before the attempt.
func (s *observed) isWitness() bool {
	if !s.isUnwell(s.outdated) {
		return false
	}
	r, p, since := &s.attempt.Record, s.outdated, ReadyChanged(s.outdated.Object)
	booted := UpdatedAt(p.Object).Before(s.readyChanged()) && since.Sub(s.readyChanged()) <= outageSpread
	s.hasCome(r.Disturbed.Add(s.deadline())) // sets the timer that isDisturbed needs
	return !booted && (!s.sick || since.After(r.Started))
}

// isDisturbed reports whether old pods witness an outage that concerns the update. One pod is not enough if there are more, because
// single pods fail all the time. For the first deadline, the updated pods can still follow. After that, and soon after another
// outage, one must share it. Otherwise old pods that flap would block their own fix.
func (a *advance) isDisturbed() bool {
	r, nodes, deadlineAgo := &a.next, &a.nodes, a.in.Now.Add(-a.attempt.Rules.deadline())
	canFollow := nodes.count(nodesWithNewPod) > 0 && (r.Disturbed.After(deadlineAgo) || r.Disturbed.IsZero() && !r.Recovered.After(deadlineAgo))
	return areEnough(nodes.count(witnesses), nodes.count(possibleWitnesses)) && nodes.count(witnesses) >= min(nodes.count(possibleWitnesses), 2) && (canFollow || nodes.count(newPodsInOutage) > 0)
}

// hasJustFailed reports whether the updated pod had worked, and began to crash a moment ago. The kubelet needs about as long
// until the third restart.
func (s *weighed) hasJustFailed() bool {
	if s.why != PodBroken || !s.works() || s.updated == nil {
		return false
	}
	since := ReadyChanged(s.updated.Object)
	if first, unsteady := s.unsteadySince(); unsteady && since.Sub(first) > outageSpread { // the old pods have had their time
		return false
	}
	restarts, _ := containerProblems(s.updated.Object)
	return restarts > 0 && restarts < 3 && wasEverReady(s.updated.Object) && !s.hasCome(since.Add(min(outageSpread/2, s.deadline())))
}

// waitsForWitnesses reports whether all failures are so new that old pods can still follow.
func (t *Totals) waitsForWitnesses() bool {
	return t.nodes.count(possibleWitnesses) > 0 && t.nodes.count(freshCrashes) > 0 && t.nodes.count(freshCrashes) == t.nodes.failing()
}

// canKeepNodeDown reports whether the updated pod has errors, and the deadline of its NotReady node has not ended. Either can be
// the cause of the other: the pod can be a network plugin.
func (s *weighed) canKeepNodeDown() bool {
	if s.evidence != nodeOutage || !s.seesOutages() || !s.reached || s.updated == nil || s.unreachable() || s.sharesOutage() {
		return false
	}
	restarts, cannotStart := containerProblems(s.updated.Object)
	return restarts > 1 || cannotStart
}

// isCauseUnclear reports whether no further node may start, until it is known whether the template is to blame.
func (t *Totals) isCauseUnclear(a *Attempt) bool {
	return len(a.Record.Failed) == 0 && a.onTrial() && (!a.Record.Disturbed.IsZero() || t.waitsForWitnesses() || t.nodes.count(podsThatCanKeepNodeDown) > 0)
}

// loss describes a node that went down with a pod during the attempt, while the record has no outage at that time.
type loss struct {
	since   time.Time     // zero for all other nodes
	late    bool          // see observed.wentDownLate
	unbaked bool          // see observed.isUnbaked
	age     time.Duration // of the newest pod, when the node went down
}

func (s *observed) findLoss() loss {
	if !s.isDown() || !s.seesOutages() || len(s.Pods) == 0 || s.downBefore() || s.sharesOutage() || s.ageAtOutage() < 0 {
		return loss{}
	}
	return loss{s.downSince(), s.wentDownLate(), s.isUnbaked(), s.ageAtOutage()}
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
	return s.stage != nil && s.updated != nil && !UpdatedAt(s.updated.Object).Before(r.Opened) && !inSet(r.Baked, s.digest)
}

// wentDownLate reports whether the node went down after its updated pod had run for two deadlines, and needed no more bake time.
func (s *observed) wentDownLate() bool {
	return s.isDown() && s.updated != nil && s.ageAtOutage()/2 >= s.deadline() && !s.isUnbaked()
}

// newOutages returns when enough nodes went down together, oldest first.
func (a *advance) newOutages() (times []time.Time) {
	least := 1 + toInt(a.nodes.count(countedNodes) > 3) // a third of the nodes can be a zone
	if a.nodes.count(newLosses) < least {
		return nil
	}
	nodes := a.with(func(n *answers) bool { return n.isIn(newLosses) })
	slices.SortFunc(nodes, func(x, y *policyResult) int { return x.loss.since.Compare(y.loss.since) })
	for i, end := 0, 0; i < len(nodes); i++ {
		at, last := recordTime(nodes[i].loss.since), end
		for end < len(nodes) && nodes[end].loss.since.Sub(at) <= outageSpread {
			end++
		}
		if end > last && end-i >= least && a.witnessOutage(nodes[i:end]) {
			times = append(times, at)
		}
	}
	return times
}

// witnessOutage reports whether nodes that went down together have enough witnesses. Untouched nodes become rare, so updated ones
// count too. A template takes its nodes down at the same age, so such a node must have gone down late, or differ in age from most others.
func (a *advance) witnessOutage(nodes []*policyResult) bool {
	ages, untouched, witnesses := make([]time.Duration, len(nodes)), 0, 0
	for i, n := range nodes {
		ages[i] = n.loss.age
	}
	slices.Sort(ages)
	for _, n := range nodes {
		differs := !n.loss.unbaked && (n.loss.age-ages[(len(ages)-1)/2]).Abs() > outageSpread
		untouched, witnesses = untouched+toInt(n.isIn(untouchedNodes)), witnesses+toInt(n.isIn(untouchedNodes) || n.loss.late || differs)
	}
	return areEnough(untouched, a.nodes.count(untouchedNodes)) || areEnough(witnesses, a.nodes.count(countedNodes))
}
