package e2e_test

import (
	"fmt"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
)

const (
	pauseWithPlugin  = "kubectl dsplan pause agent"
	pauseWithKubectl = "kubectl annotate --field-manager=dsplan daemonset agent " + policy.PausedAnnotation + "=true"
)

func (s *fixture) approveWithPlugin(string) { s.mustShell("kubectl dsplan approve agent") }

func (s *fixture) approveWithKubectl(message string) { s.approveByHand(message) }

func (s *fixture) applyOften(tool deployTool, ds *appsv1.DaemonSet) {
	s.t.Helper()
	for range 20 {
		require.NoError(s.t, tool.apply(ds))
	}
}

// survive applies the manifest again and again after a pause with an approval, and after an abort.
func (s policyFixture) survive(tool deployTool, pause string, approve func(message string)) {
	const spec = manualCanary + "\npartition: 2\nkeepSpec: true"
	s.deployFirst(tool, s.version(spec))
	release := s.version(spec, image("v2"))
	require.NoError(s.t, tool.apply(release))
	message := s.waitForPhase(steer.AwaitingApproval)
	s.mustShell(pause)
	approve(message)
	s.mustShell("kubectl annotate daemonset agent plain=true")
	s.applyOften(tool, release)
	_, isFlux := tool.(flux)
	assert.Equal(s.t, !isFlux, s.get().Annotations["plain"] != "", "only Flux removes the annotation of a plain kubectl annotate")
	message = s.settlesIn(steer.Paused)
	assert.Equal(s.t, "v1:3 v2:1", s.versions())

	s.follow(message)
	s.waitForPhase(steer.PartitionReached) // the approval has survived
	s.waitForVersions("v1:2 v2:2")
	s.mustShell(pause)
	assert.NotContains(s.t, s.abort(""), "is managed by")
	assert.NotContains(s.t, s.get().Annotations, policy.PausedAnnotation)
	s.keepsRejection(tool)
	s.mustShell("kubectl dsplan retry agent")
	s.waitForPhase(steer.Complete)
	assert.Equal(s.t, "v2:4", s.versions())
}

// abort returns the output of the command. It repeats the command if a busy machine has kept the program from recording the order.
func (s *fixture) abort(flags string) (out string) {
	s.t.Helper()
	s.eventually("the abort is recorded", func() (bool, string) {
		out = s.mustShell("kubectl dsplan abort agent " + flags + " 2>&1")
		return !strings.Contains(out, "No program has recorded"), out
	})
	return out
}

// keepsRejection applies v2, which was aborted on two of four nodes, with a policy that has no other reason to stop it.
func (s policyFixture) keepsRejection(tool deployTool) {
	s.t.Helper()
	s.applyOften(tool, s.version("keepSpec: true", image("v2")))
	s.waitForRejection("v1:2 v2:2", "v1:4")
	s.assertEverRan("v2", 2)
	assert.EqualValues(s.t, 2, s.get().Generation, "only the deploy tool has written the template")
}

// abortBesideErasingLoop has an operator that removes each annotation of the plugin, so only the record can keep the abort.
func abortBesideErasingLoop(s policyFixture) {
	const spec = "partition: 2\nkeepSpec: true"
	operator := startLoop(&loop{fixture: s.fixture, erases: true})
	s.deployFirst(operator, s.version(spec))
	require.NoError(s.t, operator.apply(s.version(spec, image("v2"))))
	s.waitForPhase(steer.PartitionReached)
	s.waitForVersions("v1:2 v2:2")
	s.abort("")
	s.keepsRejection(operator)
	assert.NotContains(s.t, s.get().Annotations, rollout.OrderAnnotation)
}

// namespaceRole runs the plugin as a user without any permission outside of the namespace.
func namespaceRole(s policyFixture) {
	s.install("partition: 2", wideBudget)
	s.waitUntilStable()
	s.change(image("v2"))
	s.waitForVersions("v1:2 v2:1")
	s.kubectl(`{apiVersion: rbac.authorization.k8s.io/v1, kind: Role, metadata: {name: owner}, rules: [
  {apiGroups: [apps], resources: [daemonsets], verbs: [get, list, patch]},
  {apiGroups: [apps], resources: [controllerrevisions], verbs: [list]},
  {apiGroups: [""], resources: [pods], verbs: [list]}]}
---
{apiVersion: rbac.authorization.k8s.io/v1, kind: RoleBinding, metadata: {name: owner},
  roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: owner}, subjects: [{kind: User, name: owner}]}`, "apply", "-f", "-")
	s.eventually("the role applies", func() (bool, string) {
		_, err := s.shell("kubectl get daemonset agent --as=owner")
		return err == nil, fmt.Sprint(err)
	})
	_, err := s.shell("kubectl get nodes --as=owner")
	require.ErrorContains(s.t, err, "forbidden")

	s.mustShell(pauseWithPlugin + " --as=owner")
	s.waitForPhase(steer.Paused)
	s.abort("--as=owner")
	s.waitForPhase(steer.Complete)
	assert.Equal(s.t, "v1:3", s.versions())
	assert.NotContains(s.t, s.get().Annotations, policy.PausedAnnotation)
}
