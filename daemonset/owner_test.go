package daemonset_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

func ownerKinds() (native, custom schema.GroupVersionKind) {
	return appsv1.SchemeGroupVersion.WithKind("DaemonSet"), schema.GroupVersionKind{Group: "example.com", Version: "v1", Kind: "Agent"}
}

// An API server increments the template generation only for DaemonSets.
func TestCopiedTemplateGeneration(t *testing.T) {
	native, custom := ownerKinds()
	for kind, wantDeletes := range map[schema.GroupVersionKind]int{native: 0, custom: 1} {
		copied := func(ds *appsv1.DaemonSet) {
			ds.SetGroupVersionKind(kind)
			ds.Annotations = map[string]string{appsv1.DeprecatedTemplateGeneration: "1"}
		}
		v1, v2 := plantest.DaemonSet("demo/agent", copied), plantest.DaemonSet("demo/agent", copied, plantest.Image("agent:v2"))
		pod := plantest.Pod(v1, "a")
		pod.Labels["pod-template-generation"] = "1"

		plan, err := daemonset.Compute(plantest.Snapshot(v1, v1, plantest.Node("a"), pod), daemonset.Options{Owner: kind})
		require.NoError(t, err)
		require.True(t, plan.Empty(), "a pod of the current template stays")

		s := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), pod)
		plan, err = daemonset.Compute(s, daemonset.Options{Owner: kind})
		require.NoError(t, err)
		require.Len(t, plan.Deletes, wantDeletes, kind.Kind)

		result, err := simulate.Run(t.Context(), s, simulate.Options{Model: simulate.DefaultModel(), Plan: daemonset.Options{Owner: kind}})
		require.NoError(t, err)
		require.True(t, result.Audit.Passed(), "%+v", result.Audit)
		require.Equal(t, 1, result.Complete)
	}
}

func TestPodsOfCustomOwnerAllowScaleDown(t *testing.T) {
	const key = "cluster-autoscaler.kubernetes.io/daemonset-pod"
	native, custom := ownerKinds()
	for name, tt := range map[string]struct {
		owner      schema.GroupVersionKind
		give, want map[string]string
	}{
		"default":              {},
		"DaemonSet":            {owner: native},
		"custom resource":      {owner: custom, want: map[string]string{key: "true"}},
		"other annotations":    {custom, map[string]string{"a": "b"}, map[string]string{"a": "b", key: "true"}},
		"the template sets it": {custom, map[string]string{key: "false"}, map[string]string{key: "false"}},
	} {
		ds := plantest.DaemonSet("demo/agent", func(ds *appsv1.DaemonSet) { ds.Spec.Template.Annotations = tt.give })
		s := plantest.Snapshot(ds, plantest.Node("a"))
		plan, err := daemonset.Compute(s, daemonset.Options{Owner: tt.owner})
		require.NoError(t, err)
		require.Equal(t, tt.want, plan.Pod(plan.Creates[0]).Annotations, name)
		require.Equal(t, tt.give, plan.Template.Annotations, "%s: stored plans stay the same", name)
		require.Equal(t, plantest.Compute(t, s).Revision, plan.Revision, "%s: no hash changes", name)
	}
}
