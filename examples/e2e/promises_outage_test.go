package e2e_test

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

const (
	// bakingPolicy is the policy production with a bake time that no test reaches.
	bakingPolicy = "canary: {nodes: 1}\nbakeTime: 1h\nskipDownNodes: true\nmaxFailed: {pods: 1, deadline: 5m, rollback: true}\n" +
		"tolerateFailed: 2%\nkeepSpec: true"
	// settledAge is the age from which the crash of a pod no longer belongs to its start. No policy can shorten it.
	settledAge = 4 * time.Second

	waitsForOldPods = "The update waits to see whether its node or a backend is the cause."
)

// outageScenarios check that a policy tells an outage from a bad release.
func outageScenarios() []policyScenario {
	return []policyScenario{
		{"outage-of-backend", 4, outageOfBackend},
		{"outage-begins-with-old-pods", 6, outageBeginsWithOldPods},
		{"outage-only-of-canary", 4, func(s policyFixture) {
			s.crashSettledCanary()
			s.replaceInPolicy("5m", "2s")
			s.waitForMessage(steer.Rejected, "a crash of the new pod")
			s.waitForMessage(steer.Rejected, "Deploy another template.")
			s.waitForRejection("v1:3 v2:1", "v1:4")
		}},
		{"outage-of-canary-node", 4, outageOfCanaryNode},
		{"outage-of-first-nodes", 6, outageOfFirstNodes},
	}
}

// crashSettledCanary lets the canary of a good release work for a moment, and then restart twice.
func (s policyFixture) crashSettledCanary() (canary corev1.Pod) {
	s.t.Helper()
	s.install(bakingPolicy)
	s.ageNodes()
	s.change(image("v2"))
	s.waitForMessage(steer.CanaryIncomplete, "baking until")
	canary = s.pods()[s.node(0)]
	time.Sleep(time.Until(canary.CreationTimestamp.Add(settledAge)))
	s.setRestarts(canary, 1, corev1.ConditionFalse)
	s.setRestarts(canary, 2, corev1.ConditionFalse)
	s.waitWhileNotRejected(waitsForOldPods)
	return canary
}

func outageOfBackend(s policyFixture) {
	s.crashSettledCanary()
	pods := s.pods()
	for _, pod := range pods {
		s.setRestarts(pod, 2, corev1.ConditionFalse)
	}
	s.waitWhileNotRejected("Old pods have begun to fail")
	s.replaceInPolicy("5m", "2s")
	s.waitUntilIdle() // longer than the deadline
	s.waitWhileNotRejected("Old and new pods have failed for too long")
	assert.Equal(s.t, "v1:3 v2:1", s.versions())
	s.endOutage(pods)
}

// endOutage lets all pods recover while the deadline is short, and then requires the end of the update.
func (s policyFixture) endOutage(pods map[string]corev1.Pod) {
	s.t.Helper()
	nodes := len(pods)
	for _, node := range slices.Sorted(maps.Keys(pods)) { // the canary is first, so that a slow machine cannot fail it
		s.setRestarts(pods[node], 2, corev1.ConditionTrue)
	}
	s.waitWhileNotRejected("baking until")
	// The old pods have worked for the short deadline. The long one would make their crashes recent again, and their nodes sick.
	delete(pods, s.node(0))
	longAgo := readyPatch(corev1.ConditionTrue, time.Now().Add(-time.Hour))
	for _, pod := range pods {
		_, err := s.client.CoreV1().Pods(s.ns).Patch(s.ctx, pod.Name, types.StrategicMergePatchType, longAgo, metav1.PatchOptions{}, "status")
		require.NoError(s.t, err)
	}
	s.requireCompletion(nodes)
}

// outageBeginsWithOldPods lets the program see each pod fail by itself, and the canary last.
func outageBeginsWithOldPods(s policyFixture) {
	s.install(bakingPolicy)
	s.ageNodes()
	s.change(image("v2"))
	s.waitForMessage(steer.CanaryIncomplete, "baking until")
	pods := s.pods()
	time.Sleep(time.Until(pods[s.node(0)].CreationTimestamp.Add(settledAge)))
	s.setRestarts(pods[s.node(5)], 2, corev1.ConditionFalse)
	s.waitWhileNotRejected("(Sick")
	s.setRestarts(pods[s.node(4)], 2, corev1.ConditionFalse)
	s.waitWhileNotRejected("Old pods have begun to fail")
	for i := 3; i >= 0; i-- {
		s.setRestarts(pods[s.node(i)], 2, corev1.ConditionFalse)
	}
	s.waitUntilIdle()
	s.waitWhileNotRejected("Old pods have begun to fail")
	assert.Equal(s.t, "v1:5 v2:1", s.versions())
	s.replaceInPolicy("5m", "2s")
	s.endOutage(pods)
}

func outageOfCanaryNode(s policyFixture) {
	canary := s.crashSettledCanary()
	s.breakNetwork(canary)
	s.waitUntilIdle()
	s.setNodeStatus(s.node(0), corev1.NodeRunning, corev1.ConditionTrue)
	s.waitForNodes(4)
	s.waitUntilIdle()
	s.setRestarts(canary, 2, corev1.ConditionTrue)
	s.waitWhileNotRejected("baking until")
	s.requireCompletion(4)
}

// outageOfFirstNodes takes away both canaries while the approval is awaited. The deadline is short only while no pod starts.
func outageOfFirstNodes(s policyFixture) {
	const spec = "canary: {nodes: 2}\nbakeTime: 1s\napproval: manual\nskipDownNodes: true\nmaxFailed: {pods: 1, deadline: 5m, rollback: true}\nkeepSpec: true"
	s.install(spec)
	s.ageNodes()
	s.change(image("v2"))
	approval := s.settlesIn(steer.AwaitingApproval)
	s.replaceInPolicy("5m", "2s")
	first, pods := s.nodesWithV2(), s.pods()
	require.Len(s.t, first, 2)
	s.waitUntilIdle() // with settlesIn, this is longer than two deadlines
	// killNodes is not an option: if a node comes back soon after it, kwok v0.8.0 can stop renewing the leases of all nodes.
	for _, node := range first {
		s.setNodeStatus(node, corev1.NodePending, corev1.ConditionUnknown) // kwok repairs only running nodes
	}
	for _, node := range first {
		s.waitForTaint(node, corev1.TaintNodeUnreachable)
	}
	s.waitUntilIdle() // longer than the deadline
	s.waitWhileNotRejected("")

	for _, node := range first { // the pod is first, so that a slow machine cannot fail it
		s.setRestarts(pods[node], 0, corev1.ConditionTrue)
		s.setNodeStatus(node, corev1.NodeRunning, corev1.ConditionTrue)
	}
	s.waitForNodes(6)
	s.waitForPhase(steer.AwaitingApproval)
	s.change(s.withPolicy(spec))
	s.follow(approval)
	s.waitForPhase(steer.Complete)
	s.requirePods("v2:6", 6)
}

// requireCompletion ends the bake of bakingPolicy, and checks that each node has replaced its pod once.
func (s policyFixture) requireCompletion(nodes int) {
	s.t.Helper()
	s.change(s.withPolicy(fmt.Sprintf(lastPodsPolicy, "5m")))
	s.waitForPhase(steer.Complete)
	s.requirePods(fmt.Sprint("v2:", nodes), nodes)
	s.assertConditions(rolledOut)
	assert.NotContains(s.t, s.events(), string(steer.Rejected))
}

// waitWhileNotRejected returns when the message contains the text. It fails at once if the release gets the blame.
func (s *fixture) waitWhileNotRejected(text string) {
	s.t.Helper()
	s.eventually("a message with "+text, func() (bool, string) {
		c := condition(s.get(), steer.Reconciling)
		require.NotContains(s.t, []steer.Phase{steer.Rejected, steer.TooManyFailed}, steer.Phase(c.Reason), c.Message)
		return strings.Contains(c.Message, text), c.Reason + ": " + c.Message
	})
}

// setRestarts reports the restarts of a pod. A pod that is not ready stays in its crash loop until the next call.
func (s *fixture) setRestarts(pod corev1.Pod, restarts int, ready corev1.ConditionStatus) {
	s.t.Helper()
	state, now := `{"waiting": {"reason": "CrashLoopBackOff"}}`, time.Now().UTC().Format(time.RFC3339)
	if ready == corev1.ConditionTrue {
		state = fmt.Sprintf(`{"running": {"startedAt": %q}}`, now)
	}
	s.annotatePod(pod, controlplane.CrashesOn, strconv.Quote(pod.Spec.NodeName)) // otherwise kwok repairs the pod
	patch := fmt.Appendf(nil, `{"status": {"conditions": [{"type": "Ready", "status": %q, "lastTransitionTime": %q}],
		"containerStatuses": [{"name": "main", "image": %q, "ready": %t, "restartCount": %d, "state": %s}]}}`,
		ready, now, pod.Spec.Containers[0].Image, ready == corev1.ConditionTrue, restarts, state)
	_, err := s.client.CoreV1().Pods(s.ns).Patch(s.ctx, pod.Name, types.StrategicMergePatchType, patch, metav1.PatchOptions{}, "status")
	require.NoError(s.t, err)
}
