package clusterapi

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// queue contains the DaemonSets that wait for a sync, that are being synced, or that are in their cooldown. It has a
// few thousand items at most, so it needs no order.
type queue map[types.NamespacedName]*item

type item struct {
	due      time.Time // of the next sync; zero means that none is due
	earliest time.Time // end of the cooldown
	running  bool
	failures int // failed syncs since the last successful one
}

// add enqueues a DaemonSet. The earlier time counts if it is already in the queue.
func (q queue) add(key types.NamespacedName, due time.Time) {
	it := q[key]
	if it == nil {
		it = &item{}
		q[key] = it
	}
	it.due = kube.Earlier(it.due, due)
}

// first returns the DaemonSet that is due first. DaemonSets that are being synced must wait. If the time is zero, there
// is none. It also removes the DaemonSets that need no sync and whose cooldown is over.
func (q queue) first(now time.Time) (first types.NamespacedName, due time.Time) {
	for key, it := range q {
		if it.running {
			continue
		}
		if it.due.IsZero() {
			if !it.earliest.After(now) {
				delete(q, key)
			}
			continue
		}
		at := kube.Later(it.due, it.earliest)
		if due.IsZero() || at.Before(due) || at.Equal(due) && key.String() < first.String() {
			first, due = key, at
		}
	}
	return first, due
}

func (q queue) len() (queued, running int) {
	for _, it := range q {
		if it.running {
			running++
		}
		if !it.due.IsZero() {
			queued++
		}
	}
	return queued, running
}
