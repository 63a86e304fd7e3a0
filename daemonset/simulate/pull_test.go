package simulate_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

func TestNodeWithoutRoomForAPullPod(t *testing.T) {
	const rollsBack = "prePull: true, maxFailed: {pods: 1, deadline: 5m, rollback: true}"
	for text, want := range map[string]string{
		"{" + rollsBack + "}":                    "Stalled after .*: 5 of 6 nodes complete, PullFailed",
		"{" + rollsBack + ", tolerateFailed: 1}": "Complete after .*: 5 of 6 nodes complete",
	} {
		s := sixNodes()
		s.Objects.Nodes[0].Status.Allocatable = corev1.ResourceList{corev1.ResourcePods: resource.MustParse("1")}
		require.Regexp(t, want, simulate.Report(runAudited(t, s, methodOptions(text))))
	}
}

func TestUnknownFieldsAreReplacedWithoutPulls(t *testing.T) {
	for _, steer := range []bool{false, true} {
		s, o := sixNodes(), methodOptions("prePull: true")
		o.Steer, s.Objects.DaemonSet.Spec.Template.Annotations = steer, map[string]string{"unknown-field/spec.later": "1"}
		r := runAudited(t, s, o)
		require.Equal(t, simulate.Complete, r.Outcome)
		require.NotRegexp(t, "[1-9] pull pods", simulate.Report(r))
	}
}
