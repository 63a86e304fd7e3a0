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
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

// TestSteerPage runs the kubectl commands of docs/first-canary.md and an update with an approval, with both programs.
func TestSteerPage(t *testing.T) {
	plane := sharedPlane(t)
	t.Run("steer", func(t *testing.T) {
		controllers()[1].run(t, plane, launch{replica: "-steer-page"})
		s := pageFixture(t)
		_, err := s.shell("kubectl dsplan pause agent")
		require.ErrorContains(t, err, "kube-controller-manager ignores")
		assert.Contains(t, s.mustShell("echo {} | kubectl dsplan steer agent --policy - --timeout=1ms 2>&1"), "No program has responded")
		s.mustShell("kubectl dsplan hand-back agent")
		s.controller = runSteer(t, plane, "-page", withoutLease)
		followPage(s, appsv1.OnDeleteDaemonSetStrategyType)
	})
	t.Run("controller", func(t *testing.T) {
		controllers()[0].run(t, plane, launch{replica: "-steer-page"})
		followPage(pageFixture(t), appsv1.RollingUpdateDaemonSetStrategyType)
	})
}

// pageFixture has a DaemonSet on five nodes. The canary has a real kubelet, so that a pull can fail.
func pageFixture(t *testing.T) *fixture {
	t.Helper()
	s := newFixture(t, sharedPlane(t), "steer-page", 0)
	s.addKubelet(0)
	for i := range 4 {
		s.addNode(i + 1)
	}
	s.create(rollingUpdate(intstr.FromInt(2), intstr.FromInt(0)))
	s.waitForStatus(complete(5))
	return s
}

func followPage(s *fixture, strategy appsv1.DaemonSetUpdateStrategyType) {
	t, budget := s.t, s.get().Spec.UpdateStrategy.RollingUpdate
	page := pageCommands(t, "../../docs/first-canary.md")
	left := slices.Clone(page)
	run := func(end string, wantExit int) string {
		i := slices.IndexFunc(page, func(command string) bool { return strings.HasSuffix(command, end) })
		require.GreaterOrEqual(t, i, 0, "the page has no command that ends with %q", end)
		left = slices.DeleteFunc(left, func(command string) bool { return command == page[i] })
		return s.runInRoot(page[i], wantExit)
	}

	assert.NotContains(t, run("production", 0), "warning")
	s.waitForPhase(steer.Complete)
	assert.Equal(t, appsv1.DaemonSetUpdateStrategy{Type: strategy, RollingUpdate: budget}, s.get().Spec.UpdateStrategy)
	assert.Equal(t, steer.IsRequested(s.get()), condition(s.get(), steer.Recorded).Status == corev1.ConditionTrue)
	approveAndAbort(s, run)
	rejectAndRetry(s, run)

	assert.NotContains(t, run("hand-back agent", 0), "warning")
	assert.NotContains(t, s.get().Annotations, policy.Annotation)
	s.rollout("status")
	assert.Empty(t, left, "this test must run every command")
}

// rejectAndRetry ships a bad and a good release with the policy production. It shortens the times in the fields that steer prints.
func rejectAndRetry(s *fixture, run func(end string, wantExit int) string) {
	t := s.t
	_, fields, found := strings.Cut(run("production", 0), "stands for ")
	require.True(t, found)
	assert.Equal(t, "production", s.get().Annotations[policy.Annotation])
	run(":missing", 0)
	s.waitForVersions("missing:1 v1:4")
	s.replaceInPolicy("production", strings.NewReplacer("10m", "1s", "5m", "2s").Replace(fields))
	assert.Contains(t, run("--watch", 4), s.node(0))
	s.waitForPhase(steer.Rejected)
	s.replaceInPolicy("deadline: 2s", "deadline: 5m")
	run("retry agent", 0)

	run(":v2", 0)
	run("--timeout=1h", 0)
	assert.Equal(t, "v2:5", s.versions())
}

// approveAndAbort uses the commands that the policy production does not need. It begins and ends with v1 on all nodes.
func approveAndAbort(s *fixture, run func(end string, wantExit int) string) {
	t, stable := s.t, s.get().Spec.Template
	dsplan := func(args string, wantExit int) string { return s.runInRoot("kubectl dsplan "+args, wantExit) }
	assert.NotContains(t, dsplan("steer agent --policy examples/steer/canary.yaml", 0), "warning")

	run(":missing", 0)
	s.replaceInPolicy("deadline: 5m", "deadline: 2s") // a node that has just started excuses a failed pull for a deadline
	assert.Contains(t, run("--watch", 4), s.node(0))
	s.replaceInPolicy("deadline: 2s", "deadline: 5m")
	assert.Equal(t, "missing:1 v1:4", s.versions())
	assert.Contains(t, dsplan("approve agent", 1), "does not await approval")
	dsplan("pause agent", 0)
	s.kubectl("", "set", "env", "daemonset/agent", "SECOND=bad")
	s.waitForPhase(steer.Paused)
	dsplan("abort agent", 0)
	assert.Equal(t, stable, s.get().Spec.Template)
	s.waitForPhase(steer.Complete)
	assert.Equal(t, "v1:5", s.versions())

	run(":v2", 0)
	s.waitForPhase(steer.AwaitingApproval)
	assert.Contains(t, dsplan("status agent", 3), "AwaitingApproval")
	assert.Contains(t, run("--dry-run=server", 0), "releases the update")
	dsplan("pause agent", 0)
	assert.Contains(t, dsplan("approve agent", 0), "/5 is approved")
	s.settlesIn(steer.Paused)
	assert.Equal(t, "v1:4 v2:1", s.versions())
	dsplan("resume agent", 0)
	run("--timeout=1h", 0)
	assert.Equal(t, "v2:5", s.versions())
	s.mustShell(documentedWait(t))

	assert.Contains(t, dsplan("abort agent", 1), "already current")
	s.rollout("undo")
	s.waitForPhase(steer.Complete)
	assert.Equal(t, "v1:5", s.versions())
}

// runInRoot runs a command in the root of the checkout, checks its exit status, and returns its output.
func (s *fixture) runInRoot(command string, wantExit int) string {
	s.t.Helper()
	out, err := s.shell("cd ../..; " + command + " 2>&1")
	s.t.Logf("$ %s\n%s", command, out)
	if wantExit == 0 {
		require.NoError(s.t, err)
	} else {
		require.ErrorContains(s.t, err, fmt.Sprint("exit status ", wantExit))
	}
	return out
}

func (s *fixture) replaceInPolicy(old, replacement string) {
	s.t.Helper()
	s.change(func(ds *appsv1.DaemonSet) {
		require.Contains(s.t, ds.Annotations[policy.Annotation], old)
		ds.Annotations[policy.Annotation] = strings.Replace(ds.Annotations[policy.Annotation], old, replacement, 1)
	})
}

// pageCommands returns the kubectl commands in the code blocks of a page.
func pageCommands(t *testing.T, file string) []string {
	t.Helper()
	page, err := os.ReadFile(file)
	require.NoError(t, err)
	var commands []string
	for line := range strings.Lines(string(page)) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "kubectl ") {
			commands = append(commands, line)
		}
	}
	return commands
}

// documentedWait returns the command that waits for the condition RolledOut.
func documentedWait(t *testing.T) string {
	t.Helper()
	commands := pageCommands(t, "../../docs/helm.md")
	commands = slices.DeleteFunc(commands, func(command string) bool { return !strings.HasPrefix(command, "kubectl wait") })
	require.Len(t, commands, 1)
	return commands[0]
}

func (s *fixture) mustShell(command string) string {
	s.t.Helper()
	out, err := s.shell(command)
	require.NoError(s.t, err, out)
	return out
}

// shell runs one kubectl command in sh, in the namespace of the fixture. The command can contain quotes and substitutions.
func (s *fixture) shell(command string) (string, error) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.ctx, timeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "sh", "-c", `kubectl() { exec "$KUBECTL" "$@" --namespace "$NAMESPACE"; }; `+command)
	kubectl := s.plane.KubectlCommand(ctx)
	cmd.Env = slices.Concat(kubectl.Env, []string{"KUBECTL=" + kubectl.Path, "NAMESPACE=" + s.ns})
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		return string(out), fmt.Errorf("%s: %w: %s", command, err, &stderr)
	}
	return string(out), nil
}
