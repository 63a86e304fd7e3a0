package rollout

import (
	"slices"
	"time"
)

// This file finds the nodes on which the new pod is not created, for example because of a quota; see Record.Awaited.

// expectsPod reports whether Rules.MaxFailed applies to the node, which could get an updated pod and has none.
func (s *observed) expectsPod() bool {
	switch {
	case s.attempt.Rules.MaxFailed == nil, s.terms.Exempt: // no failure would count
		return false
	case !s.onTrial: // a trusted revision is not blamed for a missing pod
		return false
	case !s.works(), !s.canGetPod(): // the node is the cause
		return false
	case s.Role == OnlyStable: // the new template does not select the node
		return false
	}
	return s.updated == nil
}

// isWithoutPod reports whether the node has no pod at all, and should get an updated one.
func (s *observed) isWithoutPod() bool {
	switch {
	case len(s.Pods) > 0 || !s.expectsPod():
		return false
	case !s.Missing: // without Rules.KeepStable, every new pod is updated
		return true
	case s.Role == OnlyCurrent: // the pace can delay a first pod, so its wait begins only with a planned create
		return false
	}
	return s.hasTurn
}

// isCreateLate reports whether the node has waited for the creation of its pod for a deadline.
func (s *observed) isCreateLate() bool {
	since, awaited := s.attempt.Record.Awaited[s.Name]
	switch {
	case !awaited, s.gotPodSince(since), !s.expectsPod():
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
