package scenarios_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
)

// A revision that becomes stable takes the pods of the nodes that it excludes. Without a record, these pods must not make
// the old revision stable again while they terminate, because keepStable would then bring them back.
func TestExcludedPodsDoNotReturnWithoutRecord(t *testing.T) {
	l := newTimeline(t, 7, 1, `keepStable: true, skipDownNodes: true, window: {start: "12:00", end: "12:07"}`) // it closes after the last start
	l.setNode("n05", corev1.ConditionUnknown)                                                                  // the pods of these nodes do not terminate
	l.setNode("n06", corev1.ConditionUnknown)
	l.run(time.Minute)
	objects := l.planner.Snapshot().Objects
	l.options.NoRecord = true
	l.planner = daemonset.NewPlanner(l.options)
	l.planner.Load(objects)
	pool := []string{"n00", "n01", "n02"}
	for _, node := range pool {
		l.label(node, "pool", "a")
	}
	l.edit(func(ds *appsv1.DaemonSet) { ds.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "a"} })
	l.release("v2")
	for steps := 0; l.plan.Rollout.Stable != l.plan.Revision.Hash || steps == 0; steps++ {
		require.Less(t, steps, 100, l.plan.Rollout.String())
		l.run(10 * time.Second)
	}
	require.Len(t, l.plan.Deletes, 2)
	for range 60 {
		l.run(10 * time.Second)
		require.Empty(t, l.plan.Creates)
	}
	require.Empty(t, l.nodesWith("v1"))
	require.Equal(t, pool, l.nodesWith("v2"))
}
