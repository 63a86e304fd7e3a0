package command_test

import (
	"io"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/dsplan/internal/command"
)

// planSample plans the sample cluster. In the new name of the nodes, $0 is the old one.
func planSample(t *testing.T, out io.Writer, output, nodeName string) {
	t.Helper()
	sample, err := os.ReadFile("../../testdata/fleet.yaml")
	require.NoError(t, err)
	in := regexp.MustCompile(`\b(arm|cp|gpu|spot|virtual|worker)-\d\b`).ReplaceAllString(string(sample), nodeName)
	var messages strings.Builder
	args := []string{"plan", "-f", "-", "-now", "2026-03-10T12:00:00Z", "-o", output}
	require.Zero(t, command.Run(args, command.Streams{In: strings.NewReader(in), Out: out, Err: &messages}, time.Now), messages.String())
}

func TestSummaryFitsScreen(t *testing.T) {
	for name, shown := range map[string]string{
		"$0": " gpu-3\n",
		"gke-production-europe-west4-default-pool-1a2b3c4d-$0": "-gpu-3\n",
		"$0" + strings.Repeat(".compute.internal", 12):         " gpu-3.compute",
	} {
		var out strings.Builder
		planSample(t, &out, "summary", name)
		assert.Contains(t, out.String(), shown)
		assert.LessOrEqual(t, strings.Count(out.String(), "\n"), 40)
		assert.NotRegexp(t, `.{101}`, out.String())
	}
}

func TestColorOnlyOnTerminal(t *testing.T) {
	for _, tt := range []struct {
		term, noColor, output string
		want                  bool
	}{
		{"dumb", "", "summary", false}, {"xterm", "1", "summary", false}, {"xterm", "", "text", false}, {"xterm", "", "summary", true},
	} {
		t.Setenv("TERM", tt.term)
		t.Setenv("NO_COLOR", tt.noColor)
		var screen terminal
		planSample(t, &screen, tt.output, "$0")
		assert.Equal(t, tt.want, strings.Contains(screen.String(), "\x1b["), tt)
	}
	for _, name := range []string{os.DevNull, t.TempDir() + "/file"} {
		file, err := os.Create(name)
		require.NoError(t, err)
		assert.False(t, command.UsesColor(file), name)
		require.NoError(t, file.Close())
	}
	assert.False(t, command.UsesColor(&strings.Builder{}))
}
