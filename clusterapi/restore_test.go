package clusterapi_test

import (
	"context"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
)

// fixedCache is an incremental Driver whose cache only the test changes. It starts with one object of each kind, at version 500.
type fixedCache struct {
	clusterapi.ClusterAPI
	daemonset.Objects
	cluster *testCluster
	driver  *clusterapi.Driver
	mapper  *clusterapi.EventMapper
}

func newFixedCache(t *testing.T) *fixedCache {
	t.Helper()
	w := newTestCluster(t, 1)
	w.runUntilIdle()
	o, err := w.client.Observe(t.Context(), agent)
	require.NoError(t, err)
	c := &fixedCache{ClusterAPI: w.client, cluster: w, Objects: daemonset.Objects{
		DaemonSet: atVersion(o.DaemonSet, "500"),
		Nodes:     []*corev1.Node{atVersion(o.Nodes[0], "500")},
		Pods:      []*corev1.Pod{atVersion(o.Pods[0], "500")},
		Revisions: []*appsv1.ControllerRevision{atVersion(o.Revisions[0], "500")},
	}}
	c.DaemonSet.Status.NumberReady = 0 // so that plans contain a status
	c.driver, err = clusterapi.NewDriver(clusterapi.Config{API: c, Incremental: true, Now: w.cluster.Now})
	require.NoError(t, err)
	c.mapper = c.driver.NewEventMapper()
	return c
}

func (c *fixedCache) Observe(context.Context, types.NamespacedName) (daemonset.Objects, error) {
	return c.Objects, nil
}

func (c *fixedCache) snapshot(t *testing.T) daemonset.Objects {
	t.Helper()
	observation, err := c.driver.Observe(t.Context(), agent)
	require.NoError(t, err)
	return observation.Snapshot().Objects
}

func atVersion[T fake.Object](object T, version string) T {
	object = object.DeepCopyObject().(T)
	object.SetResourceVersion(version)
	return object
}

// restore reports an update to a lower resource version, as an informer does after a restore of etcd.
func restore[T fake.Object](cached *T, event func(prev, cur T) []types.NamespacedName) {
	lost := *cached
	*cached = atVersion(lost, "1")
	event(lost, *cached)
}

func TestRestoredObjects(t *testing.T) {
	c := newFixedCache(t)
	require.Equal(t, c.Objects, c.snapshot(t))
	restore(&c.DaemonSet, c.mapper.DaemonSet)
	require.Equal(t, c.Objects, c.snapshot(t))
	restore(&c.Nodes[0], c.mapper.Node)
	require.Equal(t, c.Objects, c.snapshot(t))
	restore(&c.Pods[0], c.mapper.Pod)
	require.Equal(t, c.Objects, c.snapshot(t))
	restore(&c.Revisions[0], c.mapper.Revision)
	require.Equal(t, c.Objects, c.snapshot(t))
}

// TestLostTemplate syncs a generation that the API server no longer has.
func TestLostTemplate(t *testing.T) {
	c := newFixedCache(t)
	c.DaemonSet.Generation, c.DaemonSet.Spec.Template.Spec.Containers[0].Image = 5, "lost"
	c.Pods = nil
	result, err := c.driver.Sync(t.Context(), agent)
	require.NoError(t, err)
	require.Equal(t, 1, result.Count(clusterapi.CreatePod, clusterapi.Done))
	require.EqualValues(t, 1, c.cluster.daemonSet().Status.ObservedGeneration, "the next generations must not count as observed")
	_, err = c.driver.Observe(t.Context(), agent)
	require.ErrorAs(t, err, new(*clusterapi.PostponedError))

	lost := c.DaemonSet
	c.DaemonSet = atVersion(c.cluster.daemonSet(), "1")
	c.mapper.DaemonSet(lost, c.DaemonSet)
	require.Equal(t, "registry.example/agent:v1", c.snapshot(t).DaemonSet.Spec.Template.Spec.Containers[0].Image)
}

func TestLostDeletion(t *testing.T) {
	c := newFixedCache(t)
	c.Pods[0].Status.Phase = corev1.PodFailed
	_, err := c.driver.Sync(t.Context(), agent)
	require.NoError(t, err)
	_, err = c.driver.Observe(t.Context(), agent)
	require.ErrorContains(t, err, "last write to Pod")
	restore(&c.Pods[0], c.mapper.Pod)
	require.Equal(t, c.Pods, c.snapshot(t).Pods)
}
