package podindex

import (
	"maps"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/expectations"
	"github.com/daemonplan/daemonplan/internal/kube"
)

// Load is one read of all pods, beside which events and other loads go on.
type Load struct {
	index *Index
	start uint64
}

// BeginLoad must be called before the pods are read, so that the Index can tell which events are newer. Call [Load.End] afterwards.
func (x *Index) BeginLoad() *Load {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.clock++
	x.loads++
	return &Load{index: x, start: x.clock}
}

// End ends a load, also one that has failed.
func (l *Load) End() {
	x := l.index
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.loads--; x.loads == 0 {
		clear(x.deleted)
	}
}

// Merge makes the Index equal to the pods that were read, except where it has learned something newer since BeginLoad.
// A node whose pods have not changed keeps what was counted. Merge ignores nil entries.
func (l *Load) Merge(lists ...[]*corev1.Pod) Changes {
	x, changes := l.index, Changes{}
	for _, list := range lists {
		for _, pod := range list {
			if pod != nil {
				l.merge(pod, changes)
			}
		}
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	for pod, e := range x.stored {
		if e.asOf < l.start {
			x.remove(pod, changes)
		}
	}
	if x.doubtedAt < l.start {
		x.doubtedAt = 0
	}
	return changes
}

// merge locks the Index for only one pod, so that events need not wait.
func (l *Load) merge(pod *corev1.Pod, changes Changes) {
	x := l.index
	x.mu.Lock()
	defer x.mu.Unlock()
	known := x.stored[pod]
	if known == nil {
		known = x.pods[kube.KeyOf(pod)]
	}
	switch {
	case known != nil && sameVersion(known.pod, pod):
		known.asOf = max(known.asOf, l.start)
	case x.deleted[identity{kube.KeyOf(pod), pod.UID}]:
	case known == nil, known.asOf <= l.start, expectations.Older(known.pod.ResourceVersion, pod.ResourceVersion):
		x.put(pod, l.start, changes)
	}
}

// sameVersion compares more than the pointers, because some caches return copies.
func sameVersion(a, b *corev1.Pod) bool {
	return a == b || a.ResourceVersion != "" && a.ResourceVersion == b.ResourceVersion && a.UID == b.UID
}

// Replace is the load for an Index that gets no events. It returns a View of exactly these pods, and ignores nil entries.
// It keeps nothing that was counted, because such a caller may have modified its pods in place.
func (x *Index) Replace(lists ...[]*corev1.Pod) *View {
	next := New()
	next.BeginLoad().Merge(lists...)
	view := &View{index: x, groups: maps.Clone(next.groups)}
	x.mu.Lock()
	defer x.mu.Unlock()
	x.pods, x.stored, x.groups = next.pods, next.stored, next.groups
	return view
}
