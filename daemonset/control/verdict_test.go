package control_test

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestVerdict(t *testing.T) {
	judged := func(label string) edit {
		return func(o *daemonset.Objects) {
			o.Pods[0].Labels[label] = o.Pods[0].Labels[appsv1.ControllerRevisionHashLabelKey]
		}
	}
	unready := func(o *daemonset.Objects) { plantest.NotReady()(o.Pods[0]) }
	for name, tt := range map[string]struct {
		edit         edit
		passed       bool
		attempt, err string
	}{
		"awaited":       {judged("other"), true, "", ""},
		"paused":        {annotate(policy.PausedAnnotation, "true"), true, "", ""},
		"changed":       {judged(rollout.FailedLabel), true, "", ""},
		"failed early":  {unready, false, "", ""},
		"passed early":  {unready, true, "", "no pods"},
		"twice":         {judged(rollout.PassedLabel), true, "", "no pods"},
		"half a stage":  {annotate(policy.Annotation, "{steps: [2], analysis: external}"), true, "", "no pods"},
		"other attempt": {judged("other"), true, "x/1", "no verdict was given"},
		"no analysis":   {annotate(policy.Annotation, manual), false, "", "lacks analysis"},
	} {
		t.Run(name, func(t *testing.T) {
			s := canary(annotate(policy.Annotation, "{steps: [1], analysis: external}"), tt.edit)
			s.Objects.Pods[0].ResourceVersion = "5"
			c, err := control.Verdict(s, tt.passed, tt.attempt)
			if tt.err != "" {
				require.ErrorContains(t, err, tt.err)
				return
			}
			require.NoError(t, err)
			require.Len(t, c.Pods, 1)
			label := map[bool]string{true: rollout.PassedLabel, false: rollout.FailedLabel}
			version := map[bool]string{true: `"resourceVersion":"5",`}[tt.passed]
			assert.JSONEq(t, `{"metadata":{"uid":"pod-agent-a",`+version+`"labels":{"`+label[!tt.passed]+`":null,"`+
				label[tt.passed]+`":"`+s.Objects.Pods[0].Labels[appsv1.ControllerRevisionHashLabelKey]+`"}}}`, string(c.Pods[0].Patch))
		})
	}
}

func TestHandBackWarnsAboutMethods(t *testing.T) {
	c, err := control.HandBack(canary(annotate(policy.Annotation, "gate: example.com/drained"), func(o *daemonset.Objects) {
		plantest.Label("example.com/drained", "working")(o.Nodes[0])
		o.Pods[0].Annotations = map[string]string{rollout.PatchAnnotation: `{"containers":[{"name":"main","id":"old"}]}`}
	}))
	require.NoError(t, err)
	require.Len(t, c.Warnings, 3)
	assert.Contains(t, c.Warnings[1], "holds 1 node")
	assert.Contains(t, c.Warnings[2], "1 pod is unfinished")
}

func TestHandBackWarnsAboutFailedPull(t *testing.T) {
	s := canary(annotate(policy.Annotation, "prePull: true"))
	plan, err := steer.Preview(s, daemonset.Options{})
	require.NoError(t, err)
	pull := plan.Pulls[0].Pod
	pull.Status.Phase, pull.CreationTimestamp.Time = "Failed", s.Now
	s.Objects.Pods = append(s.Objects.Pods, pull)
	c, err := control.HandBack(s)
	require.NoError(t, err)
	require.Len(t, c.Warnings, 2)
	assert.Contains(t, c.Warnings[1], "working pods are deleted")
}

func TestPauseNamesTheGate(t *testing.T) {
	c, err := control.Pause(canary(annotate(policy.Annotation, "gate: example.com/drained")))
	require.NoError(t, err)
	assert.Contains(t, c.Message, "request to the gate still update")
}
