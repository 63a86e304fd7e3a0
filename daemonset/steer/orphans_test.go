package steer_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

func TestPreviewShowsOrphansAsOutdated(t *testing.T) {
	v1, v2 := plantest.DaemonSet("demo/agent"), plantest.DaemonSet("demo/agent", plantest.Image("v2"))
	s := plantest.Snapshot(v2, v1, v2, plantest.Node("a"), plantest.Pod(v1, "a"), plantest.Node("b"), plantest.Pod(v1, "b"))
	ds := s.Objects.DaemonSet
	ds.Annotations = map[string]string{policy.Annotation: "canary: {nodes: 1}", appsv1.DeprecatedTemplateGeneration: "1"}
	ds.Spec.UpdateStrategy.Type, ds.CreationTimestamp = appsv1.OnDeleteDaemonSetStrategyType, metav1.NewTime(s.Now.Add(-time.Second))
	for _, pod := range s.Objects.Pods {
		pod.Labels["pod-template-generation"] = "1"
	}
	plan, err := steer.Preview(s, daemonset.Options{})
	require.NoError(t, err)
	require.Len(t, plan.Deletes, 1)
	require.False(t, plan.Nodes[1].Pods[0].Updated)
	require.Equal(t, daemonset.CanaryIncomplete, plan.Nodes[1].Reason)
}
