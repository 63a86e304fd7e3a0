package clusterapi_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// newLastPodsCluster returns eight nodes on which v1 is complete. It has the recommended policy with short times.
func newLastPodsCluster(t *testing.T, change func(*appsv1.DaemonSetSpec), configure ...func(*clusterapi.Config)) *testCluster {
	t.Helper()
	w := newTestCluster(t, 8, append([]func(*clusterapi.Config){withConditions}, configure...)...)
	w.setAnnotation(policy.Annotation,
		"{canary: {nodes: 1}, bakeTime: 2s, skipDownNodes: true, maxFailed: {pods: 1, deadline: 30s, rollback: true}, tolerateFailed: 2%, keepSpec: true}")
	w.edit(func(ds *appsv1.DaemonSet) { change(&ds.Spec) })
	w.runUntil(func() bool { return strings.HasPrefix(w.shown(daemonset.RolledOut), "True") })
	return w
}

// runUntil returns as soon as the condition holds.
func (w *testCluster) runUntil(holds func() bool) {
	w.Helper()
	for end := w.cluster.Now().Add(time.Hour); !holds(); w.run(100 * time.Millisecond) {
		require.True(w, w.cluster.Now().Before(end), "the condition never holds")
	}
}

// isLastPod reports whether the pod has v2, and is on one of the last two nodes.
func isLastPod(pod *corev1.Pod) bool {
	return nodeOf(pod) >= nodeName(6) && strings.HasSuffix(pod.Spec.Containers[0].Image, ":v2")
}

// crashLastPods puts the selected ones among the running last pods into a crash loop.
func (w *testCluster) crashLastPods(selects func(*corev1.Pod) bool) {
	for _, pod := range w.pods() {
		if isLastPod(pod) && pod.Status.Phase == corev1.PodRunning && pod.Status.ContainerStatuses[0].RestartCount == 0 && selects(pod) {
			w.crash(pod)
		}
	}
}

func (w *testCluster) crash(pod *corev1.Pod) {
	w.Helper()
	c := &pod.Status.ContainerStatuses[0]
	c.Ready, c.RestartCount, c.State = false, 3, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	for i, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodReady && condition.Status == corev1.ConditionTrue {
			pod.Status.Conditions[i] = corev1.PodCondition{Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(w.cluster.Now())}
		}
	}
	_, err := fake.UpdateStatus(w.cluster, pod)
	require.NoError(w, err)
}

// isStable reports whether a stored record calls the revision with this image stable.
func (w *testCluster) isStable(version string) bool {
	w.Helper()
	revisions, stable := fake.List[*appsv1.ControllerRevision](w.cluster, agent.Namespace), map[string]bool{}
	for _, r := range revisions {
		var record struct{ Stable string }
		if text, ok := r.Annotations[daemonset.RecordAnnotation]; ok {
			require.NoError(w, json.Unmarshal([]byte(text), &record))
			stable[record.Stable] = true
		}
	}
	for _, r := range revisions {
		if strings.Contains(string(r.Data.Raw), "agent:"+version) {
			return stable[r.Labels[appsv1.ControllerRevisionHashLabelKey]]
		}
	}
	return false
}

// TestLastPodsFailInAnyOrderOfEvents lets the last two pods of a release fail without ever being ready. Each cache is stale by
// itself, events come during a sync, writes fail, and the controller restarts.
func TestLastPodsFailInAnyOrderOfEvents(t *testing.T) {
	seen := map[string]int{}
	for seed := range uint64(gen.Sample(gen.Seeds(40, 1000))) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) { failLastPods(t, rand.New(rand.NewPCG(seed, 7)), seen) })
	}
	t.Log(seen)
	assert.Empty(t, gen.Missing(seen, "no outdated pod is left", "a stale cache", "a failed write", "a restart"))
}

func failLastPods(t *testing.T, r *rand.Rand, seen map[string]int) {
	t.Helper()
	incremental := r.IntN(4) > 0
	configure := func(cfg *clusterapi.Config) { cfg.Incremental = incremental }
	w := newLastPodsCluster(t, func(spec *appsv1.DaemonSetSpec) {
		budget, none := intstr.FromInt(1+r.IntN(4)), intstr.FromInt(0)
		if r.IntN(4) == 0 {
			budget, none = none, budget
		}
		spec.MinReadySeconds, spec.UpdateStrategy.RollingUpdate = r.Int32N(3), &appsv1.RollingUpdateDaemonSet{MaxUnavailable: &budget, MaxSurge: &none}
	}, configure)
	outcome := []fake.Outcome{fake.NeverReady, fake.NeverReady, fake.NeverStarts, fake.Rejected}[r.IntN(4)]
	w.cluster.SetPodBehavior(func(pod *corev1.Pod) (b fake.PodBehavior) {
		if isLastPod(pod) {
			b.Outcome = outcome
		}
		return b
	})
	w.update("v2")
	generation := w.daemonSet().Generation
	for step := 0; w.shown(daemonset.Stalled) != "True Rejected"; step++ {
		require.Less(t, step, 3000, "the release is not rejected: %s", w.shown(daemonset.Reconciling))
		if r.IntN(100) == 0 {
			w.restart(withConditions, configure)
			seen["a restart"]++
		}
		w.crashLastPods(func(*corev1.Pod) bool { return r.IntN(10) == 0 })
		w.syncWhileBusy(r, seen)
		require.False(t, w.isStable("v2"))
		require.False(t, w.daemonSet().Status.ObservedGeneration == generation && w.shown(daemonset.Reconciling) == "False Complete")
	}
	w.client.ClearFaults()
	w.client.SetLag(fake.Lag{})
	w.runner.Add(agent)
	w.runUntilIdle()
	w.requireVersion("v1", 8)
}

// syncWhileBusy changes the lag of a cache, and lets time pass before and during one sync.
func (w *testCluster) syncWhileBusy(r *rand.Rand, seen map[string]int) {
	pass := func() {
		w.cluster.Run(time.Duration(r.IntN(500)) * time.Millisecond)
		w.deliver()
	}
	if r.IntN(5) == 0 {
		kind := []fake.Kind{fake.NodeKind, fake.PodKind, fake.DaemonSetKind, fake.RevisionKind}[r.IntN(4)]
		w.client.SetLag(fake.Lag{Age: time.Duration(r.IntN(2)*r.IntN(8000)) * time.Millisecond}, kind)
	}
	w.client.SetChaos(fake.Chaos{Refuse: 0.05, Lose: 0.05, Repeat: 0.1, Delay: 0.2})
	pass()
	result, err := w.driver.SyncWith(w.Context(), agent, func(o *clusterapi.Observation) (daemonset.Plan, error) {
		pass()
		return w.driver.Plan(o)
	})
	switch account := result.Plan.Rollout; {
	case result.Postponed != nil:
		seen["a stale cache"]++
	case err != nil && len(result.Writes) > 0:
		seen["a failed write"]++
	case account != nil && !account.WayBack && account.Outdated == 0 && account.Updated == 6 && account.Failed == 0:
		seen["no outdated pod is left"]++
	}
}

// TestLastPodsCrashAfterTheyWereReady shows where the promise ends. The last pods crash as soon as all pods are ready.
// A cache that hides the crash for the rest of minReadySeconds shows available pods, as it does in Kubernetes.
func TestLastPodsCrashAfterTheyWereReady(t *testing.T) {
	for _, tt := range []struct {
		name       string
		minReady   int32
		lag        time.Duration
		wantStable bool
	}{
		{"a current cache", 5, 0, false},
		{"a lag within minReadySeconds", 60, 20 * time.Second, false},
		{"a lag beyond minReadySeconds", 5, 10 * time.Second, true},
		{"no minReadySeconds", 0, 0, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			w := newLastPodsCluster(t, func(spec *appsv1.DaemonSetSpec) {
				spec.MinReadySeconds, spec.UpdateStrategy.RollingUpdate.MaxUnavailable = tt.minReady, &intstr.IntOrString{IntVal: 8}
			})
			w.cluster.SetPodBehavior(func(pod *corev1.Pod) (b fake.PodBehavior) {
				if isLastPod(pod) && len(pod.Status.ContainerStatuses) > 0 && pod.Status.ContainerStatuses[0].RestartCount > 0 {
					b.Outcome = fake.NeverReady
				}
				return b
			})
			w.update("v2")
			w.runUntil(func() bool {
				status := w.daemonSet().Status
				return status.ObservedGeneration == w.daemonSet().Generation && status.UpdatedNumberScheduled == 8 && status.NumberReady == 8
			})
			w.client.SetLag(fake.Lag{Age: tt.lag}, fake.PodKind)
			w.crashLastPods(isAvailable)
			w.run(5 * time.Minute)
			assert.Equal(t, tt.wantStable, w.isStable("v2"))
			assert.Equal(t, !tt.wantStable, w.shown(daemonset.Stalled) == "True Rejected")
			assert.NotEqual(t, "False Complete", w.shown(daemonset.Reconciling))
		})
	}
}

// TestLastPodsFailAfterOldOnesWereOverdue delays the end of the last two old pods for more than a deadline. A stale cache looks the same.
func TestLastPodsFailAfterOldOnesWereOverdue(t *testing.T) {
	for _, cause := range []string{"slow kubelets", "a stale cache"} {
		t.Run(cause, func(t *testing.T) {
			w := newLastPodsCluster(t, func(spec *appsv1.DaemonSetSpec) {
				spec.UpdateStrategy.RollingUpdate.MaxUnavailable = &intstr.IntOrString{IntVal: 2}
			})
			behave := func(hangs bool) {
				w.cluster.SetPodBehavior(func(pod *corev1.Pod) fake.PodBehavior {
					if isLastPod(pod) {
						return fake.PodBehavior{Outcome: fake.NeverReady}
					}
					return fake.PodBehavior{Hangs: hangs && nodeOf(pod) >= nodeName(6)}
				})
			}
			behave(true)
			w.update("v2")
			w.run(time.Minute)
			require.EqualValues(t, 6, w.daemonSet().Status.UpdatedNumberScheduled)
			if cause == "a stale cache" {
				w.client.SetLag(fake.Lag{Hold: true}, fake.PodKind)
				behave(false)
			}
			w.run(2 * time.Minute)
			require.Equal(t, "True ProgressDeadlineExceeded", w.shown(daemonset.Stalled))
			assert.False(t, w.isStable("v2"))

			w.client.SetLag(fake.Lag{})
			behave(false)
			w.run(5 * time.Minute)
			require.Equal(t, "True Rejected", w.shown(daemonset.Stalled))
			w.requireVersion("v1", 8)
		})
	}
}
