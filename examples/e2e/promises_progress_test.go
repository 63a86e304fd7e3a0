package e2e_test

import (
	"fmt"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// progressScenarios check which nodes are canaries, and that the conditions say how far an update is.
func progressScenarios() []policyScenario {
	return []policyScenario{
		{"canary-flaps", 3, canaryFlaps},
		{"old-pod-never-terminates", 3, oldPodNeverTerminates},
		{"baked-canaries-removed", 5, bakedCanariesRemoved},
		{"recreated-with-orphans", 4, recreatedWithOrphans},
		{"canary-per-pool", 9, canaryPerPool},
		{"crash-in-one-pool", 9, crashInOnePool},
	}
}

func canaryFlaps(s policyFixture) {
	const spec = "canary: {nodes: 1}\nbakeTime: 1h\nmaxFailed: {pods: 1, deadline: %s}"
	s.install(fmt.Sprintf(spec, "5m"))
	s.ageNodes()
	s.change(image("v2"))
	s.waitForStatus(status{desired: 3, current: 3, ready: 3, available: 3, updated: 1})
	s.change(s.withPolicy(fmt.Sprintf(spec, "4s"))) // only now, so that a slow start cannot fail the canary
	canary := s.pods()[s.node(0)]
	s.eventually("the update is stalled", func() (bool, string) {
		s.flap(canary)
		time.Sleep(time.Second)
		c := condition(s.get(), steer.Reconciling)
		return c.Reason == string(steer.ProgressDeadlineExceeded), c.Message
	})
	s.waitForMessage(steer.ProgressDeadlineExceeded, "lose their readiness again and again: "+s.node(0)+".")
	s.assertConditions(stalled)
	s.requirePods("v1:2 v2:1", 1)
}

func oldPodNeverTerminates(s policyFixture) {
	s.install(strictPolicy)
	old := s.pods()[s.node(0)]
	s.annotatePod(old, controlplane.NeverTerminates, `"true"`)
	s.change(image("v2"))
	s.waitForVersions("v1:2")
	s.replaceInPolicy("5m", "2s")
	assert.Contains(s.t, s.settlesIn(steer.ProgressDeadlineExceeded), "The old pod does not terminate on these nodes: "+s.node(0)+".")
	s.assertConditions(stalled)
	assert.Equal(s.t, "v1:2", s.versions())

	s.change(s.withPolicy(strictPolicy))
	s.waitForPhase(steer.CanaryIncomplete)
	s.annotatePod(old, controlplane.NeverTerminates, "null")
	s.waitForPhase(steer.Complete)
	assert.Equal(s.t, "v2:3", s.versions())
	s.assertNoRollback()
}

func bakedCanariesRemoved(s policyFixture) {
	s.install(manualCanary+"\nbakeTime: 1s", wideBudget)
	s.change(image("v2"))
	awaitApproval := func(nodes int32) string {
		s.waitForStatus(status{desired: nodes, current: nodes, ready: nodes, available: nodes, updated: 1})
		return s.settlesIn(steer.AwaitingApproval)
	}
	for removed := range int32(2) {
		awaitApproval(5 - removed)
		s.scaleDown(s.pods()[s.nodesWithV2()[0]])
	}
	s.follow(awaitApproval(3))
	s.waitForPhase(steer.Complete)
	assert.Equal(s.t, "v2:3", s.versions())
}

// recreatedWithOrphans gives the new DaemonSet pods whose label pod-template-generation equals its own generation.
func recreatedWithOrphans(s policyFixture) {
	s.install(manualCanary)
	s.kubectl("", "delete", "--cascade=orphan", "daemonset/"+daemonSetName)
	require.Len(s.t, s.allPods(), 4)
	s.create(image("v2"), s.withPolicy(manualCanary))
	s.eventually("the canary waits for its approval", func() (bool, string) {
		c := condition(s.get(), steer.Reconciling)
		require.NotEqual(s.t, string(steer.Complete), c.Reason, s.versions())
		return c.Reason == string(steer.AwaitingApproval), c.Message
	})
	message := s.settlesIn(steer.AwaitingApproval)
	assert.Equal(s.t, "v1:3 v2:1", s.versions())
	s.follow(message)
	s.waitForPhase(steer.Complete)
	assert.Equal(s.t, "v2:4", s.versions())
}

// poolCanaries is a policy for the pools of labelPools.
const poolCanaries = "canary: {nodes: 1, perLabel: machine}\nmaxFailed: {pods: 1, deadline: 5m}"

// labelPools makes three pools of three nodes. The nodes of the last pool have no label.
func (s *fixture) labelPools() {
	s.t.Helper()
	for i := range 6 {
		s.changeNode(s.node(i), func(node *corev1.Node) { node.Labels["machine"] = fmt.Sprint("type-", i/3) })
	}
}

func canaryPerPool(s policyFixture) {
	s.labelPools()
	s.install(poolCanaries + "\nbakeTime: 1h")
	since := s.change(image("v2")).ResourceVersion
	s.waitForStatus(status{desired: 9, current: 9, ready: 9, available: 9, updated: 3})
	s.waitUntilIdle()
	assert.Equal(s.t, []string{s.node(0), s.node(3), s.node(6)}, s.nodesWithV2())
	assert.Equal(s.t, 1, s.worst(since), "the canaries stay within the budget")
	var lastReady time.Time
	for _, node := range s.nodesWithV2() {
		if ready := rollout.ReadyChanged(new(s.pods()[node])); ready.After(lastReady) {
			lastReady = ready
		}
	}
	s.waitForMessage(steer.CanaryIncomplete, "baking until "+lastReady.Add(time.Hour).UTC().Format(time.RFC3339))

	s.change(s.withPolicy(poolCanaries + "\nbakeTime: 1s"))
	s.waitForPhase(steer.Complete)
	s.requirePods("v2:9", 9)
}

func crashInOnePool(s policyFixture) {
	s.labelPools()
	s.install(poolCanaries, wideBudget)
	s.ageNodes()
	s.change(crashesOn("v2", s.node(3), s.node(4), s.node(5)))
	s.waitForStatus(status{desired: 9, current: 9, ready: 8, available: 8, unavailable: 1, updated: 3})
	assert.Contains(s.t, s.settlesIn(steer.TooManyFailed), s.node(3))
	s.assertConditions(stalled)
	assert.Equal(s.t, []string{s.node(0), s.node(3), s.node(6)}, s.nodesWithV2())
	assert.Equal(s.t, 3, s.replacements())
}
