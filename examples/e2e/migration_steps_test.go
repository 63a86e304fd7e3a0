package e2e_test

import (
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
)

const manualCanary = "canary: {nodes: 1}\napproval: manual"

// oneUpdated returns the status of a DaemonSet with an available canary.
func oneUpdated() status {
	s := complete(migrationNodes)
	s.updated = 1
	return s
}

func (s *fixture) createComplete(change ...func(*appsv1.DaemonSet)) {
	s.t.Helper()
	s.create(change...)
	s.waitForStatus(complete(migrationNodes))
}

func (s *fixture) completeUpdate(version string) {
	s.t.Helper()
	s.change(image(version))
	s.waitForStatus(complete(migrationNodes))
}

// failUpdate starts an update to the image tag "broken", which stops at its first pod.
func (s *fixture) failUpdate() {
	s.t.Helper()
	s.change(neverReady("broken"))
	s.waitForStatus(status{desired: 4, current: 4, ready: 3, available: 3, unavailable: 1, updated: 1})
	s.eventually("all pods are bound", func() (bool, string) {
		_, unbound := s.pods()[""]
		return !unbound, s.images()
	})
}

// startCanary starts a steered update from v1 to v2, and returns the message with the command for the approval.
func (s *fixture) startCanary() string {
	s.t.Helper()
	s.createSteered(manualCanary)
	s.change(image("v2"))
	message := s.waitForPhase(steer.AwaitingApproval)
	s.waitForStatus(oneUpdated())
	return message
}

// waitForSteer returns the message of a phase that the running program has written. The stored phase can be older than a
// migration, so waitForSteer first replaces it by way of an invalid policy.
func (s *fixture) waitForSteer(spec string, want steer.Phase) string {
	s.t.Helper()
	s.change(steered("invalid: true"))
	s.waitForPhase(steer.InvalidPolicy)
	s.change(steered(spec))
	return s.waitForPhase(want)
}

// requirePods waits for pods with these versions, and checks how many pods were replaced since the DaemonSet was created.
func (s *fixture) requirePods(versions string, replacements int) {
	s.t.Helper()
	s.waitForVersions(versions)
	s.waitUntilIdle()
	require.Equal(s.t, versions, s.versions())
	require.Equal(s.t, replacements, s.replacements(), "replaced pods")
}
