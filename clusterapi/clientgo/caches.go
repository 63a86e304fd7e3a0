package clientgo

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"sync"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/tools/cache"
)

// Caches contains the informers of all objects that plans need. Create it with [NewCaches].
type Caches struct {
	// AllPods makes Observe return the pods of all namespaces. Options.Scheduling and Options.Surge need them.
	AllPods bool

	daemonSets, pods, nodes, revisions cache.SharedIndexInformer

	templates clusterapi.TemplateCache

	mu     sync.Mutex
	errors map[string]error // the last error of each informer, by resource
}

// NewCaches takes the informers from a factory, which the caller starts and stops. To save memory, the factory can
// use the transform function trim.Object, or with AllPods trim.ForScheduling. The caller's functions then see only trimmed objects.
func NewCaches(factory informers.SharedInformerFactory) (*Caches, error) {
	c := &Caches{
		daemonSets: factory.Apps().V1().DaemonSets().Informer(),
		pods:       factory.Core().V1().Pods().Informer(),
		nodes:      factory.Core().V1().Nodes().Informer(),
		revisions:  factory.Apps().V1().ControllerRevisions().Informer(),
		errors:     map[string]error{},
	}
	for _, informer := range []cache.SharedIndexInformer{c.pods, c.revisions} {
		if informer.GetIndexer().GetIndexers()[cache.NamespaceIndex] != nil {
			continue
		}
		if err := informer.AddIndexers(cache.Indexers{cache.NamespaceIndex: cache.MetaNamespaceIndexFunc}); err != nil {
			return nil, fmt.Errorf("clientgo: adding an index: %w", err)
		}
	}
	return c, nil
}

// Observe returns the cached objects. [API.Observe] adds Objects.StoredTemplate.
func (c *Caches) Observe(ctx context.Context, key types.NamespacedName) (daemonset.Objects, error) {
	ds, err := c.daemonSet(ctx, key)
	if err != nil {
		return daemonset.Objects{}, err
	}
	return c.objectsOf(ds)
}

func (c *Caches) daemonSet(ctx context.Context, key types.NamespacedName) (*appsv1.DaemonSet, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	object, exists, err := c.daemonSets.GetIndexer().GetByKey(cache.ObjectName(key).String())
	if err != nil {
		return nil, err
	}
	if !exists {
		c.templates.Forget(key)
		return nil, apierrors.NewNotFound(appsv1.Resource("daemonsets"), key.Name)
	}
	return object.(*appsv1.DaemonSet), nil
}

func (c *Caches) objectsOf(ds *appsv1.DaemonSet) (daemonset.Objects, error) {
	pods, podErr := c.pods.GetIndexer().ByIndex(cache.NamespaceIndex, ds.Namespace)
	revisions, revisionErr := c.revisions.GetIndexer().ByIndex(cache.NamespaceIndex, ds.Namespace)
	objects := daemonset.Objects{
		DaemonSet: ds,
		Nodes:     typed[corev1.Node](c.nodes.GetIndexer().List()),
		Pods:      typed[corev1.Pod](pods),
		Revisions: typed[appsv1.ControllerRevision](revisions),
	}
	if c.AllPods {
		objects.OtherPods = typed[corev1.Pod](c.pods.GetIndexer().List())
	}
	return objects, errors.Join(podErr, revisionErr)
}

func typed[T any](objects []any) []*T {
	list := make([]*T, 0, len(objects))
	for _, object := range objects {
		if object, ok := object.(*T); ok {
			list = append(list, object)
		}
	}
	return list
}

// Handlers are event handlers that enqueue the affected DaemonSets.
type Handlers []handlerOf

type handlerOf struct {
	informer     cache.SharedIndexInformer
	registration cache.ResourceEventHandlerRegistration
}

// Handle adds event handlers to all informers.
func (c *Caches) Handle(m *clusterapi.EventMapper, r *clusterapi.Runner) (Handlers, error) {
	var added Handlers
	add := func(informer cache.SharedIndexInformer, h cache.ResourceEventHandler) error {
		registration, err := informer.AddEventHandler(h)
		added = append(added, handlerOf{informer, registration})
		return err
	}
	return added, errors.Join(
		add(c.daemonSets, handler(func(prev, cur *appsv1.DaemonSet) []types.NamespacedName {
			if cur == nil { // no sync follows if the DaemonSet is not selected
				c.templates.Forget(types.NamespacedName{Namespace: prev.Namespace, Name: prev.Name})
			}
			return m.DaemonSet(prev, cur)
		}, r)),
		add(c.pods, handler(m.Pod, r)),
		add(c.revisions, handler(m.Revision, r)),
		add(c.nodes, handler(m.Node, r)),
	)
}

// HasSynced reports whether the handlers have received all initial objects.
func (h Handlers) HasSynced() bool {
	return !slices.ContainsFunc(h, func(h handlerOf) bool { return !h.registration.HasSynced() })
}

// Remove removes the handlers.
func (h Handlers) Remove() {
	for _, h := range h {
		_ = h.informer.RemoveEventHandler(h.registration) // fails only for another informer
	}
}

// handler returns an event handler that enqueues the DaemonSets that changed returns.
func handler[T any](changed func(prev, cur *T) []types.NamespacedName, r *clusterapi.Runner) cache.ResourceEventHandler {
	return cache.ResourceEventHandlerFuncs{
		AddFunc:    func(object any) { r.Add(changed(nil, object.(*T))...) },
		UpdateFunc: func(prev, cur any) { r.Add(changed(prev.(*T), cur.(*T))...) },
		DeleteFunc: func(object any) {
			if unknown, ok := object.(cache.DeletedFinalStateUnknown); ok {
				object = unknown.Obj
			}
			if deleted, ok := object.(*T); ok {
				r.Add(changed(deleted, nil)...)
			}
		},
	}
}

// resources returns the informers with the names of their resources.
func (c *Caches) resources() map[string]cache.SharedIndexInformer {
	return map[string]cache.SharedIndexInformer{
		"daemonsets": c.daemonSets, "pods": c.pods, "nodes": c.nodes, "controllerrevisions": c.revisions,
	}
}

// CheckSynced returns an error for each resource that was not read yet, with the reason if there is one.
func (c *Caches) CheckSynced() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var missing []error
	for _, resource := range []string{"daemonsets", "pods", "nodes", "controllerrevisions"} {
		if c.resources()[resource].HasSynced() {
			continue
		}
		if err := c.errors[resource]; err != nil {
			missing = append(missing, fmt.Errorf("clientgo: %s were not read: %w", resource, err))
		} else {
			missing = append(missing, fmt.Errorf("clientgo: %s were not read yet", resource))
		}
	}
	return errors.Join(missing...)
}

// keepErrors keeps and logs the errors of the informers. It has no effect on informers that already run.
func (c *Caches) keepErrors(logger *slog.Logger) {
	for resource, informer := range c.resources() {
		_ = informer.SetWatchErrorHandlerWithContext(func(ctx context.Context, _ *cache.Reflector, err error) {
			logger.WarnContext(ctx, "cannot read from the API server", "resource", resource, "error", err)
			c.mu.Lock()
			defer c.mu.Unlock()
			c.errors[resource] = err
		})
	}
}
