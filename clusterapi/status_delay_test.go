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
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

func withLongStatusDelay(cfg *clusterapi.Config) { cfg.StatusDelay = time.Hour }

func TestMissingPodDoesNotWait(t *testing.T) {
	w := newCompleteCluster(t, withStatusDelay)
	w.addNode(3)
	w.requireStatusWritten(4)
	w.removePodOn(nodeName(0))
	w.requireStatusWritten(4)
	require.EqualValues(t, 2, w.daemonSet().Status.NumberAvailable)
}

func TestNodesThatJoinInARowShareTheirWrites(t *testing.T) {
	w := newCompleteCluster(t, withLongStatusDelay)
	w.records = nil
	for i := range 3 {
		w.addNode(3 + i)
		w.run(time.Minute)
	}
	w.requireStatusWaits(57 * time.Minute)
	w.runUntilIdle()
	w.requireVersion("v1", 6)
	require.Equal(t, 2, w.count(clusterapi.UpdateStatus, clusterapi.Done))
}

func TestUpdateAfterNewNodeCompletesAtOnce(t *testing.T) {
	w := newCompleteCluster(t, withLongStatusDelay)
	w.addNode(3)
	w.requireStatusWritten(4)
	w.update("v2")
	w.run(5 * time.Minute)
	w.requireVersion("v2", 4)
}

// TestStaleStatusDoesNotWait has a cache that shows two missing pods, although the stored status is complete. One missing pod then looks like progress.
func TestStaleStatusDoesNotWait(t *testing.T) {
	for name, writeCompletion := range map[string]func(*testCluster){
		"the expectation expires": func(w *testCluster) {
			w.requireStatusWritten(5)
			w.cluster.Run(10 * time.Minute)
		},
		"the response is lost": func(w *testCluster) {
			w.client.Inject(fake.Fault{Call: fake.UpdateDaemonSetStatus, When: fake.After, Times: 2, Err: errWebhook})
			_, err := w.sync()
			require.Error(w, err)
		},
	} {
		t.Run(name, func(t *testing.T) {
			w := newCompleteCluster(t, withStatusDelay)
			w.addNode(3)
			w.addNode(4)
			w.requireStatusWritten(5)
			w.cluster.Run(time.Minute)
			w.deliver()
			w.client.SetLag(fake.Lag{Hold: true}, fake.DaemonSetKind)
			writeCompletion(w)
			w.requireVersion("v1", 5)

			w.removePodOn(nodeName(0))
			w.requireStatusWritten(5)
			require.EqualValues(t, 4, w.daemonSet().Status.NumberAvailable)
		})
	}
}

// verdicts returns for each reader of a status whether it stops waiting.
func verdicts(s appsv1.DaemonSetStatus) map[string]bool {
	all := s.DesiredNumberScheduled
	updated := s.UpdatedNumberScheduled == all
	return map[string]bool{
		"kubectl, Argo CD and status.FromDaemonSet": updated && s.NumberAvailable == all,
		"kstatus":                              updated && min(s.CurrentNumberScheduled, s.NumberReady, s.NumberAvailable) == all,
		"Helm 3 with maxUnavailable 0":         updated && s.NumberReady == all,
		"Helm 3 with maxUnavailable 1":         updated && s.NumberReady >= all-1,
		"Helm 3 with maxUnavailable 25%":       updated && s.NumberReady >= all-(all+3)/4,
		"a script that waits for ready pods":   s.NumberReady == all,
		"a script that waits for half of them": 2*s.NumberAvailable >= all,
	}
}

// trueStatus counts the stored nodes and pods without the library. Each node is eligible, and has at most one pod.
func (w *testCluster) trueStatus() (s appsv1.DaemonSetStatus) {
	pods, spec := w.pods(), w.daemonSet().Spec
	for _, node := range fake.List[*corev1.Node](w.cluster, "") {
		s.DesiredNumberScheduled++
		i := slices.IndexFunc(pods, func(pod *corev1.Pod) bool { return nodeOf(pod) == node.Name })
		if i < 0 {
			continue
		}
		s.CurrentNumberScheduled++
		if pods[i].Spec.Containers[0].Image == spec.Template.Spec.Containers[0].Image {
			s.UpdatedNumberScheduled++
		}
		for _, c := range pods[i].Status.Conditions {
			if c.Type != corev1.PodReady || c.Status != corev1.ConditionTrue {
				continue
			}
			s.NumberReady++
			if w.cluster.Now().Sub(c.LastTransitionTime.Time) >= time.Duration(spec.MinReadySeconds)*time.Second {
				s.NumberAvailable++
			}
		}
	}
	return s
}

// TestLateStatusDeceivesNoReader changes nodes, pods and the template at random. Some pods lose their readiness, or never get it.
func TestLateStatusDeceivesNoReader(t *testing.T) {
	setbacks, late := map[string]int{}, 0
	for seed := range uint64(gen.Sample(gen.Seeds(12, 200))) {
		random := rand.New(rand.NewPCG(seed, 2))
		configure := func(cfg *clusterapi.Config) { cfg.StatusDelay, cfg.Incremental = 5*time.Second, seed%2 == 0 }
		w := newCompleteCluster(t, configure)
		w.edit(func(ds *appsv1.DaemonSet) { ds.Spec.MinReadySeconds = random.Int32N(3) })
		w.cluster.SetPodBehavior(func(pod *corev1.Pod) fake.PodBehavior {
			node := nodeOf(pod)
			return map[byte]fake.PodBehavior{'7': {Outcome: fake.NeverReady}, '8': {Outcome: fake.Flaps, After: 3 * time.Second}}[node[len(node)-1]]
		})
		var before map[string]bool
		for step := range 300 {
			w.changeAtRandom(random, step, configure)
			w.syncUntilQuiet()
			stored, actual := w.daemonSet().Status, w.trueStatus()
			truth := verdicts(actual)
			for reader, done := range verdicts(stored) {
				require.False(t, done && !truth[reader], "seed %d, step %d: %s accepts %+v, but the cluster has %+v", seed, step, reader, stored, actual)
				if before[reader] && !truth[reader] {
					setbacks[reader]++
				}
				if !done && truth[reader] {
					late++
				}
			}
			before = truth
			w.cluster.Run(500 * time.Millisecond)
		}
	}
	require.Len(t, setbacks, len(verdicts(appsv1.DaemonSetStatus{})), "each reader must meet a rollout that is no longer complete")
	require.Positive(t, late, "no write has waited")
}

func (w *testCluster) changeAtRandom(random *rand.Rand, step int, configure func(*clusterapi.Config)) {
	w.Helper()
	nodes, pods := fake.List[*corev1.Node](w.cluster, ""), w.pods()
	switch n := random.IntN(100); {
	case n < 7 || len(pods) == 0 || len(nodes) == 0:
		w.addNode(step + 3)
	case n < 14:
		key := types.NamespacedName{Name: nodes[random.IntN(len(nodes))].Name}
		require.NoError(w, fake.Delete[*corev1.Node](w.cluster, key, metav1.DeleteOptions{}))
		w.runner.Add(agent) // as in Kubernetes, only the deletion of its pod would trigger a sync
	case n < 19:
		w.removePodOn(nodeOf(pods[random.IntN(len(pods))]))
	case n == 19:
		w.update([]string{"v1", "v2"}[step%2])
	case n == 20:
		w.restart(configure)
	}
}
