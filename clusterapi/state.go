package clusterapi

import (
	"cmp"
	"fmt"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/expectations"
	"github.com/daemonplan/daemonplan/internal/podindex"
)

const (
	postponedDelay = 100 * time.Millisecond // before a postponed sync is tried again
	takenNameDelay = time.Second            // before the next sync if another object has the name of a new one
	followUpDelay  = time.Second            // before the sync that continues from a record or a rollback
)

// state is what the Driver remembers of one DaemonSet between syncs. Driver.mu guards it.
type state struct {
	lock *syncLock

	namespace string          // of the DaemonSet
	uid       types.UID       // of the DaemonSet; empty until its first load has read it
	allPods   *podindex.Index // that of the Driver

	holder     sync.Mutex     // locked by the step that holds the planner, before Driver.mu
	held       bool           // whether a step holds the planner
	changes    []func(*state) // events that wait for this step
	lostEvents bool           // whether changes was full since the last load began

	// A step uses these fields only after Driver.hold, and can then unlock Driver.mu. Events use them only through update.
	planner      *daemonset.Planner
	loaded       bool      // whether events keep the planner up to date
	noRecord     bool      // Options.NoRecord of the planner
	absentLabels labelKeys // that no object of the planner has; see snapshotWithLabels

	objects expectations.Expectations  // all writes except creations and deletions of pods
	pods    *expectations.Expectations // creations and deletions of pods

	staleSince time.Time // from when syncs have waited for these expectations; zero if they do not

	// names contains, by node, the name of the last pod that the Driver tried to create there. An entry is
	// removed when the cache shows the pod.
	names map[string]string

	setbacks map[Write]setback // by the write without its outcome

	retryAt         time.Time // when the API server accepts writes again
	retryGeneration int64     // generation of the DaemonSet that the delay is for

	status statusHistory // guarded by lock, not by Driver.mu

	invalidAt         time.Time // of the last InvalidSpec event
	invalidGeneration int64     // that this event is about
}

// syncLock prevents Observe and Apply from running at the same time. With Options.Scheduling, all DaemonSets
// share one lock, because two of them must not use the same free resources.
type syncLock struct {
	running bool
	applied int // number of applied plans
}

// PostponedError means that the DaemonSet must not be synced yet.
type PostponedError struct {
	Reason string
	After  time.Duration // when to try again, if no event comes first
}

func (e *PostponedError) Error() string {
	return fmt.Sprintf("clusterapi: postponed for %s: %s", e.After, e.Reason)
}

// begin locks the state of a DaemonSet for one step.
func (d *Driver) begin(key types.NamespacedName) (*state, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	s := d.daemonSets[key]
	if s == nil {
		s = &state{
			lock:      cmp.Or(d.sharedLock, &syncLock{}),
			pods:      cmp.Or(d.sharedPods, &expectations.Expectations{}),
			namespace: key.Namespace,
			allPods:   d.allPods,
			planner:   daemonset.NewPlanner(d.cfg.Options),
			names:     map[string]string{},
			setbacks:  map[Write]setback{},
			noRecord:  d.cfg.Options.NoRecord,
		}
		d.daemonSets[key] = s
	}
	if s.lock.running {
		return nil, &PostponedError{Reason: "another sync is running", After: postponedDelay}
	}
	s.lock.running = true
	return s, nil
}

func (d *Driver) end(s *state) {
	d.mu.Lock()
	defer d.mu.Unlock()
	s.lock.running = false
}

// hold locks Driver.mu, and reserves the planner for the caller. It waits only for other steps of the same DaemonSet.
// The returned function applies the events that came in the meantime, and releases both.
func (d *Driver) hold(s *state) (release func()) {
	s.holder.Lock()
	d.mu.Lock()
	s.held = true
	return func() {
		defer s.holder.Unlock()
		defer d.mu.Unlock()
		defer func() { s.held, s.changes = false, nil }()
		for s.loaded && len(s.changes) > 0 {
			changes := s.changes
			s.changes = nil
			d.unlocked(func() {
				for _, change := range changes {
					change(s)
				}
			})
		}
	}
}

// unlocked runs slow work without Driver.mu, which the caller has locked. The fields of a held planner stay reserved.
func (d *Driver) unlocked(work func()) {
	d.mu.Unlock()
	defer d.mu.Lock()
	work()
}

// forget removes everything that the Driver remembers of a DaemonSet.
func (d *Driver) forget(key types.NamespacedName) {
	if s := d.daemonSets[key]; s != nil {
		d.cfg.Backoff.Forget(s.uid)
	}
	d.suspensions.Forget(key)
	delete(d.daemonSets, key)
}

// postponed returns a PostponedError if the API server requested a delay, or if the cache is older than
// the writes of the Driver. A changed DaemonSet ends the requested delay.
// It can also reload the planners of other DaemonSets; see reloadIfDifferent.
func (d *Driver) postponed(s *state, now time.Time) error {
	staleSince := cmp.Or(s.staleSince, now)
	s.staleSince = time.Time{}
	if s.lostEvents && d.cfg.Incremental { // they have ended expectations, although the planner does not show the writes
		return &PostponedError{Reason: "too many events came during the load", After: time.Millisecond}
	}
	wait := s.retryAt.Sub(now)
	if wait > 0 && wait <= maxRetryAfter && s.planner.DaemonSet().Generation == s.retryGeneration {
		return &PostponedError{Reason: "the API server requested a delay", After: wait}
	}
	o, stale := s.objects.Unsatisfied(now, s.cached)
	if !stale {
		o, stale = s.pods.Unsatisfied(now, func(pod expectations.Object) *metav1.ObjectMeta {
			seen := s.cached(pod)
			d.reloadIfDifferent(s, pod, seen)
			return seen
		})
	}
	if stale {
		s.staleSince = staleSince
		return &PostponedError{Reason: fmt.Sprintf("the cache does not show the last write to %s %s", o.Kind, o.Name), After: postponedDelay}
	}
	return nil
}

// reloadIfDifferent reloads the planners that have another version of a pod. A planner that was just loaded can be ahead of
// the events. It then ends a shared expectation, which the other planners still need.
func (d *Driver) reloadIfDifferent(observed *state, pod expectations.Object, seen *metav1.ObjectMeta) {
	if d.sharedPods == nil {
		return
	}
	compare := func(s *state) {
		if known := s.cached(pod); known != seen && (known == nil || seen == nil || known.ResourceVersion != seen.ResourceVersion) {
			s.loaded = false
		}
	}
	for _, s := range d.daemonSets {
		if s != observed {
			s.update(compare)
		}
	}
}

// cached returns the metadata of an object in the cache, or nil.
func (s *state) cached(o expectations.Object) *metav1.ObjectMeta {
	switch daemonset.Kind(o.Kind) {
	case daemonset.PodKind:
		if pod := s.pod(o.NamespacedName); pod != nil {
			return &pod.ObjectMeta
		}
	case daemonset.RevisionKind:
		if revision := s.planner.Revision(o.NamespacedName); revision != nil {
			return &revision.ObjectMeta
		}
	case daemonset.DaemonSetKind:
		return &s.planner.DaemonSet().ObjectMeta
	}
	return nil
}

func object(kind daemonset.Kind, namespace, name string) expectations.Object {
	return expectations.Object{Kind: string(kind), NamespacedName: types.NamespacedName{Namespace: namespace, Name: name}}
}
