package clusterapi_test

import (
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func withStatusDelay(cfg *clusterapi.Config) { cfg.StatusDelay = time.Second }

// newCompleteCluster returns three nodes on which v1 is complete.
func newCompleteCluster(t *testing.T, configure ...func(*clusterapi.Config)) *testCluster {
	t.Helper()
	w := newTestCluster(t, 3, configure...)
	w.runUntilIdle()
	w.requireVersion("v1", 3)
	return w
}

func (w *testCluster) deleteNode(i int) {
	w.Helper()
	require.NoError(w, fake.Delete[*corev1.Node](w.cluster, types.NamespacedName{Name: nodeName(i)}, metav1.DeleteOptions{}))
}

// requireStatusWaits runs a sync that must leave the status to one after this time.
func (w *testCluster) requireStatusWaits(wait time.Duration) {
	w.Helper()
	before := w.daemonSet().Status
	result, err := w.sync()
	require.NoError(w, err)
	require.Empty(w, outcomes(result, clusterapi.UpdateStatus))
	require.Equal(w, wait, result.RequeueAfter)
	require.Equal(w, before, w.daemonSet().Status)
}

// requireStatusWritten runs a sync that must write a status with this number of nodes.
func (w *testCluster) requireStatusWritten(desired int) {
	w.Helper()
	result, _ := w.sync() // other writes can fail
	require.Equal(w, []clusterapi.Outcome{clusterapi.Done}, outcomes(result, clusterapi.UpdateStatus))
	require.EqualValues(w, desired, w.daemonSet().Status.DesiredNumberScheduled)
}

func TestCountsDoNotWaitByDefault(t *testing.T) {
	for _, delay := range []time.Duration{0, -time.Second} {
		w := newCompleteCluster(t, func(cfg *clusterapi.Config) { cfg.StatusDelay = delay })
		w.deleteNode(2)
		w.requireStatusWritten(2)
		w.addNode(3)
		w.requireStatusWritten(3)
	}
}

func TestCountsWaitFromTheirFirstChange(t *testing.T) {
	w := newCompleteCluster(t, withStatusDelay)
	w.deleteNode(2)
	w.requireStatusWaits(time.Second)

	w.cluster.Run(700 * time.Millisecond)
	w.deleteNode(1)
	w.requireStatusWaits(300 * time.Millisecond)
	w.cluster.Run(300 * time.Millisecond)
	w.requireStatusWritten(1)

	w.deleteNode(0)
	w.requireStatusWaits(time.Second)
}

func TestCountsThatReturnAreNotWritten(t *testing.T) {
	w := newCompleteCluster(t, withStatusDelay)
	w.addNode(3)
	w.requireStatusWritten(4)
	w.requireStatusWaits(time.Second) // the new pod exists
	w.removePodOn(nodeName(3))
	result, err := w.sync()
	require.NoError(t, err)
	require.Empty(t, outcomes(result, clusterapi.UpdateStatus))
	require.Zero(t, result.RequeueAfter)
	require.Len(t, w.pods(), 4, "pods never wait")

	w.cluster.Run(100 * time.Millisecond)
	w.requireStatusWaits(time.Second)
}

func TestNewGenerationDoesNotWait(t *testing.T) {
	w := newCompleteCluster(t, withStatusDelay)
	w.deleteNode(2)
	w.requireStatusWaits(time.Second)
	w.edit(func(ds *appsv1.DaemonSet) { ds.Spec.RevisionHistoryLimit = new(int32) })
	w.requireStatusWritten(2)
	require.EqualValues(t, 2, w.daemonSet().Status.ObservedGeneration)
}

// TestFirstNodeDoesNotWait covers a script that labels a node and runs "kubectl rollout status". Without nodes, a rollout counts as complete.
func TestFirstNodeDoesNotWait(t *testing.T) {
	w := newTestCluster(t, 0, withStatusDelay)
	w.runUntilIdle()
	w.addNode(0)
	w.requireStatusWritten(1)
}

func TestNextLeaderDoesNotWaitAgain(t *testing.T) {
	w := newCompleteCluster(t, withStatusDelay)
	w.deleteNode(2)
	w.requireStatusWaits(time.Second)
	w.restart(withStatusDelay)
	w.requireStatusWritten(2)
}

// TestChangedConditionDoesNotWait pauses an update with an annotation, so that the generation stays the same.
func TestChangedConditionDoesNotWait(t *testing.T) {
	w := newRecordCluster(t, "canary: {nodes: 1}", withStatusDelay)
	w.update("v2")
	w.requireStatusWritten(4)
	w.setAnnotation(policy.Annotation, "{canary: {nodes: 1}, paused: true}")
	w.requireStatusWritten(4)
	require.Equal(t, "False Paused", w.shown(daemonset.RolledOut))
}

// TestCompletionDoesNotWait has a delay that is longer than the update.
func TestCompletionDoesNotWait(t *testing.T) {
	w := newCompleteCluster(t, func(cfg *clusterapi.Config) { cfg.StatusDelay = time.Hour })
	w.records = nil
	w.update("v2")
	w.run(5 * time.Minute)
	w.requireVersion("v2", 3)
	require.EqualValues(t, 3, w.daemonSet().Status.UpdatedNumberScheduled)
	require.Equal(t, 3, w.count(clusterapi.UpdateStatus, clusterapi.Done), "one for the generation, one for the first missing pod, and one for the end")

	w.deleteNode(2)
	w.requireStatusWaits(time.Hour) // the rollout was complete before
}

// TestCountsDoNotWaitAfterError matters for controller-runtime, which ignores the delay of a result with an error.
func TestCountsDoNotWaitAfterError(t *testing.T) {
	w := newCompleteCluster(t, withStatusDelay)
	w.client.Inject(fake.Fault{Call: fake.CreatePod, Err: errWebhook, Times: 2})
	w.addNode(3)
	w.addNode(4)
	w.requireStatusWritten(5)
	w.deleteNode(4)
	w.requireStatusWritten(4)
}

func TestFailedStatusWriteDoesNotWaitAgain(t *testing.T) {
	w := newCompleteCluster(t, withStatusDelay)
	w.deleteNode(2)
	w.requireStatusWaits(time.Second)
	w.cluster.Run(time.Second)
	w.client.Inject(fake.Fault{Call: fake.UpdateDaemonSetStatus, Times: 2, Err: errWebhook})
	_, err := w.sync()
	require.ErrorIs(t, err, errWebhook)
	w.requireStatusWritten(2)
}

func TestCountsDoNotWaitForClockThatWasSetBack(t *testing.T) {
	w := newTestCluster(t, 3)
	var offset time.Duration
	w.restart(withStatusDelay, func(cfg *clusterapi.Config) {
		cfg.Now = func() time.Time { return w.cluster.Now().Add(offset) }
	})
	w.runUntilIdle()
	w.deleteNode(2)
	w.requireStatusWaits(time.Second)
	offset = -time.Hour
	w.requireStatusWritten(2)
}

// counted is what the judge of TestStatusIsAtMostASecondOld counts.
type counted struct{ nodes, ready int32 }

func (w *testCluster) countReady() counted {
	nodes := fake.List[*corev1.Node](w.cluster, "")
	c := counted{nodes: int32(len(nodes))} //nolint:gosec // a few nodes
	for _, node := range nodes {
		if slices.ContainsFunc(w.pods(), func(pod *corev1.Pod) bool { return nodeOf(pod) == node.Name && isAvailable(pod) }) {
			c.ready++
		}
	}
	return c
}

// TestStatusIsAtMostASecondOld adds nodes and deletes pods, also during an update. Only events and the Runner start syncs.
func TestStatusIsAtMostASecondOld(t *testing.T) {
	var prompt, delayed int
	for seed := range uint64(gen.Sample(gen.Seeds(4, 100))) {
		prompt += writesDuringChanges(t, seed, 0)
		delayed += writesDuringChanges(t, seed, time.Second)
	}
	require.Less(t, delayed, prompt/4)
}

// writesDuringChanges returns the number of status writes. The stored counts must have been true within the delay.
func writesDuringChanges(t *testing.T, seed uint64, delay time.Duration) int {
	t.Helper()
	const tick = 100 * time.Millisecond
	w := newCompleteCluster(t, withConditions, func(cfg *clusterapi.Config) { cfg.StatusDelay = delay })
	random := rand.New(rand.NewPCG(seed, 1))
	w.setAnnotation(policy.Annotation, []string{"", "canary: {nodes: 1}"}[seed%2])
	seen := []counted{w.countReady()}
	for step := range 400 {
		if step == 100 {
			w.update("v2")
		}
		switch pods := w.pods(); {
		case step >= 300:
		case random.IntN(30) == 0:
			w.addNode(step + 3)
		case random.IntN(4) == 0 && len(pods) > 0:
			w.removePodOn(nodeOf(pods[random.IntN(len(pods))]))
		}
		seen = append(seen, w.countReady())
		w.syncUntilQuiet()
		stored := w.daemonSet().Status
		require.Contains(t, seen[max(0, len(seen)-1-int(delay/tick)):], countsOf(stored), "seed %d, step %d", seed, step)
		w.cluster.Run(tick)
	}
	w.runUntilIdle()
	require.Equal(t, w.countReady(), countsOf(w.daemonSet().Status), "seed %d", seed)
	return w.count(clusterapi.UpdateStatus, clusterapi.Done)
}

func countsOf(s appsv1.DaemonSetStatus) counted {
	return counted{s.DesiredNumberScheduled, s.NumberReady}
}

// syncUntilQuiet runs the syncs that are due, and those that their writes cause. No time passes.
func (w *testCluster) syncUntilQuiet() {
	for w.deliver(); ; {
		_, err := w.runner.RunUntilIdle(w.Context())
		require.NoError(w, err)
		if w.deliver() == 0 {
			return
		}
	}
}
