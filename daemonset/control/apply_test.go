package control_test

import (
	"encoding/json"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/control"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func applied(t *testing.T, s daemonset.Snapshot, decide decision) daemonset.Objects {
	t.Helper()
	before, err := json.Marshal(s)
	require.NoError(t, err)
	c, err := decide(s)
	require.NoError(t, err)
	got, err := c.ApplyTo(s)
	require.NoError(t, err)
	after, err := json.Marshal(s)
	require.NoError(t, err)
	require.JSONEq(t, string(before), string(after), "the snapshot is not modified")
	return got.Objects
}

func TestApplyToRaisesGenerations(t *testing.T) {
	s := canary(annotate(appsv1.DeprecatedTemplateGeneration, "3"), annotate(policy.PausedAnnotation, "false"))
	s.Objects.DaemonSet.Status.Conditions[0].Reason = plantest.Pod(version("v1"), "b").Labels[appsv1.ControllerRevisionHashLabelKey]
	s.Objects.StoredTemplate, _ = json.Marshal(s.Objects.DaemonSet.Spec.Template)
	for _, tt := range []struct {
		name               string
		give               decision
		generation         int64
		template, image    string
		paused             string
		keepsStoredVersion bool
	}{
		{"an annotation", control.Pause, 1, "3", "agent:v3", "true", true},
		{"the strategy", control.HandBack, 2, "3", "agent:v3", "", true},
		{"the template", control.Abort, 2, "4", "agent:v1", "", false},
	} {
		got := applied(t, s, tt.give)
		ds := got.DaemonSet
		require.Equal(t, tt.generation, ds.Generation, tt.name)
		require.Equal(t, tt.template, ds.Annotations[appsv1.DeprecatedTemplateGeneration], tt.name)
		require.Equal(t, plantest.DaemonSet("demo/agent", plantest.Image(tt.image)).Spec.Template, ds.Spec.Template, tt.name)
		require.Equal(t, tt.paused, ds.Annotations[policy.PausedAnnotation], tt.name)
		require.Equal(t, tt.keepsStoredVersion, got.StoredTemplate != nil, tt.name)
		require.Equal(t, "7", ds.ResourceVersion, tt.name)
	}
}

func TestApplyToNeedsNoServer(t *testing.T) {
	s := canary(func(o *daemonset.Objects) { o.DaemonSet.UID, o.DaemonSet.ResourceVersion = "", "" })
	ds := applied(t, s, control.Pause).DaemonSet
	require.Equal(t, "true", ds.Annotations[policy.PausedAnnotation])
	require.Empty(t, string(ds.UID)+ds.ResourceVersion)

	c, err := control.Pause(s)
	require.NoError(t, err)
	_, err = c.Patch(s.Objects.DaemonSet)
	require.Error(t, err, "a real write keeps its preconditions")
}

func TestApplyToPodsAndConflicts(t *testing.T) {
	analyzed := annotate(policy.Annotation, "{canary: {nodes: 1}, analysis: external}")
	pass := func(s daemonset.Snapshot) (control.Change, error) { return control.Verdict(s, true, "") }
	pods := applied(t, canary(analyzed), pass).Pods
	require.Equal(t, pods[0].Labels[appsv1.ControllerRevisionHashLabelKey], pods[0].Labels[rollout.PassedLabel])
	require.NotContains(t, pods[1].Labels, rollout.PassedLabel)

	c, err := pass(canary(analyzed))
	require.NoError(t, err)
	for _, tt := range []struct {
		give edit
		want string
	}{
		{func(o *daemonset.Objects) { o.Pods[0] = nil }, "agent-a was deleted"},
		{func(o *daemonset.Objects) { o.Pods[0].UID = "other" }, "agent-a was changed"},
		{func(o *daemonset.Objects) { o.Pods[0].ResourceVersion = "8" }, "agent-a was changed"},
		{func(o *daemonset.Objects) { o.DaemonSet.Generation++ }, "the DaemonSet was changed"},
		{func(o *daemonset.Objects) { o.DaemonSet = nil }, "a snapshot with a DaemonSet"},
	} {
		_, err := c.ApplyTo(canary(analyzed, tt.give))
		require.ErrorContains(t, err, tt.want)
	}
	_, err = control.Change{}.ApplyTo(canary())
	require.ErrorContains(t, err, "needs a decision")
}
