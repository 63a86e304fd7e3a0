package program_test

import (
	"slices"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/examples/steer/manifests"
)

func newMethodWorld(t *testing.T, text string) *world {
	t.Helper()
	w := newWorld(t, 2, role{namespace: agent.Namespace})
	_, err := fake.Edit(w.cluster, agent, func(ds *appsv1.DaemonSet) { ds.Annotations[policy.Annotation] = text })
	require.NoError(t, err)
	w.run(20 * time.Second)
	return w
}

func (w *world) podsWith(label string) []*corev1.Pod {
	return slices.DeleteFunc(fake.List[*corev1.Pod](w.cluster, ""), func(p *corev1.Pod) bool { return p.Labels[label] == "" })
}

func TestMissingMethodsRole(t *testing.T) {
	require.Contains(t, string(manifests.Methods), "name: daemonplan-steer-methods")
	for call, text := range map[fake.Call]string{fake.CreatePod: "prePull: true", fake.PatchPod: "gate: drained", fake.UpdatePod: "inPlace: true"} {
		w := newMethodWorld(t, text)
		stalled := func() appsv1.DaemonSetCondition {
			all := w.daemonSet(agent.Namespace).Status.Conditions
			return all[slices.IndexFunc(all, func(c appsv1.DaemonSetCondition) bool { return c.Type == steer.Stalled })]
		}
		old := w.podsWith(appsv1.ControllerRevisionHashLabelKey)
		w.client.Inject(fake.Fault{Call: call, Times: -1, Err: errForbidden})
		w.update("v2", 20*time.Minute)
		require.Equal(t, old, w.podsWith(appsv1.ControllerRevisionHashLabelKey), text)
		require.Equal(t, corev1.ConditionTrue, stalled().Status, text)
		require.Contains(t, stalled().Message, "daemonplan-steer-methods", text)
		require.Less(t, w.client.Writes(), 40, text)
		w.client.ClearFaults()
		w.run(90 * time.Second)
		require.Equal(t, corev1.ConditionFalse, stalled().Status, text)
		require.NotEqual(t, old, w.podsWith(appsv1.ControllerRevisionHashLabelKey), text)
	}
}

func TestHandBackLeavesNothing(t *testing.T) {
	w := newMethodWorld(t, "{prePull: true, gate: drained}")
	w.update("v2", 20*time.Second)
	require.Len(t, w.podsWith(rollout.RequestLabel), 1)
	require.Len(t, w.podsWith(daemonset.PullLabel), 1)
	w.stock = func() {} // kube-controller-manager would not clean up
	w.client.Inject(fake.Fault{Call: fake.PatchPod, Times: 2, Err: errForbidden})
	_, err := fake.Edit(w.cluster, agent, func(ds *appsv1.DaemonSet) { delete(ds.Annotations, policy.Annotation) })
	require.NoError(t, err)
	w.run(20 * time.Second)
	require.Empty(t, w.podsWith(rollout.RequestLabel))
	require.Empty(t, w.podsWith(daemonset.PullLabel))
	require.Len(t, w.podsWith(appsv1.ControllerRevisionHashLabelKey), 2)
	require.False(t, steer.IsSteered(w.daemonSet(agent.Namespace)))
}
