package e2e_test

import (
	"regexp"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// abortScenarios are the everyday actions that must not defeat an abort or an approval.
func abortScenarios() []policyScenario {
	return []policyScenario{
		{"restart-after-abort", 3, restartAfterAbort},
		{"late-commands", 3, lateCommands},
		{"replaced-nodes", 3, replacedNodes},
	}
}

const approvedPolicy = recommendedPolicy + "\napproval: manual"

// advised returns the command with a verb that the status of the plugin advises.
func (s *fixture) advised(verb string) string {
	s.t.Helper()
	out, _ := s.shell("kubectl dsplan status agent") // the exit status shows the phase
	command := regexp.MustCompile(`kubectl dsplan ` + verb + ` .*`).FindString(out)
	require.NotEmpty(s.t, command, out)
	return command
}

func restartAfterAbort(s policyFixture) {
	s.install(approvedPolicy, wideBudget)
	s.waitUntilStable()
	s.change(image("v2"))
	s.waitForPhase(steer.AwaitingApproval)
	s.abort("")
	s.change(s.withPolicy(recommendedPolicy)) // only the rejection stops the release
	s.rollout("restart")
	s.waitForMessage(steer.Rejected, "only by a restart")
	s.waitForRejection("v1:2 v2:1", "v1:3")
	s.assertEverRan("v2", 1)

	s.mustShell(s.advised("retry"))
	s.waitForVersions("v2:3")
	s.waitForPhase(steer.Complete)
}

func lateCommands(s policyFixture) {
	s.install("canary: {nodes: 1}\napproval: manual", wideBudget)
	s.waitUntilStable()
	s.change(neverReady("v2"))
	s.waitForVersions("v1:2 v2:1")
	abort := s.advised("abort")
	s.mustShell(abort)
	s.change(neverReady("v2"))
	s.waitForPhase(steer.Rejected)
	retry := s.advised("retry")

	refuses := func(command string) {
		_, err := s.shell(command)
		require.ErrorContains(s.t, err, "nothing was changed")
	}
	fix := func(ds *appsv1.DaemonSet) { image("v3")(ds); ds.Spec.Template.Annotations = nil }
	s.change(fix)
	s.waitForPhase(steer.AwaitingApproval)
	refuses(abort)
	s.settlesIn(steer.AwaitingApproval)
	s.abort("")
	s.change(fix)
	s.waitForPhase(steer.Rejected)
	refuses(retry)
	s.settlesIn(steer.Rejected)
}

func replacedNodes(s policyFixture) {
	s.install(approvedPolicy, wideBudget)
	stable := s.waitUntilStable()
	s.change(image("v2"))
	s.waitForPhase(steer.AwaitingApproval)
	old := s.pods()
	s.addNode(3)
	s.addNode(4)
	s.waitForVersions("v1:2 v2:3")
	for _, pod := range old {
		require.NoError(s.t, s.client.CoreV1().Nodes().Delete(s.ctx, pod.Spec.NodeName, metav1.DeleteOptions{}))
		err := s.client.CoreV1().Pods(s.ns).Delete(s.ctx, pod.Name, *metav1.NewDeleteOptions(0))
		require.True(s.t, err == nil || apierrors.IsNotFound(err), err) // the garbage collector can be first
	}
	s.waitForMessage(steer.AwaitingApproval, "not stable without an approval")
	s.settlesIn(steer.AwaitingApproval)
	assert.Equal(s.t, stable, s.stableHash())
	s.abort("")
	s.waitForRejection("v2:2", "v1:2")
}
