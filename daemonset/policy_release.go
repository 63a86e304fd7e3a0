package daemonset

import (
	"slices"

	"github.com/daemonplan/daemonplan/daemonset/internal/revisiondata"
	"github.com/daemonplan/daemonplan/internal/recordmarks"
	"github.com/daemonplan/daemonplan/rollout"
)

// A release is a template without its restart annotations. This file recognizes the stable, the previous and the rejected ones.

// sameRelease reports whether two revisions differ at most by a restart.
func (a *attempt) sameRelease(x, y string) bool {
	if x == y {
		return true
	}
	release := a.releaseOf(x)
	return release != 0 && release == a.releaseOf(y)
}

// releaseOf returns the digest of the release of a revision. It is zero if the revision is deleted, and the record lacks it.
func (a *attempt) releaseOf(hash string) rollout.Digest {
	release, known := a.releases[hash]
	if !known {
		release = a.readRelease(hash)
		a.releases[hash] = release
	}
	return release
}

func (a *attempt) readRelease(hash string) rollout.Digest {
	switch r := &a.records.stored; {
	case hash == "":
		return 0
	case hash == r.Stable && r.StableRelease != 0:
		return r.StableRelease
	case r.RejectedReleases[hash] != 0:
		return r.RejectedReleases[hash]
	case hash == lastRejected(r) && a.history.dataOf(hash) == nil: // older programs stored only this digest, with other restarts in it
		if current := a.history.dataOf(a.revision.Hash); r.Release == digestOf(revisiondata.WithoutRestartedAt(current)) {
			return digestOf(revisiondata.WithoutRestart(current))
		}
		return r.Release
	}
	return digestOf(revisiondata.WithoutRestart(a.history.dataOf(hash)))
}

// digestOf is zero without data.
func digestOf(data []byte) rollout.Digest {
	if data == nil {
		return 0
	}
	return rollout.DigestOf(string(data))
}

// dataOf returns nil if no revision has the hash.
func (h *history) dataOf(hash string) []byte {
	if h.create != nil && hash == h.current.Hash {
		return h.create.Data.Raw
	}
	for _, r := range slices.Concat(h.old, h.withTemplate()) {
		if r.hash == hash {
			return r.obj.Data.Raw
		}
	}
	return nil
}

// trustedReleases returns the digests for Stable and Previous of a record that follows the stored one.
func (a *attempt) trustedReleases(r *rollout.Record) (stable, previous rollout.Digest) {
	last := &a.records.stored
	stable = a.releaseOf(r.Stable)
	previousWasRejected := r.Previous != last.Previous && r.Stable == last.Stable
	if stable == last.StableRelease && !previousWasRejected { // a restart does not make the release before it older
		return stable, last.PreviousRelease
	}
	return stable, a.releaseOf(r.Previous)
}

// forgetUndone ends the trust in a release once the one before it is stable again, even if no ordinary undo has led there.
// That can be a restart during the undo, or an undo without the policy.
func (a *attempt) forgetUndone(r *rollout.Record) {
	last := &a.records.stored
	if r.Stable == last.Stable {
		return
	}
	if _, previous := a.trustedReleases(last); previous != 0 && a.releaseOf(r.Stable) == previous {
		r.Previous = ""
	}
}

// hasTrustedRelease reports whether the current revision differs from the stable or the previous one at most by a restart.
func (a *attempt) hasTrustedRelease(r *rollout.Record) bool {
	stable, previous := a.trustedReleases(r)
	current := a.releaseOf(a.revision.Hash)
	return current != 0 && (current == stable || current == previous)
}

// goesBack reports whether the current revision needs no trial. A restart needs one, because it can bring a bad ConfigMap.
func (a *attempt) goesBack(r *rollout.Record) bool {
	switch {
	case slices.Contains(a.hashes, r.Stable), slices.Contains(a.hashes, r.Previous):
		return true
	case slices.Contains(r.Rejected, a.revision.Hash):
		return false
	case a.records.running && r.Undoing: // the revision before it can be deleted by now
		return true
	}
	return a.hasTrustedRelease(r) && !a.isRestart()
}

// isRestart reports whether the template before the current one had the same release. It had another one if the current template has
// only kept a restart annotation, as after helm rollback.
func (a *attempt) isRestart() bool {
	if len(a.history.old) == 0 {
		return true
	}
	before := a.history.old[len(a.history.old)-1]
	if record, err := before.readRecord(before.number); err == nil && record.Attempt == before.number && record.ReturnFrom != "" {
		return a.sameRelease(record.ReturnFrom, a.revision.Hash) // the return has given the stable revision the highest number
	}
	return a.sameRelease(before.hash, a.revision.Hash)
}

// rejectionOf returns the last rejected revision whose rejection covers this one; empty if there is none.
func (a *attempt) rejectionOf(hash string) string {
	r := &a.records.newest
	for _, rejected := range slices.Backward(r.Rejected) {
		if rejected == hash || !isRejectedAlone(r, rejected) && a.sameRelease(rejected, hash) {
			return rejected
		}
	}
	return ""
}

func isRejectedAlone(r *rollout.Record, hash string) bool {
	release, listed := r.RejectedReleases[hash]
	return listed && release == recordmarks.OnlyThisRevision
}

// rejectedHash returns the rejected revision that the template of the DaemonSet counts as; empty if there is none.
func (a *attempt) rejectedHash() string {
	r := &a.records.newest
	if hash := a.rejectionOf(a.revision.Hash); hash != "" && !a.goesBack(r) { // an undo stays possible if only a restart was aborted
		return hash
	}
	if i := slices.IndexFunc(r.Rejected, func(hash string) bool { return slices.Contains(a.hashes, hash) }); i >= 0 {
		return r.Rejected[i]
	}
	return ""
}

// noteReleases gives a record the digests of the revisions that it names.
func (a *attempt) noteReleases(r *rollout.Record) {
	r.StableRelease, r.PreviousRelease = a.trustedReleases(r)
	if len(r.Rejected) == 0 {
		r.RejectedReleases, r.Release = nil, 0
		return
	}
	releases := map[string]rollout.Digest{}
	for _, hash := range r.Rejected {
		if isRejectedAlone(r, hash) {
			releases[hash] = recordmarks.OnlyThisRevision
		} else if release := a.releaseOf(hash); release != 0 { // an older program can have left no digest
			releases[hash] = release
		}
	}
	r.RejectedReleases = releases
	r.Release = a.records.stored.Release
	if last := lastRejected(r); r.Release == 0 || last != lastRejected(&a.records.stored) {
		r.Release = digestOf(revisiondata.WithoutRestartedAt(a.history.dataOf(last)))
	}
}
