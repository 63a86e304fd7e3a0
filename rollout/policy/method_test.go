package policy_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestMethodFields(t *testing.T) {
	read := func(text string) (rollout.Policy, error) {
		ds := &appsv1.DaemonSet{}
		ds.Annotations = map[string]string{policy.Annotation: text}
		return policy.FromAnnotation(policy.Annotation)(ds)
	}
	for text, want := range map[string]rollout.Method{
		"prePull: true":       {PrePull: true},
		"gate: example.com/x": {Gate: "example.com/x"},
		"{inPlace: true, gate: x, steps: [1, 10%, 50%], analysis: external}": {PrePull: true, Gate: "x", InPlace: true},
	} {
		p, err := read(text)
		require.NoError(t, err, text)
		require.False(t, p.IsZero(), text)
		require.Equal(t, want, p.Rules.Method, text)
	}
	for text, want := range map[string]string{
		"steps: [0]":                                `steps\[0\]`,
		"steps: [many]":                             `steps\[0\]`,
		"steps: [2, 2]":                             `steps\[1\].*larger`,
		"steps: [50%, 3, 10%]":                      `steps\[2\].*larger`,
		"analysis: external":                        "analysis.*steps",
		"{steps: [1], analysis: manual}":            "analysis.*external",
		"gate: false":                               "label of your own",
		"gate: kubernetes.io/hostname":              "label of your own",
		"{gate: x, waves: [{x: a}]}":                "gate.*waves",
		"{gate: x, canary: {nodeSelector: {x: a}}}": "gate.*canary.nodeSelector",
		"{gate: x, waves: [{matchExpressions: [{key: x, operator: Exists}]}]}": "gate.*waves",
		"gate: not a key": "gate",
		"{gate: x, perGroup: {nodeLabel: x, maxUnavailable: 1}}": "gate.*perGroup.nodeLabel",
	} {
		_, err := read(text)
		require.Error(t, err, text)
		require.Regexp(t, want, err.Error())
	}
}
