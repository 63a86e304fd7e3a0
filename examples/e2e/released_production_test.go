package e2e_test

import (
	"time"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// releasedProductionScenarios returns the scenarios for a release whose programs also know the policy production.
func releasedProductionScenarios(strategy appsv1.DaemonSetUpdateStrategyType, record undoRecord) []migrationScenario {
	return append(releasedOrderScenarios(strategy, record),
		migrationScenario{"production-bakes", func(f *fixture, migrate func()) { continueBake(policyFixture{f, strategy}, migrate) }},
		migrationScenario{"production-rejected", func(f *fixture, migrate func()) { restartRejected(policyFixture{f, strategy}, migrate) }},
	)
}

// bakeInProduction releases the image v2 with the policy production, and returns the pod of the canary.
func (s policyFixture) bakeInProduction() corev1.Pod {
	s.t.Helper()
	s.install("production", wideBudget)
	s.waitUntilStable()
	s.ageNodes()
	s.change(image("v2"))
	s.waitWhileNotRejected("baking until")
	s.waitForStatus(oneUpdated())
	s.waitUntilIdle()
	return s.pods()[s.nodesWithV2()[0]]
}

func continueBake(s policyFixture, migrate func()) {
	canary := s.bakeInProduction()
	hash := canary.Labels[appsv1.ControllerRevisionHashLabelKey]
	before := s.storedRecord(hash)
	migrate()
	require.Subset(s.t, s.storedRecord(hash), before, "the record can only get more keys")

	baked := readyPatch(corev1.ConditionTrue, time.Now().Add(-10*time.Minute)) // because the word has no shorter bake time
	_, err := s.client.CoreV1().Pods(s.ns).Patch(s.ctx, canary.Name, types.StrategicMergePatchType, baked, metav1.PatchOptions{}, "status")
	require.NoError(s.t, err)
	s.waitForPhase(steer.Complete)
	s.requirePods("v2:4", 4)
}

// restartRejected requires that the next program recognizes a rejected release by the digest in the record, and knows the cause.
func restartRejected(s policyFixture, migrate func()) {
	hash := s.bakeInProduction().Labels[appsv1.ControllerRevisionHashLabelKey]
	s.mustShell("kubectl annotate daemonset agent daemonplan.dev/order='1 reject " + hash + "'")
	s.waitForRejection("v1:3 v2:1", "v1:4")
	s.mustShell("kubectl annotate daemonset agent daemonplan.dev/order-")
	s.settlesIn(steer.Rejected)
	migrate()
	pods := s.uids()
	s.rollout("restart")
	require.Contains(s.t, s.settlesIn(steer.Rejected), "aborted")
	require.Equal(s.t, pods, s.uids(), "pods after the restart")
}
