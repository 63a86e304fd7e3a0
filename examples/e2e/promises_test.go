package e2e_test

import (
	"slices"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// TestPromises checks the promises of rollout policies with both programs, while nodes go down, leave and join.
func TestPromises(t *testing.T) {
	t.Parallel()
	both := slices.Concat(
		blameScenarios(), progressScenarios(), damageScenarios(), stageScenarios(), recordScenarios(), accountScenarios(), abortScenarios(),
		sequenceScenarios(),
		badNodeScenarios(), outageScenarios(), // these wait for a minute, and the last parallel tests tend to start first
	)
	runWithPrograms(t, slices.Concat(controllerOnlyScenarios(), lastPodsScenarios(), both), slices.Concat(steerOnlyScenarios(), both))
}

// TestWaitWithoutProgram stops each program, so it cannot be a scenario of TestPromises.
func TestWaitWithoutProgram(t *testing.T) {
	plane, sc := sharedPlane(t), policyScenario{"wait", 4, waitWithoutProgram}
	t.Run("controller", func(t *testing.T) {
		sc.play(t, plane, controllers()[0].run(t, plane, launch{replica: "-wait"}), appsv1.RollingUpdateDaemonSetStrategyType)
	})
	t.Run("steer", func(t *testing.T) {
		controllers()[1].run(t, plane, launch{replica: "-wait"})
		sc.play(t, plane, runSteer(t, plane, "-wait", withoutLease), appsv1.OnDeleteDaemonSetStrategyType)
	})
}

// policyFixture is a fixture whose update strategy selects the program that applies rollout policies.
type policyFixture struct {
	*fixture
	strategy appsv1.DaemonSetUpdateStrategyType
}

type policyScenario struct {
	name  string
	nodes int
	run   func(s policyFixture)
}

func (sc policyScenario) play(t *testing.T, plane *controlplane.Plane, program *controlplane.Process, strategy appsv1.DaemonSetUpdateStrategyType) {
	t.Helper()
	s := newFixture(t, plane, sc.name, sc.nodes)
	s.controller = program
	s.waitForNodes(sc.nodes)
	sc.run(policyFixture{s, strategy})
}

// runWithPrograms runs the scenarios of both programs in parallel.
func runWithPrograms(t *testing.T, ofController, ofSteer []policyScenario) {
	t.Helper()
	for _, sc := range ofController {
		t.Run("controller/"+sc.name, func(t *testing.T) {
			t.Parallel()
			plane, program := controlledPlane(t)
			sc.play(t, plane, program, appsv1.RollingUpdateDaemonSetStrategyType)
		})
	}
	for _, sc := range ofSteer {
		t.Run("steer/"+sc.name, func(t *testing.T) {
			t.Parallel()
			plane, program := steeredPlane(t)
			sc.play(t, plane, program, appsv1.OnDeleteDaemonSetStrategyType)
		})
	}
}

// withPolicy sets the rollout policy, and the update strategy that the program needs.
func (s policyFixture) withPolicy(spec string) func(*appsv1.DaemonSet) {
	return func(ds *appsv1.DaemonSet) {
		ds.Spec.UpdateStrategy.Type = s.strategy
		metav1.SetMetaDataAnnotation(&ds.ObjectMeta, policy.Annotation, spec)
	}
}

// install creates a DaemonSet with a rollout policy, and waits until its first rollout is complete.
func (s policyFixture) install(spec string, change ...func(*appsv1.DaemonSet)) {
	s.t.Helper()
	s.create(append(change, s.withPolicy(spec))...)
	s.waitForStatus(complete(int32(len(s.nodes()))))
	s.waitForPhase(steer.Complete)
}

// wideBudget leaves it to the rollout policy to stop an update.
func wideBudget(ds *appsv1.DaemonSet) {
	rollingUpdate(intstr.FromString("100%"), intstr.FromInt(0))(ds)
}
