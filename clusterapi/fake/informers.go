package fake

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// Lag makes a cache of a client stale. The zero value means that the cache is current.
type Lag struct {
	Age  time.Duration // the cache does not show writes that are younger than Age
	Hold bool          // the cache does not change until Sync
}

// Event is an add, update or delete that an informer would deliver. Callers must not modify its objects.
type Event struct {
	Kind Kind
	Old  metav1.Object // nil for an add
	New  metav1.Object // nil for a delete

	version uint64
	at      time.Time
}

func newEvent[T Object](s *store[T], old, obj T) Event {
	e := Event{Kind: s.kind, version: s.cluster.version, at: s.cluster.now}
	if old != nil { // otherwise the interface would contain a nil pointer
		e.Old = old
	}
	if obj != nil {
		e.New = obj
	}
	return e
}

// object returns the kind and name of the object.
func (e Event) object() string {
	return string(e.Kind) + " " + kube.KeyOf(cmp.Or(e.New, e.Old)).String()
}

// Handlers contains one function per kind. The old object is nil for an add, and the new one is nil for a
// delete. Events without a function are ignored.
type Handlers struct {
	Node      func(old, obj *corev1.Node)
	Pod       func(old, obj *corev1.Pod)
	DaemonSet func(old, obj *appsv1.DaemonSet)
	Revision  func(old, obj *appsv1.ControllerRevision)
}

// Handle calls the function for the event.
func (h Handlers) Handle(e Event) {
	switch e.Kind {
	case NodeKind:
		handle(h.Node, e)
	case PodKind:
		handle(h.Pod, e)
	case DaemonSetKind:
		handle(h.DaemonSet, e)
	case RevisionKind:
		handle(h.Revision, e)
	}
}

func handle[T Object](handler func(old, obj T), e Event) {
	if handler != nil {
		old, _ := e.Old.(T)
		obj, _ := e.New.(T)
		handler(old, obj)
	}
}

// SetLag makes the caches of some kinds stale, or those of all kinds if there are no arguments.
func (cl *Client) SetLag(lag Lag, kinds ...Kind) {
	cl.cluster.mu.Lock()
	defer cl.cluster.mu.Unlock()
	if len(kinds) == 0 {
		kinds = []Kind{NodeKind, PodKind, DaemonSetKind, RevisionKind}
	}
	for _, kind := range kinds {
		cl.lags[kind] = lag
	}
}

// Sync shows all pending writes of some kinds to the client, or those of all kinds if there are no
// arguments.
func (cl *Client) Sync(kinds ...Kind) {
	cl.cluster.mu.Lock()
	defer cl.cluster.mu.Unlock()
	cl.show(func(e Event) bool { return len(kinds) == 0 || slices.Contains(kinds, e.Kind) })
}

// showVisible shows the writes that the lag allows.
func (cl *Client) showVisible() {
	cl.show(func(e Event) bool {
		lag := cl.lags[e.Kind]
		return !lag.Hold && !e.at.After(cl.cluster.now.Add(-lag.Age))
	})
}

// show updates the caches with the selected pending writes.
func (cl *Client) show(selected func(e Event) bool) {
	cl.pending = slices.DeleteFunc(cl.pending, func(e Event) bool {
		if !selected(e) {
			return false
		}
		cl.caches.Handle(e)
		cl.events = append(cl.events, e)
		return true
	})
}

// Events updates the caches as their lag allows. It returns the events that the informers of the client
// delivered since the last call, in the order of the writes. The first call also returns an add event for
// each object that existed before the client.
func (cl *Client) Events() []Event {
	cl.cluster.mu.Lock()
	defer cl.cluster.mu.Unlock()
	cl.showVisible()
	events := cl.events
	cl.events = nil
	if cl.chaos == (Chaos{}) {
		return events
	}
	return cl.distort(events)
}

// distort adds random faults to the delivery. The events of one object stay in order, as with an informer.
func (cl *Client) distort(events []Event) []Event {
	cl.deliveries++
	delayed := map[string]bool{}
	var delivered []Event
	for _, e := range events {
		random := cl.cluster.random("event", strconv.Itoa(cl.deliveries), strconv.FormatUint(e.version, 10), e.object())
		switch number := random.Float64() - cl.chaos.Delay; {
		case number < 0 || delayed[e.object()]:
			delayed[e.object()] = true
			cl.events = append(cl.events, e)
		case number < cl.chaos.Drop:
		case number < cl.chaos.Drop+cl.chaos.Repeat:
			delivered = append(delivered, e, e)
		default:
			delivered = append(delivered, e)
		}
	}
	return delivered
}
