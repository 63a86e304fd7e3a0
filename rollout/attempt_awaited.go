package rollout

import (
	"maps"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/internal/pulls"
	"github.com/daemonplan/daemonplan/internal/recordmarks"
)

// This file finds the nodes on which the new pod is not created, for example because of a quota; see Record.Awaited.

// expectsPod reports whether Rules.MaxFailed applies to the node, which could get an updated pod and has none.
func (s *observed) expectsPod() bool {
	switch {
	case s.attempt.Rules.MaxFailed == nil, s.terms.Exempt: // no failure would count
		return false
	case !s.attempt.replacesPods() && !s.wasSick(): // a sick node stays left out after the update
		return false
	case !s.works(), !s.canGetPod(): // the node is the cause
		return false
	case s.Role == OnlyStable: // the new template does not select the node
		return false
	}
	return s.updated == nil
}

// replacesPods reports whether an update or an undo runs. Otherwise a missing pod is not worth a write of the record.
func (a *Attempt) replacesPods() bool { return a.onTrial() || a.Record.Undoing }

// isWithoutPod reports whether the node has no pod at all, and should get an updated one.
func (s *weighed) isWithoutPod() bool {
	switch {
	case len(s.Pods) == 0 && s.exists() && s.attempt.Record.awaitedBefore(s.Name): // whatever the stage, and even while it is down
		return true
	case len(s.Pods) > 0 || !s.expectsPod():
		return false
	case s.isExempt(): // a sick node is left out only for as long as the record lists it
		return s.evidence == stillSick && s.isCreateLate()
	case !s.Missing: // without Rules.KeepStable, every new pod is updated
		return true
	case s.Role == OnlyCurrent: // the pace can delay a first pod, so its wait begins only with a planned create
		return false
	}
	return s.hasTurn
}

// lackedPodBefore reports whether a working node has been without a pod since before the attempt. If that lasts, the node is sick.
func (s *observed) lackedPodBefore() bool {
	r := &s.attempt.Record
	switch {
	case len(s.Pods) > 0, s.terms.Exempt:
		return false
	case !s.works(), !s.canGetPod(), s.waitsToBeAdded(): // no create is due
		return false
	}
	return r.awaitedBefore(s.Name)
}

// awaitedBefore reports whether Record.Awaited lists a node with a time before the attempt.
func (r *Record) awaitedBefore(node string) bool {
	return recordmarks.WasMissingBefore(r.Awaited, node, r.Started)
}

// isCreateLate reports whether the node has waited too long for the creation of its pod.
func (s *observed) isCreateLate() bool {
	since, awaited := s.attempt.Record.Awaited[s.Name]
	switch {
	case !awaited, s.gotPodSince(since):
		return false
	case s.lackedPodBefore(): // an ordinary replacement has appeared by then
		return s.hasLasted(s.attempt.Record.Started, min(pulls.Grace, s.deadline()))
	case !s.expectsPod():
		return false
	case s.outdated != nil && s.attempt.Rules.Method != Method{}: // records of older programs also list nodes that wait for a pull pod
		return false
	}
	return !s.isWithinDeadline(since)
}

// gotPodSince reports whether the wait has ended, although the record still lists the node.
func (s *observed) gotPodSince(since time.Time) bool {
	return slices.ContainsFunc(s.Pods, func(p Pod) bool {
		switch {
		case p.Object.CreationTimestamp.Time.Before(since):
			return false
		case p.Updated: // after a failed write of the record, it can be terminating already
			return true
		}
		return s.attempt.Record.KeepStable && !p.Terminating // the node got the stable template instead
	})
}

// Await returns the record with the nodes that wait for the creation of an updated pod. A missing pod has no timestamp, so the
// record stores when the wait began. Callers pass the nodes on which their plan starts the update with a create.
// in.Attempt must not be nil.
//
// Almost all pods appear at once. To save writes, an empty list gets new nodes at most once in a deadline.
//
// Deprecated: Only package daemonset needs it. Use daemonset.Compute, whose plan contains the next record.
func (t *Totals) Await(in *Input, r Record, starting []string) Record {
	limit, last := in.Attempt.Rules.MaxFailed, r
	r.Awaited = nil
	if len(t.withoutPod.reasons)+len(starting) == 0 {
		return r
	}
	follows := limit != nil && in.Attempt.replacesPods()
	var followed int
	r.Awaited, followed = t.stillAwaited(&last, starting)
	if !follows || len(r.Awaited) == 0 && in.Now.Before(r.LastAwaited.Add(limit.Deadline)) {
		return r
	}
	now, enough := recordTime(in.Now), limit.Pods
	if !in.Attempt.onTrial() { // no number of failures stops an undo, so it must know each failing create
		enough = maxAwaited
	}
	for _, name := range slices.Concat(t.withoutPod.sorted(), starting) {
		if _, listed := r.Awaited[name]; !listed && followed < enough && len(r.Awaited) < maxAwaited {
			r.Awaited[name], r.LastAwaited = now, now
			followed++
		}
	}
	return r
}

// stillAwaited returns the entries of Record.Awaited that stay, and how many of their nodes can fail.
func (t *Totals) stillAwaited(r *Record, starting []string) (awaited map[string]time.Time, canFail int) {
	awaited = map[string]time.Time{}
	if len(r.Awaited) == 0 { // sorting no keys would still allocate
		return awaited, 0
	}
	for _, name := range slices.Sorted(maps.Keys(r.Awaited)) {
		if _, waits := t.withoutPod.reasons[name]; waits || slices.Contains(starting, name) {
			awaited[name] = r.Awaited[name]
			canFail += toInt(!r.awaitedBefore(name) && !inSet(r.Sick, DigestOf(name)))
		}
	}
	return awaited, canFail
}
