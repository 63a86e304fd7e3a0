package e2e_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// releasedCommit is the release from which users upgrade.
const releasedCommit = "d736b10"

// TestProgramUpgrade starts canaries with the released programs, and ends them with the present ones.
func TestProgramUpgrade(t *testing.T) {
	released := buildReleased(t)
	plane := sharedPlane(t)
	upgrade := func(t *testing.T, process *controlplane.Process, program string, scenarios []migrationScenario) {
		t.Helper()
		present := process.Path
		process.Path = filepath.Join(released, program)
		start(t, process)
		runMigrations(t, plane, []migration{{"upgrade", func() {
			require.NoError(t, process.Stop())
			process.Path = present
			require.NoError(t, process.Start())
		}}}, scenarios)
	}
	t.Run("steer", func(t *testing.T) {
		controllers()[1].run(t, plane, launch{replica: "-released"})
		process := steerProcess(t, plane)
		upgrade(t, process, "steer", releasedSteerScenarios())
		require.NoError(t, process.Stop()) // releases the lease for the next test
	})
	t.Run("controller", func(t *testing.T) {
		upgrade(t, controllers()[0].process(t, plane, launch{replica: "-released"}), "controller", releasedControllerScenarios())
	})
}

// buildReleased returns a folder with the programs steer and controller of the release.
func buildReleased(t *testing.T) string {
	t.Helper()
	if _, err := os.Stat("../../.git"); err != nil {
		t.Skipf("the test builds commit %s, so it needs a git clone: %v", releasedCommit, err)
	}
	source, programs := t.TempDir(), t.TempDir()
	archive := filepath.Join(source, "source.tar")
	runIn(t, "../..", "git", "archive", "--output="+archive, releasedCommit)
	runIn(t, source, "tar", "-xf", archive)
	t.Setenv("GOWORK", filepath.Join(source, "go.work"))
	runIn(t, source, "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", programs, "./examples/steer", "./examples/controller")
	return programs
}

// runIn runs a command in a folder.
func runIn(t *testing.T, folder, name string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = folder
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s\n%s", cmd, out)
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
