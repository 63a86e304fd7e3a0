package clusterapi

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/events"
	"github.com/daemonplan/daemonplan/expectations"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/internal/link"
	"github.com/daemonplan/daemonplan/internal/podindex"
)

// Driver reconciles DaemonSets. [Driver.Sync] runs one sync in three steps, which callers can also run
// separately: [Driver.Observe], [Driver.Plan] and [Driver.Apply]. Callers that use the steps can change a plan
// before they apply it, or apply a plan of their own. To change the order of the nodes, they should set Options.Policy:
// if a caller only removes nodes from plans, the plans may never contain other nodes.
//
// A Driver is safe for concurrent use; the package documentation says what can wait. Create it with [NewDriver].
type Driver struct {
	cfg    Config
	warned sync.Map    // the messages of warnOnce
	mapped atomic.Bool // whether an EventMapper exists

	allPods *podindex.Index // nil unless plans depend on the pods of other owners

	// mu guards all fields below. Every event needs it, so loads, plans and all callbacks except Config.Now run without it.
	mu          sync.Mutex
	daemonSets  map[types.NamespacedName]*state
	sharedLock  *syncLock                  // if not nil, all DaemonSets share it
	sharedPods  *expectations.Expectations // if not nil, all DaemonSets share them
	suspensions events.Suspensions
}

// NewDriver returns a Driver, or an error if cfg is invalid.
func NewDriver(cfg Config) (*Driver, error) {
	cfg, err := cfg.withDefaults()
	if err != nil {
		return nil, err
	}
	d := &Driver{cfg: cfg, daemonSets: map[types.NamespacedName]*state{}}
	if cfg.readsOtherPods() {
		d.allPods = podindex.New()
	}
	if cfg.Options.Scheduling != nil {
		d.sharedLock = &syncLock{}
		if cfg.Options.Occupancy == nil {
			d.sharedPods = &expectations.Expectations{}
		}
	}
	return d, nil
}

// Sync observes, plans and applies. If writes fail, the Result lists them. An invalid custom resource gets
// a Warning event with the reason InvalidSpec, once for each generation and again every 30 minutes.
//
// The error joins an [ApplyError] for each of the first ten failed writes. After an error, callers should retry with an
// exponential delay. Otherwise they sync again after Result.RequeueAfter, or earlier if an event affects the
// DaemonSet. A [Runner] does both. With Options.Steer, Sync only returns an error; use package steering.
func (d *Driver) Sync(ctx context.Context, key types.NamespacedName) (Result, error) {
	if d.cfg.Options.Steer && !d.cfg.DryRun {
		return Result{}, errors.New("clusterapi: with Options.Steer, Sync would write for the DaemonSet controller; use package steering")
	}
	return d.SyncWith(ctx, key, d.Plan)
}

// SyncWith is [Driver.Sync] with a plan of the caller, for example one that only deletes some pods. The next sync waits until
// the cache shows the writes of this plan. The function can also write to the API server itself; see
// [Observation.ExpectUpdate]. It must then respect Config.DryRun.
func (d *Driver) SyncWith(ctx context.Context, key types.NamespacedName, plan func(*Observation) (daemonset.Plan, error)) (Result, error) {
	result, err := d.observeAndApply(ctx, key, plan)
	var postponed *PostponedError
	if errors.As(err, &postponed) {
		return Result{Postponed: postponed, RequeueAfter: postponed.After}, nil
	}
	if errors.Is(err, ErrNotFound) {
		return Result{NotFound: true}, nil
	}
	return result, err
}

func (d *Driver) observeAndApply(
	ctx context.Context, key types.NamespacedName, makePlan func(*Observation) (daemonset.Plan, error),
) (Result, error) {
	observation, err := d.Observe(ctx, key)
	if err != nil {
		return Result{}, err
	}
	plan, err := makePlan(observation)
	if err != nil {
		d.reportInvalid(ctx, observation, err)
		return Result{}, err
	}
	if d.cfg.DryRun {
		d.mu.Lock()
		defer d.mu.Unlock()
		return Result{Plan: plan, RequeueAfter: d.recordPlan(observation, plan)}, nil
	}
	return d.Apply(ctx, observation, plan)
}

// Observation refers to the objects that the Driver has loaded for a DaemonSet. With Config.Incremental, later events
// update these objects until Plan or Snapshot is called. A new generation of the DaemonSet needs a new Observation.
type Observation struct {
	forSteering

	driver    *Driver
	key       types.NamespacedName
	state     *state
	daemonSet *appsv1.DaemonSet // that the last plan or snapshot contains
	plans     int               // number of plans that were applied before
	memory    daemonset.ControllerState
	doubted   map[daemonset.Ref]bool // pods with a patch that the cache may hide
	watched   []string               // nodes on whose free resources the last plan depends
}

// Observe reads the cluster. If the DaemonSet does not exist or is not selected, the error wraps
// [ErrNotFound]. If the DaemonSet must not be synced yet, the error is a [PostponedError].
func (d *Driver) Observe(ctx context.Context, key types.NamespacedName) (*Observation, error) {
	s, err := d.begin(key)
	if err != nil {
		return nil, err
	}
	defer d.end(s)
	if err := d.load(ctx, key, s); err != nil {
		return nil, err
	}
	defer d.hold(s)()
	now := d.cfg.Now()
	ds := s.planner.DaemonSet()
	d.cfg.Backoff.Prune(now)
	if err := d.postponed(s, now); err != nil {
		d.checkCacheLag(ctx, s, err, now)
		return nil, err
	}
	var selected bool
	d.unlocked(func() { selected = d.cfg.Select(ds) })
	if !selected {
		d.forget(key)
		return nil, fmt.Errorf("clusterapi: DaemonSet %s: %w", key, ErrNotFound)
	}
	o := &Observation{driver: d, key: key, state: s, daemonSet: ds, plans: s.lock.applied, doubted: s.doubtedPods(now), memory: daemonset.ControllerState{
		Backoff:   d.cfg.Backoff.View(ds.UID),
		Suspended: d.suspensions.Get(key),
		Now:       now,
	}}
	*link.Of(&o.forSteering) = o.snapshotWithLabels
	return o, nil
}

// Snapshot returns the input of the plan. Callers can pass it to [daemonset.Compute], for example to get
// node reports, or to compute a plan with other options. The objects are as complete as the cache has them. Pods that
// another owner controls are part of the input only with Options.Scheduling or Options.Surge.
func (o *Observation) Snapshot() daemonset.Snapshot {
	defer o.driver.hold(o.state)()
	return o.heldSnapshot()
}

func (o *Observation) heldSnapshot() daemonset.Snapshot {
	o.daemonSet = o.state.planner.DaemonSet()
	snapshot := daemonset.Snapshot{Backoff: o.memory.Backoff, Suspended: o.memory.Suspended, Now: o.memory.Now}
	o.driver.unlocked(func() { snapshot.Objects = o.state.snapshot() })
	return snapshot
}

// DaemonSet returns the DaemonSet that the last plan or snapshot of the observation is for. Before the first one, it returns
// the observed DaemonSet. Callers must not modify it.
func (o *Observation) DaemonSet() *appsv1.DaemonSet {
	o.driver.mu.Lock()
	defer o.driver.mu.Unlock()
	return o.daemonSet
}

// Now returns the time for which the plans of the observation are made.
func (o *Observation) Now() time.Time { return o.memory.Now }

// ExpectUpdate makes the next sync wait until the cache shows an update of the DaemonSet by the caller. The object is the one
// that the API server returned.
func (o *Observation) ExpectUpdate(stored *appsv1.DaemonSet) {
	o.driver.mu.Lock()
	defer o.driver.mu.Unlock()
	o.state.objects.ExpectUpdate(object(daemonset.DaemonSetKind, o.key.Namespace, o.key.Name), stored.ResourceVersion, o.driver.cfg.Now())
}

// Plan returns the plan that Sync applies. The plan has no node reports. A [daemonset.InvalidError] means
// that the DaemonSet cannot be planned.
func (d *Driver) Plan(o *Observation) (daemonset.Plan, error) { return d.planWith(o, d.cfg.Options) }

// PlanWithoutRecord is [Driver.Plan] with Options.NoRecord, for a DaemonSet whose revisions the caller may not update.
// After a switch between the two methods, one plan evaluates all nodes.
func (d *Driver) PlanWithoutRecord(o *Observation) (daemonset.Plan, error) {
	options := d.cfg.Options
	options.NoRecord = true
	return d.planWith(o, options)
}

// planWith takes the options of the Driver with any value of NoRecord.
func (d *Driver) planWith(o *Observation, options daemonset.Options) (plan daemonset.Plan, err error) {
	if o.driver != d {
		return daemonset.Plan{}, errOtherDriver
	}
	s := o.state
	defer d.hold(s)()
	// After an error or a panic, the next sync loads everything again.
	loaded := s.loaded
	s.loaded = false
	o.daemonSet = s.planner.DaemonSet()
	d.unlocked(func() {
		if s.noRecord != options.NoRecord {
			objects, view := s.planner.Snapshot().Objects, s.view()
			s.planner, s.noRecord = daemonset.NewPlanner(options), options.NoRecord
			s.setView(view)
			s.planner.Load(objects)
		}
		plan, err = s.planner.Plan(o.memory)
	})
	s.loaded, o.watched = loaded && err == nil, s.watchedNodes()
	s.reportRefusal(&plan)
	return plan, err
}

// recordPlan remembers the nodes on which the plan depends on other pods. It returns the delay until the next sync if no event
// comes first. Zero means never.
func (d *Driver) recordPlan(o *Observation, plan daemonset.Plan) time.Duration {
	// Suspensions only wakes a DaemonSet for the nodes in SurgeBlocked, and reports nothing about them. The caller's plan stays as it is.
	plan.SurgeBlocked = slices.Concat(o.watched, plan.SurgeBlocked)
	if d.suspensions.RecordPlan(plan) {
		return time.Millisecond
	}
	next := plan.NextChange
	if plan.Rollout != nil {
		next = kube.Earlier(next, plan.Rollout.Recheck)
	}
	if next.IsZero() {
		return 0
	}
	return max(next.Sub(o.memory.Now), time.Millisecond)
}

// logApply logs the outcome of an applied plan.
func (d *Driver) logApply(ctx context.Context, key types.NamespacedName, r Result, err error) {
	level, attributes := slog.LevelInfo, []any{
		"daemonset", key.String(), "creates", r.Count(CreatePod, Done), "deletes", r.Count(DeletePod, Done),
	}
	switch {
	case err != nil:
		level, attributes = slog.LevelError, append(attributes, "error", err)
	case len(r.Writes) == 0:
		level = slog.LevelDebug
	}
	d.cfg.Logger.Log(ctx, level, "sync", attributes...)
}
