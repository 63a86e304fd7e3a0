package e2e_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
)

// helm deploys a chart that contains only the DaemonSet.
type helm struct {
	*fixture
	path   string
	folder string // contains the folder chart
}

// newHelm skips the test if versionsVariable is not set. A wrong path fails the test.
func newHelm(s *fixture) helm {
	h := helm{s, toolPath(s.t, "helm"), s.t.TempDir()}
	require.NoError(s.t, os.MkdirAll(filepath.Join(h.folder, "chart", "templates"), 0o700))
	require.NoError(s.t, os.WriteFile(filepath.Join(h.folder, "chart", "Chart.yaml"), []byte("{apiVersion: v2, name: agent, version: 1.0.0}"), 0o600))
	return h
}

// apply skips the validation in the client, because tests apply often and the download of the schema is slow.
func (h helm) apply(ds *appsv1.DaemonSet) error { return h.upgrade(ds, "--disable-openapi-validation") }

func (h helm) release(ds *appsv1.DaemonSet) error {
	return h.upgrade(ds, "--wait", "--rollback-on-failure", "--timeout="+timeout.String())
}

func (h helm) upgrade(ds *appsv1.DaemonSet, flags ...string) error {
	h.write(ds)
	return h.run(h.path, append([]string{"upgrade", "--install", daemonSetName, "./chart"}, flags...)...)
}

// write puts the DaemonSet into the chart.
func (h helm) write(ds *appsv1.DaemonSet) {
	require.NoError(h.t, os.WriteFile(filepath.Join(h.folder, "chart", "templates", "agent.yaml"), []byte(h.manifestOf(ds)), 0o600))
}

// script runs shell commands that use helm and kubectl in the namespace of the fixture.
func (h helm) script(text string) error {
	return h.run("sh", "-ec", `helm() { "$HELM" "$@"; }; kubectl() { "$KUBECTL" "$@" --namespace "$HELM_NAMESPACE"; }; `+text)
}

// run runs a program beside the chart. The error contains its output.
func (h helm) run(program string, args ...string) error {
	kubectl := h.plane.KubectlCommand(h.ctx)
	cmd := exec.CommandContext(h.ctx, program, args...)
	cmd.Dir = h.folder
	cmd.Env = slices.Concat(withoutHelmSettings(kubectl.Env), []string{"HELM=" + h.path, "KUBECTL=" + kubectl.Path, "HELM_NAMESPACE=" + h.ns})
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w: %s", cmd, err, out)
	}
	return nil
}

// withoutHelmSettings removes the settings of the user, because they can name another cluster.
func withoutHelmSettings(env []string) []string {
	return slices.DeleteFunc(env, func(v string) bool { return strings.HasPrefix(v, "HELM_") || strings.HasPrefix(v, "XDG_") })
}
