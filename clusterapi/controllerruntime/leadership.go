package controllerruntime

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// stopInterval is how often a sync asks during a shutdown whether the manager still waits for it.
const stopInterval = 100 * time.Millisecond

// leadership is a Runnable that notices when the manager no longer keeps its lease for running syncs.
//
// The manager of controller-runtime v0.23.0 does not tell its controllers why they stop. However, it stops its caches after the
// controllers have finished, and at once if it has lost the lease. The method GetCache makes this Runnable count as a cache.
type leadership struct {
	mgr       manager.Manager
	caches    context.Context // stands for the context of the caches, which does not exist before Start
	endCaches context.CancelFunc
}

func addLeadership(mgr manager.Manager) (leadership, error) {
	l := leadership{mgr: mgr}
	l.caches, l.endCaches = context.WithCancel(context.Background()) //nolint:forbidigo // the manager has no context yet
	return l, mgr.Add(l)
}

// GetCache returns the cache of the manager.
func (l leadership) GetCache() cache.Cache { return l.mgr.GetCache() }

// Start implements manager.Runnable.
func (l leadership) Start(ctx context.Context) error {
	<-ctx.Done()
	l.endCaches()
	return nil
}

// forSync returns a context that ends when the manager has stopped its caches. The caller cancels it after the sync.
func (l leadership) forSync(ctx context.Context) (context.Context, context.CancelFunc) {
	leading, end := context.WithCancel(context.WithoutCancel(ctx))
	stop := context.AfterFunc(l.caches, func() {
		defer end()
		// The context of the caches also ends with Options.BaseContext, while the manager still waits for its controllers.
		// It then accepts another cache, which returns at once.
		refusesCaches := func(context.Context) (bool, error) { return l.mgr.Add(l) != nil, nil }
		_ = wait.PollUntilContextCancel(leading, stopInterval, true, refusesCaches) // an error means that the sync has ended
	})
	return leading, func() { stop(); end() }
}
