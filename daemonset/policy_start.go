package daemonset

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/rollout"
)

// This file finds what the first record of an attempt contains.

// findStart returns when a new attempt began.
func (a *attempt) findStart(r *rollout.Record) time.Time {
	start := a.now
	if a.beganWithRevision(r) {
		for _, revision := range a.history.withTemplate() {
			if created := revision.obj.CreationTimestamp.Time; created.Before(start) {
				start = created
			}
		}
	}
	return planTime(start).Truncate(time.Second) // as the times of objects
}

// beganWithRevision reports whether a new attempt began when its revision was created. That can be long ago, if a running update
// gets a policy or loses its record. Otherwise the attempt begins now.
func (a *attempt) beganWithRevision(r *rollout.Record) bool {
	state := rollout.Attempt{Hashes: a.state.Hashes, Record: *r}
	firstRecordWithoutUpdate := r.Stable == "" && a.outdated == 0
	switch {
	case a.records.currentHasRecord || state.IsWayBack(): // the template has returned, so its revision is from an earlier attempt
		return false
	case a.state.Rules.Tolerate != nil && firstRecordWithoutUpdate: // the nodes that are broken already must count as sick
		return false
	}
	return true
}

// findStable returns the stable revision at the start of an attempt. If updates can have run without a record, the pods must
// confirm what is remembered. Otherwise the oldest pod decides.
func (a *attempt) findStable() string {
	last := &a.records.newest
	remembered := cmp.Or(last.Stable, lastSteered(a.ds.obj)) // steering without a record has only its condition
	noAttemptBetween := last.Attempt+1 >= a.revision.Number
	switch {
	case remembered == "": // a first policy needs a revision to go back to
		return a.stableOfPods("")
	case a.isSuperseded(remembered): // a rollback to it could undo a release that has worked, so it is forgotten
		return a.stableOfPods("")
	case a.wasUnwatched():
		return cmp.Or(a.stableWithoutPolicy(), remembered)
	case last.Stable != "" && noAttemptBetween: // the record has seen every update
		return remembered
	case slices.Contains(a.hashes, remembered): // the revision has worked before, so this is an undo in any case
		return remembered
	case a.hasPod(func(p *pod) bool { return hashOf(p.obj.Labels) == remembered }): // no later update has replaced all pods
		return remembered
	}
	return a.stableOfPods(remembered)
}

// isSuperseded reports whether an unreadable or removed record can have made a later revision stable than this one.
func (a *attempt) isSuperseded(stable string) bool {
	switch {
	case a.records.err != nil: // only a working pod can confirm what an older record says
		return !a.hasPod(func(p *pod) bool { return hashOf(p.obj.Labels) == stable && isReady(p.obj) })
	case a.records.currentHasRecord: // the record of this revision was not removed
		return false
	case slices.Contains(a.hashes, stable): // an undo makes no other revision stable
		return false
	}
	// With keepStable, no pod gets a new template before its record exists. That record was therefore removed, and its update can have ended.
	return a.records.newest.KeepStable && a.hasOnlyUpdatedPods()
}

// hasOnlyUpdatedPods reports whether an updated pod exists, and all pods of other revisions are terminating.
func (a *attempt) hasOnlyUpdatedPods() bool {
	return a.outdated == 0 && a.hasPod(func(p *pod) bool { return p.updated })
}

// stableOfPods returns the revision of the oldest pod, because an unfinished update leaves pods of the last finished one.
// If the pods prove nothing, it returns the remembered revision, which can be empty.
func (a *attempt) stableOfPods(remembered string) string {
	switch oldest := a.oldestPod(); {
	case oldest == nil: // there is no pod, or all are updated
		return remembered
	case remembered != "" && !isReady(oldest.obj): // the pod can be of a bad release, and the remembered one has worked
		return remembered
	case oldest.updated: // the template has returned before another update replaced this pod
		return a.revision.Hash
	default:
		return hashOf(oldest.obj.Labels)
	}
}

// oldestPod returns the oldest pod; nil if it says nothing about the stable revision.
func (a *attempt) oldestPod() *pod {
	switch {
	case !a.hasPod(func(p *pod) bool { return !p.updated }): // the age of updated pods does not prove that they work
		return nil
	case !a.canRecord() && a.oldPodsOnlyTerminate():
		// Without a record, each plan asks the pods again. The last old pods must not make their revision stable again, because
		// keepStable would bring them back on the nodes that the new template excludes.
		return nil
	}
	return a.oldestOf(a.allPods)
}

// oldestOf returns nil without pods. Of pods with the same age, that of the older revision is older.
func (a *attempt) oldestOf(pods iter.Seq[*pod]) *pod {
	revisions := slices.Concat(a.history.old, a.history.withTemplate())
	slices.SortFunc(revisions, func(a, b *revision) int {
		return cmp.Or(a.obj.CreationTimestamp.Compare(b.obj.CreationTimestamp.Time), cmp.Compare(a.obj.Revision, b.obj.Revision), compareAge(a, b))
	})
	order := map[string]int{a.revision.Hash: len(revisions) + 1} // a deleted revision is first
	for i, r := range revisions {
		order[r.hash] = i + 1
	}
	isOlder := func(p, q *pod) bool {
		return cmp.Or(
			rollout.UpdatedAt(p.obj).Compare(rollout.UpdatedAt(q.obj)),
			cmp.Compare(order[hashOf(p.obj.Labels)], order[hashOf(q.obj.Labels)]),
			cmp.Compare(p.obj.Name, q.obj.Name),
		) < 0
	}
	var oldest *pod
	for p := range pods {
		if oldest == nil || isOlder(p, oldest) {
			oldest = p
		}
	}
	return oldest
}

// oldPodsOnlyTerminate reports whether the old pods terminate, and no node waits for their replacement.
func (a *attempt) oldPodsOnlyTerminate() bool {
	waits := func(n *node) bool { return n.onlyTerminates() && n.decision.ShouldContinueRunning() }
	return a.hasOnlyUpdatedPods() && !slices.ContainsFunc(a.nodes, waits)
}

// undoneRelease returns the release that was given up before a new attempt, and the nodes on which it failed. Only a release that
// failed or was rejected counts.
func (a *attempt) undoneRelease() (hash string, nodes []string) {
	last, lastHash := &a.records.newest, a.records.hash
	switch {
	case a.sameRelease(lastHash, last.Undone): // the record names the release already, and a restart of it is no new failure
		return last.Undone, last.UndoneOn
	case slices.Contains(a.hashes, lastHash): // a template that returns does not undo itself
		return last.Undone, last.UndoneOn
	case len(last.Failed) > 0 || slices.Contains(last.Rejected, lastHash):
		return lastHash, failedNodes(last)
	}
	return last.Undone, last.UndoneOn // the last attempt can have been the undo
}

func failedNodes(r *rollout.Record) []string { return slices.Sorted(maps.Keys(r.Failures)) }
