package e2e_test

import (
	"slices"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
)

// TestOtherVersions steers DaemonSets on each installed version of Kubernetes, takes them over, and hands them back.
func TestOtherVersions(t *testing.T) {
	for _, version := range installedVersions(t) {
		t.Run(version, func(t *testing.T) {
			c := startVersion(t, version)
			migrations := []migration{{"takeover", c.takeOver}, {"hand-back", c.handBack}, {"second takeover", c.takeOver}}
			runMigrations(t, c.plane, migrations, takeoverScenarios())
		})
	}
}

func takeoverScenarios() []migrationScenario {
	return []migrationScenario{
		{"unchanged", func(s *fixture, migrate func()) {
			s.createComplete()
			migrate()
			migrate()
			migrate()
			require.Equal(s.t, "1", s.revisions())
		}},
		{"undo-before-takeover", func(s *fixture, migrate func()) {
			s.createComplete()
			s.failUpdate()
			s.rollout("undo")
			s.waitForStatus(complete(4))
			migrate()
			migrate()
			s.requirePods("v1:4", 2)
		}},
		{"undo-after-takeover", func(s *fixture, migrate func()) {
			s.createComplete()
			s.failUpdate()
			migrate()
			s.rollout("undo")
			s.waitForStatus(complete(4))
			migrate()
			s.requirePods("v1:4", 2)
		}},
		// After an undo, the generation in the pods is old. The stock controller keeps them only if it recognizes their revision.
		{"undo-before-hand-back", func(s *fixture, migrate func()) {
			s.createComplete()
			migrate()
			s.completeUpdate("v2")
			s.failUpdate()
			s.rollout("undo")
			s.waitForStatus(complete(4))
			migrate()
			migrate()
			s.requirePods("v2:4", 4+2)
		}},
		{"undo-after-hand-back", func(s *fixture, migrate func()) {
			s.createComplete()
			migrate()
			s.completeUpdate("v2")
			s.failUpdate()
			migrate()
			s.rollout("undo")
			s.waitForStatus(complete(4))
			s.requirePods("v2:4", 4+2)
		}},
		// The stock controller has never seen this DaemonSet, so no revision shows which format it writes.
		{"created-after-takeover", func(s *fixture, migrate func()) {
			s.createComplete()
			migrate()
			s.kubectl("", "delete", "daemonset", daemonSetName, "--cascade=foreground", "--timeout="+timeout.String())
			s.createComplete()
			s.failUpdate()
			s.rollout("undo")
			s.waitForStatus(complete(4))
			migrate()
			s.requirePods("v1:4", 2)
		}},
		{"outdated-pods", func(s *fixture, migrate func()) {
			s.createComplete(func(ds *appsv1.DaemonSet) { ds.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType })
			migrate()
			s.change(image("v2"))
			s.waitForSync()
			s.deletePod(s.node(0))
			s.waitForStatus(oneUpdated())
			migrate()
			migrate()
			s.requirePods("v1:3 v2:1", 1)
		}},
		{"canary-approved", func(s *fixture, _ func()) {
			message := s.startCanary()
			s.requirePods("v1:3 v2:1", 1)
			s.follow(message)
			s.waitForPhase(steer.Complete)
			s.requirePods("v2:4", 4)
		}},
		{"canary-undone", func(s *fixture, _ func()) {
			s.startCanary()
			s.rollout("undo")
			s.waitForPhase(steer.Complete)
			s.requirePods("v1:4", 2)
		}},
	}
}

// TestClusterUpgrade upgrades Kubernetes in the middle of updates, and then takes over. v1.34 encodes templates differently, so
// its DaemonSet controller gives every DaemonSet a second revision with an equal template.
func TestClusterUpgrade(t *testing.T) {
	const from, to = "v1.33", "v1.34"
	if versions := installedVersions(t); !slices.Contains(versions, from) || !slices.Contains(versions, to) {
		t.Skipf("the test needs %s and %s, but %s contains %v", from, to, versionsVariable, versions)
	}
	c := startVersion(t, from)
	migrations := []migration{{"upgrade", func() { c.upgrade(to) }}, {"takeover", c.takeOver}, {"hand-back", c.handBack}}
	runMigrations(t, c.plane, migrations, upgradeScenarios())
}

func upgradeScenarios() []migrationScenario {
	return []migrationScenario{
		{"approval-from-before", func(s *fixture, migrate func()) {
			message := s.startCanary()
			migrate()
			s.follow(message)
			s.waitForPhase(steer.Complete)
			s.requirePods("v2:4", 4)
		}},
		{"approval-from-after", func(s *fixture, migrate func()) {
			s.startCanary()
			migrate()
			s.follow(s.waitForSteer(manualCanary, steer.AwaitingApproval))
			s.waitForPhase(steer.Complete)
			s.requirePods("v2:4", 4)
		}},
		{"canary-undone", func(s *fixture, migrate func()) {
			s.startCanary()
			migrate()
			s.rollout("undo", "--to-revision=1") // the previous revision has the template of the canary
			s.waitForPhase(steer.Complete)
			s.requirePods("v1:4", 2)
		}},
		{"advised-undo", func(s *fixture, migrate func()) {
			const spec = "canary: {nodes: 1}\nmaxFailed: {pods: 1, deadline: 2s}"
			s.createSteered(spec)
			s.failUpdate()
			migrate()
			message := s.waitForSteer(spec, steer.TooManyFailed)
			s.follow(message)
			require.Contains(s.t, s.get().Spec.Template.Spec.Containers[0].Image, ":v1", "after the advice: %s", message)
			s.waitForPhase(steer.Complete)
			s.requirePods("v1:4", 2)
		}},
		{"next-canary-undone", func(s *fixture, migrate func()) {
			s.createSteered(manualCanary)
			migrate()
			s.change(image("v2"))
			s.waitForPhase(steer.AwaitingApproval)
			s.rollout("undo")
			s.waitForPhase(steer.Complete)
			s.requirePods("v1:4", 2)
		}},
		{"canary-taken-over", func(s *fixture, migrate func()) {
			s.startCanary()
			migrate()
			require.Equal(s.t, "1 2 3", s.revisions(), "the upgrade adds a revision")
			migrate()
			migrate()
			s.requirePods("v1:3 v2:1", 1)
		}},
		{"undo-after-takeover", func(s *fixture, migrate func()) {
			s.createComplete()
			s.failUpdate()
			migrate()
			migrate()
			s.rollout("undo", "--to-revision=1")
			s.waitForStatus(complete(4))
			s.requirePods("v1:4", 2)
			migrate()
		}},
		{"next-update-undone", func(s *fixture, migrate func()) {
			s.createComplete()
			migrate()
			migrate()
			s.failUpdate()
			s.rollout("undo")
			s.waitForStatus(complete(4))
			s.requirePods("v1:4", 2)
			migrate()
		}},
	}
}
