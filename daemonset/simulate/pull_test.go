package simulate_test

import (
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/daemonplan/daemonplan/daemonset"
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

func withUnknownField(nodes int) daemonset.Snapshot {
	s := updated(cluster(nodes, strategy{unavailable: "2"}))
	s.Objects.DaemonSet.Spec.Template.Annotations = map[string]string{"unknown-field/spec.later": "1"} // as in a dump
	return s
}

func TestSteeringSkipsPullsForUnknownFields(t *testing.T) {
	for _, text := range []string{"prePull: true", "inPlace: true", "{prePull: true, gate: drained}", "{prePull: true, canary: {nodes: 1}}"} {
		for _, nodes := range []int{1, 2, 3, 6} {
			for _, steer := range []bool{false, true} { // a controller that runs such a template knows its fields
				s, o := withUnknownField(nodes), methodOptions(text)
				if o.Steer = steer; steer {
					s.Objects.DaemonSet.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
				}
				r := runAudited(t, s, o)
				require.Equal(t, simulate.Complete, r.Outcome, text)
				require.Equal(t, !steer, regexp.MustCompile("[1-9] pull pod").MatchString(simulate.Report(r)), text)
			}
		}
	}
}

func TestBadReleaseWithoutPullsStopsAtTheCanary(t *testing.T) {
	for _, nodes := range []int{1, 2, 3, 6} {
		o := methodOptions("{prePull: true, canary: {nodes: 1}, maxFailed: {pods: 1, deadline: 5m}}")
		o.Steer, o.Model.StuckRate = true, 1
		report := simulate.Report(runAudited(t, withUnknownField(nodes), o))
		require.Regexp(t, `(?s)Stalled after.*worst +1 of`, report)
		require.Equal(t, nodes > 1, strings.Contains(report, "TooManyFailed"), "the other nodes wait: %s", report)
	}
}
