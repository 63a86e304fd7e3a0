package e2e_test

import (
	"encoding/json"
	"os/exec"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/testing/releases"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/examples/e2e/components"
	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// release is a commit from which users upgrade, with the scenarios that its programs can start.
type release struct {
	releases.Release
	steer, controller []migrationScenario
	hasPlugin         bool
}

// withScenarios gives a new release the scenarios of the one before it.
func withScenarios(r releases.Release) release {
	const steered, controlled = appsv1.OnDeleteDaemonSetStrategyType, appsv1.RollingUpdateDaemonSetStrategyType
	switch r.Name {
	case "d736b10":
		return release{r, releasedSteerScenarios(), releasedControllerScenarios(), false}
	case "1883398":
		return release{r, releasedRecordScenarios(steered, undoneIsStable), releasedRecordScenarios(controlled, undoneIsStable), true}
	case "85f19297":
		return release{r, releasedOrderScenarios(steered, targetIsStable), releasedOrderScenarios(controlled, targetIsStable), true}
	case "13fe684e":
		return release{r, releasedProductionScenarios(steered, targetIsStable), releasedProductionScenarios(controlled, targetIsStable), true}
	}
	return release{r, releasedProductionScenarios(steered, undoneIsStable), releasedProductionScenarios(controlled, undoneIsStable), true}
}

// TestProgramUpgrade starts canaries with the programs of each release, and ends them with the present ones.
func TestProgramUpgrade(t *testing.T) {
	for _, r := range releases.All() {
		t.Run(r.Name, withScenarios(r).upgrade)
	}
}

func (r release) upgrade(t *testing.T) {
	plane := sharedPlane(t)
	if r.hasPlugin {
		t.Run("hand-back", func(t *testing.T) {
			s := newGuardFixture(t)
			s.reset(1)
			cmd := exec.CommandContext(t.Context(), r.Program(t, components.Plugin), "hand-back", daemonSetName, "--namespace", s.ns)
			cmd.Env = plane.KubectlCommand(t.Context()).Env
			out, err := cmd.CombinedOutput()
			require.NoError(t, err, "%s", out)
			s.requireHandedBack()
		})
	}
	upgrade := func(t *testing.T, process *controlplane.Process, program string, scenarios []migrationScenario) {
		t.Helper()
		present := process.Path
		process.Path = r.Program(t, program)
		start(t, process)
		runMigrations(t, plane, []migration{{"upgrade", func() {
			require.NoError(t, process.Stop())
			process.Path = present
			require.NoError(t, process.Start())
		}}}, scenarios)
	}
	t.Run("steer", func(t *testing.T) {
		controllers()[1].run(t, plane, launch{replica: "-" + r.Name})
		process := steerProcess(t, plane)
		upgrade(t, process, "steer", r.steer)
		require.NoError(t, process.Stop()) // releases the lease for the next test
	})
	t.Run("controller", func(t *testing.T) {
		upgrade(t, controllers()[0].process(t, plane, launch{replica: "-" + r.Name}), "controller", r.controller)
	})
}

func releasedSteerScenarios() []migrationScenario {
	return []migrationScenario{
		{"approved", func(s *fixture, migrate func()) {
			message := s.startCanary()
			migrate()
			s.waitForSteer(manualCanary, steer.AwaitingApproval)
			s.requirePods("v1:3 v2:1", 1)
			s.follow(message)
			s.waitForPhase(steer.Complete)
			s.requirePods("v2:4", 4)
		}},
		{"undone", func(s *fixture, migrate func()) {
			s.startCanary()
			migrate()
			s.rollout("undo")
			s.waitForPhase(steer.Complete)
			s.requirePods("v1:4", 2)
		}},
	}
}

func releasedControllerScenarios() []migrationScenario {
	startCanary := func(s *fixture) (hashes map[string]string) { // by image tag
		s.createComplete(func(ds *appsv1.DaemonSet) { ds.Annotations = map[string]string{policy.Annotation: manualCanary} })
		s.change(image("v2"))
		s.waitForStatus(oneUpdated())
		hashes = map[string]string{}
		for _, pod := range s.pods() {
			_, tag, _ := strings.Cut(pod.Spec.Containers[0].Image, ":")
			hashes[tag] = pod.Labels[appsv1.ControllerRevisionHashLabelKey]
		}
		return hashes
	}
	return []migrationScenario{
		{"approved", func(s *fixture, migrate func()) {
			hash := startCanary(s)["v2"]
			migrate()
			s.change(func(ds *appsv1.DaemonSet) { ds.Annotations[policy.ApprovedAnnotation] = hash })
			s.waitForStatus(complete(4))
			s.requirePods("v2:4", 4)
			require.Equal(s.t, "1 2", s.revisions())
		}},
		{"undone", func(s *fixture, migrate func()) {
			hash := startCanary(s)["v1"]
			migrate()
			s.rollout("undo") // without examples/steer, an undo needs an approval, too
			s.change(func(ds *appsv1.DaemonSet) { ds.Annotations[policy.ApprovedAnnotation] = hash })
			s.waitForStatus(complete(4))
			s.requirePods("v1:4", 2)
		}},
	}
}

// releasedRecordScenarios returns the scenarios for a release whose programs write the record of a rollout.
func releasedRecordScenarios(strategy appsv1.DaemonSetUpdateStrategyType, record undoRecord) []migrationScenario {
	install := func(f *fixture) policyFixture {
		s := policyFixture{f, strategy}
		s.install(manualCanary, wideBudget)
		return s
	}
	approve := func(s policyFixture, migrate func(), replacements int) {
		node, message := s.migrateCanary(migrate)
		canary := s.pods()[node].UID
		s.follow(message)
		s.waitForPhase(steer.Complete)
		s.requirePods("v2:4", replacements)
		require.Equal(s.t, canary, s.pods()[node].UID, "the pod of the canary")
	}
	return []migrationScenario{
		{"approved", func(f *fixture, migrate func()) { approve(install(f), migrate, 4) }},
		{"undone", func(f *fixture, migrate func()) {
			s := install(f)
			s.migrateCanary(migrate)
			s.rollout("undo") // the record names the stable revision, so the way back needs no approval
			s.waitForPhase(steer.Complete)
			s.requirePods("v1:4", 2)
		}},
		// Only the record shows that the approval is used up. A program that began a new record would update all nodes at once.
		{"used-approval", func(f *fixture, migrate func()) {
			s := install(f)
			s.change(image("v2"))
			s.follow(s.waitForPhase(steer.AwaitingApproval))
			s.waitForPhase(steer.Complete)
			s.rollout("undo")
			s.waitForPhase(steer.Complete)
			s.waitForVersions("v1:4")
			approve(s, migrate, 12)
		}},
		{"running-undo", func(f *fixture, migrate func()) { continueUndo(policyFixture{f, strategy}, record, migrate) }},
		{"fix-during-undo", func(f *fixture, migrate func()) { failDuringUndo(policyFixture{f, strategy}, record, migrate) }},
	}
}

// releasedOrderScenarios returns the scenarios for a release whose programs also obey orders.
func releasedOrderScenarios(strategy appsv1.DaemonSetUpdateStrategyType, record undoRecord) []migrationScenario {
	return append(releasedRecordScenarios(strategy, record), migrationScenario{"aborted", func(f *fixture, migrate func()) {
		s := policyFixture{f, strategy}
		s.install(manualCanary+"\nkeepSpec: true", wideBudget)
		s.waitUntilStable()
		s.change(image("v2"))
		s.waitForPhase(steer.AwaitingApproval)
		hash := s.pods()[s.nodesWithV2()[0]].Labels[appsv1.ControllerRevisionHashLabelKey]
		s.mustShell("kubectl annotate daemonset agent daemonplan.dev/order='1 reject " + hash + "'")
		s.waitForRejection("v1:3 v2:1", "v1:4")
		s.mustShell("kubectl annotate daemonset agent daemonplan.dev/order-") // now only the record has the rejection
		s.change(s.withPolicy("keepSpec: true"))                              // and nothing else stops the update
		message := s.settlesIn(steer.Rejected)
		migrate()
		s.waitForRejection("v1:3 v2:1", "v1:4")
		_, retry, found := strings.Cut(message, "run: ")
		require.True(s.t, found, message)
		s.mustShell(retry)
		s.waitForPhase(steer.Complete)
		s.waitForVersions("v2:4")
	}})
}

// migrateCanary starts a canary with the image v2, and requires that the next program continues its record. It returns the
// node of the canary, and the earlier program's message with the command for the approval.
func (s policyFixture) migrateCanary(migrate func()) (node, message string) {
	s.t.Helper()
	s.change(image("v2"))
	message = s.waitForPhase(steer.AwaitingApproval)
	s.waitForStatus(oneUpdated())
	s.waitUntilIdle()
	var hash string
	for name, pod := range s.pods() {
		if strings.HasSuffix(pod.Spec.Containers[0].Image, ":v2") {
			node, hash = name, pod.Labels[appsv1.ControllerRevisionHashLabelKey]
		}
	}
	pods, before := s.uids(), s.storedRecord(hash)
	digest, err := rollout.DigestOf(node).MarshalText()
	require.NoError(s.t, err)
	require.Equal(s.t, []any{string(digest)}, before["chosen"], "the record names the node of the canary")

	migrate()
	// The stored phase is older than the migration, so only a change of the phase shows that the next program has synced.
	s.change(s.withPolicy("invalid: true"))
	s.waitForPhase(steer.InvalidPolicy)
	s.change(s.withPolicy(manualCanary))
	s.waitForPhase(steer.AwaitingApproval)
	s.waitUntilIdle()
	require.Equal(s.t, pods, s.uids(), "pods before the approval")
	require.Subset(s.t, s.storedRecord(hash), before, "the record can only get more keys")
	return node, message
}

// storedRecord returns the keys and values in the record of a revision.
func (s *fixture) storedRecord(hash string) (record map[string]any) {
	s.t.Helper()
	revision, err := s.client.AppsV1().ControllerRevisions(s.ns).Get(s.ctx, daemonSetName+"-"+hash, metav1.GetOptions{})
	require.NoError(s.t, err)
	require.NoError(s.t, json.Unmarshal([]byte(revision.Annotations[daemonset.RecordAnnotation]), &record), "the record of %s", revision.Name)
	return record
}
