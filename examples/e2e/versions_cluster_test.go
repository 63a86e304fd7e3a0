package e2e_test

import (
	"os"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/e2e/components"
	"github.com/daemonplan/daemonplan/examples/e2e/controlplane"
)

// versionsVariable is the environment variable that names a folder with other versions of Kubernetes, and the deploy tools.
const versionsVariable = "DAEMONPLAN_E2E_VERSIONS"

// installedVersions returns the names of the versions, such as v1.25. It skips the test if the variable is not set.
func installedVersions(t *testing.T) []string {
	t.Helper()
	folder := os.Getenv(versionsVariable)
	if folder == "" {
		t.Skipf("%s is not set; .ci/kubernetes installs other versions of Kubernetes and prints their folder", versionsVariable)
	}
	entries, err := os.ReadDir(folder)
	require.NoError(t, err, versionsVariable)
	var versions []string
	for _, entry := range entries {
		if entry.Name()[0] == 'v' {
			versions = append(versions, entry.Name())
		}
	}
	require.NotEmpty(t, versions, "%s=%s contains no version, such as v1.30/bin/kube-apiserver", versionsVariable, folder)
	return versions
}

func binariesOf(name string) string { return filepath.Join(os.Getenv(versionsVariable), name, "bin") }

// toolPath returns the path of a program that .ci/kubernetes installs. It skips the test if versionsVariable is not set.
func toolPath(t *testing.T, name string) string {
	t.Helper()
	if os.Getenv(versionsVariable) == "" {
		t.Skipf("%s is not set; .ci/kubernetes installs %s", versionsVariable, name)
	}
	return filepath.Join(binariesOf(name), name)
}

// steerProcess returns the process of examples/steer without starting it. Its lease has the default durations.
func steerProcess(t *testing.T, plane *controlplane.Plane, args ...string) *controlplane.Process {
	t.Helper()
	kubeconfig, err := plane.Kubeconfig(steerUser(), plane.Server())
	require.NoError(t, err)
	return plane.Component(components.Steer, components.Steer, append(args, "--kubeconfig="+kubeconfig, "--listen=")...)
}

// versionCluster is a cluster with an installed version. It runs either the stock controller and examples/steer, or
// examples/controller.
type versionCluster struct {
	t                 *testing.T
	plane             *controlplane.Plane
	steer, controller *controlplane.Process
}

// startVersion starts a cluster with the stock controller.
func startVersion(t *testing.T, version string) *versionCluster {
	t.Helper()
	c := &versionCluster{t: t, plane: startPlane(t, controlplane.Options{Binaries: binariesOf(version)})}
	c.requireVersion(version)
	c.steer = steerProcess(t, c.plane, "--leader-elect=false") // a leader would exit during an upgrade of the only API server
	start(t, c.steer)
	return c
}

func (c *versionCluster) requireVersion(want string) {
	version, err := c.plane.Client.Discovery().ServerVersion()
	require.NoError(c.t, err)
	c.t.Log("API server:", version.GitVersion)
	require.Regexp(c.t, "^"+regexp.QuoteMeta(want)+`\b`, version.GitVersion, "the folder must have the name of its version")
}

// takeOver turns off the stock controller as docs/replace.md says, and starts that program.
func (c *versionCluster) takeOver() {
	require.NoError(c.t, c.steer.Stop())
	require.NoError(c.t, c.plane.SetControllers(controlplane.KubeadmControllers+",-daemonset"))
	c.controller = controllers()[0].run(c.t, c.plane, launch{})
}

func (c *versionCluster) handBack() {
	require.NoError(c.t, c.controller.Stop())
	require.NoError(c.t, c.plane.Lost(), "kube-controller-manager must accept the flag")
	require.NoError(c.t, c.plane.SetControllers(controlplane.KubeadmControllers))
	require.NoError(c.t, c.steer.Start())
}

func (c *versionCluster) upgrade(version string) {
	require.NoError(c.t, c.plane.Upgrade(c.t.Context(), binariesOf(version)))
	c.requireVersion(version)
}
