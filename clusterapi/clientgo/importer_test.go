package clientgo_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

const importer = `package main

import (
	"k8s.io/client-go/kubernetes"

	"github.com/daemonplan/daemonplan/clusterapi/clientgo"
)

func main() {
	_, _ = clientgo.New(clientgo.Config{Client: &kubernetes.Clientset{}})
	checkGoldenFiles()
}
`

// TestImporterVersions builds a program that uses this module with each supported minor version of client-go. The go
// command must not raise the version, because an older client-go does not build with a newer k8s.io/api.
// The program also checks the golden files that each version has written.
func TestImporterVersions(t *testing.T) {
	t.Setenv("GOWORK", "off")
	checkout, err := filepath.Abs("../..")
	require.NoError(t, err)
	for _, tt := range []struct{ version, toolchain string }{{"v0.35.0", ""}, {"v0.36.0", ""}, {"v0.37.2", ""}, {"v0.38.0", "go1.27.3"}} {
		version := tt.version
		t.Run(version, func(t *testing.T) {
			if tt.toolchain != "" {
				t.Setenv("GOTOOLCHAIN", tt.toolchain)
			}
			dir := t.TempDir()
			run := func(args ...string) string {
				t.Helper()
				command := exec.CommandContext(t.Context(), "go", args...)
				command.Dir = dir
				out, err := command.CombinedOutput()
				require.NoError(t, err, "%s\n%s", command, out)
				return string(out)
			}
			require.NoError(t, os.WriteFile(filepath.Join(dir, "main.go"), []byte(importer), 0o600))
			require.NoError(t, os.CopyFS(dir, os.DirFS(filepath.Join(checkout, "daemonset", "plantest", "testdata", "importer"))))
			run("mod", "init", "example.com/importer")
			run("mod", "edit", "-require=k8s.io/client-go@"+version,
				"-replace=github.com/daemonplan/daemonplan="+checkout,
				"-replace=github.com/daemonplan/daemonplan/clusterapi/clientgo="+filepath.Join(checkout, "clusterapi", "clientgo"))
			run("mod", "tidy")
			run("run", ".", "v0.35", "v0.36", "v0.37", "v0.38", "digests")
			require.Equal(t, version, strings.TrimSpace(run("list", "-m", "-f", "{{.Version}}", "k8s.io/client-go")))
		})
	}
}
