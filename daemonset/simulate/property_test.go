package simulate_test

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
)

// model returns the model for a generated case.
func model(seed uint64) simulate.Model {
	models := []simulate.Model{
		{},
		simulate.DefaultModel(),
		{Bind: time.Second, Start: simulate.DurationRange{Min: time.Second, Max: 9 * time.Second}, Stop: simulate.DurationRange{Max: 5 * time.Second}, FailureRate: 0.3},
		{Start: simulate.DurationRange{Min: 3 * time.Second}, StuckRate: 0.4, SlowRate: 0.5, SlowFactor: 3},
		{Start: simulate.DurationRange{Max: time.Minute}, Stop: simulate.DurationRange{Max: time.Minute}, Resolution: 7 * time.Second},
	}
	return models[seed%uint64(len(models))]
}

func encode(t *testing.T, r simulate.Result) string {
	t.Helper()
	text, err := json.Marshal(r)
	require.NoError(t, err)
	final, err := json.Marshal(r.Final)
	require.NoError(t, err)
	return simulate.Describe(r) + string(text) + string(final)
}

// TestGenerated simulates generated clusters. Every plan must pass the audit, and a second run must have the same result. The
// snapshot must not change.
func TestGenerated(t *testing.T) {
	gen.SkipInSmallRun(t)
	outcomes := map[simulate.Outcome]int{}
	for seed := range uint64(gen.Seeds(100, 1500)) {
		c := gen.Make(gen.Bytes(seed), gen.Options{Nodes: 30, Lenient: seed%3 == 0, Rewritten: true})
		finishedPodsNotReady(c.Snapshot.Objects.Pods)
		before, err := json.Marshal(c.Snapshot)
		require.NoError(t, err)
		o := simulate.Options{Model: model(seed), Seed: seed, Plan: c.Options, Limit: 2 * time.Hour, Work: 20_000}
		if seed%11 == 0 {
			o.Work = 20
		}
		first, err := simulate.Run(t.Context(), c.Snapshot, o)
		require.NoError(t, err, seed)
		after, err := json.Marshal(c.Snapshot)
		require.NoError(t, err)
		require.Equal(t, string(before), string(after), "seed %d: the snapshot changed", seed)

		second, err := simulate.Run(t.Context(), c.Snapshot, o)
		require.NoError(t, err)
		require.Empty(t, cmp.Diff(encode(t, second), encode(t, first)), "seed %d", seed)
		require.Empty(t, first.Audit.Violations, "seed %d", seed)
		checkResult(t, first, seed)
		outcomes[first.Outcome]++
	}
	t.Log(outcomes)
	assert.NotZero(t, outcomes[simulate.Complete])
	assert.NotZero(t, outcomes[simulate.Stalled])
	assert.NotZero(t, outcomes[simulate.LimitReached])
}

// finishedPodsNotReady changes the Ready condition of finished pods, as a kubelet does. Kubernetes and this library read only
// the condition, so an update with surge would delete the outdated pod next to such a pod.
func finishedPodsNotReady(pods []*corev1.Pod) {
	for _, pod := range pods {
		if pod.Status.Phase != corev1.PodFailed && pod.Status.Phase != corev1.PodSucceeded {
			continue
		}
		for i := range pod.Status.Conditions {
			if c := &pod.Status.Conditions[i]; c.Type == corev1.PodReady {
				c.Status = corev1.ConditionFalse
			}
		}
	}
}

// checkResult checks that the parts of a result agree.
func checkResult(t *testing.T, r simulate.Result, seed uint64) {
	t.Helper()
	for _, n := range r.Nodes {
		require.NotEmpty(t, n.States)
		require.Zero(t, n.States[0].From)
		for i := 1; i < len(n.States); i++ {
			require.Less(t, n.States[i-1].From, n.States[i].From, seed)
			require.NotEqual(t, n.States[i-1].State, n.States[i].State, seed)
		}
		for i := 1; i < len(n.Events); i++ {
			require.LessOrEqual(t, n.Events[i-1].At, n.Events[i].At)
		}
	}
	worst, pods := 0, 0
	for i, p := range r.Curve {
		require.True(t, i == 0 || r.Curve[i-1].At < p.At, seed)
		worst, pods = max(worst, r.Desired-p.Available), max(pods, p.Pods)
		require.LessOrEqual(t, p.Complete, p.Available)
		require.Equal(t, p.Available, availableAt(r, p.At), "seed %d at %s", seed, p.At)
	}
	require.Equal(t, worst, r.Worst.Unavailable, seed)
	require.Equal(t, pods, r.PeakPods, seed)
	zones := 0
	for _, z := range r.Zones {
		zones += z.Desired
		require.LessOrEqual(t, z.Worst.Unavailable, min(z.Desired, r.Worst.Unavailable))
	}
	require.Equal(t, r.Desired, zones)
}

func availableAt(r simulate.Result, at time.Duration) int {
	available := 0
	for _, n := range r.Nodes {
		state := simulate.Idle
		for _, s := range n.States {
			if s.From <= at {
				state = s.State
			}
		}
		if n.Eligible && state.Available() {
			available++
		}
	}
	return available
}

// TestUpdateCompletes changes the image of complete DaemonSets. Without failures, all nodes and the status are complete at the
// end.
func TestUpdateCompletes(t *testing.T) {
	for _, s := range []strategy{
		{},
		{unavailable: "3"},
		{unavailable: "30%"},
		{unavailable: "100%"},
		{surge: "1"},
		{surge: "30%"},
		{unavailable: "2", minReady: 15},
		{surge: "2", minReady: 15},
	} {
		for seed := range uint64(5) {
			t.Run(fmt.Sprintf("%+v/%d", s, seed), func(t *testing.T) {
				r, err := simulate.Run(t.Context(), updated(cluster(20, s)), simulate.Options{Model: simulate.DefaultModel(), Seed: seed})
				require.NoError(t, err)
				requireComplete(t, r)
				writes := map[string]int{}
				for _, w := range r.Writes {
					writes[w.Verb+" "+w.Resource] = w.Count
				}
				assert.Equal(t, 20, writes["create pods"])
				assert.Equal(t, 20, writes["delete pods"])
				assert.Equal(t, 1, writes["create controllerrevisions"])
				if s.surge == "" {
					assert.Equal(t, 20, r.PeakPods)
					assert.LessOrEqual(t, r.Worst.Unavailable, r.Audit.Budget.MaxUnavailable)
				} else {
					assert.Zero(t, r.Worst.Unavailable)
				}
			})
		}
	}
}

func requireComplete(t *testing.T, r simulate.Result) {
	t.Helper()
	require.Equal(t, simulate.Complete, r.Outcome, simulate.Describe(r))
	require.Empty(t, r.Waits)
	require.True(t, r.Audit.Passed())
	require.Equal(t, r.Desired, r.Complete)
	require.Len(t, r.Final.Objects.Pods, r.Desired)
	plan, err := daemonset.Compute(r.Final, daemonset.Options{})
	require.NoError(t, err)
	require.True(t, plan.Empty(), daemonset.Describe(plan))
	nodes := map[string]bool{}
	for _, pod := range r.Final.Objects.Pods {
		require.Equal(t, r.Revision.Hash, pod.Labels[appsv1.ControllerRevisionHashLabelKey])
		require.Nil(t, pod.DeletionTimestamp)
		nodes[pod.Spec.NodeName] = true
	}
	require.Len(t, nodes, r.Desired)
	status := r.Final.Objects.DaemonSet.Status
	require.EqualValues(t, r.Desired, status.NumberAvailable)
	require.EqualValues(t, r.Desired, status.UpdatedNumberScheduled)
}

// TestSeed checks that the result depends on the seed, and that equal seeds give equal results.
func TestSeed(t *testing.T) {
	s := updated(cluster(20, strategy{unavailable: "3"}))
	run := func(seed uint64) string {
		r, err := simulate.Run(t.Context(), s, simulate.Options{Model: simulate.DefaultModel(), Seed: seed})
		require.NoError(t, err)
		r.Seed = 0
		return encode(t, r)
	}
	assert.Equal(t, run(1), run(1))
	assert.NotEqual(t, run(1), run(2))
}
