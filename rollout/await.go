package rollout

import (
	"maps"
	"slices"
	"time"
)

// maxAwaited limits Record.Awaited, because it contains whole names.
const maxAwaited = 200

// Await returns the record with the nodes that wait for the creation of an updated pod. A missing pod has no timestamp, so the
// record stores when the wait began. Callers pass the nodes on which their plan starts the update with a create.
// in.Attempt must not be nil.
//
// Almost all pods appear at once. To save writes, an empty list gets new nodes at most once in a deadline.
func (t *Totals) Await(in *Input, r Record, starting []string) Record {
	limit, before := in.Attempt.Rules.MaxFailed, r.Awaited
	r.Awaited = nil
	if limit == nil || in.Attempt.IsWayBack() || len(t.withoutPod.reasons)+len(starting) == 0 {
		return r
	}
	r.Awaited = map[string]time.Time{}
	for _, name := range slices.Sorted(maps.Keys(before)) {
		if _, waits := t.withoutPod.reasons[name]; waits || slices.Contains(starting, name) {
			r.Awaited[name] = before[name]
		}
	}
	if len(r.Awaited) > 0 || !in.Now.Before(r.LastAwaited.Add(limit.Deadline)) {
		r.addAwaited(slices.Concat(t.withoutPod.sorted(), starting), min(limit.Pods, maxAwaited), planTime(in.Now))
	}
	return r
}

// addAwaited adds nodes to Awaited until it has the given size.
func (r *Record) addAwaited(nodes []string, size int, now time.Time) {
	for _, name := range nodes {
		if _, ok := r.Awaited[name]; !ok && len(r.Awaited) < size {
			r.Awaited[name], r.LastAwaited = now, now
		}
	}
}

// expectsPod reports whether Rules.MaxFailed applies to the node, which could get an updated pod and has none.
func (s *nodeState) expectsPod() bool {
	return s.attempt.Rules.MaxFailed != nil && s.updated == nil && s.works() && s.Eligible && !s.ShuttingDown &&
		s.Role != OnlyStable && !s.terms.Exempt && !s.attempt.IsWayBack()
}

// isWithoutPod reports whether the node has no pod at all, and should get an updated one.
func (s *nodeState) isWithoutPod() bool {
	return len(s.Pods) == 0 && s.expectsPod() && (!s.Missing || s.turn && s.Role == Unchanged)
}

// isCreateLate reports whether the node has waited for the creation of its pod for a deadline.
func (s *nodeState) isCreateLate() bool {
	r, deadline := &s.attempt.Record, s.attempt.Rules.deadline()
	since, ok := r.Awaited[s.Name]
	if !ok && s.isWithoutPod() {
		s.hasCome(r.LastAwaited.Add(deadline)) // then Await can add the node
	}
	// Records of older programs also list nodes that wait for a pull pod.
	pulls := s.outdated != nil && s.attempt.Rules.Method != Method{}
	return ok && !s.gotPodSince(since) && !pulls && s.expectsPod() && s.hasCome(since.Add(deadline))
}

// gotPodSince reports whether the wait has ended, although the record still lists the node. With Record.KeepStable, the pod can have
// the stable template. After a failed write of the record, the updated pod can be terminating already.
func (s *nodeState) gotPodSince(since time.Time) bool {
	return slices.ContainsFunc(s.Pods, func(p Pod) bool {
		return (p.Updated || s.attempt.Record.KeepStable && !p.Terminating) && !p.Object.CreationTimestamp.Time.Before(since)
	})
}
