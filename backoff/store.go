package backoff

import (
	"cmp"
	"maps"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Store keeps entries between syncs. The zero value is empty and ready to use. It is safe for concurrent
// use, and must not be copied after the first use.
type Store struct {
	Policy Policy // set before first use

	mu      sync.Mutex
	entries map[types.UID]map[Key]Entry
	// No failure is outside this period, so Prune rarely needs to visit the entries.
	first, last time.Time
}

// Record adds a failure and returns the new entry.
func (s *Store) Record(k Key, now time.Time) Entry {
	s.mu.Lock()
	defer s.mu.Unlock()
	e := s.Policy.Next(cmp.Or(s.entries[k.Owner][k], Entry{Key: k}), now)
	s.put(e)
	return e
}

// View returns a copy of the entries of a DaemonSet, in order of their keys. It returns nil if there are none.
func (s *Store) View(owner types.UID) Entries {
	s.mu.Lock()
	defer s.mu.Unlock()
	return appendAll(nil, s.entries[owner]).Sorted()
}

// Save returns a copy of all entries, in order of their keys. Restore accepts them after a restart.
func (s *Store) Save() Entries {
	s.mu.Lock()
	defer s.mu.Unlock()
	var all Entries
	for _, entries := range s.entries {
		all = appendAll(all, entries)
	}
	return all.Sorted()
}

// Restore replaces all entries. If a key occurs twice, the last entry counts. Entries without a delay are
// ignored.
func (s *Store) Restore(entries Entries) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.entries = nil
	for _, e := range entries {
		if e.Delay > 0 {
			s.put(e)
		}
	}
}

// Prune removes the expired entries and returns their number.
func (s *Store) Prune(now time.Time) int {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.Policy.Expired(Entry{Since: s.first}, now) && !s.Policy.Expired(Entry{Since: s.last}, now) {
		return 0
	}
	s.first, s.last = now, now
	pruned := 0
	for owner, entries := range s.entries {
		for k, e := range entries {
			if s.Policy.Expired(e, now) {
				delete(entries, k)
				pruned++
			} else {
				s.extendPeriod(e.Since)
			}
		}
		if len(entries) == 0 {
			delete(s.entries, owner)
		}
	}
	return pruned
}

// Forget removes the entries of a deleted DaemonSet.
func (s *Store) Forget(owner types.UID) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.entries, owner)
}

func (s *Store) put(e Entry) {
	if s.entries == nil {
		s.entries = map[types.UID]map[Key]Entry{}
	}
	if s.entries[e.Key.Owner] == nil {
		s.entries[e.Key.Owner] = map[Key]Entry{}
	}
	s.entries[e.Key.Owner][e.Key] = e
	s.extendPeriod(e.Since)
}

func (s *Store) extendPeriod(t time.Time) {
	if t.Before(s.first) {
		s.first = t
	}
	if t.After(s.last) {
		s.last = t
	}
}

func appendAll(entries Entries, of map[Key]Entry) Entries {
	return slices.AppendSeq(slices.Grow(entries, len(of)), maps.Values(of))
}
