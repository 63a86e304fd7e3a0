package controllerruntime

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/cutoff"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/go-logr/logr"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// DefaultName is the name of the controller in metrics, logs and events.
const DefaultName = "daemonplan"

// Options configures the controller. The zero value reconciles all DaemonSets as Kubernetes does.
type Options struct {
	Name string // unique among the controllers of the process; empty means DefaultName

	// Owner makes the controller reconcile a custom resource. It is an empty object, whose type the scheme of the
	// manager must contain. If it is nil, the controller reconciles DaemonSets.
	Owner Owner

	// Driver configures the syncs. Its fields API and Incremental must not be set, and its Options.Owner must not name a custom resource.
	// AllPodEvents is always true. With Options.Scheduling or Options.Surge, the cache of the manager must contain all pods and nodes,
	// with the fields that trim.ForScheduling keeps. With Options.CustomizePod, it must contain complete nodes.
	Driver clusterapi.Config

	// Steering makes the controller steer the DaemonSets of Driver.Select, beside kube-controller-manager. If it is nil, the
	// controller creates the pods itself.
	Steering *steering.Options

	// Controller configures the work queue. If its RateLimiter is nil, failed syncs are retried after the delays of
	// clusterapi.RunnerOptions.
	Controller controller.Options
}

// SetupWithManager adds a controller to a manager that is not started yet. It returns the Driver, which runs with the
// manager.
//
// The cache of the manager must contain all nodes, and all pods and ControllerRevisions in the namespaces of the DaemonSets. If a
// selector hides a pod, the controller waits for it, and logs a warning. After a restart, it creates another one.
// Pull pods have none of the labels of the template.
//
// The cache needs less memory if it transforms pods, nodes, DaemonSets and ControllerRevisions with package trim. All
// controllers of the manager share this cache, so trim it only if the others need no more than it keeps. The same holds for
// your functions in Options, such as a policy. SetupWithManager itself trims nothing.
func SetupWithManager(mgr manager.Manager, options Options) (*clusterapi.Driver, error) {
	options.Name = cmp.Or(options.Name, DefaultName)
	if options.Driver.API != nil {
		return nil, errors.New("controllerruntime: Options.Driver.API is set")
	}
	if options.Driver.Logger == nil {
		options.Driver.Logger = slog.New(logr.ToSlogHandler(mgr.GetLogger().WithName(options.Name)))
	}
	planning := &options.Driver.Options
	if kube.IsCustomOwner(planning.Owner) {
		return nil, errors.New("controllerruntime: Options.Driver.Options.Owner is set; use Options.Owner")
	}
	if options.Owner != nil {
		var err error
		if planning.Owner, err = mgr.GetClient().GroupVersionKindFor(options.Owner); err != nil {
			return nil, fmt.Errorf("controllerruntime: Options.Owner: %w", err)
		}
	}
	options.Driver.Incremental, options.Driver.AllPodEvents = true, true
	api := &API{
		Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Owner: options.Owner, Recorder: mgr.GetEventRecorder(options.Name),
		AllPods: planning.Scheduling != nil || planning.Surge != daemonset.SurgeAnyway,
	}
	options.Driver.API = api
	wrap, err := options.configureSyncer(api)
	if err != nil {
		return nil, err
	}
	driver, err := clusterapi.NewDriver(options.Driver)
	if err != nil {
		return nil, err
	}
	if options.Controller.RateLimiter == nil {
		options.Controller.RateLimiter = workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](
			clusterapi.DefaultBaseRetryDelay, clusterapi.DefaultMaxRetryDelay)
	}
	options.Controller.MaxConcurrentReconciles = cmp.Or(options.Controller.MaxConcurrentReconciles, clusterapi.DefaultWorkers)
	if err := options.addController(mgr, api, driver.NewEventMapper(), wrap(driver)); err != nil {
		return nil, fmt.Errorf("controllerruntime: %w", err)
	}
	return driver, nil
}

func (o *Options) addController(mgr manager.Manager, api *API, mapper *clusterapi.EventMapper, syncer clusterapi.Syncer) error {
	leading, end := context.WithCancel(context.Background()) //nolint:forbidigo // the manager has no context yet
	if err := mgr.Add(leadership{idleCache{mgr}, end}); err != nil {
		return err
	}
	return builder.ControllerManagedBy(mgr).
		Named(o.Name).
		WithOptions(o.Controller).
		Watches(api.newObject(), eventHandler(api.daemonSetChanged(mapper))).
		Watches(&corev1.Pod{}, eventHandler(mapper.Pod)).
		Watches(&appsv1.ControllerRevision{}, eventHandler(mapper.Revision)).
		Watches(&corev1.Node{}, eventHandler(mapper.Node)).
		Complete(reconciler(leading, syncer))
}

// configureSyncer returns the function that turns the Driver into the Syncer of the work queue.
func (o *Options) configureSyncer(api *API) (func(*clusterapi.Driver) clusterapi.Syncer, error) {
	switch {
	case o.Steering != nil && o.Steering.Program == "":
		return nil, errors.New("controllerruntime: Options.Steering.Program is empty")
	case o.Steering != nil:
		return steering.Configure(&o.Driver, api, *o.Steering)
	case o.Driver.Options.Steer && !o.Driver.DryRun:
		return nil, errors.New("controllerruntime: Options.Driver.Options.Steer is set; to steer, set Options.Steering")
	}
	return func(d *clusterapi.Driver) clusterapi.Syncer { return d }, nil
}

// daemonSetChanged also forgets the template of a deleted DaemonSet, because no sync follows if it is not selected.
func (a *API) daemonSetChanged(mapper *clusterapi.EventMapper) func(prev, cur *appsv1.DaemonSet) []types.NamespacedName {
	return func(prev, cur *appsv1.DaemonSet) []types.NamespacedName {
		if cur == nil {
			a.templates.Forget(client.ObjectKeyFromObject(prev))
		}
		return mapper.DaemonSet(prev, cur)
	}
}

// reconciler returns a Reconciler that runs one sync for each request. Its calls are canceled when leading is done.
func reconciler(leading context.Context, syncer clusterapi.Syncer) reconcile.Reconciler {
	return reconcile.Func(func(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
		result, err := syncer.Sync(cutoff.With(ctx, leading), request.NamespacedName)
		if err != nil {
			return reconcile.Result{}, err // the rate limiter decides when to retry
		}
		return reconcile.Result{RequeueAfter: result.RequeueAfter}, nil
	})
}

type queue = workqueue.TypedRateLimitingInterface[reconcile.Request]

// eventHandler returns a handler that enqueues the DaemonSets that changed returns.
func eventHandler[T any](changed func(prev, cur *T) []types.NamespacedName) handler.EventHandler {
	enqueue := func(prev, cur client.Object, q queue) {
		for _, key := range changed(as[T](prev), as[T](cur)) {
			q.Add(reconcile.Request{NamespacedName: key})
		}
	}
	return handler.Funcs{
		CreateFunc: func(_ context.Context, e event.CreateEvent, q queue) { enqueue(nil, e.Object, q) },
		UpdateFunc: func(_ context.Context, e event.UpdateEvent, q queue) { enqueue(e.ObjectOld, e.ObjectNew, q) },
		DeleteFunc: func(_ context.Context, e event.DeleteEvent, q queue) { enqueue(e.Object, nil, q) },
	}
}
