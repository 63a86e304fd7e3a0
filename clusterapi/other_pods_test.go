package clusterapi_test

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/placement/fit"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func allPodEvents(c *clusterapi.Config) { c.Incremental, c.AllPodEvents = true, true }

func otherPod(name string, node int) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: "else", Name: name},
		Spec:       corev1.PodSpec{NodeName: nodeName(node), Containers: []corev1.Container{{Name: "c", Image: "i"}}},
	}
}

func (w *testCluster) mustPlan() daemonset.Plan {
	w.Helper()
	result, err := w.sync()
	require.NoError(w, err)
	require.Nil(w, result.Postponed)
	return result.Plan
}

func (w *testCluster) setSlots(pods string) {
	w.Helper()
	n := fake.List[*corev1.Node](w.cluster, "")[0]
	n.Status.Allocatable[corev1.ResourcePods] = resource.MustParse(pods)
	_, err := fake.UpdateStatus(w.cluster, n)
	require.NoError(w, err)
}

// TestOtherPodsAreFollowed runs with events alone, and with an adapter that reports no pods.
func TestOtherPodsAreFollowed(t *testing.T) {
	for _, reports := range []bool{true, false} {
		api := &deletingAPI{}
		w := newSchedulingCluster(t, 1, func(c *clusterapi.Config) {
			api.ClusterAPI, c.API, c.Incremental, c.AllPodEvents, c.DryRun = c.API, api, true, reports, true
		})
		require.Len(t, w.mustPlan().Creates, 1)
		if reports {
			api.afterObserve = func() { t.Error("the Driver read all objects again") }
		} else {
			w.handlers.Pod = nil
		}
		other, err := fake.Create(w.cluster, otherPod("a", 0))
		require.NoError(t, err)
		require.Len(t, w.mustPlan().Suspended, 1)
		w.setSlots("2")
		require.Len(t, w.mustPlan().Creates, 1)
		w.setSlots("1")
		result, err := w.driver.SyncWith(t.Context(), agent, func(o *clusterapi.Observation) (daemonset.Plan, error) {
			w.deliver()
			return w.driver.Plan(o)
		})
		require.NoError(t, err)
		require.Len(t, result.Plan.Suspended, 1)
		require.Positive(t, result.RequeueAfter, "the node changed during the sync")
		require.NoError(t, fake.Delete[*corev1.Pod](w.cluster, keyOf(other), *metav1.NewDeleteOptions(0)))
		require.Len(t, w.mustPlan().Creates, 1)
	}
}

// TestOtherPodsAheadOfEvents lets a third DaemonSet see a new pod in the cache before its event comes.
func TestOtherPodsAheadOfEvents(t *testing.T) {
	w := newSchedulingCluster(t, 1, allPodEvents)
	second, third := newDaemonSet(), newDaemonSet()
	second.Namespace, third.Namespace = "second", "third"
	for _, ds := range []*appsv1.DaemonSet{second, third} {
		_, err := fake.Create(w.cluster, ds)
		require.NoError(t, err)
	}
	w.deliver()
	_, err := w.driver.Observe(t.Context(), keyOf(second))
	require.NoError(t, err)
	require.Len(t, w.mustPlan().Creates, 1)
	for _, ds := range []*appsv1.DaemonSet{third, second} {
		result, err := w.driver.Sync(t.Context(), keyOf(ds))
		require.NoError(t, err)
		require.Len(t, result.Plan.Suspended, 1, ds.Namespace)
	}
}

// TestOtherPodsContestStablePod contests the port on a node that only the stable template selects.
func TestOtherPodsContestStablePod(t *testing.T) {
	w := newSchedulingCluster(t, 2, allPodEvents, func(c *clusterapi.Config) { c.Options.Policy = policy.FromAnnotation(policy.Annotation) })
	rival := otherPod("a", 0)
	rival.Spec.Containers[0].Ports = []corev1.ContainerPort{{ContainerPort: 9100, HostPort: 9100}}
	w.edit(func(ds *appsv1.DaemonSet) {
		metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.Annotation, "{canary: {nodes: 1}, keepStable: true}")
		ds.Spec.Template.Spec.Containers[0].Ports = rival.Spec.Containers[0].Ports
	})
	w.run(time.Minute)
	w.edit(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "typo"} })
	w.run(time.Minute)
	require.Len(t, w.pods(), 1)
	rival.Spec.NodeName = nodeOf(w.pods()[0])
	_, err := fake.Create(w.cluster, rival)
	require.NoError(t, err)
	require.Empty(t, w.mustPlan().Deletes)
}

func TestOtherPodsMissingIsLoggedOnce(t *testing.T) {
	for want := range 2 {
		var log strings.Builder
		w := newTestCluster(t, 1, func(c *clusterapi.Config) {
			c.Options.Scheduling, c.Logger = &fit.Options{}, slog.New(slog.NewTextHandler(&log, nil))
		})
		if want == 0 {
			w.client.ObserveAllPods()
		}
		w.mustPlan()
		w.mustPlan()
		require.Equal(t, want, strings.Count(log.String(), "no OtherPods"))
	}
}

// instantAPI has fixed objects, and accepts a status without a network.
type instantAPI struct {
	clusterapi.ClusterAPI
	objects daemonset.Objects
	mapper  *clusterapi.EventMapper
}

func (a *instantAPI) Observe(context.Context, types.NamespacedName) (daemonset.Objects, error) {
	return a.objects, nil
}

func (*instantAPI) RecordEvent(context.Context, daemonset.Ref, daemonset.Event) {}

func (a *instantAPI) UpdateStatus(_ context.Context, ds *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
	ds.ResourceVersion = nextVersion(ds.ResourceVersion)
	a.mapper.DaemonSet(a.objects.DaemonSet, ds)
	a.objects.DaemonSet = ds
	return ds, nil
}

func nextVersion(version string) string {
	number, _ := strconv.Atoi(version)
	return strconv.Itoa(number + 1)
}

// sharedNodes has one pod of another owner on each node, in random order. A percentage of the nodes has no room for more.
func sharedNodes(size, full int) daemonset.Snapshot {
	ds, random := plantest.DaemonSet(agent.String(), plantest.MaxSurge("1")), rand.New(rand.NewPCG(1, 1))
	s := plantest.Snapshot(ds, ds)
	o := &s.Objects
	for _, i := range random.Perm(size) {
		slots := "1"
		if i%100 >= full {
			slots, o.Pods = "9", append(o.Pods, plantest.Pod(ds, nodeName(i)))
		}
		o.Nodes = append(o.Nodes, plantest.Node(nodeName(i), plantest.Capacity(corev1.ResourcePods, slots)))
		o.OtherPods = append(o.OtherPods, otherPod(nodeName(i), i))
	}
	for _, pods := range [][]*corev1.Pod{o.Pods, o.OtherPods} {
		random.Shuffle(len(pods), func(i, j int) { pods[i], pods[j] = pods[j], pods[i] })
	}
	return s
}

// BenchmarkSyncAfterPod compares an event and a sync with the shortest of three runs of Compute. A pod changes its readiness.
//
//	go test -run '^$' -bench SyncAfterPod -benchtime 1000x ./clusterapi
func BenchmarkSyncAfterPod(b *testing.B) {
	scheduling, surge := daemonset.Options{Scheduling: &fit.Options{}}, daemonset.Options{Surge: daemonset.SurgeOrReplace}
	for _, size := range []int{5000, 50000} {
		b.Run(fmt.Sprint(size, "/scheduling"), func(b *testing.B) { benchmarkSync(b, sharedNodes(size, 0), scheduling) })
		b.Run(fmt.Sprint(size, "/tenth-suspended"), func(b *testing.B) { benchmarkSync(b, sharedNodes(size, 10), scheduling) })
		b.Run(fmt.Sprint(size, "/surge"), func(b *testing.B) { benchmarkSync(b, sharedNodes(size, 0), surge) })
	}
}

func benchmarkSync(b *testing.B, s daemonset.Snapshot, o daemonset.Options) {
	b.Helper()
	api := &instantAPI{objects: s.Objects}
	driver, err := clusterapi.NewDriver(clusterapi.Config{API: api, Options: o, Incremental: true, AllPodEvents: true, Now: plantest.Now})
	require.NoError(b, err)
	api.mapper = driver.NewEventMapper()
	api.mapper.DaemonSet(nil, s.Objects.DaemonSet)
	result, err := driver.Sync(b.Context(), agent)
	require.NoError(b, err)
	s.Suspended = result.Plan.Suspended
	require.Len(b, s.Suspended, len(s.Objects.Nodes)-len(s.Objects.Pods))
	compute := time.Hour
	for range 3 {
		start := b.Elapsed()
		_, err = daemonset.Compute(s, o)
		compute = min(compute, b.Elapsed()-start)
		require.NoError(b, err)
	}
	change := func(pods []*corev1.Pod, i int) time.Duration {
		prev, cur := pods[i%len(pods)], pods[i%len(pods)].DeepCopy()
		pods[i%len(pods)], cur.ResourceVersion, cur.Status.Conditions = cur, nextVersion(prev.ResourceVersion), nil
		if !isAvailable(prev) {
			cur.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		}
		start := b.Elapsed()
		api.mapper.Pod(prev, cur)
		if result, err := driver.Sync(b.Context(), agent); err != nil || result.Postponed != nil {
			b.Fatal(err, result.Postponed)
		}
		return b.Elapsed() - start
	}
	var own, other time.Duration
	for i := 0; b.Loop(); i++ {
		own, other = own+change(s.Objects.Pods, i), other+change(s.Objects.OtherPods, i)
	}
	b.ReportMetric(float64(own)/float64(b.N)/float64(compute), "own/compute")
	b.ReportMetric(float64(other)/float64(b.N)/float64(compute), "other/compute")
}

// TestOtherPodsDoNotRepeatFailedCreates covers a DaemonSet over its quota on a busy node. Only the delay of the retry may decide.
func TestOtherPodsDoNotRepeatFailedCreates(t *testing.T) {
	w := newSchedulingCluster(t, 1, allPodEvents)
	w.setSlots("9")
	w.client.Inject(fake.Fault{Call: fake.CreatePod, Times: -1, Err: denied()})
	_, err := w.sync()
	require.Error(t, err)
	require.Empty(t, w.driver.NewEventMapper().Pod(nil, otherPod("a", 0)))
}

// TestOtherPodsBehindALoadCostOneLoad delivers the last update of a pod after a load has shown that the pod is deleted.
func TestOtherPodsBehindALoadCostOneLoad(t *testing.T) {
	api := &deletingAPI{}
	w := newSchedulingCluster(t, 1, allPodEvents, func(c *clusterapi.Config) { api.ClusterAPI, c.API, c.DryRun = c.API, api, true })
	second := newDaemonSet()
	second.Namespace = "second"
	_, err := fake.Create(w.cluster, second)
	require.NoError(t, err)
	w.deliver()
	loads := func() (count int) {
		for _, key := range []types.NamespacedName{agent, keyOf(second)} {
			api.afterObserve = func() { count++ }
			_, err := w.driver.Sync(t.Context(), key)
			require.NoError(t, err)
		}
		return count
	}
	require.Equal(t, 2, loads())
	w.driver.NewEventMapper().Pod(otherPod("deleted", 0), otherPod("deleted", 0))
	require.Equal(t, 1, loads())
	require.Zero(t, loads())
}
