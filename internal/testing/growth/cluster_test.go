package growth_test

import (
	"context"
	"fmt"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/trim"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/internal/testing/growth"
)

// cache is a cluster that can only be read.
type cache struct {
	clusterapi.ClusterAPI
	sets      map[types.NamespacedName]*appsv1.DaemonSet
	keys      []types.NamespacedName
	objects   daemonset.Objects // of the namespace of the DaemonSets
	workloads []*corev1.Pod     // in other namespaces; pod i is on node i modulo the number of nodes
}

func (c *cache) Observe(_ context.Context, key types.NamespacedName) (daemonset.Objects, error) {
	o := c.objects
	o.DaemonSet = c.sets[key]
	return o, nil
}

func cacheOf(sets ...daemonset.Snapshot) *cache {
	c := &cache{sets: map[types.NamespacedName]*appsv1.DaemonSet{}, objects: daemonset.Objects{Nodes: sets[0].Objects.Nodes}}
	for _, s := range sets {
		key := types.NamespacedName{Namespace: "ops", Name: s.Objects.DaemonSet.Name}
		c.sets[key], c.keys = s.Objects.DaemonSet, append(c.keys, key)
		c.objects.Pods, c.objects.Revisions = append(c.objects.Pods, s.Objects.Pods...), append(c.objects.Revisions, s.Objects.Revisions...)
	}
	growth.Shuffled(c.objects.Pods)
	return c
}

// busyCluster has 30 trimmed pods on each node. Ten DaemonSets run on all nodes, three of them with a host port. Twenty run on one pool each.
func busyCluster(b *testing.B, size int) *cache {
	b.Helper()
	nodes := growth.Nodes(b, size)
	var sets []daemonset.Snapshot
	for i := range 30 {
		set := growth.Set{Name: fmt.Sprint("agent", i), Revisions: 1, Running: 1}
		if i < 3 {
			set.Template = append(set.Template, plantest.HostPort(int32(9100+i)))
		} else if i >= 10 {
			set.Template = append(set.Template, plantest.Select("pool", fmt.Sprint("p", i-10)))
		}
		sets = append(sets, set.On(b, nodes))
	}
	c := cacheOf(sets...)
	pod := sets[9].Objects.Pods[0].DeepCopy() // without a host port
	for i, p := range c.objects.Pods {
		c.objects.Pods[i] = trimmed(b, p)
	}
	plantest.OwnedBy("apps/v1", "ReplicaSet", "web")(pod)
	for i := range 19 * size {
		pod.Namespace, pod.Name, pod.Spec.NodeName = fmt.Sprint("team-", i%97), fmt.Sprint("web-", i), nodes[i%size].Name
		pod.UID = types.UID(pod.Name)
		c.workloads = append(c.workloads, trimmed(b, growth.Decoded(b, pod)))
	}
	c.objects.OtherPods = growth.Shuffled(slices.Concat(c.objects.Pods, c.workloads))
	return c
}

func trimmed(b *testing.B, pod *corev1.Pod) *corev1.Pod {
	b.Helper()
	object, err := trim.ForScheduling(pod)
	require.NoError(b, err)
	return object.(*corev1.Pod)
}

// controller is an incremental Driver that only plans.
type controller struct {
	*clusterapi.Driver
	b      *testing.B
	events *clusterapi.EventMapper
}

func newController(b *testing.B, c *cache, o daemonset.Options) controller {
	b.Helper()
	d, err := clusterapi.NewDriver(clusterapi.Config{API: c, Options: o, Incremental: true, AllPodEvents: true, DryRun: true, Now: plantest.Now})
	require.NoError(b, err)
	events := d.NewEventMapper()
	for _, key := range c.keys {
		events.DaemonSet(nil, c.sets[key])
	}
	return controller{d, b, events}
}

// sync returns the number of planned pods.
func (c controller) sync(keys ...types.NamespacedName) (creates int) {
	for _, key := range keys {
		result, err := c.Sync(c.b.Context(), key)
		if err != nil || result.Postponed != nil || result.NotFound || len(result.Plan.Deletes) > 0 {
			c.b.Fatalf("unexpected result for %s: %v, %+v", key, err, result)
		}
		creates += len(result.Plan.Creates)
	}
	return creates
}
