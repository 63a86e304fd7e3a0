package clusterapi_test

import (
	"context"
	"fmt"
	"log/slog"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout"
)

// trap runs a function in the next callback of a Driver. A test that waits for a blocked sync ends with the timeout of go test.
type trap struct{ next atomic.Pointer[func()] }

func (p *trap) pass() {
	if f := p.next.Swap(nil); f != nil {
		(*f)()
	}
}

// block starts a sync, and returns when that is blocked in a callback. The returned function lets the sync end.
func (p *trap) block(t *testing.T, run func()) (finish func()) {
	t.Helper()
	blocked, proceed, done := make(chan struct{}), make(chan struct{}), make(chan struct{})
	wait := func() { close(blocked); <-proceed }
	p.next.Store(&wait)
	go func() { defer close(done); run() }()
	select {
	case <-blocked:
	case <-done:
		require.Fail(t, "the sync did not reach the callback")
	}
	return func() { close(proceed); <-done }
}

func (p *trap) inCustomizePod(c *clusterapi.Config) {
	c.Options.CustomizePod = func(*corev1.Node, *corev1.PodTemplateSpec) { p.pass() }
}

// trappedLog has no lock, unlike the handlers of package slog.
type trappedLog struct {
	slog.Handler
	*trap
}

func (l trappedLog) Enabled(context.Context, slog.Level) bool { l.pass(); return false }

// trappedAPI counts the calls of Observe, and passes the trap after them.
type trappedAPI struct {
	clusterapi.ClusterAPI
	trap
	loads atomic.Int32
}

func (a *trappedAPI) wrap(c *clusterapi.Config) { a.ClusterAPI, c.API = c.API, a }

func (a *trappedAPI) Observe(ctx context.Context, key types.NamespacedName) (daemonset.Objects, error) {
	defer a.pass()
	a.loads.Add(1)
	return a.ClusterAPI.Observe(ctx, key)
}

func (w *testCluster) addDaemonSet(name string) types.NamespacedName {
	w.Helper()
	ds := newDaemonSet()
	ds.Name = name
	_, err := fake.Create(w.cluster, ds)
	require.NoError(w, err)
	return keyOf(ds)
}

func (w *testCluster) addNode(i int) {
	w.Helper()
	_, err := fake.Create(w.cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: nodeName(i)}})
	require.NoError(w, err)
}

func (w *testCluster) syncOrFail(key types.NamespacedName) clusterapi.Result {
	result, err := w.driver.Sync(w.Context(), key)
	assert.NoError(w, err)
	return result
}

func (w *testCluster) snapshot() daemonset.Objects {
	w.Helper()
	o, err := w.driver.Observe(w.Context(), agent)
	require.NoError(w, err)
	return o.Snapshot().Objects
}

// TestSlowSync blocks a sync in each callback. Meanwhile the cluster changes, and another DaemonSet gets its pods.
func TestSlowSync(t *testing.T) {
	tests := []struct {
		name string
		give func(*trap, *clusterapi.Config)
	}{
		{"CustomizePod", (*trap).inCustomizePod},
		{"Policy", func(p *trap, c *clusterapi.Config) {
			c.Options.Policy = func(*appsv1.DaemonSet) (rollout.Policy, error) { p.pass(); return rollout.Policy{}, nil }
		}},
		{"Select", func(p *trap, c *clusterapi.Config) {
			c.Select = func(*appsv1.DaemonSet) bool { p.pass(); return true }
		}},
		{"Logger", func(p *trap, c *clusterapi.Config) { c.Logger = slog.New(trappedLog{slog.DiscardHandler, p}) }},
	}
	for _, tt := range tests {
		for _, incremental := range []bool{false, true} {
			t.Run(fmt.Sprint(tt.name, " incremental ", incremental), func(t *testing.T) {
				var p trap
				w := newTestCluster(t, 2, func(c *clusterapi.Config) { c.Incremental = incremental; tt.give(&p, c) })
				w.deliver()
				finish := p.block(t, func() { w.syncOrFail(agent) })
				other := w.addDaemonSet("other")
				w.deliver()
				require.Equal(t, 2, w.syncOrFail(other).Count(clusterapi.CreatePod, clusterapi.Done))
				w.addNode(2)
				w.update("v2")
				w.deliver()
				require.Equal(t, 1, w.syncOrFail(other).Count(clusterapi.CreatePod, clusterapi.Done))
				finish()
				require.NoError(t, fake.Delete[*appsv1.DaemonSet](w.cluster, other, metav1.DeleteOptions{}))
				w.runUntilIdle()
				w.requireVersion("v2", 3)
			})
		}
	}
}

// TestSlowPlanInRunner lets the second worker sync another DaemonSet.
func TestSlowPlanInRunner(t *testing.T) {
	var p trap
	w := newTestCluster(t, 1, allPodEvents, p.inCustomizePod)
	synced := make(chan types.NamespacedName, 10)
	runner, err := clusterapi.NewRunner(w.driver, clusterapi.RunnerOptions{OnSync: func(r clusterapi.SyncRecord) { synced <- r.Key }})
	require.NoError(t, err)
	w.handlers = handlers(w.driver.NewEventMapper(), runner)
	w.deliver()
	ctx, cancel := context.WithCancel(t.Context())
	finish := p.block(t, func() { runner.Run(ctx) })
	other := w.addDaemonSet("other")
	w.deliver()
	require.Equal(t, other, <-synced)
	require.Len(t, w.pods(), 1)
	cancel()
	finish()
}

// TestSlowPlanWithScheduling lets another DaemonSet take the only space, which the slow plan also wants.
func TestSlowPlanWithScheduling(t *testing.T) {
	for _, occupancy := range []bool{false, true} {
		var p trap
		w := newSchedulingCluster(t, 1, allPodEvents, func(c *clusterapi.Config) {
			if occupancy {
				c.Options.Occupancy = func(string) *fit.Occupancy { p.pass(); return nil }
			} else {
				p.inCustomizePod(c)
			}
		})
		other, third := w.addDaemonSet("other"), w.addDaemonSet("third")
		w.deliver()
		var slow clusterapi.Result
		finish := p.block(t, func() { slow = w.syncOrFail(agent) })
		require.Equal(t, 1, w.syncOrFail(other).Count(clusterapi.CreatePod, clusterapi.Done))
		_, err := w.driver.Observe(t.Context(), third) // its cache is ahead of the events, and ends the shared expectation
		require.NoError(t, err)
		finish()
		require.ErrorContains(t, slow.Postponed, "another plan was applied")
		if !occupancy {
			require.Len(t, w.syncOrFail(agent).Plan.Suspended, 1)
		}
		require.Len(t, w.pods(), 1)
	}
}

// TestEventsDuringSlowSync requires that the planner gets all events in their order. It loads again only after too many.
func TestEventsDuringSlowSync(t *testing.T) {
	for _, step := range []string{"load", "plan"} {
		for changes, loads := range map[int]int{10: 1, 5000: 2} {
			t.Run(fmt.Sprint(step, changes), func(t *testing.T) {
				var api trappedAPI
				p := map[string]*trap{"load": &api.trap, "plan": {}}[step]
				w := newTestCluster(t, 2, allPodEvents, api.wrap, p.inCustomizePod, func(c *clusterapi.Config) { c.DryRun = true })
				w.deliver()
				var result clusterapi.Result
				finish := p.block(t, func() { result = w.syncOrFail(agent) })
				require.NoError(t, fake.Delete[*corev1.Node](w.cluster, types.NamespacedName{Name: nodeName(0)}, metav1.DeleteOptions{}))
				w.addNode(0)
				w.addNode(2)
				require.NoError(t, fake.Delete[*corev1.Node](w.cluster, types.NamespacedName{Name: nodeName(2)}, metav1.DeleteOptions{}))
				for i := range changes {
					_, err := fake.Edit(w.cluster, types.NamespacedName{Name: nodeName(1)}, func(n *corev1.Node) {
						n.Annotations = map[string]string{"change": strconv.Itoa(i)}
					})
					require.NoError(t, err)
				}
				w.edit(func(ds *appsv1.DaemonSet) { ds.Labels = map[string]string{"a": "b"} })
				orphan := otherPod("orphan", 1)
				orphan.Namespace = agent.Namespace
				_, err := fake.Create(w.cluster, orphan)
				require.NoError(t, err)
				w.deliver()
				finish()
				require.Equal(t, step == "load" && loads == 2, result.Postponed != nil, "no plan is made of objects that lack events")

				got := w.snapshot()
				require.Equal(t, fake.List[*corev1.Node](w.cluster, ""), got.Nodes)
				require.Equal(t, w.pods(), got.Pods)
				require.Equal(t, w.daemonSet(), got.DaemonSet)
				require.EqualValues(t, loads, api.loads.Load())
			})
		}
	}
}

// TestRestoreDuringSlowPlan requires that the end of a plan does not cancel the reload.
func TestRestoreDuringSlowPlan(t *testing.T) {
	var p trap
	var api trappedAPI
	w := newTestCluster(t, 1, allPodEvents, api.wrap, p.inCustomizePod, func(c *clusterapi.Config) { c.DryRun = true })
	w.deliver()
	finish := p.block(t, func() { w.syncOrFail(agent) })
	w.handlers.DaemonSet(atVersion(w.daemonSet(), "500"), w.daemonSet())
	finish()
	w.snapshot()
	require.EqualValues(t, 2, api.loads.Load())
}

// TestPanicInSync requires that the Driver stays usable, and loses no event.
func TestPanicInSync(t *testing.T) {
	for _, step := range []string{"load", "plan"} {
		var api trappedAPI
		p := map[string]*trap{"load": &api.trap, "plan": {}}[step]
		w := newTestCluster(t, 1, allPodEvents, api.wrap, p.inCustomizePod)
		w.deliver()
		fail := func() { w.addNode(1); w.deliver(); panic(step) }
		p.next.Store(&fail)
		require.PanicsWithValue(t, step, func() { w.syncOrFail(agent) })
		w.runUntilIdle()
		w.requireVersion("v1", 2)
		require.EqualValues(t, 2, api.loads.Load())
	}
}

// TestParallelSteps gives the race detector steps of one DaemonSet that overlap with each other and with events.
func TestParallelSteps(t *testing.T) {
	w := newTestCluster(t, 5, allPodEvents)
	o, err := w.driver.Observe(t.Context(), agent)
	require.NoError(t, err)
	var readers sync.WaitGroup
	var done atomic.Bool
	for _, plan := range []func(*clusterapi.Observation) (daemonset.Plan, error){w.driver.Plan, w.driver.PlanWithoutRecord} {
		readers.Go(func() {
			for !done.Load() {
				_, err := plan(o)
				assert.NoError(t, err)
				assert.Len(t, o.Snapshot().Objects.Nodes, 5)
			}
		})
	}
	w.update("v2")
	w.run(time.Minute)
	done.Store(true)
	readers.Wait()
	w.requireVersion("v2", 5)
}

// TestPodsDuringSlowSync changes the controller of pods. The events of pods that the DaemonSet never owns must not fill its queue.
func TestPodsDuringSlowSync(t *testing.T) {
	for step, foreignEvents := range map[string]int{"load": 1, "plan": 5000} {
		var api trappedAPI
		p := map[string]*trap{"load": &api.trap, "plan": {}}[step]
		w := newTestCluster(t, 1, allPodEvents, api.wrap, p.inCustomizePod, func(c *clusterapi.Config) { c.DryRun = true })
		w.deliver()
		pod := func(name string, owner types.UID) *corev1.Pod {
			pod := otherPod(name, 0)
			pod.Namespace, pod.OwnerReferences = agent.Namespace, []metav1.OwnerReference{{UID: owner, Controller: ptr.To(true)}}
			return pod
		}
		finish := p.block(t, func() { w.syncOrFail(agent) })
		for range foreignEvents {
			w.handlers.Pod(nil, pod("foreign", "other"))
		}
		own := w.daemonSet().UID
		w.handlers.Pod(nil, pod("kept", own))
		w.handlers.Pod(nil, pod("taken", own))
		w.handlers.Pod(pod("taken", own), pod("taken", "other"))
		finish()
		require.Equal(t, []*corev1.Pod{pod("kept", own)}, w.snapshot().Pods, step)
		require.EqualValues(t, 1, api.loads.Load(), step)
	}
}
