package clusterapi_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// soak has many DaemonSets that one Runner syncs in parallel, while the cluster changes. The clock of the cluster is
// much faster than the real clock of the Runner.
type soak struct {
	*testing.T
	daemonSets, nodes int
	rng               *rand.Rand
	cluster           *fake.Cluster
	client            *fake.Client
	runner            *clusterapi.Runner
	handlers          fake.Handlers

	mu  sync.Mutex
	due map[types.NamespacedName]time.Time // next syncs, by the clock of the cluster
}

// TestSoak requires that the memory stays constant, that all DaemonSets become complete once the cluster stops
// changing, and that no goroutine is left.
func TestSoak(t *testing.T) {
	goroutines := runtime.NumGoroutine()
	s := newSoak(t, gen.Seeds(10, 200), gen.Seeds(50, 2000))
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() { s.runner.Run(ctx) })

	half := time.Duration(gen.Seeds(1, 60)) * time.Second / 2
	s.run(func(start time.Time) bool { s.disturb(); return now().Sub(start) < half })
	before := heap()
	s.run(func(start time.Time) bool { s.disturb(); return now().Sub(start) < half })
	after := heap()
	require.Less(t, after, 2*before+64<<20, "the memory grows")

	for i := range s.nodes {
		s.cluster.SetPodBehaviorOn(s.node(i).Name, fake.PodBehavior{})
	}
	for start := s.cluster.Now(); !s.complete(); {
		require.Less(t, s.cluster.Now().Sub(start), time.Hour, "DaemonSets do not become complete")
		next := s.cluster.Now().Add(10 * time.Second)
		s.run(func(time.Time) bool { return s.cluster.Now().Before(next) })
		for due, ok := s.runner.NextDue(); ok && !due.After(now()); due, ok = s.runner.NextDue() {
			sleep(time.Millisecond) // a slow machine must not change the result
		}
	}
	cancel()
	running.Wait()
	require.Eventually(t, func() bool { return runtime.NumGoroutine() <= goroutines+1 }, time.Minute, 10*time.Millisecond)
}

func newSoak(t *testing.T, daemonSets, nodes int) *soak {
	t.Helper()
	s := &soak{T: t, daemonSets: daemonSets, nodes: nodes, rng: rand.New(rand.NewPCG(7, 7)), cluster: fake.New(7), due: map[types.NamespacedName]time.Time{}}
	for i := range nodes {
		_, err := fake.Create(s.cluster, s.node(i))
		require.NoError(t, err)
	}
	for i := range daemonSets {
		ds := newDaemonSet()
		ds.Name = s.name(i).Name
		ds.Spec.Template.Spec.NodeSelector = s.node(i).Labels
		_, err := fake.Create(s.cluster, ds)
		require.NoError(t, err)
	}
	s.client = s.cluster.NewClient()
	t.Cleanup(s.client.Close)
	driver, err := clusterapi.NewDriver(clusterapi.Config{API: s.client, Incremental: true, Now: s.cluster.Now})
	require.NoError(t, err)
	s.runner, err = clusterapi.NewRunner(driver, clusterapi.RunnerOptions{Workers: 8, OnSync: s.synced})
	require.NoError(t, err)
	s.handlers = handlers(driver.NewEventMapper(), s.runner)
	return s
}

func (s *soak) name(i int) types.NamespacedName {
	return types.NamespacedName{Namespace: agent.Namespace, Name: fmt.Sprintf("agent-%03d", i)}
}

// node returns a new node. Half as many groups of nodes exist as DaemonSets, and each DaemonSet runs on one group.
func (s *soak) node(i int) *corev1.Node {
	return &corev1.Node{ObjectMeta: metav1.ObjectMeta{
		Name: fmt.Sprintf("node-%04d", i), Labels: map[string]string{"group": fmt.Sprint(i % (s.daemonSets / 2))},
	}}
}

// synced stores when the DaemonSet needs its next sync.
func (s *soak) synced(r clusterapi.SyncRecord) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.due, r.Key)
	if r.Result.RequeueAfter > 0 {
		s.due[r.Key] = s.cluster.Now().Add(r.Result.RequeueAfter)
	}
}

// enqueueDue enqueues the DaemonSets that need a sync.
func (s *soak) enqueueDue() {
	s.mu.Lock()
	defer s.mu.Unlock()
	for key, due := range s.due {
		if !due.After(s.cluster.Now()) {
			delete(s.due, key)
			s.runner.Add(key)
		}
	}
}

// run delivers events and advances the clock of the cluster while proceed returns true.
func (s *soak) run(proceed func(start time.Time) bool) {
	for start := now(); proceed(start); {
		s.cluster.Run(200 * time.Millisecond)
		for _, event := range s.client.Events() {
			s.handlers.Handle(event)
		}
		s.enqueueDue()
		sleep(2 * time.Millisecond)
	}
}

func (s *soak) disturb() {
	i := s.rng.IntN(s.nodes)
	node := types.NamespacedName{Name: s.node(i).Name}
	var err error
	switch s.rng.IntN(12) {
	case 0, 1:
		_, err = fake.Edit(s.cluster, s.name(s.rng.IntN(s.daemonSets)), func(ds *appsv1.DaemonSet) {
			ds.Spec.Template.Spec.Containers[0].Image = fmt.Sprintf("registry.example/agent:v%d", s.rng.IntN(3))
		})
	case 2:
		if fake.Delete[*corev1.Node](s.cluster, node, metav1.DeleteOptions{}) != nil {
			_, err = fake.Create(s.cluster, s.node(i))
		}
	case 3:
		s.cluster.SetPodBehaviorOn(node.Name, fake.PodBehavior{Outcome: fake.Outcome(s.rng.IntN(7)), After: time.Second})
	case 4:
		s.cluster.SetPodBehaviorOn(node.Name, fake.PodBehavior{})
	}
	require.NoError(s, err)
}

// complete reports whether every eligible node has one available pod of the current revision.
func (s *soak) complete() bool {
	nodes := map[string]int32{}
	for _, node := range fake.List[*corev1.Node](s.cluster, "") {
		nodes[node.Labels["group"]]++
	}
	for _, ds := range fake.List[*appsv1.DaemonSet](s.cluster, "") {
		desired := nodes[ds.Spec.Template.Spec.NodeSelector["group"]]
		if ds.Status.UpdatedNumberScheduled != desired || ds.Status.NumberAvailable != desired || ds.Status.ObservedGeneration != ds.Generation {
			return false
		}
	}
	return true
}

func heap() uint64 {
	var m runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&m)
	return m.HeapAlloc
}
