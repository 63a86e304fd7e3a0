package controllerruntime

import (
	"context"

	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// leadership is a Runnable that calls end as soon as the manager no longer keeps its lease for running syncs.
//
// The manager of controller-runtime v0.23.0 does not tell its controllers why they stop. However, it stops its caches after the
// controllers have finished, and at once if it has lost the lease. The method GetCache makes this Runnable stop with the caches.
type leadership struct {
	mgr manager.Manager
	end context.CancelFunc
}

// GetCache returns the cache of the manager.
func (l leadership) GetCache() cache.Cache { return l.mgr.GetCache() }

// Start implements manager.Runnable.
func (l leadership) Start(ctx context.Context) error {
	<-ctx.Done()
	l.end()
	return nil
}
