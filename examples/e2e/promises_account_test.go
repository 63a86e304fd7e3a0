package e2e_test

import (
	"encoding/json"
	"fmt"
	"os/exec"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
)

func accountScenarios() []policyScenario {
	return []policyScenario{
		{"conditions", 4, func(s policyFixture) {
			s.install(manualCanary)
			p := s.changeAndPredict(image("v2"), simulate.Model{})
			message := s.settlesIn(steer.AwaitingApproval)
			s.assertOutcome(p, outcome{untouched: 3})
			s.assertConditions("Reconciling=True Stalled=False RolledOut=False")
			s.kstatus()
			assert.Contains(s.t, s.results.String(), "kstatus InProgress: The first updated pods are available.")
			s.follow(message)
			s.waitForPhase(steer.Complete)
			s.assertConditions("Reconciling=False Stalled=False RolledOut=True")
			for _, phase := range []steer.Phase{steer.CanaryIncomplete, steer.AwaitingApproval, steer.Updating, steer.Complete} {
				s.waitForEvent(string(phase))
			}
		}},
		{"pause-survives-apply", 3, func(s policyFixture) {
			apply := func(version string, flags ...string) {
				ds := s.newDaemonSet(daemonSetName, image(version), s.withPolicy("canary: {nodes: 1}"))
				ds.SetGroupVersionKind(appsv1.SchemeGroupVersion.WithKind("DaemonSet"))
				manifest, err := json.Marshal(ds)
				require.NoError(s.t, err)
				s.kubectl(string(manifest), append([]string{"apply", "-f", "-"}, flags...)...)
			}
			apply("v1")
			s.waitForStatus(complete(3))
			s.waitForPhase(steer.Complete)
			s.mustShell("kubectl dsplan pause agent")
			apply("v2")
			s.waitForPhase(steer.Paused)
			apply("v2")
			apply("v2", "--server-side")
			message := s.settlesIn(steer.Paused)
			assert.Equal(s.t, "v1:3", s.versions())
			s.follow(message)
			s.waitForVersions("v2:3")
		}},
	}
}

// waitWithoutProgram checks that the documented wait ignores the conditions of the previous update.
func waitWithoutProgram(s policyFixture) {
	s.install("canary: {nodes: 1}", wideBudget)
	program := s.controller
	s.controller = nil
	require.NoError(s.t, program.Stop())
	s.change(image("v2"))
	if s.strategy == appsv1.OnDeleteDaemonSetStrategyType {
		s.waitForStatus(status{desired: 4, current: 4, ready: 4, available: 4})
	}
	s.assertConditions("Reconciling=False Stalled=False RolledOut=True")
	wait := documentedWait(s.t)
	_, err := s.shell(wait + " --timeout=0") // checks once, so that a slow machine cannot be the cause of the error
	require.ErrorContains(s.t, err, "condition not met")
	assert.Equal(s.t, "v1:4", s.versions())

	require.NoError(s.t, program.Start())
	s.mustShell(wait)
	assert.Equal(s.t, "v2:4", s.versions())
}

// dsplanStatus gives the output of kubectl to dsplan, and follows its advice.
func dsplanStatus(s policyFixture) {
	dsplan := buildProgram(s.t, "../dsplan")
	run := func(wantExit int) string {
		dump, err := s.shell("kubectl get daemonsets,pods,controllerrevisions,nodes -o json")
		require.NoError(s.t, err)
		cmd := exec.CommandContext(s.ctx, dsplan, "status", "-f", "-")
		cmd.Stdin = strings.NewReader(dump)
		out, err := cmd.CombinedOutput()
		require.Equal(s.t, wantExit, cmd.ProcessState.ExitCode(), "%v: %s", err, out)
		return strings.Join(strings.Fields(string(out)), " ")
	}
	message := s.startCanary()
	out := run(3)
	assert.Contains(s.t, strings.Replace(out, " next: ", " ", 1), message)
	assert.NotContains(s.t, out, "must delete")
	s.follow(message)
	s.waitForPhase(steer.Complete)
	s.waitForStatus(complete(4))
	run(0)
}

// waitForMessage returns when the update has a phase, and its message contains a text.
func (s *fixture) waitForMessage(phase steer.Phase, text string) {
	s.t.Helper()
	s.eventually("a message with "+text, func() (bool, string) {
		message := s.waitForPhase(phase)
		return strings.Contains(message, text), message
	})
}

func (s *fixture) assertConditions(want string) {
	s.t.Helper()
	ds := s.get()
	assert.Equal(s.t, want, fmt.Sprintf("Reconciling=%s Stalled=%s RolledOut=%s",
		condition(ds, daemonset.Reconciling).Status, condition(ds, daemonset.Stalled).Status, condition(ds, daemonset.RolledOut).Status))
}
