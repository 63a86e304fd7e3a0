package clusterapi_test

import (
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

// TestFilteredPlan applies only a part of a plan. The next plan contains the rest.
func TestFilteredPlan(t *testing.T) {
	w := newTestCluster(t, 5)
	observation, err := w.driver.Observe(t.Context(), agent)
	require.NoError(t, err)
	plan, err := w.driver.Plan(observation)
	require.NoError(t, err)
	plan.Creates = slices.DeleteFunc(plan.Creates, func(c daemonset.PodCreate) bool { return c.Node != nodeName(3) })
	result, err := w.driver.Apply(t.Context(), observation, plan)
	require.NoError(t, err)
	require.Equal(t, 1, result.Count(clusterapi.CreatePod, clusterapi.Done))
	require.Equal(t, nodeName(3), nodeOf(w.pods()[0]))

	w.runUntilIdle()
	w.requireVersion("v1", 5)
}

// TestComputedPlan applies a plan that the caller computed with its own options.
func TestComputedPlan(t *testing.T) {
	w := newTestCluster(t, 3)
	w.runUntilIdle()
	w.update("v2")
	w.deliver()
	observation, err := w.driver.Observe(t.Context(), agent)
	require.NoError(t, err)
	last := rollout.Policy{Node: func(node *corev1.Node, _ []rollout.Pod, _ time.Time) rollout.Terms {
		if node.Name == nodeName(2) {
			return rollout.Terms{Rank: -1}
		}
		return rollout.Terms{}
	}}
	plan, err := daemonset.Compute(observation.Snapshot(), daemonset.Options{
		Policy: func(*appsv1.DaemonSet) (rollout.Policy, error) { return last, nil },
	})
	require.NoError(t, err)
	require.Len(t, plan.Nodes, 3, "Compute returns node reports")
	result, err := w.driver.Apply(t.Context(), observation, plan)
	require.NoError(t, err)
	require.Equal(t, []clusterapi.Outcome{clusterapi.Done}, outcomes(result, clusterapi.DeletePod))
	require.Equal(t, nodeName(2), result.Plan.Deletes[0].Node)
}

// TestSyncWith deletes a pod with a plan of the caller, and updates the DaemonSet. After each write, the next sync waits until
// the cache shows it.
func TestSyncWith(t *testing.T) {
	w := newTestCluster(t, 3, func(cfg *clusterapi.Config) { cfg.NoPodEvents = true })
	w.runUntilIdle()
	w.client.SetLag(fake.Lag{Hold: true})
	deletes := w.pods()[:1]
	sync := func(during func(*clusterapi.Observation)) clusterapi.Result {
		result, err := w.driver.SyncWith(t.Context(), agent, func(o *clusterapi.Observation) (daemonset.Plan, error) {
			ds := o.Snapshot().Objects.DaemonSet
			plan := daemonset.Plan{DaemonSetRef: daemonset.Ref{Namespace: ds.Namespace, Name: ds.Name, UID: ds.UID}}
			for _, pod := range deletes {
				plan.Deletes = append(plan.Deletes, daemonset.PodDelete{Pod: daemonset.Ref{Namespace: pod.Namespace, Name: pod.Name, UID: pod.UID}})
			}
			during(o)
			return plan, nil
		})
		require.NoError(t, err)
		return result
	}
	nothing := func(*clusterapi.Observation) {}
	require.Equal(t, []clusterapi.Outcome{clusterapi.Done}, outcomes(sync(nothing), clusterapi.DeletePod))
	require.ErrorContains(t, sync(nothing).Postponed, "the cache does not show the last write to Pod "+deletes[0].Name)
	require.Empty(t, w.cluster.Recorded(), "no events for pods")

	w.client.Sync()
	deletes = nil
	require.Nil(t, sync(func(o *clusterapi.Observation) {
		stored, err := fake.Edit(w.cluster, agent, func(ds *appsv1.DaemonSet) { ds.Annotations = map[string]string{"a": "b"} })
		require.NoError(t, err)
		o.ExpectUpdate(stored)
	}).Postponed)
	require.ErrorContains(t, sync(nothing).Postponed, "the cache does not show the last write to DaemonSet agent")
	w.client.Sync()
	require.Nil(t, sync(nothing).Postponed)
}

// TestOutdatedObservation checks that no plan is applied that does not know of the previous one.
func TestOutdatedObservation(t *testing.T) {
	w := newTestCluster(t, 3)
	first, err := w.driver.Observe(t.Context(), agent)
	require.NoError(t, err)
	second, err := w.driver.Observe(t.Context(), agent)
	require.NoError(t, err)
	plan, err := w.driver.Plan(first)
	require.NoError(t, err)
	_, err = w.driver.Apply(t.Context(), first, plan)
	require.NoError(t, err)
	for _, observation := range []*clusterapi.Observation{first, second} {
		result, err := w.driver.Apply(t.Context(), observation, plan)
		require.ErrorContains(t, err, "another plan was applied since the observation")
		require.Empty(t, result.Writes)
	}
	require.Len(t, w.pods(), 3)
}

// TestInvalidPlans checks plans that cannot come from the observation.
func TestInvalidPlans(t *testing.T) {
	w := newTestCluster(t, 1)
	w.runUntilIdle()
	observe := func() (*clusterapi.Observation, daemonset.Plan) {
		observation, err := w.driver.Observe(t.Context(), agent)
		require.NoError(t, err)
		plan, err := w.driver.Plan(observation)
		require.NoError(t, err)
		return observation, plan
	}
	observation, plan := observe()
	plan.DaemonSetRef.UID = "other"
	_, err := w.driver.Apply(t.Context(), observation, plan)
	require.ErrorContains(t, err, "the plan is for DaemonSet")

	observation, plan = observe()
	plan.Claims = []daemonset.Claim{{Kind: daemonset.PodKind, Ref: daemonset.Ref{Namespace: "ops", Name: "x", UID: "x"}}}
	_, err = w.driver.Apply(t.Context(), observation, plan)
	require.ErrorContains(t, err, "the observation does not contain the object")

	observation, plan = observe()
	pod := w.pods()[0]
	plan.Deletes = []daemonset.PodDelete{{Node: nodeName(0), Pod: daemonset.Ref{Namespace: "ops", Name: pod.Name, UID: "old"}}}
	result, err := w.driver.Apply(t.Context(), observation, plan)
	require.NoError(t, err)
	require.Equal(t, []clusterapi.Outcome{clusterapi.AlreadyDone}, outcomes(result, clusterapi.DeletePod), "another pod has the name")
	require.Len(t, w.pods(), 1)
}

// TestIncompletePlans checks that an incomplete plan changes nothing.
func TestIncompletePlans(t *testing.T) {
	w := newTestCluster(t, 1)
	observation, err := w.driver.Observe(t.Context(), agent)
	require.NoError(t, err)
	for want, plan := range map[string]daemonset.Plan{
		"has no template": {Creates: []daemonset.PodCreate{{Node: nodeName(0)}}},
		"without its UID": {Deletes: []daemonset.PodDelete{{Pod: daemonset.Ref{Name: "x"}}}},
	} {
		_, err := w.driver.Apply(t.Context(), observation, plan)
		require.ErrorContains(t, err, want)
	}
	require.Zero(t, w.client.Writes())
}

func TestObserveMissingDaemonSet(t *testing.T) {
	w := newTestCluster(t, 1)
	_, err := w.driver.Observe(t.Context(), types.NamespacedName{Namespace: "ops", Name: "none"})
	require.ErrorIs(t, err, clusterapi.ErrNotFound)
}

func TestDryRun(t *testing.T) {
	w := newTestCluster(t, 3, func(c *clusterapi.Config) { c.DryRun = true })
	result, err := w.sync()
	require.NoError(t, err)
	require.Len(t, result.Plan.Creates, 3)
	require.Zero(t, w.client.Writes())
}

// TestDeleteRevisionWithoutUID covers a plan that would delete any revision with this name.
func TestDeleteRevisionWithoutUID(t *testing.T) {
	w := newTestCluster(t, 1)
	w.runUntilIdle()
	o, err := w.driver.Observe(t.Context(), agent)
	require.NoError(t, err)
	plan, err := w.driver.Plan(o)
	require.NoError(t, err)
	revision := &appsv1.ControllerRevision{}
	revision.Namespace, revision.Name = agent.Namespace, plan.Revision.Name
	plan.Revisions = []daemonset.RevisionChange{{Op: daemonset.DeleteRevision, Revision: revision}}
	_, err = w.driver.Apply(t.Context(), o, plan)
	require.Error(t, err, "the delete has no UID")
}

func TestObservationOfAnotherDriver(t *testing.T) {
	w := newTestCluster(t, 1)
	other, err := clusterapi.NewDriver(clusterapi.Config{API: w.client, Now: w.cluster.Now})
	require.NoError(t, err)
	observation, err := other.Observe(t.Context(), agent)
	require.NoError(t, err)
	_, err = w.driver.Plan(observation)
	require.ErrorContains(t, err, "another Driver")
	plan, err := other.Plan(observation)
	require.NoError(t, err)
	_, err = w.driver.Apply(t.Context(), observation, plan)
	require.ErrorContains(t, err, "another Driver")
}

// TestSnapshotShowsEveryChangeOfNode changes a field that no plan reads.
func TestSnapshotShowsEveryChangeOfNode(t *testing.T) {
	w := newCompleteCluster(t, func(cfg *clusterapi.Config) { cfg.Incremental = true })
	hold := map[string]string{"example.com/hold": "true"}
	_, err := fake.Edit(w.cluster, types.NamespacedName{Name: nodeName(0)}, func(node *corev1.Node) { node.Annotations = hold })
	require.NoError(t, err)
	w.deliver()
	observation, err := w.driver.Observe(t.Context(), agent)
	require.NoError(t, err)
	require.Equal(t, hold, observation.Snapshot().Objects.Nodes[0].Annotations)
}
