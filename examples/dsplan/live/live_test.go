package live_test

import (
	"os/exec"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/dsplan/live"
)

func TestEveryFlagHasHelp(t *testing.T) {
	for _, command := range []string{"plan", "explain", "status", "diff", "simulate"} {
		flags := live.Flags(command)
		require.NotEmpty(t, flags, command)
		for _, f := range flags {
			require.NotEmpty(t, f.Usage, "%s: %v", command, flags)
			require.Equal(t, f.Name == "steer" || f.Name == "replace", f.Value == "", f.Name)
		}
	}
}

func TestSetUpCommandsCompileNoClient(t *testing.T) {
	list := exec.CommandContext(t.Context(), "go", "list", "-C", "../../..", "-deps", "-test", "./...", "./examples/dsplan/...")
	packages, err := list.CombinedOutput()
	require.NoError(t, err, "%s", packages)
	require.Contains(t, string(packages), "examples/dsplan/live")
	require.NotRegexp(t, `k8s.io/client-go|k8s.io/cli-runtime|spf13/cobra`, string(packages))
}
