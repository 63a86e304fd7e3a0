package clusterapi_test

import (
	"errors"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
)

// TestOwner reconciles a custom resource. Its pods must survive the garbage collector, follow updates, and be deleted
// together with the custom resource.
func TestOwner(t *testing.T) {
	kind := schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "NodeAgent"}
	for name, incremental := range map[string]bool{"incremental": true, "complete": false} {
		t.Run(name, func(t *testing.T) {
			w := newTestCluster(t, 3, func(c *clusterapi.Config) { c.Options.Owner, c.Incremental = kind, incremental })
			w.cluster.SetOwner(kind)
			result, err := w.sync()
			require.NoError(t, err)
			require.Equal(t, 3, result.Count(clusterapi.CreatePod, clusterapi.Done))
			orphan := keyOf(w.pods()[0])
			_, err = fake.Edit(w.cluster, orphan, func(pod *corev1.Pod) { pod.OwnerReferences = nil })
			require.NoError(t, err)
			w.run(10 * time.Minute)
			w.requireVersion("v1", 3)
			require.Equal(t, 1, w.count(clusterapi.AdoptPod, clusterapi.Done))
			require.Zero(t, w.count(clusterapi.CreatePod, clusterapi.Done), "no pod was replaced")

			w.update("v2")
			w.run(10 * time.Minute)
			w.requireVersion("v2", 3)
			require.Equal(t, 3, w.count(clusterapi.CreatePod, clusterapi.Done))
			_, err = fake.Create(w.cluster, &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: "node-03"}})
			require.NoError(t, err)
			w.run(time.Minute)
			w.requireVersion("v2", 4)

			require.NoError(t, fake.Delete[*appsv1.DaemonSet](w.cluster, agent, metav1.DeleteOptions{}))
			w.run(time.Minute)
			require.Empty(t, w.pods())
			require.Empty(t, fake.List[*appsv1.ControllerRevision](w.cluster, agent.Namespace))
		})
	}
}

// TestPlanForAnotherOwner applies a plan that the caller computed without the owner.
func TestPlanForAnotherOwner(t *testing.T) {
	w := newTestCluster(t, 1, func(c *clusterapi.Config) { c.Options.Owner = schema.GroupVersionKind{Kind: "NodeAgent"} })
	observation, err := w.driver.Observe(t.Context(), agent)
	require.NoError(t, err)
	plan, err := daemonset.Compute(observation.Snapshot(), daemonset.Options{})
	require.NoError(t, err)
	_, err = w.driver.Apply(t.Context(), observation, plan)
	require.ErrorContains(t, err, `owner kind "", and the Driver "NodeAgent"`)
	require.Empty(t, w.pods())
}

func TestEmptyOwnerIsDaemonSet(t *testing.T) {
	w := newTestCluster(t, 1, func(c *clusterapi.Config) { c.Options.Owner = appsv1.SchemeGroupVersion.WithKind("DaemonSet") })
	_, err := w.driver.SyncWith(t.Context(), agent, func(o *clusterapi.Observation) (daemonset.Plan, error) {
		return daemonset.Compute(o.Snapshot(), daemonset.Options{})
	})
	require.NoError(t, err)
	require.Len(t, w.pods(), 1)
}

// TestWrongOwner shows what happens without the option: the garbage collector deletes the pods.
func TestWrongOwner(t *testing.T) {
	w := newTestCluster(t, 1)
	w.cluster.SetOwner(schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "NodeAgent"})
	_, err := w.sync()
	require.NoError(t, err)
	require.Len(t, w.pods(), 1)
	w.cluster.Run(time.Minute)
	require.Empty(t, w.pods())
}

func TestInvalidOwnerEventsAreLimited(t *testing.T) {
	owner := func(c *clusterapi.Config) { c.Options.Owner = schema.GroupVersionKind{Kind: "NodeAgent"} }
	w := newTestCluster(t, 1, owner)
	eventsAfter := func(field string) int {
		w.client.Sync()
		invalid := &daemonset.InvalidError{Field: field, Err: errors.New("is wrong")}
		for range 5 {
			_, err := w.driver.SyncWith(t.Context(), agent, func(*clusterapi.Observation) (daemonset.Plan, error) { return daemonset.Plan{}, invalid })
			require.ErrorIs(t, err, invalid)
		}
		return len(w.cluster.Recorded())
	}
	require.Zero(t, eventsAfter("nodes[0]"), "the resource is not at fault")
	require.Equal(t, 1, eventsAfter("daemonSet.spec"))
	w.update("v2")
	require.Equal(t, 2, eventsAfter("daemonSet.spec"), "a new generation")
	w.cluster.Run(29 * time.Minute)
	require.Equal(t, 2, eventsAfter("daemonSet.spec"))
	w.cluster.Run(time.Minute)
	require.Equal(t, 3, eventsAfter("daemonSet.spec"), "events expire")
	w.restart(owner, func(c *clusterapi.Config) { c.DryRun = true })
	require.Equal(t, 3, eventsAfter("daemonSet.spec"), "a dry run writes nothing")
}

// The DaemonSet of a cluster-scoped resource can move. The Driver must not go on with what it has loaded for the old key.
func TestOwnerMovesToAnotherNamespace(t *testing.T) {
	w := newTestCluster(t, 1, func(c *clusterapi.Config) { c.Incremental = true })
	w.runUntilIdle()
	prev, cur := w.daemonSet(), w.daemonSet()
	cur.Namespace = "other"
	require.NoError(t, fake.Delete[*appsv1.DaemonSet](w.cluster, agent, metav1.DeleteOptions{}))
	w.client.Events() // the move replaces the event of the deletion

	keys := w.driver.NewEventMapper().DaemonSet(prev, cur)
	require.Equal(t, []types.NamespacedName{agent, {Namespace: "other", Name: agent.Name}}, keys)
	result, err := w.driver.Sync(t.Context(), agent)
	require.NoError(t, err)
	require.True(t, result.NotFound)
}
