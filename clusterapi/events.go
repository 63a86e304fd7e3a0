package clusterapi

import (
	"slices"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset/events"
)

// EventMapper maps informer events to the DaemonSets to enqueue. It also reports the changes to the Driver.
// Create it with [Driver.NewEventMapper].
//
// In all methods, a nil prev means that the object was added, and a nil cur means that it was deleted. One
// of them must not be nil. The events of one object must come in order. Several goroutines can call an
// EventMapper at the same time.
type EventMapper struct {
	driver *Driver

	mu    sync.RWMutex
	index *events.DaemonSetIndex
	pods  events.PodsByNode // pods that DaemonSets control
}

// NewEventMapper returns an EventMapper that has seen no events.
func (d *Driver) NewEventMapper() *EventMapper {
	d.mapped.Store(true)
	return &EventMapper{driver: d, index: events.NewDaemonSetIndex(d.cfg.Options)}
}

// DaemonSet returns the key of the DaemonSet, unless Config.Select excludes it before and after the event.
// If the key has changed, as it can for a cluster-scoped custom resource, the event counts as a delete and an add.
func (m *EventMapper) DaemonSet(prev, cur *appsv1.DaemonSet) []types.NamespacedName {
	if prev != nil && cur != nil && keyOf(prev, nil) != keyOf(nil, cur) {
		return slices.Concat(m.DaemonSet(prev, nil), m.DaemonSet(nil, cur))
	}
	m.driver.daemonSetChanged(prev, cur)
	selected := cur != nil && m.driver.cfg.Select(cur)
	if !selected && (prev == nil || !m.driver.cfg.Select(prev)) {
		return nil
	}
	key := keyOf(prev, cur)
	m.mu.Lock()
	defer m.mu.Unlock()
	if selected {
		m.index.Update(cur)
	} else {
		m.index.Delete(key)
	}
	return []types.NamespacedName{key}
}

// Pod returns the DaemonSets that the event of a pod affects.
func (m *EventMapper) Pod(prev, cur *corev1.Pod) []types.NamespacedName {
	waiting := m.driver.podChanged(prev, cur)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.pods.Update(m.controlled(prev), m.controlled(cur))
	return slices.Concat(m.index.PodChanged(prev, cur), waiting)
}

// controlled returns the pod, or nil if no DaemonSet controls it.
func (m *EventMapper) controlled(pod *corev1.Pod) *corev1.Pod {
	if _, ok := m.driver.cfg.Options.OwnerOf(pod); !ok {
		return nil
	}
	return pod
}

// Revision returns the DaemonSets that the event of a ControllerRevision affects.
func (m *EventMapper) Revision(prev, cur *appsv1.ControllerRevision) []types.NamespacedName {
	m.driver.revisionChanged(prev, cur)
	m.mu.RLock()
	defer m.mu.RUnlock()
	return m.index.RevisionChanged(prev, cur)
}

// Node returns the DaemonSets that the event of a node affects.
func (m *EventMapper) Node(prev, cur *corev1.Node) []types.NamespacedName {
	waiting := m.driver.nodeChanged(prev, cur)
	m.mu.RLock()
	defer m.mu.RUnlock()
	if !m.index.AffectsNode(prev, cur) {
		return waiting
	}
	return slices.Concat(m.index.NodeChanged(prev, cur, m.pods.Get(keyOf(prev, cur).Name)), waiting)
}
