package dump_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestMisspelledKeys(t *testing.T) {
	for want, keys := range map[string][]string{
		policy.Annotation: {
			"daemonplan.dev/rolout-policy", "daemonplan.dev/rollout_policy", "daemonplan.dev/RolloutPolicy", "daemonplan.dev/rollout-policies",
			"daemonplan.dev/policy", "daemonplan.dev/rollout-strategy", "daemonplan.io/rollout-policy", "deamonplan.io/rollout-policy", "DaemonPlan.dev/rollout-policy",
			"daemonplan/rollout-policy", "dsplan.dev/rollout-policy", "daemonplan.dev.rollout-policy", "rollout-policy",
		},
		policy.PausedAnnotation:   {"daemonplan.dev/pause", "daemonplan.dev/pasued", "daemonplan.io/paused"},
		policy.ApprovedAnnotation: {"daemonplan.dev/approved", "daemonplan.dev/approve-revison", "daemonplan.dev/approved-revisions"},
		"": {
			policy.Annotation, policy.PausedAnnotation, policy.ApprovedAnnotation, steer.ProgramAnnotation, daemonset.RecordAnnotation, daemonset.PullLabel,
			rollout.OrderAnnotation, rollout.PassedLabel, rollout.FailedLabel, rollout.PatchAnnotation, rollout.RequestLabel, rollout.RequestTimeAnnotation,
			"daemonplan.dev/class", "daemonplan.dev/drain-cutoff", "daemonplan.dev/owner", "daemonplan.dev/paused-reason",
			"example.com/rollout-policy", "cluster.x-k8s.io/paused", "daemonset.dev/paused", "paused", "policy", appsv1.DeprecatedTemplateGeneration, "", "/",
		},
	} {
		for _, key := range keys {
			ds := plantest.DaemonSet("demo/agent")
			ds.Annotations = map[string]string{key: "true"}
			got := dump.PolicyTypos(daemonset.Objects{DaemonSet: ds}, "")
			if want == "" {
				assert.Empty(t, got, key)
			} else {
				assert.Equal(t, []string{`the annotation "` + key + `" has no effect; did you mean the annotation ` + want + " of the DaemonSet? Then correct it before you delete a pod by hand."}, got)
			}
		}
	}
}

func TestMisplacedKeys(t *testing.T) {
	for place, field := range map[string]func(*appsv1.DaemonSet) *map[string]string{
		"the label":                   func(ds *appsv1.DaemonSet) *map[string]string { return &ds.Labels },
		"the pod template label":      func(ds *appsv1.DaemonSet) *map[string]string { return &ds.Spec.Template.Labels },
		"the pod template annotation": func(ds *appsv1.DaemonSet) *map[string]string { return &ds.Spec.Template.Annotations },
	} {
		o := daemonset.Objects{DaemonSet: plantest.DaemonSet("demo/agent")}
		*field(o.DaemonSet) = map[string]string{policy.Annotation: "production"}
		assert.Contains(t, strings.Join(dump.PolicyTypos(o, ""), "\n"), place+` "daemonplan.dev/rollout-policy" has no effect`)
		o.DaemonSet.Annotations = map[string]string{policy.Annotation: "production"}
		assert.Empty(t, dump.PolicyTypos(o, ""), "a copy of the annotation loses nothing")
	}
}

func TestTyposInPolicy(t *testing.T) {
	nodes := []*corev1.Node{nil, plantest.Node("a"), plantest.Node("b", plantest.Label("pool", "test"))}
	expression := func(text string) string { return "waves: [{matchExpressions: [{" + text + "}]}]" }
	for _, tt := range []struct{ give, want string }{
		{"production", ""},
		{"canary: {nodez: 150%}", ""},
		{"{partition: 100%, maxUnavailable: 150, steps: [1, 100%]}", ""},
		{"partition: 101%", "^partition of the rollout policy is 101%, which is more than 100%$"},
		{"maxUnavailable: 200%", "^maxUnavailable .* 200%"},
		{"tolerateFailed: 200%", "^tolerateFailed .* 200%"},
		{"canary: {nodes: 200%}", "^canary.nodes .* 200%"},
		{"steps: [10%, 110%]", `^steps\[1\] .* 110%`},
		{"perGroup: {nodeLabel: pool, maxUnavailable: 200%}", "^perGroup.maxUnavailable .* 200%"},
		{"{canary: {nodes: 1, perLabel: pool}, waves: [{pool: test}], gate: example.com/drained}", ""},
		{"canary: {nodes: 1, perLabel: pol}", "^no node has the label pol, which the rollout policy names in canary.perLabel$"},
		{"perGroup: {nodeLabel: pol, maxUnavailable: 1}", "label pol, .* perGroup.nodeLabel$"},
		{"canary: {nodeSelector: {pool: tset}}", "label pool=tset, .* canary.nodeSelector$"},
		{"waves: [{pool: test}, {pol: test}]", "label pol=test, .* waves$"},
		{expression("key: pol, operator: Exists"), "label pol, .* waves$"},
		{expression("key: pool, operator: In, values: [x, z]"), `label pool in \(x,z\), .* waves$`},
		{expression("key: pool, operator: In, values: [x, test]"), ""},
		{expression("key: spot, operator: DoesNotExist"), ""},
		{expression("key: pool, operator: NotIn, values: [x]"), ""},
	} {
		t.Run(tt.give, func(t *testing.T) {
			o := daemonset.Objects{DaemonSet: plantest.DaemonSet("demo/agent", plantest.Policy(tt.give)), Nodes: nodes}
			got := dump.PolicyTypos(o, "")
			if tt.want == "" {
				assert.Empty(t, got)
			} else if assert.Len(t, got, 1) {
				assert.Regexp(t, tt.want, got[0])
			}
			assert.Empty(t, dump.PolicyTypos(o, "{}"), "the text replaces the annotation")
			o.Nodes = nil
			assert.NotContains(t, strings.Join(dump.PolicyTypos(o, ""), "\n"), "no node", "a manifest shows no labels")
		})
	}
}
