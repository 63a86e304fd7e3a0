package main_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestPolicyRecipes compares the pages about rollout policies with the files in testdata/policies, and with what the commands
// print. The page can leave out lines, and the ends of lines.
func TestPolicyRecipes(t *testing.T) {
	page, err := os.ReadFile("../../rollout/policy/README.md")
	require.NoError(t, err)
	updates, err := os.ReadFile("../../docs/updates.md")
	require.NoError(t, err)
	t.Chdir("testdata/policies")
	unused := map[string]bool{}
	files, err := filepath.Glob("*.yaml")
	require.NoError(t, err)
	for _, file := range files {
		unused[file] = true
	}
	for _, recipe := range strings.Split(string(page)+"\n"+string(updates), "```yaml\n")[1:] {
		policy, text, _ := strings.Cut(recipe, "```\n")
		for _, command := range strings.Split(text, "    $ dsplan ")[1:] {
			command, rest, _ := strings.Cut(command, "\n")
			want, _, _ := strings.Cut(rest, "\n\n")
			args := strings.Fields(command)
			for i, arg := range args {
				delete(unused, arg)
				if arg == "-policy" {
					content, err := os.ReadFile(args[i+1])
					require.NoError(t, err)
					assert.Equal(t, string(content), policy, args[i+1])
				}
			}
			got := dsplan("", args...)
			assert.Empty(t, got.err, command)
			assertShortened(t, got.out, want, command)
		}
	}
	assert.Empty(t, unused, "files that the page does not use")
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
