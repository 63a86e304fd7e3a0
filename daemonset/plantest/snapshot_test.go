package plantest_test

import (
	"testing"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// The DaemonSet that an operator builds has no UID.
func TestSnapshotOfOwnDaemonSet(t *testing.T) {
	build := func(image string) *appsv1.DaemonSet {
		return &appsv1.DaemonSet{
			ObjectMeta: metav1.ObjectMeta{Namespace: "demo", Name: "agent"},
			Spec:       plantest.DaemonSet("demo/agent", plantest.Image(image)).Spec,
		}
	}
	v1, v2 := build("agent:v1"), build("agent:v2")
	node, pod := plantest.Node("a"), plantest.Pod(v1, "a")
	require.Len(t, plantest.Compute(t, plantest.Snapshot(v2, node, pod)).Deletes, 1, "without versions")

	s := plantest.Snapshot(v2, v1, v2, node, pod)
	plan := plantest.Compute(t, s)
	require.Len(t, plan.Deletes, 1)
	require.Empty(t, plan.Revisions)
	require.NotEmpty(t, s.Objects.Revisions[0].UID, "a Driver writes no object without a UID")
	require.NotEqual(t, s.Objects.Revisions[0].UID, s.Objects.Revisions[1].UID)

	require.Empty(t, v2.UID, "the argument does not change")
	require.Empty(t, plantest.Snapshot(v2, node).Objects.DaemonSet.UID, "a new DaemonSet stays one that was never stored")
}
