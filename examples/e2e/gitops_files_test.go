package e2e_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

// This file has what the tests of all set-ups in examples/gitops share.

const gitopsFolder = "../gitops/"

// longBakePolicy keeps a release on its canary until the test ends.
var longBakePolicy = strings.Replace(recommendedPolicy, "bakeTime: 2s", "bakeTime: 1h", 1)

func readText(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	return string(text)
}

func writeText(t *testing.T, file, text string) {
	t.Helper()
	require.NoError(t, os.WriteFile(file, []byte(text), 0o600))
}

// replaceInFile replaces each match of a regular expression, and requires that there is one.
func replaceInFile(t *testing.T, file, pattern, by string) {
	t.Helper()
	text := readText(t, file)
	require.Regexp(t, pattern, text)
	writeText(t, file, regexp.MustCompile(pattern).ReplaceAllLiteralString(text, by))
}

// withoutLines removes the lines that contain one of the words, and requires that each word occurs.
func withoutLines(t *testing.T, text string, words ...string) string {
	t.Helper()
	lines := slices.Collect(strings.Lines(text))
	for _, word := range words {
		require.Contains(t, text, word)
		lines = slices.DeleteFunc(lines, func(line string) bool { return strings.Contains(line, word) })
	}
	return strings.Join(lines, "")
}

func readDaemonSet(t *testing.T, file string) *appsv1.DaemonSet {
	t.Helper()
	var ds appsv1.DaemonSet
	require.NoError(t, yaml.UnmarshalStrict([]byte(readText(t, file)), &ds))
	return &ds
}

// copyOf returns a temporary copy of a folder. The path ends with a slash.
func copyOf(t *testing.T, folder string) string {
	t.Helper()
	target := t.TempDir()
	require.NoError(t, os.CopyFS(target, os.DirFS(folder)))
	return target + "/"
}

// toolOutput returns the standard output of a program. It has an empty home folder, so that it finds no cluster or setting of the user.
func toolOutput(t *testing.T, program string, args ...string) string {
	t.Helper()
	var stderr strings.Builder
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Env, cmd.Stderr = []string{"HOME=" + t.TempDir(), "PATH=" + os.Getenv("PATH")}, &stderr
	out, err := cmd.Output()
	require.NoError(t, err, "%s\n%s%s", cmd, out, &stderr)
	return string(out)
}

// adaptDaemonSet gives the manifest or the Helm template of a set-up the nodes and the program of the fixture, and a policy with other times.
func (s policyFixture) adaptDaemonSet(file, spec string) {
	s.t.Helper()
	replaceInFile(s.t, file, "rollout-policy: production", fmt.Sprintf("rollout-policy: %q", spec))
	replaceInFile(s.t, file, "minReadySeconds: 60", "minReadySeconds: 0")
	replaceInFile(s.t, file, "type: OnDelete", "type: "+string(s.strategy))
	replaceInFile(s.t, file, "containers:", fmt.Sprintf("nodeSelector: {%s: %s}\n      containers:", pool, s.ns))
}

// setRelease gives the folder agent of a kustomization another image, ConfigMap and Secret. The pods of badImage crash.
func (s *fixture) setRelease(folder, version string) {
	s.t.Helper()
	ds := readDaemonSet(s.t, folder+"daemonset.yaml")
	ds.Spec.Template.Annotations = nil
	if image(version)(ds); version == badImage {
		s.crashing()(ds)
	}
	writeText(s.t, folder+"daemonset.yaml", s.manifestOf(ds))
	replaceInFile(s.t, folder+"kustomization.yaml", `=\w+\]`, "="+version+"]")
}

// missingReferences counts the ConfigMaps and Secrets that pods need and that do not exist. Unlike a kubelet, kwok starts such pods.
func (s *fixture) missingReferences() int {
	s.t.Helper()
	missing := map[string]bool{}
	for _, pod := range s.pods() {
		sources := pod.Spec.Containers[0].EnvFrom
		require.Len(s.t, sources, 2)
		if _, err := s.client.CoreV1().ConfigMaps(s.ns).Get(s.ctx, sources[0].ConfigMapRef.Name, metav1.GetOptions{}); err != nil {
			missing[sources[0].ConfigMapRef.Name] = true
		}
		if _, err := s.client.CoreV1().Secrets(s.ns).Get(s.ctx, sources[1].SecretRef.Name, metav1.GetOptions{}); err != nil {
			missing[sources[1].SecretRef.Name] = true
		}
	}
	return len(missing)
}

// assertCleanUp runs the command of the manual that deletes old ConfigMaps and Secrets. The history must have the first release, and one that was reverted.
func (s *fixture) assertCleanUp(reverted string) {
	s.t.Helper()
	command := deployPageBlock(s, "unused.sh")
	assert.Empty(s.t, s.runAsUser("../..", command), "a revision names each object")
	assert.Equal(s.t, "usage: unused.sh -n NAMESPACE\n2\n", s.runAsUser(gitopsFolder, "./unused.sh -n agent -l generated-for || echo $?"))
	s.kubectl("", "delete", "controllerrevision", daemonSetName+"-"+s.hashOf(reverted))
	s.waitUntilIdle()
	assert.Regexp(s.t, `^configmap "agent-config-\w+" deleted.*\nsecret "agent-token-\w+" deleted.*\n$`, s.runAsUser("../..", command))
	assert.Zero(s.t, s.missingReferences())
}

// runAsUser runs commands of the manual in a folder, with the namespace of the fixture for "agent". Scripts and xargs find kubectl too.
func (s *fixture) runAsUser(folder, commands string) string {
	s.t.Helper()
	kubectl, bin := s.plane.KubectlCommand(s.ctx), s.t.TempDir()
	require.NoError(s.t, os.Symlink(kubectl.Path, filepath.Join(bin, "kubectl")))
	cmd := exec.CommandContext(s.ctx, "sh", "-ec", `PATH=$0:$PATH; `+strings.ReplaceAll(commands, "-n agent", "-n "+s.ns), bin)
	cmd.Dir, cmd.Env = folder, kubectl.Env
	out, err := cmd.CombinedOutput()
	require.NoError(s.t, err, "%s\n%s", commands, out)
	return string(out)
}
