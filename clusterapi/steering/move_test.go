package steering_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/clusterapi/fake"
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// useController replaces the DaemonSet controller by one like examples/controller.
func (w *world) useController() {
	w.programs[0].config = clusterapi.Config{Options: steer.ProgramOptions(), Conditions: true}
	w.start(w.programs[0])
	w.run(time.Minute)
}

// steeringConditions returns the status of the conditions Steered and Recorded.
func (w *world) steeringConditions() string {
	status := map[appsv1.DaemonSetConditionType]string{}
	for _, c := range w.daemonSet().Status.Conditions {
		status[c.Type] = string(c.Status)
	}
	return status[steer.Steered] + " " + status[steer.Recorded]
}

func rollingUpdate(ds *appsv1.DaemonSet) {
	ds.Spec.UpdateStrategy.Type = appsv1.RollingUpdateDaemonSetStrategyType
}

func removePolicy(ds *appsv1.DaemonSet) { delete(ds.Annotations, policy.Annotation) }

// beforeMove returns a canary that awaits its approval. The controller runs, and steer has stopped.
func beforeMove(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, 3, plantest.Policy("{canary: {nodes: 1}, approval: manual, keepSpec: true}"))
	w.addSteer()
	w.run(10 * time.Minute)
	w.edit(plantest.Image("v2"))
	w.useController()
	w.programs = w.programs[:1]
	require.Equal(t, "AwaitingApproval v2 v1 v1", w.state())
	require.Equal(t, "True True", w.steeringConditions())
	return w
}

func TestMoveToController(t *testing.T) {
	w := beforeMove(t)
	w.edit(rollingUpdate)
	assert.Equal(t, "AwaitingApproval v2 v1 v1", w.state())
	assert.Equal(t, "False False", w.steeringConditions())
	w.requireIdle()

	w.edit(annotate(rollout.OrderAnnotation, "1 reject "+must(steer.Preview(w.snapshot(), steer.ProgramOptions())).Revision.Hash))
	w.edit(removePolicy)
	assert.Equal(t, "Rejected v1 v1 v1", w.state(), "the controller keeps a rejection without a policy")
}

func TestHandBackToController(t *testing.T) {
	w := beforeMove(t)
	w.edit(func(ds *appsv1.DaemonSet) { rollingUpdate(ds); removePolicy(ds) })
	w.run(2 * time.Minute)
	assert.Equal(t, "NoPolicy v2 v2 v2", w.state())
	assert.Equal(t, "False False", w.steeringConditions())
	w.requireIdle()
}

func TestSlowGateIsReleasedBesideController(t *testing.T) {
	w, g := withGate(t)
	w.useController()
	g.releases = false
	w.edit(func(ds *appsv1.DaemonSet) { rollingUpdate(ds); ds.Labels = nil })
	w.run(5 * time.Minute)
	require.Contains(t, w.state(), "*")
	g.releases = true
	w.run(time.Minute)
	assert.Equal(t, "HandedBack v2 v2 v2", w.state())
	w.requireIdle()
}

// An operator of the fourth release hands a DaemonSet back only while Steered is true.
func TestOlderOperatorReleasesItsNode(t *testing.T) {
	for name, changePolicy := range map[string]func(*appsv1.DaemonSet){"policy": plantest.Policy("{canary: {nodes: 1}}"), "no policy": removePolicy} {
		t.Run(name, func(t *testing.T) {
			w, _ := withGate(t)
			w.useController()
			operator := w.programs[1]
			w.programs = w.programs[:1] // the operator is down during the move
			w.edit(func(ds *appsv1.DaemonSet) { rollingUpdate(ds); changePolicy(ds); ds.Labels = nil })
			w.run(5 * time.Minute)
			require.Contains(t, w.state(), " v2* v2 v2")
			require.Equal(t, "True False", w.steeringConditions())
			w.requireIdle()

			for range 10 {
				if steer.IsSteered(w.daemonSet()) {
					operator.work()
				}
				w.run(time.Second)
			}
			assert.Contains(t, w.state(), " v2 v2 v2")
			assert.Equal(t, "False False", w.steeringConditions())
		})
	}
}

// The operator is gone for good, so a user releases its node.
func TestSteeringEndsWithTheLastGateLabel(t *testing.T) {
	for name, changePolicy := range map[string]func(*appsv1.DaemonSet){"policy": func(*appsv1.DaemonSet) {}, "no policy": removePolicy} {
		t.Run(name, func(t *testing.T) {
			w := beforeMove(t)
			w.labelFirstNode(steer.GateLabel(w.daemonSet()))
			w.edit(func(ds *appsv1.DaemonSet) { rollingUpdate(ds); changePolicy(ds) })
			w.run(5 * time.Minute)
			require.Equal(t, "True False", w.steeringConditions())
			w.labelFirstNode(steer.GateLabel(plantest.DaemonSet("ops/other")))
			w.run(2 * time.Minute)
			assert.Equal(t, "False False", w.steeringConditions())
			w.requireIdle()
		})
	}
}

func TestRejectionStaysWhileGateHoldsNode(t *testing.T) {
	w := beforeMove(t)
	w.labelFirstNode(steer.GateLabel(w.daemonSet()))
	w.edit(rollingUpdate)
	w.edit(annotate(rollout.OrderAnnotation, "1 reject "+must(steer.Preview(w.snapshot(), steer.ProgramOptions())).Revision.Hash))
	w.edit(removePolicy)
	assert.Equal(t, "Rejected v1* v1 v1", w.state())
}

// Otherwise a later rollback would return to the release before the urgent fix.
func TestRemovedPolicyIsRecordedWhileGateHoldsNode(t *testing.T) {
	w := beforeMove(t)
	w.labelFirstNode(steer.GateLabel(w.daemonSet()))
	w.edit(rollingUpdate)
	w.edit(removePolicy)
	w.run(5 * time.Minute)
	var records string
	for _, revision := range w.snapshot().Objects.Revisions {
		records += revision.Annotations[daemonset.RecordAnnotation]
	}
	assert.Contains(t, records, `"unwatched":true`)
}

// labelFirstNode replaces the labels of the node by that of a gate.
func (w *world) labelFirstNode(gateLabel string) {
	must(fake.Edit(w.cluster, types.NamespacedName{Name: "n0"}, func(n *corev1.Node) { n.Labels = map[string]string{gateLabel: rollout.GateWorking} }))
}
