package plantest_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/diff"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/ptr"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestOrderOfStrategyOptions(t *testing.T) {
	for _, budget := range (options{plantest.MaxUnavailable("2"), plantest.MaxSurge("10%")}) {
		want := plantest.DaemonSet("a/b", budget).Spec.UpdateStrategy
		want.Type = appsv1.OnDeleteDaemonSetStrategyType
		require.NotNil(t, want.RollingUpdate.MaxUnavailable)
		require.Equal(t, want, plantest.DaemonSet("a/b", plantest.OnDelete(), budget).Spec.UpdateStrategy)
		require.Equal(t, want, plantest.DaemonSet("a/b", budget, plantest.OnDelete()).Spec.UpdateStrategy)
	}
	require.Nil(t, plantest.DaemonSet("a/b", plantest.OnDelete()).Spec.UpdateStrategy.RollingUpdate)

	s, _ := threeNodes(append(steered("{}"), plantest.MaxUnavailable("2")))
	plantest.Image("agent:v2")(s.Objects.DaemonSet)
	plan, err := steer.Preview(s, daemonset.Options{})
	require.NoError(t, err)
	require.Len(t, plan.Deletes, 2)
}

// TestPatchOfFixture changes a template without defaults by diff.Apply, which adds them.
func TestPatchOfFixture(t *testing.T) {
	initContainers := func(ds *appsv1.DaemonSet) {
		ds.Spec.Template.Spec.InitContainers = []corev1.Container{
			{Name: "init", Image: "init:v1"}, {Name: "sidecar", Image: "sidecar:v1", RestartPolicy: ptr.To(corev1.ContainerRestartPolicyAlways)},
		}
	}
	v1, v2 := plantest.DaemonSet("a/b", plantest.Policy("inPlace: true"), initContainers), plantest.Image("agent:v2")
	running := plantest.Pod(v1, "n", plantest.Running())
	require.NotNil(t, running.Status.InitContainerStatuses[0].State.Terminated)
	require.NotNil(t, running.Status.InitContainerStatuses[1].State.Running)
	for _, tt := range []struct {
		name string
		pod  *corev1.Pod
		give options
		want daemonset.Reason
	}{
		{"new image", running, options{v2}, ""},
		{"no container IDs", plantest.Pod(v1, "n"), options{v2}, daemonset.PodDiffers},
		{"another field", running, options{v2, plantest.Request("cpu", "1")}, daemonset.NotOnlyImages},
		{"another default of imagePullPolicy", running, options{plantest.Image("agent:latest")}, daemonset.NotOnlyImages},
		{"another value than the default", running, options{v2, func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.DNSPolicy = corev1.DNSDefault }}, daemonset.NotOnlyImages},
	} {
		s, manifest := plantest.Snapshot(v1, v1, plantest.Node("n"), tt.pod), v1.DeepCopy()
		for _, option := range tt.give {
			option(manifest)
		}
		var err error
		s.Objects.DaemonSet, err = diff.Apply(s.Objects.DaemonSet, manifest)
		require.NoError(t, err)
		plan, err := daemonset.Compute(s, daemonset.Options{Policy: policy.FromAnnotation(policy.Annotation)})
		require.NoError(t, err)
		require.Equal(t, tt.want, plan.Nodes[0].Method.Reason, tt.name)
		require.Equal(t, tt.want == "", plan.Nodes[0].Method.InPlace, tt.name)
	}
}
