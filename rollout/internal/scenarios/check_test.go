package scenarios_test

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// policyFunc is the type of Options.Policy.
type policyFunc = func(*appsv1.DaemonSet) (rollout.Policy, error)

// waysToPass returns the ways in which users combine policies in Go.
func waysToPass(policies ...rollout.Policy) map[string]policyFunc {
	nested := rollout.Policy{}
	for _, p := range policies {
		nested = rollout.All(rollout.All(nested), rollout.All(p, policy.SkipDown()))
	}
	return map[string]policyFunc{
		"ForAll": policy.ForAll(policies...),
		"All":    func(*appsv1.DaemonSet) (rollout.Policy, error) { return rollout.All(policies...), nil },
		"nested": func(*appsv1.DaemonSet) (rollout.Policy, error) { return nested, nil },
	}
}

// updateOfThree returns an update of three nodes, of which the first ones have an updated pod.
func updateOfThree(updated int) daemonset.Snapshot {
	v1, v2 := plantest.DaemonSet("demo/agent"), plantest.DaemonSet("demo/agent", plantest.Image("registry.example/agent:v2"))
	of := []*appsv1.DaemonSet{v1, v1, v1}
	for i := range updated {
		of[i] = v2
	}
	return plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Pod(of[0], "a"),
		plantest.Node("b"), plantest.Pod(of[1], "b"), plantest.Node("c"), plantest.Pod(of[2], "c"))
}

func listOf(policies ...rollout.Policy) []rollout.Policy { return policies }

func handWritten(pace rollout.Pace) rollout.Policy {
	return rollout.Policy{Update: func(rollout.Progress, time.Time) rollout.Pace { return pace }}
}

func TestInvalidPolicyInGo(t *testing.T) {
	const gate = "example.com/a"
	gated := labels.SelectorFromSet(labels.Set{gate: "x"})
	window, _ := policy.During(policy.Window{Start: "late"})
	fromSpec, err := policy.Spec{Gate: gate}.Policy(nil)
	require.NoError(t, err)
	for _, tt := range []struct {
		give []rollout.Policy
		want string
	}{
		{listOf(policy.Gate(gate), policy.Gate("example.com/b")), `gate: a policy can have only one, not "example.com/a" and "example.com/b"`},
		{listOf(policy.Gate("b"), policy.Canary(1), fromSpec), "gate: a policy can have only one"},
		{listOf(fromSpec, rollout.Policy{Rules: rollout.Rules{Method: rollout.Method{Gate: "b"}}}), "gate: a policy can have only one"},
		{listOf(policy.Gate("")), `gate: "" is not a label key`},
		{listOf(policy.Gate("a b")), `gate: "a b" is not a label key`},
		{listOf(rollout.Policy{Rules: rollout.Rules{Method: rollout.Method{Gate: "a b"}}}), `gate: "a b" is not a label key`},
		{listOf(policy.Canary(-1), policy.Gate(gate), policy.Gate("b")), "canary.nodes: must be at least 1"},
		{listOf(policy.Gate("kubernetes.io/os")), "gate: must be a node label of your own"},
		{listOf(policy.Gate(gate), policy.PerGroup(gate, 1)), "gate: must differ from perGroup.nodeLabel"},
		{listOf(policy.Waves(gated), policy.Gate(gate)), "gate: must differ from the labels of waves"},
		{listOf(policy.CanaryNodes(gated), policy.Gate(gate)), "gate: must differ from the labels of canary.nodeSelector"},
		{listOf(policy.CanaryPerLabel(gate, intstr.FromInt32(1)), policy.Gate(gate)), "gate: must differ from canary.perLabel"},
		{listOf(policy.Partition(-1)), "partition: must be at least 0"},
		{listOf(policy.MaxUnavailable(-1)), "maxUnavailable: must be at least 1"},
		{listOf(policy.PerGroup("zone", -1)), "perGroup.maxUnavailable: must be at least 1"},
		{listOf(policy.PerGroup("", 1)), `perGroup.nodeLabel: "" is not a label key`},
		{listOf(policy.Canary(-1)), "canary.nodes: must be at least 1"},
		{listOf(policy.CanaryPerLabel("a b", intstr.FromInt32(1))), "canary.perLabel: "},
		{listOf(policy.CanaryPerLabel("", intstr.FromString("1"))), `canary.nodes: "1" is not a percentage`},
		{listOf(policy.Steps(intstr.FromInt32(1), intstr.FromString("1.5%"))), "steps[1]: "},
		{listOf(rollout.Policy{Rules: rollout.Rules{Stages: []*rollout.Stage{{Nodes: intstr.FromInt32(-1)}}}}), "stage 1: -1 is negative"},
		{listOf(policy.CanaryNodes(nil)), "canary.nodeSelector: is nil"},
		{listOf(policy.Waves(gated, nil)), "waves[1]: is nil"},
		{listOf(policy.Waves(labels.SelectorFromSet(labels.Set{"zone": "a b"}))), `waves[0]: "a b" is not a label value`},
		{listOf(policy.Tolerate(intstr.FromString("some"))), "tolerateFailed: "},
		{listOf(policy.Tolerate(intstr.FromInt32(1)), policy.Tolerate(intstr.FromInt32(-1))), "tolerateFailed: -1 is negative"},
		{listOf(policy.MaxFailed(0, time.Minute, false)), "maxFailed: needs at least 1"},
		{listOf(policy.MaxFailed(1, time.Minute, false), policy.MaxFailed(1, 0, true)), "maxFailed: needs at least 1"},
		{listOf(window), "window.start: "},
	} {
		for way, p := range waysToPass(tt.give...) {
			for _, steer := range []bool{false, true} {
				plan, err := daemonset.Compute(updateOfThree(0), daemonset.Options{Policy: p, Steer: steer})
				require.NoError(t, err)
				require.Equal(t, rollout.Phase(daemonset.InvalidPolicy), plan.Rollout.Phase, "%s: %s", way, tt.want)
				assert.Contains(t, plan.Rollout.Message, tt.want, way)
				assert.Zero(t, len(plan.Deletes)+len(plan.Requests)+len(plan.Pulls)+len(plan.Updates), "%s: %s", way, tt.want)
			}
		}
	}
}

func TestIneffectivePolicyInGo(t *testing.T) {
	one, two := intstr.FromInt32(1), intstr.FromInt32(2)
	for _, tt := range []struct {
		give []rollout.Policy
		want string // empty means no warning
	}{
		{listOf(policy.Approval()), "approval: has no effect without canary, steps or waves"},
		{listOf(policy.Approval(), policy.Steps()), "approval: has no effect"},
		{listOf(policy.Approval(), policy.Waves()), "waves: has no effect"},
		{listOf(policy.Bake(time.Minute)), "bakeTime: has no effect"},
		{listOf(policy.Analysis()), "analysis: has no effect"},
		{listOf(policy.Analysis(), handWritten(rollout.Pace{Canary: 1})), "analysis: has no effect"},
		{listOf(policy.Canary(0)), "canary.nodes: must be at least 1"},
		{listOf(policy.Canary(1), policy.Bake(0)), "bakeTime: must be a duration"},
		{listOf(policy.MaxUnavailable(0)), "maxUnavailable: must be at least 1"},
		{listOf(policy.PerGroup("zone", 0)), "perGroup.maxUnavailable: must be at least 1"},
		{listOf(policy.Steps(two, one)), "steps[1]: must be larger"},
		{listOf(policy.CanaryNodes(labels.Everything())), "canary.nodeSelector: must contain a node label"},
		{listOf(policy.PerGroup("zone", 1), policy.PerGroup("rack", 1)), "perGroup.nodeLabel: is set twice"},
		{listOf(policy.Tolerate(two), policy.Tolerate(one)), "tolerateFailed: is set twice"},
		{listOf(policy.MaxFailed(2, time.Minute, false), policy.MaxFailed(1, time.Minute, true)), "maxFailed: is set twice"},
		{listOf(policy.Canary(1), policy.Approval("a"), policy.Approval("b")), "approval: is set twice"},
		{listOf(policy.Canary(0), policy.Tolerate(two), policy.Tolerate(one)), "canary.nodes: must be at least 1"},

		{listOf(policy.Approval(), policy.Bake(time.Minute), policy.Analysis(), policy.Canary(1)), ""},
		{listOf(policy.Approval(), policy.Bake(time.Minute), handWritten(rollout.Pace{Canary: 1})), ""},
		{listOf(policy.Approval(), handWritten(rollout.Pace{InOrder: true})), ""},
		{listOf(policy.Gate("example.com/a"), policy.Gate("example.com/a")), ""},
		{listOf(policy.Canary(1), policy.Approval("a"), policy.Approval("a")), ""},
		{listOf(policy.PerGroup("zone", 1), policy.PerGroup("zone", 2), policy.Tolerate(one), policy.Tolerate(one), policy.Partition(0)), ""},
	} {
		for way, p := range waysToPass(tt.give...) {
			for _, updated := range []int{0, 3} {
				plan, err := daemonset.Compute(updateOfThree(updated), daemonset.Options{Policy: p})
				require.NoError(t, err)
				assert.Equal(t, updated == 0, len(plan.Deletes)+len(plan.Requests) > 0, "%s: %s", way, plan.Rollout)
				if tt.want == "" {
					assert.Empty(t, plan.Warnings, way)
					continue
				}
				require.Len(t, plan.Warnings, 1, "%s: %s", way, tt.want)
				assert.Equal(t, daemonset.IneffectivePolicy, plan.Warnings[0].Reason)
				assert.Contains(t, plan.Warnings[0].Detail, tt.want, way)
				assert.Contains(t, plan.Rollout.Message, tt.want, way)
			}
		}
	}
}

// TestAnnotationApprovesPolicyInGo follows the advice of the message.
func TestAnnotationApprovesPolicyInGo(t *testing.T) {
	for _, give := range [][]rollout.Policy{
		{policy.Canary(1), policy.Approval()},
		{policy.Canary(1), policy.Approval("a"), policy.Approval("b")},
		{handWritten(rollout.Pace{Canary: 1}), policy.Approval()},
	} {
		for way, p := range waysToPass(give...) {
			with := func(approved string) daemonset.Plan {
				s := updateOfThree(1)
				metav1.SetMetaDataAnnotation(&s.Objects.DaemonSet.ObjectMeta, policy.ApprovedAnnotation, approved)
				plan, err := daemonset.Compute(s, daemonset.Options{Policy: p})
				require.NoError(t, err)
				return plan
			}
			waiting := with("other")
			assert.Empty(t, waiting.Deletes, way)
			assert.Len(t, with("other, "+waiting.Rollout.Approval).Deletes, 1, way)
			assert.Contains(t, with(strings.Repeat("a", 17<<10)).Rollout.Message, "remove old approvals", way)
		}
	}
}

func TestEmptyKeyOfAnAffinityIsNoGate(t *testing.T) {
	s := updateOfThree(0)
	term := corev1.NodeSelectorTerm{MatchExpressions: []corev1.NodeSelectorRequirement{{Operator: corev1.NodeSelectorOpExists}}}
	s.Objects.DaemonSet.Spec.Template.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{term}},
	}}
	plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.ForAll(policy.PrePull())})
	require.NoError(t, err)
	require.NotEqual(t, rollout.Phase(daemonset.InvalidPolicy), plan.Rollout.Phase)
}
