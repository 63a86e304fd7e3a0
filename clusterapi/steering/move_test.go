package steering_test

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/clusterapi"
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
