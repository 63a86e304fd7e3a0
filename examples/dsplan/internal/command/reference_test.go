package command_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/dsplan/internal/command"
)

const referenceIntro = `# Commands of dsplan

This page has the help of dsplan, which reads a dump. See also [kubectl dsplan](plugin.md), which reads a cluster, and
[the programs](programs.md) steer, controller and drain.

` + "`UPDATE_GOLDEN=1 go test -run Reference ./examples/dsplan/internal/command` generates this page from the output of `dsplan help`.\n"

// TestReference requires that docs/reference/commands.md shows the help of every command.
func TestReference(t *testing.T) {
	help := func(topic string) string {
		var out strings.Builder
		require.Zero(t, command.Run([]string{"help", topic}, command.Streams{Out: &out, Err: &out}, time.Now), topic)
		return out.String()
	}
	block := func(text string) string { return "\n```text\n" + strings.Trim(text, "\n") + "\n```\n" }
	overview := help("dsplan")
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(command.Commands())), func(name string) bool { return name == "help" || name[0] == '-' })
	slices.SortStableFunc(names, func(a, b string) int {
		return strings.Index(overview, "\tdsplan "+a) - strings.Index(overview, "\tdsplan "+b)
	})

	var statuses, sections strings.Builder
	var shared string
	for _, name := range names {
		require.Contains(t, overview, "\tdsplan "+name)
		own, flags, ok := strings.Cut(help(name), "Flags of all commands:")
		if ok {
			shared = flags
		}
		text, exits, ok := strings.Cut(own, "Exit status:")
		require.True(t, ok, "the help of %s needs its exit statuses", name)
		for line := range strings.Lines(strings.TrimSpace(exits)) {
			status, meaning, _ := strings.Cut(strings.TrimSpace(line), "  ")
			fmt.Fprintf(&statuses, "| `%s` | %s | %s |\n", name, status, meaning)
		}
		sections.WriteString("\n## " + name + "\n" + block(text))
	}
	for _, status := range exitConstants(t) {
		require.Contains(t, statuses.String(), "` | "+status+" |", "no help has this exit status")
	}
	plantest.GoldenText(t, "../../../../docs/reference/commands.md", referenceIntro+block(overview)+
		"\n## Exit statuses\n\nThe plugin has the same statuses, and [those of `status --watch`](plugin.md#exit-statuses) for pipelines.\n"+
		"An error takes precedence over 3 and 4.\n\n| command | status | meaning |\n|---|---|---|\n"+statuses.String()+
		"\n## Flags of all commands\n"+block(shared)+sections.String())
}

// exitConstants returns the values of the constants such as exitUsage.
func exitConstants(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob("*.go")
	require.NoError(t, err)
	var values []string
	for _, file := range files {
		source, err := os.ReadFile(file)
		require.NoError(t, err)
		for _, match := range regexp.MustCompile(`\bexit[A-Z]\w* += (\d+)`).FindAllSubmatch(source, -1) {
			values = append(values, string(match[1]))
		}
	}
	require.NotEmpty(t, values)
	return values
}
