package e2e_test

import (
	"cmp"
	"errors"
	"fmt"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

const updatingLabel = "updating.drivers.example.com/" + daemonSetName

func driverOperatorUser() controlplane.User {
	return controlplane.ServiceAccount("driver-system", "driver-operator")
}

// TestSteeringOperator runs examples/operator/drivers with the permissions of its manifest, beside examples/steer and the stock controller.
func TestSteeringOperator(t *testing.T) {
	t.Parallel()
	plane, _ := steeredPlane(t)
	s := driverFixture{newFixture(t, plane, "drivers", 3)}
	s.controller = startDriverOperator(t, plane)
	s.waitForNodes(3)
	begin := fileSize(t, plane.AuditLog())

	_, err := plane.KubectlWith(s.ctx, s.manifest("v1", "{canary: {nodes: 1}, bakeTime: 1d}"), "apply", "-f", "-")
	require.ErrorContains(t, err, "spec.rollout.bakeTime", "the operator could not decode its list")
	s.deploy("v1", "{approval: manual}")
	s.waitForDriver(steer.Complete, "v1:3")

	t.Log("The gate keeps the old pod of the canary while a user of the driver runs.")
	s.kubectl("", "run", "user", "--image=registry.example/user", "--labels=drivers.example.com/uses="+daemonSetName, "--overrides",
		fmt.Sprintf(`{"spec": {"nodeName": %q}}`, s.node(0)))
	s.deploy("v2", "{approval: manual}")
	s.eventually("the canary is marked", func() (bool, string) { return s.marks() == "true - -", s.marks() })
	s.waitUntilIdle()
	assert.Equal(t, "v1:3", s.versions())
	s.plugin(3, "GateClosed on 1 node", "status", daemonSetName)
	s.plugin(1, "does not await approval", "approve", daemonSetName)
	s.kubectl("", "delete", "pod", "user", "--now")

	s.waitForDriver(steer.AwaitingApproval, "v1:2 v2:1")
	assert.Equal(t, "false - -", s.marks())
	s.plugin(3, `(?s)AwaitingApproval.*kubectl dsplan approve`, "status", daemonSetName)
	s.plugin(3, "the phase of the update is AwaitingApproval", "status", daemonSetName, "--watch", "--timeout=30s")
	s.assertNoWrites(time.Minute)

	s.plugin(0, "Updates are paused", "pause", daemonSetName)
	s.waitForDriver(steer.Paused, "v1:2 v2:1")
	assert.NotContains(t, s.plugin(0, "The pause is removed", "resume", daemonSetName), "warning")
	s.waitForDriver(steer.AwaitingApproval, "v1:2 v2:1")
	s.plugin(0, "is approved", "approve", daemonSetName)
	s.plugin(0, "3 of 3 complete", "status", daemonSetName, "--watch", "--timeout=3m")
	s.waitForDriver(steer.Complete, "v2:3")
	assert.Equal(t, "false false false", s.marks())

	t.Log("An abort holds, although the operator keeps the template, and the policy then needs no approval.")
	s.deploy("v3", "{approval: manual}")
	s.waitForDriver(steer.AwaitingApproval, "v2:2 v3:1")
	assert.NotContains(t, s.plugin(0, "is rejected", "abort", daemonSetName), "not confirmed")
	s.deploy("v3", "{}")
	s.waitForDriver(steer.Rejected, "v2:2 v3:1")
	s.plugin(4, "is rejected", "status", daemonSetName, "--watch", "--timeout=1m")
	s.waitUntilIdle()
	s.assertEverRan("v3", 1)
	s.deploy("v2", "{approval: manual}")
	s.waitForDriver(steer.Complete, "v2:3")
	s.assertNoWrites(5 * time.Second)

	for _, event := range readAuditLog(t, plane.AuditLog(), begin) {
		if event.User.Username == steerUser().Name && event.ObjectRef != nil && event.ObjectRef.Namespace == s.ns {
			t.Errorf("daemonplan-steer sends %s %s", event.Verb, event.RequestURI)
		}
	}
	s.kubectl("", "delete", "driver", daemonSetName)
}

func startDriverOperator(t *testing.T, plane *controlplane.Plane) *controlplane.Process {
	t.Helper()
	for _, args := range [][]string{
		{"apply", "-f", "../operator/drivers/manifests"}, {"wait", "--for=condition=Established", "crd/drivers.drivers.example.com"},
	} {
		output, err := plane.Kubectl(t.Context(), args...)
		require.NoError(t, err, output)
	}
	kubeconfig, err := plane.Kubeconfig(driverOperatorUser(), plane.Server())
	require.NoError(t, err)
	process := plane.Component("drivers", "drivers", "--kubeconfig="+kubeconfig)
	process.Path = buildProgram(t, "../operator/drivers")
	start(t, process)
	return process
}

type driverFixture struct{ *fixture }

func (s driverFixture) manifest(version, rollout string) string {
	return fmt.Sprintf("apiVersion: drivers.example.com/v1\nkind: Driver\nmetadata: {namespace: %s, name: %s}\n"+
		"spec: {image: 'registry.example/driver:%s', nodeSelector: {%s: %[1]s}, rollout: %[5]s}", s.ns, daemonSetName, version, pool, rollout)
}

func (s driverFixture) deploy(version, rollout string) {
	s.t.Helper()
	s.kubectl(s.manifest(version, rollout), "apply", "-f", "-")
}

// waitForDriver waits for the phase in the status of the Driver and of its DaemonSet, and for the versions of the pods.
func (s driverFixture) waitForDriver(phase steer.Phase, versions string) {
	s.t.Helper()
	s.eventually("the Driver is "+string(phase), func() (bool, string) {
		stored, err := s.client.AppsV1().RESTClient().Get().AbsPath("/apis/drivers.example.com/v1/namespaces", s.ns, "drivers", daemonSetName).DoRaw(s.ctx)
		return strings.Contains(string(stored), `"phase":"`+string(phase)+`"`) && s.versions() == versions, fmt.Sprint(string(stored), err)
	})
	s.waitForPhase(phase)
}

// marks returns the label that the gate of the operator sets, for each node.
func (s driverFixture) marks() string {
	nodes, err := s.client.CoreV1().Nodes().List(s.ctx, metav1.ListOptions{LabelSelector: pool + "=" + s.ns})
	require.NoError(s.t, err)
	marks := make([]string, len(nodes.Items))
	for i := range marks {
		marks[i] = cmp.Or(nodes.Items[i].Labels[updatingLabel], "-")
	}
	return strings.Join(marks, " ")
}

func (s driverFixture) plugin(exit int, pattern string, args ...string) string {
	s.t.Helper()
	cmd := s.plane.KubectlCommand(s.ctx, append([]string{"dsplan", "-n", s.ns}, args...)...)
	output, err := cmd.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); !exited {
		require.NoError(s.t, err)
	}
	s.t.Logf("$ kubectl dsplan %s\n%s", strings.Join(args, " "), output)
	require.Equal(s.t, exit, cmd.ProcessState.ExitCode())
	assert.Regexp(s.t, pattern, string(output))
	return string(output)
}

// assertNoWrites checks that the operator only renews its lease, and that no program changes the DaemonSet.
func (s driverFixture) assertNoWrites(d time.Duration) {
	s.t.Helper()
	s.waitUntilIdle()
	offset, version := fileSize(s.t, s.plane.AuditLog()), s.get().ResourceVersion
	time.Sleep(d)
	sent := countCalls(s.t, s.plane.AuditLog(), offset, driverOperatorUser().Name)
	assert.Positive(s.t, sent["update leases"], "the audit log shows the operator")
	for what, n := range sent {
		assert.Regexp(s.t, "^(get|list|watch) |^update leases$", what, "%d times", n)
	}
	assert.Equal(s.t, version, s.get().ResourceVersion)
}
