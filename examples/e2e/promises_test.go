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
	plane := sharedPlane(t)
	both := slices.Concat(
		blameScenarios(), progressScenarios(), damageScenarios(), stageScenarios(), recordScenarios(), accountScenarios(), abortScenarios(),
		sequenceScenarios(),
		badNodeScenarios(), outageScenarios(), // these wait for a minute, and the last parallel tests tend to start first
	)
	t.Run("controller", func(t *testing.T) {
		process := controllers()[0].run(t, plane, launch{replica: "-promises"})
		runPromises(t, process, appsv1.RollingUpdateDaemonSetStrategyType, slices.Concat(controllerOnlyScenarios(), lastPodsScenarios(), both))
	})
	t.Run("steer", func(t *testing.T) {
		controllers()[1].run(t, plane, launch{replica: "-promises"})
		process := runSteer(t, plane, "-promises", withoutLease)
		runPromises(t, process, appsv1.OnDeleteDaemonSetStrategyType, slices.Concat(steerOnlyScenarios(), both))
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

func runPromises(t *testing.T, process *controlplane.Process, strategy appsv1.DaemonSetUpdateStrategyType, scenarios []policyScenario) {
	t.Helper()
	run := func(t *testing.T, sc policyScenario) {
		t.Helper()
		s := newFixture(t, sharedPlane(t), sc.name, sc.nodes)
		s.controller = process
		s.waitForNodes(sc.nodes)
		sc.run(policyFixture{s, strategy})
	}
	// This scenario stops the program, so it ends before the others start.
	t.Run("wait", func(t *testing.T) { run(t, policyScenario{"wait", 4, waitWithoutProgram}) })
	for _, sc := range scenarios {
		t.Run(sc.name, func(t *testing.T) {
			t.Parallel()
			run(t, sc)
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
