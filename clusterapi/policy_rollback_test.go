package clusterapi_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// newRollbackCluster creates a cluster in which pods with an image tag that contains "bad" never become ready. The policy
// stops an update after one such pod, and requests a rollback.
func newRollbackCluster(t *testing.T) *testCluster {
	t.Helper()
	w := newTestCluster(t, 4, func(cfg *clusterapi.Config) { cfg.Options.Policy = policy.FromAnnotation(policy.Annotation) })
	w.edit(func(ds *appsv1.DaemonSet) {
		ds.Annotations = map[string]string{policy.Annotation: "maxFailed: {pods: 1, deadline: 1m, rollback: true}"}
	})
	w.cluster.SetPodBehavior(func(pod *corev1.Pod) fake.PodBehavior {
		if strings.Contains(pod.Spec.Containers[0].Image, "bad") {
			return fake.PodBehavior{Outcome: fake.NeverReady}
		}
		return fake.PodBehavior{}
	})
	w.runUntilIdle()
	w.requireVersion("v1", 4)
	return w
}

func (w *testCluster) eventCount(reason string) int {
	count := 0
	for _, e := range w.cluster.Recorded() {
		if e.Event.Reason == reason {
			count++
		}
	}
	return count
}

func TestRollback(t *testing.T) {
	w := newRollbackCluster(t)
	w.update("bad")
	w.run(5 * time.Minute)
	w.requireVersion("v1", 4)
	require.Equal(t, 1, w.count(clusterapi.RollBack, clusterapi.Done))
	require.Equal(t, 1, w.eventCount(daemonset.EventRolledBack))
	require.EqualValues(t, 3, w.daemonSet().Generation, "one update by the user, and one rollback")

	w.update("bad2")
	w.run(5 * time.Minute)
	w.requireVersion("v1", 4)
	require.Equal(t, 2, w.count(clusterapi.RollBack, clusterapi.Done), "another update can be rolled back, too")
}

func TestRollbackIfOwnerNamesDaemonSet(t *testing.T) {
	w := newRollbackCluster(t)
	w.restart(func(c *clusterapi.Config) {
		c.Options = daemonset.Options{Owner: appsv1.SchemeGroupVersion.WithKind("DaemonSet"), Policy: policy.FromAnnotation(policy.Annotation)}
	})
	w.update("bad")
	w.run(5 * time.Minute)
	w.requireVersion("v1", 4)
	require.Equal(t, 1, w.count(clusterapi.RollBack, clusterapi.Done))
}

// TestRollbackWithoutEventsOfOwnWrites syncs only after a change of a pod, and after RequeueAfter.
func TestRollbackWithoutEventsOfOwnWrites(t *testing.T) {
	for _, more := range []string{"", "\nkeepSpec: true"} {
		w := newRollbackCluster(t)
		w.edit(func(ds *appsv1.DaemonSet) { ds.Annotations[policy.Annotation] += more })
		w.update("bad")
		w.deliver()
		w.handlers.Revision = func(_, _ *appsv1.ControllerRevision) {}
		w.handlers.DaemonSet = func(_, _ *appsv1.DaemonSet) {}
		w.run(10 * time.Minute)
		require.Equal(t, 2, w.count(clusterapi.DeletePod, clusterapi.Done), "the canary comes and goes")
		require.Len(t, w.pods(), 4)
		for _, pod := range w.pods() {
			require.Equal(t, "registry.example/agent:v1", pod.Spec.Containers[0].Image, more)
		}
		_, due := w.runner.NextDue()
		require.False(t, due, "the syncs end")
	}
}

func TestRefusedRollback(t *testing.T) {
	w := newRollbackCluster(t)
	w.client.Inject(fake.Fault{Call: fake.PatchDaemonSet, Err: errWebhook})
	w.update("bad")
	w.run(5 * time.Minute)
	require.Equal(t, 1, w.eventCount("FailedRollback"))
	for _, e := range w.cluster.Recorded() {
		if e.Event.Reason == "FailedRollback" {
			require.Equal(t, corev1.EventTypeWarning, e.Event.Type)
			require.Contains(t, e.Event.Note, errWebhook.Error())
		}
	}
	w.requireVersion("v1", 4)
}

// TestRollbackAfterTwoFailures checks an update that fails before the update to its fix, which fails too.
func TestRollbackAfterTwoFailures(t *testing.T) {
	w := newRollbackCluster(t)
	w.update("bad")
	w.run(20 * time.Second)
	w.update("bad2")
	w.run(10 * time.Minute)
	w.requireVersion("v1", 4)
	require.Equal(t, 1, w.count(clusterapi.RollBack, clusterapi.Done))
}

// TestNoRollbackWhilePaused checks that users can examine a failed update.
func TestNoRollbackWhilePaused(t *testing.T) {
	w := newRollbackCluster(t)
	w.update("bad")
	w.run(20 * time.Second)
	w.edit(func(ds *appsv1.DaemonSet) { ds.Annotations[policy.Annotation] += "\npaused: true" })
	w.run(10 * time.Minute)
	require.Zero(t, w.count(clusterapi.RollBack, clusterapi.Done))

	w.edit(func(ds *appsv1.DaemonSet) {
		ds.Annotations[policy.Annotation] = strings.Split(ds.Annotations[policy.Annotation], "\n")[0]
	})
	w.run(time.Minute)
	w.requireVersion("v1", 4)
}

// TestRollbackOnlyOnce checks that a rollback does not alternate between two templates if both fail.
func TestRollbackOnlyOnce(t *testing.T) {
	w := newRollbackCluster(t)
	updated := w.cluster.Now()
	w.cluster.Run(2 * time.Second)
	w.update("bad")
	w.cluster.SetPodBehavior(func(pod *corev1.Pod) fake.PodBehavior {
		if pod.CreationTimestamp.After(updated) {
			return fake.PodBehavior{Outcome: fake.NeverReady}
		}
		return fake.PodBehavior{}
	})
	w.run(time.Hour)
	require.Equal(t, 1, w.count(clusterapi.RollBack, clusterapi.Done))
	require.Equal(t, "registry.example/agent:v1", w.daemonSet().Spec.Template.Spec.Containers[0].Image)
}

// TestRollbackWithStaleCache checks a cache that still shows the failed template after the rollback. The user changes the
// template in the meantime, and the Driver must not overwrite this change.
func TestRollbackWithStaleCache(t *testing.T) {
	w := newRollbackCluster(t)
	w.update("bad")
	w.run(50 * time.Second)
	require.Zero(t, w.count(clusterapi.RollBack, clusterapi.Done))
	w.cluster.Run(time.Minute)
	observation, err := w.driver.Observe(t.Context(), agent)
	require.NoError(t, err)
	plan, err := w.driver.Plan(observation)
	require.NoError(t, err)
	require.NotNil(t, plan.Rollback)
	w.update("v3")
	result, err := w.driver.Apply(t.Context(), observation, plan)
	require.Error(t, err)
	require.Equal(t, []clusterapi.Outcome{clusterapi.Failed}, outcomes(result, clusterapi.RollBack))
	require.Zero(t, w.eventCount(daemonset.EventRolledBack))
	require.Zero(t, w.eventCount("FailedRollback"))
	w.run(5 * time.Minute)
	w.requireVersion("v3", 4)
}
