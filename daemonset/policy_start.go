package daemonset

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// This file finds what the first record of an attempt contains.

// withFullNodes adds the nodes that have no stable pod because none fits. Package rollout finds all other sick nodes by their pods.
func (a *attempt) withFullNodes(sick []rollout.Digest, stableHash string) []rollout.Digest {
	isFull := func(n *node) bool {
		return len(n.pods) == 0 && n.decision == placement.Suspend && rollout.Outage(n.obj) == nil
	}
	if !slices.ContainsFunc(a.nodes, isFull) {
		return sick
	}
	sick = slices.Clone(sick)
	stable := a.readStable(stableHash).matcher
	for _, n := range a.nodes {
		if isFull(n) && (stable == nil || stable.Decide(n.obj).ShouldRun()) {
			sick = append(sick, rollout.DigestOf(n.name))
		}
	}
	slices.Sort(sick)
	return slices.Compact(sick)
}

// findStart returns when a new attempt began. The creation of the revision shows this, unless the template has returned.
// With tolerateFailed, a DaemonSet that gets its first record while no update runs begins now, so that its broken nodes are sick.
func (a *attempt) findStart(r *rollout.Record) time.Time {
	start := a.now
	adopts := a.state.Rules.Tolerate != nil && r.Stable == "" && a.outdated == 0
	if state := (rollout.Attempt{Hashes: a.state.Hashes, Record: *r}); !a.records.returned && !state.IsWayBack() && !adopts {
		for _, revision := range a.history.withTemplate() {
			if created := revision.obj.CreationTimestamp.Time; created.Before(start) {
				start = created
			}
		}
	}
	return planTime(start).Truncate(time.Second) // as the times of objects
}

// findStable returns the stable revision at the start of an attempt. If updates can have run without a record, the pods must
// confirm what is remembered. Otherwise the oldest pod decides.
func (a *attempt) findStable() string {
	last := &a.records.newest
	remembered := cmp.Or(last.Stable, lastSteered(a.ds.obj))
	if a.isSuperseded(remembered) {
		return a.stableOfPods("")
	}
	isRecent := last.Stable != "" && last.Attempt+1 >= a.revision.Number
	if isRecent || remembered != "" && (slices.Contains(a.hashes, remembered) || a.hasPod(func(p *pod) bool { return hashOf(p.obj.Labels) == remembered })) {
		return remembered
	}
	return a.stableOfPods(remembered)
}

// isSuperseded reports whether an unreadable or removed record can have made a later revision stable than this one.
func (a *attempt) isSuperseded(stable string) bool {
	if a.records.err != nil {
		return !a.hasPod(func(p *pod) bool { return hashOf(p.obj.Labels) == stable && p.isReady() })
	}
	// With keepStable, no pod gets a new template before its record exists.
	lacksRecord := a.records.newest.KeepStable && !a.records.returned && !slices.Contains(a.hashes, stable)
	return lacksRecord && a.outdated == 0 && a.hasPod(func(p *pod) bool { return p.updated })
}

// stableOfPods returns the revision of the oldest pod. If the pods prove nothing, it returns the remembered one.
func (a *attempt) stableOfPods(remembered string) string {
	switch oldest := a.oldestPod(); {
	case oldest == nil, remembered != "" && !oldest.isReady():
		return remembered
	case oldest.updated:
		return a.revision.Hash
	default:
		return hashOf(oldest.obj.Labels)
	}
}

// oldestPod returns nil if all pods are updated, because their age does not prove that they work. Of pods with the same age,
// that of the older revision is older.
func (a *attempt) oldestPod() *pod {
	revisions := slices.Concat(a.history.old, a.history.withTemplate())
	slices.SortFunc(revisions, func(a, b *revision) int {
		return cmp.Or(a.obj.CreationTimestamp.Compare(b.obj.CreationTimestamp.Time), cmp.Compare(a.obj.Revision, b.obj.Revision), compareAge(a, b))
	})
	order := map[string]int{a.revision.Hash: len(revisions) + 1} // a deleted revision is first
	for i, r := range revisions {
		order[r.hash] = i + 1
	}
	var oldest *pod
	allUpdated := true
	for p := range a.allPods {
		allUpdated = allUpdated && p.updated
		if oldest == nil || cmp.Or(
			rollout.UpdatedAt(p.obj).Compare(rollout.UpdatedAt(oldest.obj)),
			order[hashOf(p.obj.Labels)]-order[hashOf(oldest.obj.Labels)],
			cmp.Compare(p.obj.Name, oldest.obj.Name),
		) < 0 {
			oldest = p
		}
	}
	if allUpdated || !a.canRecord() && a.oldPodsOnlyTerminate() {
		return nil
	}
	return oldest
}

// oldPodsOnlyTerminate reports whether the old pods terminate, and no node waits for their replacement. Without a record, they must not make
// their revision stable again, because keepStable would bring them back on the nodes that the new template excludes.
func (a *attempt) oldPodsOnlyTerminate() bool {
	waits := func(n *node) bool { return n.onlyTerminates() && n.decision.ShouldContinueRunning() }
	return a.outdated == 0 && a.hasPod(func(p *pod) bool { return p.updated }) && !slices.ContainsFunc(a.nodes, waits)
}

// undoneRelease returns the release that a way back undoes, and the nodes on which it failed. Only a release that failed or was
// rejected counts.
func (a *attempt) undoneRelease() (hash string, nodes []string) {
	last, hash := &a.records.newest, a.records.hash
	if !a.sameRelease(hash, last.Undone) && !slices.Contains(a.hashes, hash) && (len(last.Failed) > 0 || slices.Contains(last.Rejected, hash)) {
		return hash, failedNodes(last)
	}
	return last.Undone, last.UndoneOn
}

func failedNodes(r *rollout.Record) []string { return slices.Sorted(maps.Keys(r.Failures)) }
