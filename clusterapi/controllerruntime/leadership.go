package controllerruntime

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// probeInterval is the shortest time between two probes in a shutdown.
const probeInterval = 25 * time.Millisecond

// leadership is a Runnable that calls end as soon as the manager no longer keeps its lease for running syncs.
//
// The manager of controller-runtime v0.23.0 does not tell its controllers why they stop. However, it stops its caches after the
// controllers have finished, and at once if it has lost the lease. So this Runnable counts as a cache.
type leadership struct {
	idleCache

	end context.CancelFunc
}

// Start implements manager.Runnable.
func (l leadership) Start(ctx context.Context) error {
	<-ctx.Done()
	go l.endWithCaches(context.WithoutCancel(ctx))
	return nil
}

// endWithCaches waits until the manager stops its caches. Their context does not show that, because it also ends with
// Options.BaseContext. Manager.Add does: it refuses another cache only from then on.
func (l leadership) endWithCaches(ctx context.Context) {
	defer l.end()
	probe := func(context.Context) (bool, error) { return l.mgr.Add(l.idleCache) != nil, nil }
	// The jitter keeps several controllers apart, because simultaneous probes could block a manager that is stopping.
	// After a minute, no call runs any more.
	_ = wait.PollUntilContextTimeout(ctx, wait.Jitter(probeInterval, 1), time.Minute, false, probe)
}

// idleCache is a Runnable that does nothing. The method GetCache makes the manager count it as a cache.
type idleCache struct{ mgr manager.Manager }

// GetCache returns the cache of the manager.
func (c idleCache) GetCache() cache.Cache { return c.mgr.GetCache() }

// Start implements manager.Runnable.
func (idleCache) Start(context.Context) error { return nil }
