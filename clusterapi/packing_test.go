package clusterapi_test

import (
	"fmt"
	"math/rand/v2"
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
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/placement/fit"
)

// packing has ten DaemonSets that compete for the space on four nodes. The Driver schedules their pods.
type packing struct {
	*testing.T
	rng      *rand.Rand
	cluster  *fake.Cluster
	client   *fake.Client
	runner   *clusterapi.Runner
	handlers fake.Handlers
	counts   map[string]int
}

// TestPacking checks that no node gets more pods than fit, even if the cache is stale. At the end the Driver must
// stop creating and deleting pods.
func TestPacking(t *testing.T) {
	counts := map[string]int{}
	for seed := range uint64(gen.Seeds(3, 15)) {
		p := newPacking(t, seed, counts)
		for range 60 {
			p.disturb()
			p.step()
		}
		p.requireNoMoreWrites()
		if t.Failed() {
			t.Fatalf("seed %d", seed)
		}
	}
	t.Log(counts)
	for _, name := range []string{"full", "suspended", "created", "deleted", "blocked"} {
		require.NotZero(t, counts[name], "no test had the event %q", name)
	}
}

func newPacking(t *testing.T, seed uint64, counts map[string]int) *packing {
	t.Helper()
	p := &packing{T: t, rng: rand.New(rand.NewPCG(seed, 5)), cluster: fake.New(seed), counts: counts}
	for i := range 4 {
		_, err := fake.Create(p.cluster, &corev1.Node{
			ObjectMeta: metav1.ObjectMeta{Name: nodeName(i)},
			Status: corev1.NodeStatus{Allocatable: corev1.ResourceList{
				corev1.ResourceCPU: resource.MustParse(fmt.Sprint(1 + i%2)), corev1.ResourcePods: resource.MustParse("6"),
			}},
		})
		require.NoError(t, err)
	}
	for i := range 10 {
		ds := newDaemonSet()
		ds.Name = fmt.Sprintf("agent-%d", i)
		if i%3 == 0 {
			ds.Spec.UpdateStrategy.RollingUpdate.MaxSurge, ds.Spec.UpdateStrategy.RollingUpdate.MaxUnavailable =
				ds.Spec.UpdateStrategy.RollingUpdate.MaxUnavailable, ds.Spec.UpdateStrategy.RollingUpdate.MaxSurge
		}
		ds.Spec.Template.Spec.Containers[0].Resources.Requests = p.requests()
		_, err := fake.Create(p.cluster, ds)
		require.NoError(t, err)
	}
	p.client = p.cluster.NewClient()
	t.Cleanup(p.client.Close)
	p.client.ObserveAllPods()
	p.client.SetLag(fake.Lag{Age: time.Duration(seed%4) * time.Second}, fake.PodKind)
	policy := []daemonset.SurgePolicy{daemonset.SurgeAnyway, daemonset.SurgeIfFits, daemonset.SurgeOrReplace}[seed%3]
	driver, err := clusterapi.NewDriver(clusterapi.Config{
		API: p.client, Now: p.cluster.Now,
		Options: daemonset.Options{Scheduling: &fit.Options{}, Surge: policy},
	})
	require.NoError(t, err)
	p.runner, err = clusterapi.NewRunner(driver, clusterapi.RunnerOptions{Now: p.cluster.Now, OnSync: p.count})
	require.NoError(t, err)
	p.handlers = handlers(driver.NewEventMapper(), p.runner)
	return p
}

func (p *packing) requests() corev1.ResourceList {
	return corev1.ResourceList{corev1.ResourceCPU: *resource.NewMilliQuantity(100+100*p.rng.Int64N(5), resource.DecimalSI)}
}

func (p *packing) count(record clusterapi.SyncRecord) {
	p.counts["suspended"] += len(record.Result.Plan.Suspended)
	p.counts["created"] += record.Result.Count(clusterapi.CreatePod, clusterapi.Done)
	p.counts["deleted"] += record.Result.Count(clusterapi.DeletePod, clusterapi.Done)
	p.counts["blocked"] += len(record.Result.Plan.SurgeBlocked)
}

// disturb changes the requests of a DaemonSet, or creates or deletes a pod of another owner.
func (p *packing) disturb() {
	switch p.rng.IntN(6) {
	case 0:
		key := types.NamespacedName{Namespace: agent.Namespace, Name: fmt.Sprintf("agent-%d", p.rng.IntN(10))}
		_, err := fake.Edit(p.cluster, key, func(ds *appsv1.DaemonSet) {
			ds.Spec.Template.Spec.Containers[0].Image = fmt.Sprintf("registry.example/agent:v%d", p.rng.IntN(100))
			ds.Spec.Template.Spec.Containers[0].Resources.Requests = p.requests()
		})
		require.NoError(p, err)
	case 1:
		node := nodeName(p.rng.IntN(4))
		other := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "else", GenerateName: "other-"}}
		other.Spec.NodeName = node
		other.Spec.Containers = []corev1.Container{{Name: "main", Image: "i", Resources: corev1.ResourceRequirements{Requests: p.requests()}}}
		if on := p.loads()[node]; on.pods < 6 && on.cpu+other.Spec.Containers[0].Resources.Requests.Cpu().MilliValue() <= on.allocatable {
			_, err := fake.Create(p.cluster, other)
			require.NoError(p, err)
			p.client.Sync(fake.PodKind) // the Driver cannot know pods that the cache does not show
		}
	case 2:
		if others := fake.List[*corev1.Pod](p.cluster, "else"); len(others) > 0 {
			deleted := others[p.rng.IntN(len(others))]
			require.NoError(p, fake.Delete[*corev1.Pod](p.cluster, types.NamespacedName{Namespace: "else", Name: deleted.Name}, metav1.DeleteOptions{}))
		}
	}
}

// step runs the controller for five seconds.
func (p *packing) step() {
	for range 5 {
		for _, event := range p.client.Events() {
			p.handlers.Handle(event)
		}
		syncs, err := p.runner.RunUntilIdle(p.Context())
		require.NoError(p, err)
		if syncs > 0 {
			p.requireSpace()
		}
		p.cluster.Run(time.Second)
	}
}

// load contains the requests of the pods on a node, and its CPUs.
type load struct {
	cpu, allocatable int64 // in thousandths
	pods             int
}

// loads returns the load of every node. Terminating pods count until they end.
func (p *packing) loads() map[string]load {
	loads := map[string]load{}
	for _, node := range fake.List[*corev1.Node](p.cluster, "") {
		loads[node.Name] = load{allocatable: node.Status.Allocatable.Cpu().MilliValue()}
	}
	for _, pod := range fake.List[*corev1.Pod](p.cluster, metav1.NamespaceAll) {
		if pod.Status.Phase != corev1.PodFailed && pod.Status.Phase != corev1.PodSucceeded {
			on := loads[pod.Spec.NodeName]
			on.cpu += pod.Spec.Containers[0].Resources.Requests.Cpu().MilliValue()
			on.pods++
			loads[pod.Spec.NodeName] = on
		}
	}
	return loads
}

func (p *packing) requireSpace() {
	for node, on := range p.loads() {
		require.LessOrEqual(p, on.cpu, on.allocatable, "the pods on %s do not fit", node)
		require.LessOrEqual(p, on.pods, 6)
		if on.cpu == on.allocatable || on.pods == 6 {
			p.counts["full"]++
		}
	}
}

// requireNoMoreWrites requires that the Driver creates and deletes no pods any more.
func (p *packing) requireNoMoreWrites() {
	for range 40 {
		p.step()
	}
	before := [2]int{p.counts["created"], p.counts["deleted"]}
	for range 10 {
		p.step()
	}
	require.Equal(p, before, [2]int{p.counts["created"], p.counts["deleted"]}, "created and deleted pods")
}
