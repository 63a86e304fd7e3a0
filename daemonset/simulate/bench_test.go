package simulate_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// BenchmarkRun simulates an update. It also reports how many times longer this takes than one plan of the same cluster. Both
// run in turn, so that other load on the machine affects both.
func BenchmarkRun(b *testing.B) {
	for _, tt := range []struct {
		name     string
		strategy strategy
	}{
		{"maxUnavailable=10%", strategy{unavailable: "10%"}},
		{"maxUnavailable=1", strategy{unavailable: "1"}},
		{"maxSurge=10%", strategy{surge: "10%"}},
	} {
		for _, nodes := range []int{500, 5_000} {
			b.Run(fmt.Sprintf("%s/nodes=%d", tt.name, nodes), func(b *testing.B) {
				s := updated(cluster(nodes, tt.strategy))
				o := simulate.Options{Model: simulate.DefaultModel()}
				var running, planning time.Duration
				var r simulate.Result
				for b.Loop() {
					before := b.Elapsed()
					var err error
					r, err = simulate.Run(b.Context(), s, o)
					require.NoError(b, err)
					middle := b.Elapsed()
					_, err = daemonset.Compute(s, o.Plan)
					require.NoError(b, err)
					running += middle - before
					planning += b.Elapsed() - middle
				}
				require.Equal(b, simulate.Complete, r.Outcome)
				b.ReportMetric(float64(r.Syncs), "syncs")
				b.ReportMetric(float64(running)/float64(planning), "run/plan")
				b.ReportMetric(running.Seconds()/float64(b.N), "s/run")
			})
		}
	}
}

// BenchmarkRollout simulates whole updates with maxUnavailable 1. It reports how much longer 5,000 nodes take than 500, and how much
// longer the policy takes than none. In the case "sick", the old pod is broken on every hundredth node.
func BenchmarkRollout(b *testing.B) {
	const canary = "canary: {nodes: 1}, bakeTime: 10m, skipDownNodes: true"
	const recommended = canary + ", maxFailed: {pods: 1, deadline: 5m, rollback: true}, tolerateFailed: 2%, keepSpec: true"
	few, many := shuffledUpdate(500), shuffledUpdate(5_000)
	for _, tt := range []struct{ name, policy string }{
		{"none", ""},
		{"canary", canary + ", maxFailed: {pods: 1, deadline: 5m}"},
		{"recommended", recommended},
		{"sick", recommended},
		{"steps", "steps: [1, 10%, 50%], bakeTime: 10m, maxFailed: {pods: 1, deadline: 5m}"},
		{"prePullSteps", "steps: [1, 10%, 50%], bakeTime: 10m, maxFailed: {pods: 1, deadline: 5m}, prePull: true"},
		{"waves", "waves: [{matchLabels: {topology.kubernetes.io/zone: zone-b}}], bakeTime: 24h"},
		{"zones", "perGroup: {nodeLabel: topology.kubernetes.io/zone, maxUnavailable: 1}, keepStable: true"},
		{"prePull", recommended + ", prePull: true"},
		{"gate", recommended + ", gate: example.com/drained"},
	} {
		b.Run(tt.name, func(b *testing.B) {
			plain := simulate.Options{Model: simulate.DefaultModel(), Limit: 30 * 24 * time.Hour}
			plain.Model.Gate = time.Second
			o, small, large := plain, few, many
			if tt.policy != "" {
				spec, err := policy.Parse([]byte("{" + tt.policy + "}"))
				require.NoError(b, err)
				p, err := spec.Policy(nil)
				require.NoError(b, err)
				o.Plan.Policy = policy.ForAll(p)
			}
			if tt.name == "sick" {
				small, large = withSickNodes(few), withSickNodes(many)
			}
			var withFew, withMany, withoutPolicy time.Duration
			for b.Loop() {
				for range 10 { // as long as the large run, so that both meet the garbage collector
					withFew += timeRun(b, small, o) / 10
				}
				withMany += timeRun(b, large, o)
				withoutPolicy += timeRun(b, many, plain)
			}
			b.ReportMetric(float64(withMany)/float64(withFew), "5000/500")
			b.ReportMetric(float64(withMany)/float64(withoutPolicy), "policy/none")
			b.ReportMetric(withMany.Seconds()/float64(b.N), "s/run")
		})
	}
}

func timeRun(b *testing.B, s daemonset.Snapshot, o simulate.Options) time.Duration {
	b.Helper()
	before := b.Elapsed()
	r, err := simulate.Run(b.Context(), s, o)
	require.NoError(b, err)
	require.Equal(b, simulate.Complete, r.Outcome)
	require.Empty(b, r.Audit.Violations)
	return b.Elapsed() - before
}

// shuffledUpdate returns the start of an update with maxUnavailable 1. The objects are in random order, also in memory.
func shuffledUpdate(nodes int) daemonset.Snapshot {
	s := updated(cluster(nodes, strategy{unavailable: "1"}))
	random, o := rand.New(rand.NewPCG(1, 2)), &s.Objects
	random.Shuffle(nodes, reflect.Swapper(o.Nodes))
	random.Shuffle(nodes, reflect.Swapper(o.Pods))
	for i := range nodes {
		o.Nodes[i], o.Pods[i] = o.Nodes[i].DeepCopy(), o.Pods[i].DeepCopy()
		o.Nodes[i].Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
	}
	return s
}

func withSickNodes(s daemonset.Snapshot) daemonset.Snapshot {
	s.Objects.Pods = slices.Clone(s.Objects.Pods)
	for i := 0; i < len(s.Objects.Pods); i += 100 {
		pod := s.Objects.Pods[i].DeepCopy()
		pod.Status.Conditions = nil
		s.Objects.Pods[i] = pod
	}
	return s
}
