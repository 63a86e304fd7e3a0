package e2e_test

import (
	"fmt"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
	"github.com/daemonplan/daemonplan/examples/e2e/witness"
)

// badNodeScenarios check that one bad node does not fail every release.
func badNodeScenarios() []policyScenario {
	return []policyScenario{
		{"full-disk-pull", 4, func(s policyFixture) { s.fullDiskOnFirstNode(controlplane.NoSpaceOn) }},
		{"full-disk-admission", 4, func(s policyFixture) { s.fullDiskOnFirstNode(controlplane.RejectedOn) }},
		{"full-disks-pull", 4, func(s policyFixture) { s.fullDiskOnAllNodes(controlplane.NoSpaceOn) }},
		{"full-disks-admission", 4, func(s policyFixture) { s.fullDiskOnAllNodes(controlplane.RejectedOn) }},
		{"canary-after-rejection", 4, canaryAfterRejection},
	}
}

// failsOn is crashesOn with another annotation.
func failsOn(annotation, version string, nodes ...string) func(*appsv1.DaemonSet) {
	return func(ds *appsv1.DaemonSet) {
		image(version)(ds)
		ds.Spec.Template.Annotations = map[string]string{annotation: strings.Join(nodes, ",")}
	}
}

func (s policyFixture) fullDiskOnFirstNode(symptom string) {
	s.allowed = append(s.allowed, witness.OverBudget, witness.Missing) // a tolerated node uses no budget, and a rejected pod is not live
	s.install(bakingPolicy)
	s.ageNodes()
	for _, version := range []string{"v2", "v3"} {
		s.change(s.withPolicy(bakingPolicy))
		since := s.change(failsOn(symptom, version, s.node(0))).ResourceVersion
		s.waitWhileNotRejected("baking until")
		assert.Contains(s.t, s.images(), "1="+version, "the next node is the canary")
		assert.NotContains(s.t, s.images(), "2="+version)
		s.replaceInPolicy("1h", "1s")
		s.waitForMessage(steer.Complete, "left out: "+s.node(0))
		s.assertConditions(rolledOut)
		assert.Contains(s.t, s.images(), fmt.Sprintf("1=%s 2=%[1]s 3=%[1]s", version))
		assert.Equal(s.t, 2, s.worst(since), "the node with the full disk, and one working node at a time")
	}
	assert.NotContains(s.t, s.events(), string(steer.Rejected))
}

func (s policyFixture) fullDiskOnAllNodes(symptom string) {
	s.allowed = append(s.allowed, witness.OverBudget, witness.Missing) // a tolerated node uses no budget, and a rejected pod is not live
	s.install(bakingPolicy)
	s.ageNodes()
	before := s.uids()
	s.change(failsOn(symptom, "v2", s.nodes()...))
	s.waitForMessage(steer.Rejected, "a full disk (DiskPressure)")
	message := s.settlesIn(steer.Rejected)
	assert.Contains(s.t, message, "Free disk space or other resources on")
	assert.NotContains(s.t, message, "Deploy another template")
	s.assertConditions(stalled)
	assert.Equal(s.t, 2, countSamePods(before, s.uids()), "the release has reached two nodes")
}

// installWithRefusedNode installs v1, and then leaves the first node without a pod.
func (s policyFixture) installWithRefusedNode() {
	s.allowed = append(s.allowed, witness.OverBudget, witness.Missing) // a sick node uses no budget
	s.install(bakingPolicy)
	s.ageNodes()
	pod := s.pods()[s.node(0)]
	s.rejectPodsFor(&pod)
	s.kubectl("", "delete", "pod", pod.Name)
	s.waitForEvent("FailedCreate")
}

func refusedNodeIsLeftOut(s policyFixture) {
	s.installWithRefusedNode()
	since := s.change(image("v2")).ResourceVersion
	s.replaceInPolicy("1h", "1s")
	s.waitForVersions("v2:3")
	s.waitForMessage(steer.Complete, "left out: "+s.node(0))
	assert.Equal(s.t, 2, s.worst(since), "the refused node, and one working node at a time")
	assert.NotContains(s.t, s.events(), string(steer.Rejected))
}

// refusedNodeKeepsWorkingPods ships a fix for two broken pods, and then takes the way out that the message names.
func refusedNodeKeepsWorkingPods(s policyFixture) {
	s.installWithRefusedNode()
	before, pods := s.uids(), s.pods()
	s.setRestarts(pods[s.node(4)], 5, corev1.ConditionFalse)
	s.setRestarts(pods[s.node(5)], 5, corev1.ConditionFalse)
	s.waitUntilIdle()
	s.replaceInPolicy("1h", "1s")
	s.change(image("v2"))
	s.waitForMessage(steer.ProgressDeadlineExceeded, "it fails for these nodes: "+s.node(0))
	s.eventually("a broken pod is deleted", func() (bool, string) { // kube-controller-manager can delay its replacement for long
		return countSamePods(before, s.uids()) < len(before), s.images()
	})
	message := s.settlesIn(steer.ProgressDeadlineExceeded)
	s.t.Log(s.images(), message)
	s.assertConditions(stalled)
	assert.Contains(s.t, s.images(), "1=v1 2=v1 3=v1")

	_, term, found := strings.Cut(strings.TrimSuffix(message, "."), "node affinity, with ")
	require.True(s.t, found, message)
	s.kubectl("", "patch", "daemonset", pods[s.node(1)].OwnerReferences[0].Name, "--patch", "spec: {template: {spec: {affinity: {nodeAffinity: "+
		"{requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{"+term+"}]}}}}}}")
	s.waitForStatus(complete(5))
	s.waitForPhase(steer.Complete)
	s.assertConditions(rolledOut)
	assert.Equal(s.t, "v2:5", s.versions())
	assert.NotContains(s.t, s.events(), string(steer.Rejected))
}

func canaryAfterRejection(s policyFixture) {
	s.install(bakingPolicy)
	s.ageNodes()
	s.change(crashesOn("v2", s.node(0)))
	s.waitForMessage(steer.Rejected, s.node(0))
	s.change(func(ds *appsv1.DaemonSet) { image("v1")(ds); ds.Spec.Template.Annotations = nil }) // as a revert in Git does
	s.waitForStatus(complete(4))
	s.waitForPhase(steer.Complete)
	assert.Equal(s.t, "v1:4", s.versions())

	s.change(image("v3"))
	s.waitForMessage(steer.CanaryIncomplete, "baking until")
	assert.Equal(s.t, "0=v1 1=v3 2=v1 3=v1", s.images())
}
