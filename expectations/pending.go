package expectations

import (
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Pending contains the creations and deletions of pods that a snapshot may not show yet. Get it from
// [Expectations.Pending], or count the writes yourself, as Kubernetes does. The Driver of package clusterapi leaves it zero,
// because it waits before it plans. The zero value means that the snapshot is complete.
type Pending struct {
	Creates  int         `json:"creates,omitempty"`
	Deletes  []types.UID `json:"deletes,omitempty"` // sorted
	Deadline time.Time   `json:"deadline,omitzero"` // when the caller no longer waits; zero means never
}

// Pending returns the writes that the cache does not show, for a snapshot of that cache. Each write other than a deletion counts as
// a create. The arguments are those of [Expectations.Unsatisfied]. Call Pending before you read the objects of the snapshot, or let get
// read those objects. Otherwise a pod that arrives in between is neither pending nor in the snapshot.
func (e *Expectations) Pending(now time.Time, get func(Object) *metav1.ObjectMeta) Pending {
	if _, stale := e.Unsatisfied(now, get); !stale {
		return Pending{}
	}
	p := Pending{Deadline: e.deadline}
	for _, w := range e.writes {
		if w.deletes {
			p.Deletes = append(p.Deletes, w.uid)
		} else {
			p.Creates += max(w.unnamed, 1)
		}
	}
	slices.Sort(p.Deletes)
	return p
}

// Satisfied reports whether a plan can create and delete pods at this time.
func (p Pending) Satisfied(now time.Time) bool {
	if p.Creates <= 0 && len(p.Deletes) == 0 {
		return true
	}
	return !p.Deadline.IsZero() && !now.Before(p.Deadline)
}
