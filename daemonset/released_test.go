package daemonset_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// TestReleasedOrders contains orders as commit 85f19297 writes them. DaemonSets store them, so never remove or change an entry.
func TestReleasedOrders(t *testing.T) {
	v1, v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1")), plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"))
	for _, tt := range []struct {
		give, record, want string
	}{
		{"1798243200 reject new", `{"version":1,"attempt":2,"stable":"old"}`, "new"},
		{"1798243200 retry new", `{"version":1,"attempt":2,"stable":"old","rejected":["new"],"orders":1}`, ""},
		{"1 retry new", `{"version":1,"attempt":2,"stable":"old","rejected":["new"],"orders":1798243200}`, "new"},
	} {
		s := plantest.Snapshot(v2.DeepCopy(), v1, v2, plantest.Node("a"))
		for i, hash := range []string{"old", "new"} {
			s.Objects.Revisions[i].Labels["controller-revision-hash"] = hash
		}
		s.Objects.Revisions[1].Annotations = map[string]string{"daemonplan.dev/rollout-record": tt.record}
		s.Objects.DaemonSet.Annotations = map[string]string{"daemonplan.dev/rollout-policy": "keepSpec: true", "daemonplan.dev/order": tt.give}
		plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)})
		require.NoError(t, err)
		assert.Empty(t, plan.Warnings, tt.give)
		assert.Equal(t, tt.want, plan.Rollout.Rejected, tt.give)
		assert.EqualValues(t, 1798243200, plan.Rollout.Orders, tt.give)
	}
}

// TestReleasedProduction continues rollouts from records that commit 13fe684e has written for the policy production. Their digests of
// the stages and of the rejected template must keep their meaning. Never remove or change an entry.
func TestReleasedProduction(t *testing.T) {
	const (
		baking = `{"version":1,"attempt":2,"started":"2026-03-10T11:00:00Z","stable":"766f7784bd",` +
			`"stages":"QOEU8bjF","opened":"2026-03-10T11:00:00Z","hadNodes":true,"chosen":["3EyGAeyM"],"unsteady":{"3EyGAeyM":"2026-03-10T12:00:00Z"}}`
		passed = `{"version":1,"attempt":2,"started":"2026-03-10T11:00:00Z","stable":"766f7784bd",` +
			`"stages":"QOEU8bjF","passed":1,"opened":"2026-03-10T12:00:00Z","hadNodes":true,"chosen":["3EyGAeyM"]}`
		rejected = `{"version":1,"attempt":2,"started":"2026-03-10T11:00:00Z","stable":"766f7784bd","rejected":["786c545c7c"],"release":"LhEuyVRG","orders":1,` +
			`"stages":"QOEU8bjF","opened":"2026-03-10T11:00:00Z","hadNodes":true,"chosen":["3EyGAeyM"],"unsteady":{"3EyGAeyM":"2026-03-10T12:00:00Z"}}`
	)
	for _, tt := range []struct {
		name, record string
		readyFor     time.Duration // of the canary
		want         rollout.Phase
	}{
		{"the canary bakes", baking, 10*time.Minute - time.Second, "CanaryIncomplete"},
		{"the canary has baked", baking, 10 * time.Minute, "Updating"},
		{"a passed stage does not bake again", passed, time.Minute, "Updating"},
		{"only the digest identifies a deleted revision", rejected, 10 * time.Minute, "Rejected"},
	} {
		v1 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1"))
		v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"), plantest.Policy("production"))
		v2.Spec.Template.Annotations = map[string]string{"kubectl.kubernetes.io/restartedAt": "2026-03-10T11:00:00Z"}
		s := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Node("b"),
			plantest.Pod(v2, "a", plantest.ReadyFor(tt.readyFor)), plantest.Pod(v1, "b"))
		for _, labels := range []map[string]string{s.Objects.Revisions[0].Labels, s.Objects.Pods[1].Labels} {
			labels["controller-revision-hash"] = "766f7784bd" // with each version of k8s.io/api
		}
		s.Objects.Revisions[1].Annotations = map[string]string{"daemonplan.dev/rollout-record": tt.record}
		plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)})
		require.NoError(t, err)
		assert.Empty(t, plan.Warnings, tt.name)
		assert.Equal(t, tt.want, plan.Rollout.Phase, tt.name)
	}
}

// TestReleasedDigests contains digests of releases as commit 41e9b5d4 writes them. Only they identify a release whose revision is
// deleted, so they must keep their meaning. Never remove or change an entry.
func TestReleasedDigests(t *testing.T) {
	const digestOfV2 = `"LhEuyVRG"`
	for _, tt := range []struct {
		name, fields string
		want         rollout.Phase
	}{
		{"an unknown release", `"stable":"deleted"`, "CanaryIncomplete"},
		{"the stable release", `"stable":"deleted","stableRelease":` + digestOfV2, "Updating"},
		{"the previous release", `"stable":"deleted","stableRelease":"3EyGAeyM","previous":"older","previousRelease":` + digestOfV2, "Updating"},
		{"a rejected release", `"stable":"deleted","rejected":["bad"],"rejectedReleases":{"bad":` + digestOfV2 + `}`, "Rejected"},
	} {
		v1 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v1"))
		v2 := plantest.DaemonSet("demo/agent", plantest.Image("agent:v2"), plantest.Policy("production"))
		v2.Spec.Template.Annotations = map[string]string{"vso.secrets.hashicorp.com/restartedAt": "2026-03-10T11:00:00Z"}
		s := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Node("b"),
			plantest.Pod(v2, "a", plantest.ReadyFor(time.Minute)), plantest.Pod(v1, "b"))
		s.Objects.Revisions[0].Annotations = map[string]string{"daemonplan.dev/rollout-record": `{"version":1,"attempt":1,` + tt.fields + `}`}
		plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)})
		require.NoError(t, err)
		assert.Empty(t, plan.Warnings, tt.name)
		assert.Equal(t, tt.want, plan.Rollout.Phase, tt.name)
	}
}
