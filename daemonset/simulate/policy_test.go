package simulate_test

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// withDown sets the first nodes of a snapshot to Unknown and their pods to not ready.
func withDown(s daemonset.Snapshot, nodes int) daemonset.Snapshot {
	down := map[string]bool{}
	for i, node := range s.Objects.Nodes[:nodes] {
		node = node.DeepCopy()
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
		s.Objects.Nodes[i], down[node.Name] = node, true
	}
	for i, pod := range s.Objects.Pods {
		if down[pod.Spec.NodeName] {
			pod = pod.DeepCopy()
			pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionFalse}}
			s.Objects.Pods[i] = pod
		}
	}
	return s
}

// TestPolicies shows the result of an update of 288 nodes in three zones under different policies.
func TestPolicies(t *testing.T) {
	five, ten, surge := strategy{unavailable: "5%"}, strategy{unavailable: "10%"}, strategy{surge: "5%"}
	canary := []rollout.Policy{policy.Canary(3), policy.Bake(10 * time.Minute)}
	zone := func(name string) labels.Selector {
		return labels.SelectorFromSet(labels.Set{corev1.LabelTopologyZone: name})
	}
	night, err := policy.During(policy.Window{Start: "22:00", End: "22:05"})
	require.NoError(t, err)
	breaksNodes, oneInTen := simulate.Model{NodeLossRate: 1}, simulate.Model{StuckRate: 0.1}
	text := strings.Builder{}
	for _, tt := range []struct {
		name     string
		strategy strategy
		down     int // nodes that are down before the update
		policies []rollout.Policy
		model    simulate.Model // only StuckRate and NodeLossRate
	}{
		{name: "no policy", strategy: five},
		{name: "20 nodes down", strategy: five, down: 20},
		{name: "20 nodes down, SkipDown", strategy: five, down: 20, policies: []rollout.Policy{policy.SkipDown()}},
		{name: "Canary 3, Bake 10m", strategy: five, policies: canary},
		{name: "Canary 3, Bake 10m, surge", strategy: surge, policies: canary},
		{name: "Canary 3, broken image", strategy: five, policies: canary, model: simulate.Model{StuckRate: 1}},
		{name: "Waves by zone", strategy: five, policies: []rollout.Policy{policy.Waves(zone("zone-a"), zone("zone-b"))}},
		{name: "PerGroup 2 by zone", strategy: five, policies: []rollout.Policy{policy.PerGroup(corev1.LabelTopologyZone, 2)}},
		{name: "During 22:00 to 22:05", strategy: five, policies: []rollout.Policy{night}},
		{name: "new pods break nodes, surge", strategy: surge, model: breaksNodes},
		{name: "the same, MaxUnavailable 15", strategy: surge, policies: []rollout.Policy{policy.MaxUnavailable(15)}, model: breaksNodes},
		{name: "1 node in 10 broken", strategy: ten, model: oneInTen},
		{name: "the same, MaxFailed 5 after 2m", strategy: ten, policies: []rollout.Policy{policy.MaxFailed(5, 2*time.Minute, false)}, model: oneInTen},
		{name: "the same, with a rollback", strategy: ten, policies: []rollout.Policy{policy.MaxFailed(5, 2*time.Minute, true)}, model: oneInTen},
	} {
		o := simulate.Options{Model: simulate.DefaultModel()}
		o.Model.StuckRate, o.Model.NodeLossRate = tt.model.StuckRate, tt.model.NodeLossRate
		if tt.policies != nil {
			o.Plan.Policy = policy.ForAll(tt.policies...)
		}
		r := run(t, withDown(updated(cluster(288, tt.strategy)), tt.down), o)
		fmt.Fprintf(&text, "%-31s %s\n", tt.name, oneLine(r))
		assert.Empty(t, r.Audit.Violations, tt.name)
	}
	plantest.GoldenText(t, "testdata/policies.txt", text.String())
}

// oneLine returns a result as one line.
func oneLine(r simulate.Result) string {
	text := fmt.Sprintf("%3d updated in %s, at most %d unavailable, %s", r.Complete, r.Duration, r.Worst.Unavailable, r.Outcome)
	for _, w := range r.Waits {
		text += fmt.Sprintf(", %d %s", len(w.Nodes), w.Reason)
	}
	return text
}

// TestRollback also checks that a caller can continue after the rollback.
func TestRollback(t *testing.T) {
	s, o := updated(cluster(20, strategy{})), simulate.Options{Model: steady()}
	o.Plan.Policy = policy.ForAll(policy.MaxFailed(1, 2*time.Minute, true))
	o.Model.StuckRate = 1
	r := run(t, s, o)
	assert.Equal(t, simulate.RolledBack, r.Outcome)
	assert.Regexp(t, `^The update to revision agent-\w+ failed \(TooManyFailed\)\. The template of revision agent-\w+ is current again\.$`, r.Rollback)
	assert.Contains(t, simulate.Summary(r), "rollback   "+r.Rollback)
	assert.Equal(t, 2*time.Minute+5*time.Second, r.Duration, "the first pod is created after 5 seconds")

	next := r.Final
	next.Objects.DaemonSet = next.Objects.DaemonSet.DeepCopy()
	next.Objects.DaemonSet.Spec.Template = cluster(1, strategy{}).Objects.DaemonSet.Spec.Template
	o.Model.StuckRate = 0
	r = run(t, next, o)
	assert.Equal(t, simulate.Complete, r.Outcome)
	assert.Equal(t, 20, r.Complete)
	assert.Empty(t, r.Rollback)
}

// TestAuditPolicy audits a plan that was made without the policy.
func TestAuditPolicy(t *testing.T) {
	for _, tt := range []struct {
		name   string
		down   int
		policy rollout.Policy
		want   simulate.Violation // only Rule, Limit and Got
	}{
		{"SkipDown", 20, policy.SkipDown(), simulate.Violation{Rule: simulate.PolicyWait, Got: 20}},
		{"Pause", 0, policy.Pause(), simulate.Violation{Rule: simulate.PolicyWait, Got: 15}},
		{"Partition", 0, policy.Partition(280), simulate.Violation{Rule: simulate.PolicyWait, Limit: 8, Got: 15}},
		{"Canary", 0, policy.Canary(3), simulate.Violation{Rule: simulate.PolicyWait, Limit: 3, Got: 15}},
		{"PerGroupPercent", 0, percentOfZone(1), simulate.Violation{Rule: simulate.PolicyBudget, Limit: 1, Got: 5}},
		{"PerGroup", 0, policy.PerGroup(corev1.LabelTopologyZone, 4), simulate.Violation{Rule: simulate.PolicyBudget, Limit: 4, Got: 5}},
		{"MaxUnavailable", 0, policy.MaxUnavailable(4), simulate.Violation{Rule: simulate.PolicyBudget, Limit: 4, Got: 15}},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s, o := withDown(updated(cluster(288, strategy{unavailable: "5%"})), tt.down), daemonset.Options{Policy: policy.ForAll(tt.policy)}
			plan := plantest.Compute(t, s)
			require.Empty(t, simulate.Audit(s, plan, daemonset.Options{}))
			violations := simulate.Audit(s, plan, o)
			require.NotEmpty(t, violations)
			got := violations[0]
			assert.Equal(t, tt.want, simulate.Violation{Rule: got.Rule, Limit: got.Limit, Got: got.Got})

			plan, err := daemonset.Compute(s, o)
			require.NoError(t, err)
			assert.Empty(t, simulate.Audit(s, plan, o))
		})
	}
}

// TestNoPolicy: dsplan always sets Options.Policy, but most DaemonSets have no policy.
func TestNoPolicy(t *testing.T) {
	s, o := updated(cluster(20, strategy{surge: "2", minReady: 15})), simulate.Options{Model: simulate.DefaultModel()}
	want := encode(t, run(t, s, o))
	o.Plan.Policy = policy.FromAnnotation(policy.Annotation)
	assert.Equal(t, want, encode(t, run(t, s, o)))

	s.Objects.DaemonSet.Annotations = map[string]string{policy.Annotation: "canary: all"}
	violations := simulate.Audit(s, plantest.Compute(t, s), o.Plan)
	require.NotEmpty(t, violations, "no node starts under an invalid policy")
	assert.Equal(t, simulate.PolicyWait, violations[0].Rule)
	assert.Zero(t, run(t, s, o).Complete)
}

// randomPolicy returns a policy with random terms for each node and random limits. All change every minute.
func randomPolicy(seed uint64) rollout.Policy {
	random := func(now time.Time, name string) *rand.Rand {
		h := fnv.New64a()
		fmt.Fprint(h, name, now.Unix()/60)
		return rand.New(rand.NewPCG(seed, h.Sum64()))
	}
	next := func(now time.Time) time.Time { return now.Truncate(time.Minute).Add(time.Minute) }
	return rollout.Policy{
		Node: func(node *corev1.Node, pods []rollout.Pod, now time.Time) rollout.Terms {
			r := random(now, node.Name)
			return rollout.Terms{
				Rank:    r.IntN(4) - 1,
				Group:   []string{"", "a", "b"}[r.IntN(3)],
				Wait:    []rollout.Reason{"", "", "", "Waits"}[r.IntN(4)],
				Exempt:  r.IntN(6) == 0,
				Pending: r.IntN(6) == 0,
				Failed:  r.IntN(6) == 0,
				Until:   next(now),
			}
		},
		Update: func(p rollout.Progress, now time.Time) rollout.Pace {
			p.Attempt = nil                 // its address differs
			r := random(now, fmt.Sprint(p)) // so that the audit must count exactly what the plan counts
			return rollout.Pace{
				Partition: max(r.IntN(16)-8, 0),
				Canary:    max(r.IntN(8)-4, 0),
				InOrder:   r.IntN(3) == 0,
				PerGroup:  r.IntN(4), PerGroupPercent: 20 * r.IntN(4),
				Budget: r.IntN(4),
				Until:  next(now),
			}
		},
	}
}

// TestRandomPolicies simulates random clusters under random policies. Every plan must pass the audit.
func TestRandomPolicies(t *testing.T) {
	gen.SkipInSmallRun(t)
	plans, outcomes := 0, map[simulate.Outcome]int{}
	for seed := range uint64(gen.Seeds(100, 1000)) {
		c := gen.Make(gen.Bytes(seed), gen.Options{Nodes: 30, Lenient: seed%3 == 0, Rewritten: true})
		o := simulate.Options{Model: model(seed), Seed: seed, Plan: c.Options, Limit: time.Hour, Work: 20_000}
		o.Model.NodeLossRate = float64(seed%4) / 10
		o.Plan.Policy = policy.ForAll(randomPolicy(seed))
		r := run(t, c.Snapshot, o)
		require.Empty(t, r.Audit.Violations, "seed %d", seed)
		require.Empty(t, cmp.Diff(encode(t, run(t, c.Snapshot, o)), encode(t, r)), "seed %d", seed)
		plans += r.Audit.Plans
		outcomes[r.Outcome]++
	}
	t.Log(plans, outcomes)
	assert.NotZero(t, outcomes[simulate.Complete])
}

// TestRandomSteer does the same for package steer, with ready-made policies.
func TestRandomSteer(t *testing.T) {
	zone := func(name string) labels.Selector {
		return labels.SelectorFromSet(labels.Set{corev1.LabelTopologyZone: name})
	}
	policies := []rollout.Policy{
		{},
		policy.Canary(2), policy.SkipDown(), policy.Partition(3), policy.MaxUnavailable(2), policy.Bake(time.Minute),
		policy.PerGroup(corev1.LabelTopologyZone, 1), policy.Waves(zone("a"), zone("b")), policy.MaxFailed(2, time.Minute, true),
	}
	blame := []rollout.Policy{{}, policy.Tolerate(intstr.FromInt32(2)), policy.Tolerate(intstr.FromString("20%")), {}}
	blame[3].Rules.Stages = []*rollout.Stage{{Nodes: intstr.FromInt32(1), Canary: true, PerLabel: corev1.LabelTopologyZone}}
	plans, outcomes := 0, map[simulate.Outcome]int{}
	for seed := range uint64(gen.Sample(gen.Seeds(100, 1000))) {
		c := gen.Make(gen.Bytes(seed), gen.Options{Nodes: 30, Lenient: seed%3 == 0, Rewritten: true})
		o := simulate.Options{Model: model(seed), Seed: seed, Plan: c.Options, Limit: time.Hour, Work: 20_000, Steer: true}
		o.Model.NodeLossRate = float64(seed%4) / 10
		o.Plan.Policy = policy.ForAll(policies[seed%9], policies[seed/9%9], blame[seed/2%4])
		r := run(t, c.Snapshot, o)
		require.Empty(t, r.Audit.Violations, "seed %d", seed)
		plans += r.Audit.Plans
		outcomes[r.Outcome]++
	}
	t.Log(plans, outcomes)
	assert.NotZero(t, outcomes[simulate.Complete])
}

func percentOfZone(percent int) rollout.Policy {
	p := policy.PerGroup(corev1.LabelTopologyZone, 0)
	p.Update = func(rollout.Progress, time.Time) rollout.Pace { return rollout.Pace{PerGroupPercent: percent} }
	return p
}
