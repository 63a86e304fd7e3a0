package upstream

import (
	"context"
	"errors"
	"fmt"
	"reflect"
	"time"
	"unsafe"

	"github.com/daemonplan/daemonplan/backoff"
	"github.com/daemonplan/daemonplan/daemonset"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	"k8s.io/client-go/tools/cache"
	"k8s.io/client-go/tools/record"
	"k8s.io/client-go/util/flowcontrol"
	"k8s.io/client-go/util/workqueue"
	appsdefaults "k8s.io/kubernetes/pkg/apis/apps/v1"
	"k8s.io/kubernetes/pkg/controller/daemon"
	clocktesting "k8s.io/utils/clock/testing"
)

//go:linkname syncDaemonSet k8s.io/kubernetes/pkg/controller/daemon.(*DaemonSetsController).syncDaemonSet
func syncDaemonSet(dsc *daemon.DaemonSetsController, ctx context.Context, key string) error //nolint:revive // the order of the method that it links to

// Controller is a stock controller for one snapshot.
type Controller struct {
	stock  *daemon.DaemonSetsController
	client *fake.Clientset
	queue  *delayQueue
	events chan string
	key    string
}

// New returns a controller whose informers contain the objects of a snapshot. It does not copy them, except for the
// DaemonSet.
func New(ctx context.Context, s daemonset.Snapshot, burst int) (*Controller, error) {
	ds := withDefaults(s.Objects.DaemonSet)
	stored := []runtime.Object{ds.DeepCopy()}
	for _, r := range s.Objects.Revisions {
		stored = append(stored, r.DeepCopy())
	}
	c := &Controller{
		client: fake.NewClientset(stored...), events: make(chan string, 10000), key: ds.Namespace + "/" + ds.Name,
		queue: &delayQueue{TypedRateLimitingInterface: workqueue.NewTypedRateLimitingQueue(workqueue.DefaultTypedControllerRateLimiter[string]())},
	}
	c.client.PrependReactor("*", "pods", acceptWrite)

	factory := informers.NewSharedInformerFactory(c.client, 0)
	core, apps := factory.Core().V1(), factory.Apps().V1()
	retries := flowcontrol.NewFakeBackOff(time.Second, 15*time.Minute, clocktesting.NewFakeClock(s.Now))
	var err error
	c.stock, err = daemon.NewDaemonSetsController(ctx, apps.DaemonSets(), apps.ControllerRevisions(), core.Pods(), core.Nodes(), c.client, retries)
	if err != nil {
		return nil, err
	}
	setField(c.stock, "queue", workqueue.TypedRateLimitingInterface[string](c.queue))
	setField(c.stock, "eventRecorder", record.EventRecorder(&record.FakeRecorder{Events: c.events}))
	setField(c.stock, "burstReplicas", burst)
	addBackoff(retries, s.Backoff, s.Now)
	return c, errors.Join(
		fill(apps.DaemonSets().Informer(), []*appsv1.DaemonSet{ds}),
		fill(apps.ControllerRevisions().Informer(), s.Objects.Revisions),
		fill(core.Nodes().Informer(), s.Objects.Nodes),
		fill(core.Pods().Informer(), s.Objects.Pods),
	)
}

// Sync runs one sync.
func (c *Controller) Sync(ctx context.Context) error { return syncDaemonSet(c.stock, ctx, c.key) }

// withDefaults returns a copy with the defaults that the controller needs. It does not change the template, because that
// would change the revision hash.
func withDefaults(ds *appsv1.DaemonSet) *appsv1.DaemonSet {
	ds = ds.DeepCopy()
	all := ds.DeepCopy()
	appsdefaults.SetObjectDefaults_DaemonSet(all)
	ds.Spec.UpdateStrategy, ds.Spec.RevisionHistoryLimit = all.Spec.UpdateStrategy, all.Spec.RevisionHistoryLimit
	return ds
}

func acceptWrite(action clienttesting.Action) (bool, runtime.Object, error) { //nolint:revive // a ReactionFunc of client-go
	if create, ok := action.(clienttesting.CreateAction); ok {
		return true, create.GetObject(), nil
	}
	return true, &corev1.Pod{}, nil
}

// fill replaces the content of an informer.
func fill[T any](informer cache.SharedIndexInformer, objects []T) error {
	items := make([]any, len(objects))
	for i, object := range objects {
		items[i] = object
	}
	return informer.GetStore().Replace(items, "")
}

// addBackoff repeats the failures that lead to the entries, because the stock backoff has no other way to add them.
func addBackoff(retries *flowcontrol.Backoff, entries backoff.Entries, now time.Time) {
	clock := retries.Clock.(*clocktesting.FakeClock)
	for _, e := range entries {
		clock.SetTime(e.Since)
		id := fmt.Sprintf("%s/%d/%s", e.Key.Owner, e.Key.Generation, e.Key.Node)
		for delay := time.Duration(0); delay < e.Delay; delay = retries.Get(id) {
			retries.Next(id, e.Since)
		}
	}
	clock.SetTime(now)
}

// setField sets an unexported field.
func setField(stock *daemon.DaemonSetsController, name string, value any) {
	v := reflect.ValueOf(stock).Elem().FieldByName(name)
	reflect.NewAt(v.Type(), unsafe.Pointer(v.UnsafeAddr())).Elem().Set(reflect.ValueOf(value))
}

// delayQueue records the delays of AddAfter and adds nothing.
type delayQueue struct {
	workqueue.TypedRateLimitingInterface[string]
	delays []time.Duration
}

// AddAfter implements workqueue.TypedDelayingInterface.
func (q *delayQueue) AddAfter(_ string, delay time.Duration) { q.delays = append(q.delays, delay) }
