package main_test

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestRollouts runs the command in the line "# run:" of each dump. The output must match each "# want:", and no "# never:".
func TestRollouts(t *testing.T) { runDumps(t, "testdata/rollouts/*.yaml") }

// TestAnswers does the same for faults whose cause or outcome the answer must name.
func TestAnswers(t *testing.T) { runDumps(t, "testdata/answers/*.yaml") }

func runDumps(t *testing.T, pattern string) {
	t.Helper()
	files, err := filepath.Glob(pattern)
	require.NoError(t, err)
	require.NotEmpty(t, files)
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			header := headerOf(t, file)
			got := dsplan("", strings.Fields(strings.ReplaceAll(header["run"][0], "{}", file))[1:]...)
			require.Empty(t, got.err)
			require.Regexp(t, `(?m)^(node |\d+ nodes|outcome )|\d+ of \d+ nodes? updated`, got.out)
			assert.LessOrEqual(t, len(strings.Split(got.out, "\n")[1]), 80, "the line below the name must fit a terminal")
			checkHeader(t, header, got.out)
		})
	}
}

// headerOf returns the values of the comments of a file, by key.
func headerOf(t *testing.T, file string) map[string][]string {
	t.Helper()
	header := map[string][]string{}
	for _, line := range regexp.MustCompile(`(?m)^# (\w+): (.*)$`).FindAllStringSubmatch(textOf(t, file), -1) {
		header[line[1]] = append(header[line[1]], line[2])
	}
	require.Positive(t, len(header["want"])+len(header["never"]))
	return header
}

func checkHeader(t *testing.T, header map[string][]string, text string) {
	t.Helper()
	for _, pattern := range header["want"] {
		assert.Regexp(t, "(?m)"+pattern, text, header["why"])
	}
	for _, pattern := range header["never"] {
		assert.NotRegexp(t, "(?m)"+pattern, text, header["why"])
	}
}

func TestSteeredCanaryWaits(t *testing.T) {
	const file = "testdata/rollouts/status-of-steered-daemonset.yaml"
	for _, command := range []string{"status", "explain", "plan", "simulate"} {
		for _, output := range []string{"text", "json"} {
			got := dsplan("", command, "-f", file, "-o", output)
			assert.Regexp(t, `kubectl dsplan approve --namespace \S+ \S+ v2`, got.out, "%s -o %s", command, output)
			assert.NotContains(t, got.out, "UpdateOnDelete")
		}
	}
	assert.Equal(t, 3, dsplan("", "status", "-f", file).status)
}
