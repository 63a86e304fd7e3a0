package main_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestPolicyRecipes compares the pages about rollout policies with the files in testdata/policies, and with what the commands print.
func TestPolicyRecipes(t *testing.T) {
	pages := readPages(t, "docs/recipes.md", "docs/blame.md", "docs/updates.md")
	t.Chdir("testdata/policies")
	unused := map[string]bool{}
	files, err := filepath.Glob("*.yaml")
	require.NoError(t, err)
	for _, file := range files {
		unused[file] = true
	}
	for _, recipe := range strings.Split(pages, "```yaml\n")[1:] {
		policy, text, _ := strings.Cut(recipe, "```\n")
		for _, args := range runShown(t, text) {
			for i, arg := range args {
				delete(unused, arg)
				if arg == "-policy" && args[i+1] != "production" {
					content, err := os.ReadFile(args[i+1])
					require.NoError(t, err)
					assert.Equal(t, string(content), policy, args[i+1])
				}
			}
		}
	}
	assert.Empty(t, unused, "files that the pages do not use")
}

func TestTroubleshootingPage(t *testing.T) {
	page := readPages(t, "docs/troubleshooting.md")
	t.Chdir("testdata")
	assert.Len(t, runShown(t, page), 5)
}

// TestREADME runs the first command of the README.
func TestREADME(t *testing.T) {
	_, rest, found := strings.Cut(readPages(t, "README.md"), "\n    go run ./examples/dsplan ")
	require.True(t, found)
	command, _, _ := strings.Cut(rest, "\n")
	t.Chdir("../..")
	got := dsplan("", strings.Fields(command)...)
	assert.Zero(t, got.status, got.err)
	assertShortened(t, got.out, `# device-plugins/gpu-device-plugin
total     20 nodes: 1 pod to create, 0 to delete
# kube-system/node-agent
total     20 nodes: 5 pods to create, 0 to delete
# logging/log-shipper
total     20 nodes: 0 pods to create, 2 to delete`, command)
}

// TestFleetAnswers compares whole outputs for the sample cluster, because the pages show only parts of them.
func TestFleetAnswers(t *testing.T) {
	for name, command := range map[string]string{
		"plan":               "plan -o summary",
		"status-node-agent":  "status -ds kube-system/node-agent",
		"explain":            "explain -ds kube-system/node-agent worker-2 virtual-1",
		"status-log-shipper": "status -ds logging/log-shipper",
		"diff":               "diff -with testdata/changes/rollback.yaml",
		"simulate":           "simulate -ds logging/log-shipper -image shipper=registry.example/logging/shipper:3.2.0 -seed 3",
	} {
		t.Run(name, func(t *testing.T) {
			got := dsplan("", append(strings.Fields(command), "-f", fleet, "-now", "2026-03-10T12:00:00Z")...)
			plantest.GoldenText(t, "testdata/fleet-answers/"+name+".txt", got.out)
		})
	}
}

func readPages(t *testing.T, files ...string) string {
	t.Helper()
	var pages strings.Builder
	for _, file := range files {
		page, err := os.ReadFile(filepath.Join("../..", file))
		require.NoError(t, err)
		pages.Write(page)
	}
	return pages.String()
}

// runShown runs each command that begins with "$ dsplan", compares its output with the lines below it, and returns its arguments.
// The text can leave out lines, and the ends of lines.
func runShown(t *testing.T, text string) [][]string {
	t.Helper()
	var commands [][]string
	for _, shown := range strings.Split(text, "    $ dsplan ")[1:] {
		command, rest, _ := strings.Cut(shown, "\n")
		want, _, _ := strings.Cut(rest, "\n\n")
		args := strings.Fields(command)
		got := dsplan("", args...)
		assert.Empty(t, got.err, command)
		assertShortened(t, got.out, want, command)
		commands = append(commands, args)
	}
	return commands
}

// assertShortened requires that the output contains lines that begin with the wanted ones, in the same order.
func assertShortened(t *testing.T, output, want, command string) {
	t.Helper()
	require.NotEmpty(t, want, command)
	for line := range strings.Lines(want) {
		line = strings.TrimSuffix(strings.TrimPrefix(line, "    "), "\n")
		_, rest, found := strings.Cut("\n"+output, "\n"+line)
		require.True(t, found, "%s does not print %q here, but\n%s", command, line, output)
		output = rest
	}
}
