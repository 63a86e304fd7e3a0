package releases

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// Program returns the path of the program examples/NAME of the release. A release never changes, so Program builds it only once,
// and keeps it in the cache folder of the user. Without a git clone, it skips the test.
func (r Release) Program(t *testing.T, name string) string {
	t.Helper()
	cache, err := os.UserCacheDir()
	require.NoError(t, err)
	program := filepath.Join(cache, "daemonplan", "releases", r.Commit, runtime.GOOS+"-"+runtime.GOARCH, name)
	if _, err := os.Stat(program); err != nil {
		r.build(t, program)
	}
	return program
}

func (r Release) build(t *testing.T, program string) {
	t.Helper()
	clone, err := exec.CommandContext(t.Context(), "git", "rev-parse", "--show-toplevel").Output()
	if err != nil {
		t.Skipf("the test builds the release %s, so it needs a git clone: %v", r.Name, err)
	}
	source := t.TempDir()
	run := func(name string, args ...string) {
		cmd := exec.CommandContext(t.Context(), name, args...)
		cmd.Dir = source
		cmd.Env = append(cmd.Environ(), "GOWORK="+filepath.Join(source, "go.work"))
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s\n%s", cmd, out)
	}
	run("git", "-C", strings.TrimSpace(string(clone)), "archive", "--output="+filepath.Join(source, "source.tar"), r.Commit)
	run("tar", "-xf", "source.tar")
	// The file gets its name last, so that no other run finds a part of it.
	unfinished := program + "." + rand.Text()
	run("go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", unfinished, "./examples/"+filepath.Base(program))
	require.NoError(t, os.Rename(unfinished, program))
}
