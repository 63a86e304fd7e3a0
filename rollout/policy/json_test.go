package policy_test

import (
	"encoding/json"
	"math"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/rollout/policy"
)

func oneOf[T any](rng *rand.Rand, values ...T) T { return values[rng.IntN(len(values))] }

// sometimes returns the zero value in most calls, so that many Specs are valid.
func sometimes[T any](rng *rand.Rand, values ...T) (zero T) {
	return oneOf(rng, zero, zero, oneOf(rng, values...))
}

func randomGoSpec(rng *rand.Rand) policy.Spec {
	nodes := func() *intstr.IntOrString {
		n := intstr.Parse(oneOf(rng, "0", "1", "8", "2147483647", "10%", "010%", "200%"))
		return &n
	}
	labels := func() map[string]string {
		return map[string]string{oneOf(rng, "zone", "a.b/c", "null", "1", "true", "matchLabels", "MatchExpressions"): oneOf(rng, "", "a", "1.30", "null", "010")}
	}
	selector := func() *metav1.LabelSelector {
		return &metav1.LabelSelector{MatchLabels: oneOf(rng, nil, labels()), MatchExpressions: oneOf(rng, nil,
			[]metav1.LabelSelectorRequirement{{Key: "a", Operator: "Exists"}, {Key: "b", Operator: "In", Values: []string{"", "no"}}})}
	}
	number := func() int { return oneOf(rng, 0, 1, 9, math.MaxInt32, math.MaxInt) }
	duration := metav1.Duration{Duration: oneOf(rng, 1500*time.Nanosecond, 90*time.Second, 48*time.Hour, math.MaxInt64)}
	return policy.Spec{
		Paused: sometimes(rng, true), SkipDownNodes: sometimes(rng, true), KeepStable: sometimes(rng, true), KeepSpec: sometimes(rng, true),
		CountCordonedNodes: sometimes(rng, true), PrePull: sometimes(rng, true), InPlace: sometimes(rng, true), Gate: sometimes(rng, "a.b/gate", "null"),
		Partition: sometimes(rng, nodes()), MaxUnavailable: sometimes(rng, nodes()), TolerateFailed: sometimes(rng, nodes()),
		PerGroup: sometimes(rng, &policy.GroupSpec{NodeLabel: "zone", MaxUnavailable: number(), Share: oneOf(rng, "", "10%")}),
		Canary: sometimes(rng, &policy.CanarySpec{Nodes: nodes(), PerLabel: sometimes(rng, "pool")},
			&policy.CanarySpec{NodeSelector: labels()}, &policy.CanarySpec{Selector: selector()}),
		Waves: sometimes(rng, []map[string]string{labels(), labels()}), WaveSelectors: sometimes(rng, []metav1.LabelSelector{*selector()}),
		Steps: sometimes(rng, []intstr.IntOrString{*nodes(), *nodes()}), BakeTime: sometimes(rng, &duration),
		Approval: sometimes(rng, policy.Manual), Analysis: sometimes(rng, policy.External),
		Window:    sometimes(rng, &policy.Window{Start: "22:00", End: sometimes(rng, "24:00"), Days: sometimes(rng, []string{"Sat", "Mon-Wed,\tFri"})}),
		MaxFailed: sometimes(rng, &policy.FailureSpec{Pods: number(), Deadline: duration, Rollback: sometimes(rng, true)}),
	}
}

// TestParseReadsJSON checks that an operator can copy a valid Spec into the annotation, and that an invalid one stays invalid.
func TestParseReadsJSON(t *testing.T) {
	valid := 0
	for seed := range uint64(5000) {
		give := randomGoSpec(rand.New(rand.NewPCG(seed, 1)))
		text, err := json.Marshal(give)
		require.NoError(t, err)
		got, err := policy.Parse(text)
		if give.Validate() != nil {
			require.Error(t, err, "%s", text)
			continue
		}
		valid++
		require.NoError(t, err, "%s", text)
		require.Equal(t, give, got, "%s", text)
	}
	assert.Greater(t, valid, 500)
}

func TestWithoutDaemonSet(t *testing.T) {
	p, err := policy.Spec{Steps: []intstr.IntOrString{intstr.FromInt32(1)}, Approval: policy.Manual}.Policy(nil)
	require.NoError(t, err)
	assert.Empty(t, p.Rules.Approval.Approved)
	p, err = policy.FromAnnotation(policy.Annotation)(nil)
	require.NoError(t, err)
	assert.True(t, p.IsZero())
	assert.EqualError(t, policy.Spec{Approval: "yes"}.Validate(), "approval: must be manual")
}
