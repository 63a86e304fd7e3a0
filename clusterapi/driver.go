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
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/events"
	"github.com/daemonplan/daemonplan/expectations"
	"github.com/daemonplan/daemonplan/internal/kube"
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
		return Result{Plan: plan, RequeueAfter: d.recordPlan(plan, observation.memory.Now)}, nil
	}
	return d.Apply(ctx, observation, plan)
}

// Observation refers to the objects that the Driver has loaded for a DaemonSet. With Config.Incremental, later events
// update these objects until Plan or Snapshot is called. A new generation of the DaemonSet needs a new Observation.
type Observation struct {
	driver    *Driver
	key       types.NamespacedName
	state     *state
	daemonSet *appsv1.DaemonSet // that the last plan or snapshot contains
	plans     int               // number of plans that were applied before
	memory    daemonset.ControllerState
	doubted   map[daemonset.Ref]bool // pods with a patch that the cache may hide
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
	return &Observation{driver: d, key: key, state: s, daemonSet: ds, plans: s.lock.applied, doubted: s.doubtedPods(now), memory: daemonset.ControllerState{
		Backoff:   d.cfg.Backoff.View(ds.UID),
		Suspended: d.suspensions.Get(key),
		Now:       now,
	}}, nil
}

// load reads everything that the plan of a DaemonSet depends on, unless events keep the planner up to date.
func (d *Driver) load(ctx context.Context, key types.NamespacedName, s *state) error {
	defer d.hold(s)()
	d.suspensions.BeginSync(key)
	if s.loaded {
		return nil
	}
	s.lostEvents = false
	var objects daemonset.Objects
	var err error
	d.unlocked(func() { objects, err = d.observe(ctx, key) })
	switch {
	case apierrors.IsNotFound(err):
		d.forget(key)
		return fmt.Errorf("clusterapi: DaemonSet %s: %w", key, ErrNotFound)
	case err != nil:
		return fmt.Errorf("clusterapi: observe %s: %w", key, err)
	case s.uid != "" && s.uid != objects.DaemonSet.UID:
		d.forget(key)
		return &PostponedError{Reason: "the DaemonSet was recreated", After: time.Millisecond}
	}
	s.uid = objects.DaemonSet.UID
	d.unlocked(func() {
		d.checkKind(ctx, objects.DaemonSet)
		d.checkSteering(ctx, objects.DaemonSet)
		d.checkOtherPods(ctx, objects)
		s.planner.Load(d.needed(objects))
	})
	s.loaded = d.cfg.Incremental && d.mapped.Load() // without events, each plan would be for these objects
	return nil
}

// observe calls Observe of the adapter. The error is NotFound only if the DaemonSet is missing.
func (d *Driver) observe(ctx context.Context, key types.NamespacedName) (objects daemonset.Objects, err error) {
	err = call(ctx, func(ctx context.Context) (err error) {
		objects, err = d.cfg.API.Observe(ctx, key)
		if apierrors.IsNotFound(err) {
			return d.confirmNotFound(ctx, key, err)
		}
		return err
	})
	switch ds := objects.DaemonSet; {
	case err != nil:
	case ds == nil || keyOf(nil, ds) != key:
		err = fmt.Errorf("%w: Observe returned no DaemonSet with this name", ErrAdapter)
	case ds.UID == "":
		err = fmt.Errorf("%w: Observe returned no DaemonSet with a UID; %s", ErrAdapter, missingUIDHint)
	}
	return objects, err
}

// confirmNotFound returns the error of Observe. If the DaemonSet exists, or that is unknown, the result no longer satisfies IsNotFound.
func (d *Driver) confirmNotFound(ctx context.Context, key types.NamespacedName, notFound error) error {
	if name := kube.NameIn(notFound); name == key.Name || name == key.String() {
		return notFound
	}
	switch ds, err := d.cfg.API.GetDaemonSet(ctx, key); {
	case apierrors.IsNotFound(err):
		return notFound
	case err != nil:
		return errors.Join(kube.NeverNotFound(notFound), err)
	case ds != nil && !d.cfg.Select(ds): // a cache can leave it out
		return notFound
	}
	return kube.NeverNotFound(notFound)
}

// needed returns the objects without the pods of other owners, unless plans depend on them.
func (d *Driver) needed(o daemonset.Objects) daemonset.Objects {
	if !d.cfg.readsOtherPods() {
		o.OtherPods = nil
		o.Pods = slices.DeleteFunc(slices.Clone(o.Pods), func(pod *corev1.Pod) bool { return pod != nil && !d.readersOf(pod).include(o.DaemonSet.UID) })
	}
	return o
}

// Snapshot returns the input of the plan. Callers can pass it to [daemonset.Compute], for example to get
// node reports, or to compute a plan with other options. The objects are as complete as the cache has them. Pods that
// another owner controls are part of the input only with Options.Scheduling or Options.Surge.
func (o *Observation) Snapshot() daemonset.Snapshot {
	defer o.driver.hold(o.state)()
	o.daemonSet = o.state.planner.DaemonSet()
	snapshot := daemonset.Snapshot{Backoff: o.memory.Backoff, Suspended: o.memory.Suspended, Now: o.memory.Now}
	o.driver.unlocked(func() { snapshot.Objects = o.state.planner.Snapshot().Objects })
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
			objects := s.planner.Snapshot().Objects
			s.planner, s.noRecord = daemonset.NewPlanner(options), options.NoRecord
			s.planner.Load(objects)
		}
		plan, err = s.planner.Plan(o.memory)
	})
	s.loaded = loaded && err == nil
	s.reportRefusal(&plan)
	return plan, err
}

// recordPlan remembers the nodes on which no pod fits now. It returns the delay until the next sync if no event
// comes first. Zero means never.
func (d *Driver) recordPlan(plan daemonset.Plan, now time.Time) time.Duration {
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
	return max(next.Sub(now), time.Millisecond)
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
