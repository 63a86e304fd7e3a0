package clusterapi

import (
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"sync"
	"sync/atomic"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

const (
	templateTimeout    = 30 * time.Second // for one read, because other DaemonSets can wait for the worker
	staleTemplateDelay = time.Second      // before the next read; usually the event of the DaemonSet comes first
)

// TemplateCache helps an adapter to supply Objects.StoredTemplate with one read for each generation of a DaemonSet.
// The zero value is empty. It is safe for concurrent use.
type TemplateCache struct {
	lazy atomic.Value // contains a *sync.Map, so that an adapter with this field stays comparable
}

// TemplateRead is the result of reading a DaemonSet as JSON from the API server, never from a cache.
type TemplateRead struct {
	Object   metav1.Object   // needs the UID and the generation
	Template json.RawMessage // for Objects.StoredTemplate; can be nil
}

type cachedTemplate struct {
	daemonSet *appsv1.DaemonSet // of the last call
	template  json.RawMessage
}

// Get returns the stored template of a cached DaemonSet, and calls read if it does not know the template yet. If the API
// server has another generation or no such DaemonSet, the error is a [PostponedError]. Callers must not modify ds or the result.
func (c *TemplateCache) Get(
	ctx context.Context, ds *appsv1.DaemonSet, read func(context.Context) (TemplateRead, error),
) (json.RawMessage, error) {
	key, entries := keyOf(nil, ds), c.entries()
	entry, _ := entries.Load(key)
	if known, ok := entry.(cachedTemplate); ok && sameTemplate(known.daemonSet, ds) && !restored(known.daemonSet, ds) {
		entries.Store(key, cachedTemplate{ds, known.template})
		return known.template, nil
	}
	entries.Delete(key)
	ctx, cancel := context.WithTimeout(ctx, templateTimeout)
	defer cancel()
	live, err := read(ctx)
	switch {
	case err != nil && !apierrors.IsNotFound(err):
		return nil, fmt.Errorf("reading the stored template: %w", err)
	case err != nil || live.Object.GetUID() != ds.UID || live.Object.GetGeneration() != ds.Generation:
		return nil, &PostponedError{Reason: "the cache does not show the last change of the DaemonSet", After: staleTemplateDelay}
	}
	entries.Store(key, cachedTemplate{ds, live.Template})
	return live.Template, nil
}

// Forget removes the template of a deleted DaemonSet.
func (c *TemplateCache) Forget(key types.NamespacedName) { c.entries().Delete(key) }

func (c *TemplateCache) entries() *sync.Map {
	if c.lazy.Load() == nil {
		c.lazy.CompareAndSwap(nil, &sync.Map{})
	}
	return c.lazy.Load().(*sync.Map)
}

// sameTemplate reports whether two versions of a DaemonSet have the same stored template. Only the generation shows a change
// of an unknown field. The generation is not enough, because fake clients never change it.
func sameTemplate(a, b *appsv1.DaemonSet) bool {
	return a.UID == b.UID && a.Generation == b.Generation && reflect.DeepEqual(&a.Spec.Template, &b.Spec.Template)
}
