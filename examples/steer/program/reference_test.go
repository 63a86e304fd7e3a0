package program_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/examples/controller/command"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/steer/program"
)

const referenceIntro = `# Flags of steer and controller

This page has the help of the two programs that follow rollout policies. [drain](drain.md) has its own page.
[Install](../install.md) says which program to choose. See also their [metrics](objects.md#metrics), [routes](objects.md#routes) and
[permissions](objects.md#permissions).

` + "`UPDATE_GOLDEN=1 go test -run Reference ./examples/steer/program` generates this page from the output of `-h`.\n"

// TestReference requires that docs/reference/programs.md shows the help of both programs.
func TestReference(t *testing.T) {
	var sections, statuses strings.Builder
	var exits string
	for _, p := range []*command.Program{program.New(), command.Controller()} {
		var out strings.Builder
		require.Zero(t, p.Run(t.Context(), []string{"-h"}, &out, &out))
		var text string
		text, exits, _ = strings.Cut(out.String(), "\nExit status:\n") // both programs share this part
		fmt.Fprintf(&sections, "\n## %s\n\n```text\n%s```\n", strings.TrimPrefix(p.Name, "daemonplan-"), text)
	}
	require.NotEmpty(t, exits)
	for line := range strings.Lines(exits) {
		status, meaning, _ := strings.Cut(strings.TrimSpace(line), "  ")
		fmt.Fprintf(&statuses, "| %s | %s |\n", status, meaning)
	}
	plantest.GoldenText(t, "../../../docs/reference/programs.md",
		referenceIntro+"\n## Exit statuses\n\n| status | meaning |\n|---|---|\n"+statuses.String()+sections.String())
}
