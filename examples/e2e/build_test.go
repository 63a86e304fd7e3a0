package e2e_test

import (
	"os/exec"
	"path/filepath"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"
)

var (
	programFolder string   // TestMain creates and removes it
	builds        sync.Map // by package, a function that builds it once
)

// buildProgram returns the path of the program in a package. It links each program once for all tests.
func buildProgram(t *testing.T, pkg string) string {
	t.Helper()
	program := filepath.Join(programFolder, filepath.Base(pkg))
	cmd := exec.Command("go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", program, pkg)
	build, _ := builds.LoadOrStore(pkg, sync.OnceValues(cmd.CombinedOutput))
	out, err := build.(func() ([]byte, error))()
	require.NoError(t, err, "%s\n%s", cmd, out)
	return program
}

// runIn runs a command in a folder.
func runIn(t *testing.T, folder, name string, args ...string) {
	t.Helper()
	cmd := exec.CommandContext(t.Context(), name, args...)
	cmd.Dir = folder
	out, err := cmd.CombinedOutput()
	require.NoError(t, err, "%s\n%s", cmd, out)
}
