package simulate_test

import (
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func pick[T any](r *rand.Rand, values ...T) T { return values[r.IntN(len(values))] }

// TestRandomRolloutsPassTheAudit also requires that no rollout uses up its work while the clock stands still.
func TestRandomRolloutsPassTheAudit(t *testing.T) {
	seeds := []uint64{
		52847,  // without a record, keepStable must not bring back the pods that the end of the update has deleted
		612103, // without a record, a removed node that is not tolerated counts for the percentage of a step
	}
	for seed := range uint64(gen.Sample(gen.Seeds(100, 3000))) {
		seeds = append(seeds, seed)
	}
	plans := 0
	for _, seed := range seeds {
		s, o := randomRollout(t, seed)
		syncs := 0 // before the clock last advanced
		o.Progress = func(p simulate.Progress) { syncs = p.Syncs }
		r, err := simulate.Run(t.Context(), s, o)
		require.NoError(t, err, "seed %d", seed)
		assert.Empty(t, r.Audit.Violations, "seed %d", seed)
		assert.Less(t, r.Syncs-syncs, 100, "seed %d", seed)
		plans += r.Audit.Plans
	}
	assert.Greater(t, plans, 5*len(seeds))
}

// TestRandomHistoriesPassTheAudit lets undos, fixes, aborts and retries follow each other, with new faults each time.
func TestRandomHistoriesPassTheAudit(t *testing.T) {
	gen.SkipInSmallRun(t)
	seen := map[string]int{}
	for seed := range uint64(gen.Seeds(50, 2000)) {
		r := rand.New(rand.NewPCG(seed, 7))
		s, o := randomRollout(t, seed)
		for step := range 5 {
			o.Model, o.Limit = pick(r, simulate.DefaultModel(), randomModel(r)), pick(r, time.Minute, time.Hour)
			result, err := simulate.Run(t.Context(), s, o)
			require.NoError(t, err, "seed %d", seed)
			assert.Empty(t, result.Audit.Violations, "seed %d, step %d", seed, step)
			s = pick(r, undone(result.Final), updated(result.Final), withOrder(result.Final, step+1, "reject", result.Revision.Hash))
			if account := result.Rollout; account.IsRejected() {
				s = withOrder(result.Final, step+1, "retry", account.Rejected)
				seen["retry"]++
			} else if account != nil && account.WayBack && account.Stalled {
				seen["failed undo"]++
			}
		}
	}
	assert.Empty(t, gen.Missing(seen, "retry", "failed undo"))
}

// randomRollout returns an update of a small cluster with sick nodes, a random policy and random faults.
func randomRollout(t *testing.T, seed uint64) (daemonset.Snapshot, simulate.Options) {
	t.Helper()
	r := rand.New(rand.NewPCG(seed, 3))
	kind := pick(r, strategy{unavailable: "1"}, strategy{unavailable: "3"}, strategy{unavailable: "2"}, strategy{surge: "2"})
	kind.minReady = pick[int32](r, 0, 0, 40)
	s := updated(cluster(6+r.IntN(14), kind))
	for i, node := range s.Objects.Nodes {
		status := corev1.ConditionTrue
		if r.IntN(25) == 0 {
			status = pick(r, corev1.ConditionFalse, corev1.ConditionUnknown)
		}
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: status, LastTransitionTime: metav1.NewTime(noon.Add(-time.Hour))}}
		if pod := s.Objects.Pods[i]; r.IntN(10) == 0 {
			pod.Status.Conditions = pick(r, nil, []corev1.PodCondition{{Type: corev1.PodReady, LastTransitionTime: metav1.NewTime(noon)}})
		}
	}
	if r.IntN(6) == 0 {
		s.Objects.DaemonSet.Spec.Template.Spec.NodeSelector = map[string]string{corev1.LabelTopologyZone: "zone-a"}
	}
	o := simulate.Options{Model: randomModel(r), Seed: seed, Limit: 3 * time.Hour, Work: 3_000, Steer: kind.surge == "" && r.IntN(6) == 0}
	o.Plan = daemonset.Options{Policy: policy.ForAll(randomSpecPolicy(t, r, kind)), NoRecord: r.IntN(10) == 0}
	return s, o
}

func randomModel(r *rand.Rand) simulate.Model {
	rate := func() float64 { return pick(r, 0, 0, 0, 0, 0.1, 0.3) }
	m := simulate.DefaultModel()
	m.Pull, m.Gate, m.Verdict = simulate.DurationRange{Max: time.Minute}, 20*time.Second, time.Minute
	m.FailureRate, m.StuckRate, m.CrashRate, m.UnreadyRate = rate()/2, rate(), rate(), rate()
	m.NodeLossRate, m.NodeNotReadyRate, m.PullFailureRate = rate()/2, rate()/2, rate()
	m.Joins, m.Leaves = pick(r, 0, 0, 2), pick(r, 0, 0, 2)
	if r.IntN(3) == 0 {
		m.RemoveAfter, m.Replace = 8*time.Minute, r.IntN(2) == 0
	}
	return m
}

func randomSpecPolicy(t *testing.T, r *rand.Rand, kind strategy) rollout.Policy {
	t.Helper()
	const zone = corev1.LabelTopologyZone
	fields := []string{pick(r, "", "canary: {nodes: 1}", "canary: {nodes: 1, perLabel: "+zone+"}", "steps: [2, 50%]", "waves: [{"+zone+": zone-b}]")}
	if fields[0] != "" {
		fields = append(fields, pick(r, "", "bakeTime: 3m"), pick(r, "", "", "", "", "", "analysis: external", "approval: manual"))
	}
	if kind.surge == "" {
		fields = append(fields, pick(r, "", "", "prePull: true", "inPlace: true"), pick(r, "", "", "gate: example.com/ready"))
	}
	fields = append(fields, "skipDownNodes: "+pick(r, "true", "false"), pick(r, "", "tolerateFailed: 2", "tolerateFailed: 30%"),
		pick(r, "", "maxFailed: {pods: 1, deadline: 2m}", "maxFailed: {pods: 3, deadline: 5m}", "maxFailed: {pods: 2, deadline: 2m, rollback: true}\nkeepSpec: true"),
		pick(r, "", "", "keepStable: true"), pick(r, "", "", "", "perGroup: {nodeLabel: "+zone+", maxUnavailable: 1}", "partition: 2"))
	spec, err := policy.Parse([]byte(strings.Join(fields, "\n")))
	require.NoError(t, err)
	p, err := spec.Policy(&appsv1.DaemonSet{})
	require.NoError(t, err)
	return p
}
