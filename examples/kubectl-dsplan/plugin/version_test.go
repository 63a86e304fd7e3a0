package plugin_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/daemonplan/daemonplan/examples/kubectl-dsplan/plugin"
)

func TestVersionNeedsNoKubeconfig(t *testing.T) {
	broken := filepath.Join(t.TempDir(), "config")
	require.NoError(t, os.WriteFile(broken, []byte("{"), 0o600))
	t.Setenv("KUBECONFIG", broken)
	for _, tt := range []struct {
		give, out, err string
		want           int
	}{
		{"version", `^dsplan \S+\n$`, `^$`, 0},
		{"-version", `^dsplan \S+\n$`, `^$`, 0},
		{"--version", `^dsplan \S+\n$`, `^$`, 0},
		{"version --context missing", `^dsplan \S+\n$`, `^$`, 0},
		{"help", `\n  version +Print the version`, `^$`, 0},
		{"version x", `^$`, `too many arguments.*"kubectl dsplan version -h"`, 2},
		{"status --version", `^$`, `unknown flag: --version`, 2},
		{"status", `^$`, `error loading config file`, 1},
	} {
		var out, err strings.Builder
		assert.Equal(t, tt.want, plugin.Run(t.Context(), strings.Fields(tt.give), genericiooptions.IOStreams{Out: &out, ErrOut: &err}), tt.give)
		assert.Regexp(t, tt.out, out.String(), tt.give)
		assert.Regexp(t, tt.err, err.String(), tt.give)
	}
}
