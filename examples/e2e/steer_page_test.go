package e2e_test

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/daemonplan/daemonplan/examples/e2e/components"
	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// TestSteerPage runs the kubectl commands of the README of examples/steer.
func TestSteerPage(t *testing.T) {
	plane := sharedPlane(t)
	controllers()[1].run(t, plane, launch{replica: "-steer-page"})
	s := newFixture(t, plane, "steer-page", 5)
	s.controller = runSteer(t, plane, "-page")
	s.create(rollingUpdate(intstr.FromInt(1), intstr.FromInt(0)))
	s.waitForStatus(complete(5))
	require.Len(t, pageCommands(t), 9, "this test must run every command")

	s.runPage("OnDelete")
	s.waitForPhase(steer.Complete)
	assert.Equal(t, corev1.ConditionTrue, condition(s.get(), steer.Recorded).Status)
	s.runPage("set image")
	message := s.waitForPhase(steer.AwaitingApproval)
	assert.Equal(t, message, s.runPage(".message"))
	assert.Equal(t, "v1:4 v2:1", s.versions())

	s.runPage("paused=true")
	_, revision, _ := strings.Cut(message, policy.ApprovedAnnotation+"=")
	_, err := s.shell(strings.Replace(pageCommand(t, "REVISION"), "REVISION", revision, 1))
	require.NoError(t, err)
	s.settlesIn(steer.Paused)
	assert.Equal(t, "v1:4 v2:1", s.versions())
	s.runPage("paused-")
	s.runPage("kubectl wait")
	assert.Equal(t, "v2:5", s.versions())

	s.runPage("rollout undo")
	s.waitForPhase(steer.Complete)
	assert.Equal(t, "v1:5", s.versions())
	s.runPage("RollingUpdate")
	s.rollout("status")
}

// pageCommands returns the kubectl commands in the code blocks of the README of examples/steer.
func pageCommands(t *testing.T) []string {
	t.Helper()
	page, err := os.ReadFile("../steer/README.md")
	require.NoError(t, err)
	var commands []string
	for line := range strings.Lines(string(page)) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "kubectl ") {
			commands = append(commands, line)
		}
	}
	return commands
}

// pageCommand returns the only command that contains a text.
func pageCommand(t *testing.T, text string) string {
	t.Helper()
	commands := slices.DeleteFunc(pageCommands(t), func(command string) bool { return !strings.Contains(command, text) })
	require.Len(t, commands, 1, "commands with %q", text)
	return commands[0]
}

// runPage runs the command that contains a text, and returns its output.
func (s *fixture) runPage(text string) string {
	s.t.Helper()
	out, err := s.shell(pageCommand(s.t, text))
	require.NoError(s.t, err)
	return out
}

// shell runs one kubectl command in sh, in the namespace of the fixture. The command can contain quotes and substitutions.
func (s *fixture) shell(command string) (string, error) {
	s.t.Helper()
	executable, err := os.Executable()
	require.NoError(s.t, err)
	kubeconfig, err := s.plane.Kubeconfig(controlplane.Admin(), s.plane.Server())
	require.NoError(s.t, err)
	ctx, cancel := context.WithTimeout(s.ctx, timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", `kubectl() { exec "$KUBECTL" --namespace "$NAMESPACE" "$@"; }; `+command)
	cmd.Env = append(os.Environ(), components.Variable+"="+components.Kubectl, "KUBECTL="+executable,
		"KUBECONFIG="+kubeconfig, "NAMESPACE="+s.ns, "HOME="+s.plane.Folder(), "KUBERC=off")
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return "", fmt.Errorf("%s: %w: %s", command, err, &stderr)
	}
	return string(out), nil
}
