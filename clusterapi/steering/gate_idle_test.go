package steering_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/clusterapi/steering"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
)

// addIdleGate adds an operator whose gate appends to steps, and lets the DaemonSet become complete.
func (w *world) addIdleGate(steps *[]steering.GateStep) *program {
	p := w.addOperator(steering.Options{Gate: func(_ context.Context, step steering.GateStep) (bool, error) {
		*steps = append(*steps, step)
		return true, nil
	}})
	w.run(time.Minute)
	return p
}

func TestIdleSyncWithGateReadsNoNodes(t *testing.T) {
	allocations := func(nodes int) float64 {
		p := newWorld(t, nodes).addIdleGate(new([]steering.GateStep))
		return testing.AllocsPerRun(20, func() { require.Nil(t, must(p.syncer.Sync(t.Context(), agent())).Postponed) })
	}
	require.Less(t, allocations(300), allocations(3)+5)
}

// A label can appear without a request, as when the cache shows the last patch of an earlier leader late.
func TestIdleGateReleasesANodeThatGetsItsLabel(t *testing.T) {
	w, steps := newWorld(t, 3), []steering.GateStep(nil)
	w.addIdleGate(&steps)
	label := steer.GateLabel(fake.List[*appsv1.DaemonSet](w.cluster, "")[0])
	for round := range 2 {
		must(fake.Edit(w.cluster, types.NamespacedName{Name: "n1"}, func(node *corev1.Node) { node.Labels = map[string]string{label: rollout.GateWorking} }))
		w.run(10 * time.Second)
		require.Len(t, steps, round+1)
		require.True(t, steps[round].Release)
		require.Empty(t, fake.List[*corev1.Node](w.cluster, "")[1].Labels[label])
	}
}
