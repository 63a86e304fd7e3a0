// Package backoff delays the replacement of failed pods, and further creates after an unusable pod.
//
// A pod that the kubelet rejects fails at once, and so does its replacement. Every failure on a node
// doubles the delay before the next replacement there. [Policy], [Entry] and [Entries] are plain values,
// and callers pass the time. A [Store] keeps the entries between syncs.
package backoff

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Defaults of a Policy, as in Kubernetes v1.37.2.
const (
	DefaultInitial = time.Second
	DefaultMax     = 15 * time.Minute
)

// Key identifies an entry: one generation of a DaemonSet on one node. A new generation has no delay,
// because its pods may not fail.
type Key struct {
	Owner      types.UID `json:"owner"`
	Generation int64     `json:"generation"` // the DaemonSet's status.observedGeneration
	Node       string    `json:"node"`
	// Create means that the entry delays the creation of a pod, and not the deletion of a failed one.
	Create bool `json:"create,omitempty"`
}

// Compare orders keys by owner, then generation, then node. Keys for creations come last.
func (k Key) Compare(other Key) int {
	return cmp.Or(
		strings.Compare(string(k.Owner), string(other.Owner)),
		cmp.Compare(k.Generation, other.Generation),
		strings.Compare(k.Node, other.Node),
		strings.Compare(strconv.FormatBool(k.Create), strconv.FormatBool(other.Create)),
	)
}

// Entry contains the delay of one key. A Delay of zero means that there was no failure.
type Entry struct {
	Key   Key           `json:"key"`
	Delay time.Duration `json:"delay"` // nanoseconds in JSON
	Since time.Time     `json:"since"` // the last failure
}

// Policy contains the first and the longest delay. Zero or less means DefaultInitial and DefaultMax.
type Policy struct {
	Initial time.Duration `json:"initial,omitempty"`
	Max     time.Duration `json:"max,omitempty"`
}

func (p Policy) max() time.Duration { return cmp.Or(max(p.Max, 0), DefaultMax) }

// Next returns the entry after another failure. The delay is twice the previous one, up to the maximum.
// It starts again with the initial delay if the entry has expired.
func (p Policy) Next(e Entry, now time.Time) Entry {
	delay := min(cmp.Or(max(p.Initial, 0), DefaultInitial), p.max())
	if e.Delay > 0 && !p.Expired(e, now) {
		delay = p.max()
		if e.Delay <= delay/2 {
			delay = 2 * e.Delay
		}
	}
	return Entry{Key: e.Key, Delay: delay, Since: now}
}

// Wait returns how long a failed pod must still wait for its replacement; zero if it need not wait. The
// result is never longer than the delay, even if the clock was set back.
func (p Policy) Wait(e Entry, now time.Time) time.Duration {
	if e.Delay <= 0 || p.Expired(e, now) {
		return 0
	}
	delay := min(e.Delay, p.max())
	return min(delay, max(0, e.Since.Add(delay).Sub(now)))
}

// Expired reports whether the last failure was more than twice the maximum delay ago. An entry from as far
// in the future has expired too, because its clock was wrong.
func (p Policy) Expired(e Entry, now time.Time) bool {
	return now.Sub(e.Since).Abs()-p.max() > p.max()
}

// Entries is a list of entries. A sorted list prints, compares and marshals the same way every time.
type Entries []Entry

// Sorted returns the entries in order of their keys. It does not modify es, and returns es itself if es is
// already sorted.
func (es Entries) Sorted() Entries {
	byKey := func(a, b Entry) int { return a.Key.Compare(b.Key) }
	if slices.IsSortedFunc(es, byKey) {
		return es
	}
	sorted := slices.Clone(es)
	slices.SortStableFunc(sorted, byKey)
	return sorted
}

// Get returns the entry of a key. The list must be sorted. If it has no such entry, Get returns an entry
// without a delay, and false.
func (es Entries) Get(k Key) (Entry, bool) {
	i, ok := slices.BinarySearchFunc(es, k, func(e Entry, k Key) int { return e.Key.Compare(k) })
	if !ok {
		return Entry{Key: k}, false
	}
	return es[i], true
}
