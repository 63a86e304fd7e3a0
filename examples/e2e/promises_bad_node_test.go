package e2e_test

import (
	"fmt"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	appsv1 "k8s.io/api/apps/v1"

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

// releaseBesideRefusedNode deploys a good release while the first node gets no pod, and returns the resource version of that change.
func (s policyFixture) releaseBesideRefusedNode() string {
	s.allowed = append(s.allowed, witness.OverBudget, witness.Missing) // a sick node uses no budget
	s.install(bakingPolicy)
	s.ageNodes()
	pod := s.pods()[s.node(0)]
	s.rejectPodsFor(&pod)
	s.kubectl("", "delete", "pod", pod.Name)
	s.waitForEvent("FailedCreate")
	return s.change(image("v2")).ResourceVersion
}

func refusedNodeIsLeftOut(s policyFixture) {
	since := s.releaseBesideRefusedNode()
	s.replaceInPolicy("1h", "1s")
	s.waitForVersions("v2:3")
	s.waitForMessage(steer.Complete, "left out: "+s.node(0))
	assert.Equal(s.t, 2, s.worst(since), "the refused node, and one working node at a time")
	assert.NotContains(s.t, s.events(), string(steer.Rejected))
}

// refusedNodeStallsLargeCluster needs more than 50 nodes. kube-controller-manager could skip the creates of the others for long.
func refusedNodeStallsLargeCluster(s policyFixture) {
	s.releaseBesideRefusedNode()
	s.waitForMessage(steer.ProgressDeadlineExceeded, "it fails for these nodes: "+s.node(0))
	s.assertConditions(stalled)
	assert.Equal(s.t, "v1:50", s.versions())

	s.kubectl("", "delete", "node", s.node(0))
	s.waitWhileNotRejected("baking until")
	assert.Equal(s.t, "v1:49 v2:1", s.versions())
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
