package main_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/rollout/policy"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// requireProduction requires that a text has the fields of the word production.
func requireProduction(t *testing.T, fields string) {
	t.Helper()
	got, err := policy.Parse([]byte(fields))
	require.NoError(t, err)
	require.Equal(t, policy.Production(), got)
}

// TestProductionFlag pastes the printed fields into a file, and requires the same answers as for the word.
func TestProductionFlag(t *testing.T) {
	run := func(command, policy string) outcome {
		return dsplan("", append(strings.Fields(command), "-f", "testdata/policies/cluster.yaml", "-now", "2026-03-10T12:00:00Z", "-policy", policy)...)
	}
	note := regexp.MustCompile(`policy: production stands for (.*)\n`)
	printed := note.FindStringSubmatch(run("status", "production").out)
	require.NotNil(t, printed)
	requireProduction(t, printed[1])
	pasted := write(t, "pasted.yaml", printed[1])[0]
	for command, want := range map[string]bool{
		"status": true, "simulate": true, "plan": true, "plan -o json": false, "explain": true, "diff -with testdata/policies/typo.yaml": false,
	} {
		got := run(command, "production")
		assert.Empty(t, got.err, command)
		assert.Equal(t, want, strings.Contains(got.out, printed[0]), command)
		assert.Equal(t, run(command, pasted).out, note.ReplaceAllString(got.out, ""), command)
	}
	assert.Contains(t, run("plan", "prod").err, "the word production")
}

func TestProductionAnnotation(t *testing.T) {
	content, err := os.ReadFile("testdata/rollouts/status-of-steered-daemonset.yaml")
	require.NoError(t, err)
	dump := strings.Replace(string(content), "{canary: {nodes: 1}, approval: manual}", "production", 1)
	got := dsplan(dump, "status", "-f", "-", "-now", "2026-03-10T12:00:00Z").out
	assert.Contains(t, got, "production stands for")
	assert.NotContains(t, got, "InvalidPolicy")
	got = dsplan(dump, "status", "-f", "-", "-now", "2026-03-10T12:00:00Z", "-policy", write(t, "other.yaml", "paused: true")[0]).out
	assert.NotContains(t, got, "production", "the flag takes precedence")
}

func TestProductionIsExplainedOnce(t *testing.T) {
	got := dsplan("", "status", "-f", fleet, "-now", "dump", "-policy", "production")
	assert.Equal(t, [2]int{3, 1}, [2]int{strings.Count(got.out, "policy: production"), strings.Count(got.out, "stands for")})
}
