package daemonset

import (
	"maps"
	"slices"
	"time"

	"github.com/daemonplan/daemonplan/internal/pulls"
	"github.com/daemonplan/daemonplan/rollout"
)

// This file finds the nodes that a change of the record affects. An update changes its record again and again, but usually for one node.

// markAffected marks the nodes whose outcome can differ between two records.
func (a *attempt) markAffected(old, r *rollout.Record) {
	if !a.rollout.Policy.IgnoresRecord() || !sameForAllNodes(old, r) {
		a.markAllChanged()
		return
	}
	for _, n := range a.lists.lacksPod { // only they read LastAwaited and PodRemoved
		a.markChanged(n)
	}
	for _, name := range slices.Concat(changedKeys(old.Awaited, r.Awaited), changedKeys(old.PullWaits, r.PullWaits)) {
		a.markNamed(name)
	}
	a.markDigests(slices.Concat(
		inOnlyOne(old.Chosen, r.Chosen), inOnlyOne(old.Failed, r.Failed), inOnlyOne(old.Early, r.Early), inOnlyOne(old.Baked, r.Baked),
		inOnlyOne(old.Sick, r.Sick), inOnlyOne(old.Suspects, r.Suspects), inOnlyOne(old.Tolerated, r.Tolerated), changedKeys(old.Unsteady, r.Unsteady),
	))
}

// sameForAllNodes reports whether two records agree in the fields that affect all nodes, and not only those that they list.
func sameForAllNodes(a, b *rollout.Record) bool {
	hasFailed := func(r *rollout.Record) bool { return len(r.Failed) > 0 }
	pullsAreFull := func(r *rollout.Record) bool { return len(r.PullWaits) >= pulls.MaxWaits }
	return hasFailed(a) == hasFailed(b) && pullsAreFull(a) == pullsAreFull(b) && sameExceptNodes(*a, *b)
}

// sameExceptNodes compares two records without the fields about single nodes, which markAffected follows. A field that is missing
// here only costs time.
func sameExceptNodes(a, b rollout.Record) bool {
	for _, r := range [...]*rollout.Record{&a, &b} {
		r.Chosen, r.Pools, r.Baked, r.Early, r.PodRemoved = nil, nil, nil, nil, nil
		r.Failed, r.Failures, r.Sick, r.Suspects, r.Tolerated, r.Unsteady = nil, nil, nil, nil, nil, nil
		r.Awaited, r.PullWaits, r.LastAwaited = nil, nil, time.Time{}
		r.HadNodes, r.NoneWaited = false, false // only rules about the totals read them
	}
	return a.Equal(&b)
}

// markDigests marks the nodes that have one of the digests. Two nodes can have the same.
func (a *attempt) markDigests(digests []rollout.Digest) {
	if len(digests) == 0 {
		return
	}
	slices.Sort(digests)
	for _, n := range a.nodes {
		if n.digest == 0 {
			n.digest = rollout.DigestOf(n.name)
		}
		if _, found := slices.BinarySearch(digests, n.digest); found {
			a.markChanged(n)
		}
	}
}

// inOnlyOne returns the elements that only one of two sorted sets contains.
func inOnlyOne(a, b []rollout.Digest) (elements []rollout.Digest) {
	for len(a) > 0 && len(b) > 0 {
		switch {
		case a[0] < b[0]:
			elements, a = append(elements, a[0]), a[1:]
		case b[0] < a[0]:
			elements, b = append(elements, b[0]), b[1:]
		default:
			a, b = a[1:], b[1:]
		}
	}
	return slices.Concat(elements, a, b)
}

// changedKeys returns the keys that only one map contains, or whose values are not identical.
func changedKeys[K rollout.Digest | string, V comparable](a, b map[K]V) []K {
	if maps.Equal(a, b) {
		return nil
	}
	return slices.DeleteFunc(slices.Concat(slices.Sorted(maps.Keys(a)), slices.Sorted(maps.Keys(b))), func(key K) bool {
		x, inA := a[key]
		y, inB := b[key]
		return inA && inB && x == y
	})
}
