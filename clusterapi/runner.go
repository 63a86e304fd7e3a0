package clusterapi

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// The defaults of a Runner.
const (
	DefaultWorkers        = 2                    // as in Kubernetes v1.37.2
	DefaultBaseRetryDelay = 5 * time.Millisecond // as in client-go v0.37.2
	DefaultMaxRetryDelay  = 30 * time.Second     // so that a DaemonSet is complete soon after the API server recovers
)

// Syncer runs one sync for a DaemonSet. A Driver is a Syncer, and callers can wrap it.
type Syncer interface {
	Sync(ctx context.Context, key types.NamespacedName) (Result, error)
}

// SyncRecord describes one sync.
type SyncRecord struct {
	Key      types.NamespacedName
	Result   Result
	Err      error
	Duration time.Duration // by RunnerOptions.Now
}

// RunnerOptions configures a Runner. All fields are optional.
type RunnerOptions struct {
	Workers int // number of parallel syncs; zero means DefaultWorkers

	// BaseRetryDelay is the delay after the first failed sync of a DaemonSet. Each further failure doubles it,
	// up to MaxRetryDelay. Zero means DefaultBaseRetryDelay and DefaultMaxRetryDelay.
	BaseRetryDelay, MaxRetryDelay time.Duration

	// Cooldown is the shortest time between two syncs of a DaemonSet. It combines the effects of many events, and
	// delays all writes. Config.StatusDelay delays only the status. Zero means no cooldown.
	Cooldown time.Duration

	// OnSync is called after every sync, before the next sync of the same DaemonSet. If it is nil, nothing is called.
	OnSync func(SyncRecord)

	Now func() time.Time // nil means time.Now; another clock must not be set back
}

func (o RunnerOptions) withDefaults() RunnerOptions {
	o.Workers = cmp.Or(max(o.Workers, 0), DefaultWorkers)
	o.BaseRetryDelay = cmp.Or(max(o.BaseRetryDelay, 0), DefaultBaseRetryDelay)
	o.MaxRetryDelay = cmp.Or(max(o.MaxRetryDelay, 0), DefaultMaxRetryDelay)
	if o.OnSync == nil {
		o.OnSync = func(SyncRecord) {}
	}
	if o.Now == nil {
		o.Now = time.Now //nolint:forbidigo // the only clock of the Runner
	}
	return o
}

// Runner is a work queue of DaemonSets. It syncs each DaemonSet that is added, and retries after errors. It
// never runs two syncs of one DaemonSet at the same time. Create it with [NewRunner].
type Runner struct {
	syncer  Syncer
	options RunnerOptions
	changed chan struct{} // receives a value after the queue changed

	mu    sync.Mutex
	queue queue
}

// NewRunner returns a Runner with an empty queue.
func NewRunner(syncer Syncer, options RunnerOptions) (*Runner, error) {
	if syncer == nil {
		return nil, errors.New("clusterapi: the Syncer of a Runner is nil")
	}
	return &Runner{syncer: syncer, options: options.withDefaults(), changed: make(chan struct{}, 1), queue: queue{}}, nil
}

// Add enqueues DaemonSets. If a sync of a DaemonSet is running, another one follows.
func (r *Runner) Add(keys ...types.NamespacedName) {
	for _, key := range keys {
		r.AddAfter(key, 0)
	}
}

// AddAfter enqueues a DaemonSet after a delay. If the DaemonSet is already in the queue, the earlier time counts.
func (r *Runner) AddAfter(key types.NamespacedName, delay time.Duration) {
	r.mu.Lock()
	r.queue.add(key, r.options.Now().Add(delay))
	r.mu.Unlock()
	r.notify()
}

func (r *Runner) notify() {
	select {
	case r.changed <- struct{}{}:
	default:
	}
}

// Len returns how many DaemonSets wait in the queue, and how many are being synced.
func (r *Runner) Len() (queued, running int) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.queue.len()
}

// Run syncs DaemonSets until ctx is done. It then waits for the running syncs, which end before their next
// batch of writes.
func (r *Runner) Run(ctx context.Context) {
	var syncs sync.WaitGroup
	defer syncs.Wait()
	for ctx.Err() == nil {
		key, wait := r.next(r.options.Workers)
		if wait == 0 {
			syncs.Go(func() { r.sync(ctx, key) })
			continue
		}
		timer := time.NewTimer(wait) //nolint:forbidigo // waits for the next DaemonSet
		select {
		case <-ctx.Done():
		case <-r.changed:
		case <-timer.C:
		}
		timer.Stop()
	}
}

// RunUntilIdle syncs the DaemonSets that are due, one after the other, and returns the number of syncs. It is for
// tests and simulations that set RunnerOptions.Now and advance the time themselves.
func (r *Runner) RunUntilIdle(ctx context.Context) (syncs int, err error) {
	for ; ctx.Err() == nil; syncs++ {
		key, wait := r.next(1)
		if wait > 0 {
			return syncs, nil
		}
		r.sync(ctx, key)
	}
	return syncs, context.Cause(ctx)
}

// NextDue returns the time of the next sync. If ok is false, no sync is scheduled.
func (r *Runner) NextDue() (due time.Time, ok bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, due = r.queue.first(r.options.Now())
	return due, !due.IsZero()
}

// next takes a DaemonSet that is due from the queue. If there is none, or all workers are busy, it returns how long to
// wait.
func (r *Runner) next(workers int) (key types.NamespacedName, wait time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	now := r.options.Now()
	key, due := r.queue.first(now)
	if _, running := r.queue.len(); due.IsZero() || running >= workers {
		return key, time.Hour // or until the queue changes
	}
	if due.After(now) {
		return key, due.Sub(now)
	}
	r.queue[key].running, r.queue[key].due = true, time.Time{}
	return key, 0
}

// sync runs one sync and enqueues the next one.
func (r *Runner) sync(ctx context.Context, key types.NamespacedName) {
	start := r.options.Now()
	result, err := r.syncer.Sync(ctx, key)
	end := r.options.Now()
	r.options.OnSync(SyncRecord{Key: key, Result: result, Err: err, Duration: end.Sub(start)})

	r.mu.Lock()
	defer r.mu.Unlock()
	defer r.notify()
	it := r.queue[key]
	if err != nil {
		r.queue.add(key, end.Add(r.retryDelay(it.failures)))
		it.failures++
	} else if result.Postponed == nil {
		it.failures = 0
	}
	if result.RequeueAfter > 0 {
		r.queue.add(key, end.Add(result.RequeueAfter))
	}
	it.running, it.earliest = false, end.Add(r.options.Cooldown)
}
