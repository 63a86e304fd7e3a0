package plugin_test

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/stretchr/testify/require"
)

const referenceIntro = `# Commands of kubectl dsplan

This page has the help of the kubectl plugin. The help of [dsplan](commands.md) explains the output of the commands that both tools have.

` + "`UPDATE_GOLDEN=1 go test -run Reference ./examples/kubectl-dsplan/plugin` generates this page from the output of `kubectl dsplan help`.\n"

// helpText is the output of the command help.
type helpText string

// take removes the paragraph with this first line, and returns its other lines.
func (h *helpText) take(heading string) string {
	before, rest, _ := strings.Cut(string(*h), "\n\n"+heading+"\n")
	lines, after, _ := strings.Cut(rest, "\n\n")
	*h = helpText(before + "\n\n" + after)
	return lines
}

func (h *helpText) block() string { return "\n```text\n" + strings.Trim(string(*h), "\n") + "\n```\n" }

// TestReference requires that docs/reference/plugin.md shows the help of every command.
func TestReference(t *testing.T) {
	help := func(args ...string) helpText {
		out, exit := askServer(t, http.NotFound, append([]string{"help"}, args...)...)
		require.Zero(t, exit, out)
		return helpText(regexp.MustCompile(`(?m)^( +--cache-dir .*) \(default .*$`).ReplaceAllString(out, "$1")) // it is in the home folder
	}
	var statuses, permissions, sections strings.Builder
	addStatuses := func(command, lines string) {
		for line := range strings.Lines(lines) {
			status, meaning, _ := strings.Cut(strings.TrimSpace(line), "  ")
			fmt.Fprintf(&statuses, "| %s | %s | %s |\n", command, status, meaning)
		}
	}
	overview := help()
	addStatuses("all", overview.take("Exit status:"))
	for line := range strings.Lines(overview.take("Permissions:")) {
		permissions.WriteString("- " + strings.TrimSpace(line) + "\n")
	}
	shared := helpText(overview.take("Flags:"))
	list := overview
	for line := range strings.Lines(list.take("Available Commands:")) {
		name := strings.Fields(line)[0]
		text := help(name)
		require.NotEmpty(t, text.take("Global Flags:"), name)
		addStatuses("`"+name+"`", text.take("Exit status:"))
		addStatuses("`"+name+" --watch`", text.take("Exit status with --watch:"))
		sections.WriteString("\n## " + name + "\n" + text.block())
	}
	plantest.GoldenText(t, "../../../docs/reference/plugin.md", referenceIntro+overview.block()+
		"\n## Exit statuses\n\n| command | status | meaning |\n|---|---|---|\n"+statuses.String()+
		"\n## Permissions\n\nThe plugin uses your credentials.\n\n"+permissions.String()+
		sections.String()+"\n## Flags of all commands\n"+shared.block())
}
