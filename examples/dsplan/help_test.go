package main_test

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/dsplan/live"
)

// TestHelpKnowsEveryWord requires a meaning for each word in the golden files, and for each string such as "NodeDown" in
// the packages whose results dsplan prints.
func TestHelpKnowsEveryWord(t *testing.T) {
	inCode, inOutput := regexp.MustCompile(`"([A-Z][a-z]+)+"`), regexp.MustCompile(`\b[A-Z][a-z]+([A-Z][a-z]+)+\b`)
	fieldTag := regexp.MustCompile("`json:.*`") // names Go fields, which are never printed
	found := map[string]string{}
	for _, tt := range []struct {
		files string
		word  *regexp.Regexp
	}{
		{"../../placement/*.go", inCode},
		{"../../placement/fit/*.go", inCode},
		{"../../rollout/*.go", inCode},
		{"../../rollout/policy/*.go", inCode},
		{"../../daemonset/*.go", inCode},
		{"../../daemonset/*/*.go", inCode},
		{"../../clusterapi/*.go", inCode},
		{"internal/command/*.go", inCode},
		{"testdata/golden/*", inOutput},
	} {
		files, err := filepath.Glob(tt.files)
		require.NoError(t, err)
		require.NotEmpty(t, files, tt.files)
		for _, file := range files {
			if strings.HasSuffix(file, "_test.go") || strings.HasPrefix(filepath.Base(file), "defaults") { // defaults of the API server
				continue
			}
			if dir := filepath.Base(filepath.Dir(file)); dir == "dump" || dir == "plantest" { // they have kinds and field values, but no reasons
				continue
			}
			content, err := os.ReadFile(file)
			require.NoError(t, err)
			for _, word := range tt.word.FindAllString(fieldTag.ReplaceAllString(string(content), ""), -1) {
				found[strings.Trim(word, `"`)] = file
			}
		}
	}
	for _, word := range []string{"FailedCreate", "Idle", "WaitingForDelete", "CrashLoop", "Keep", "BudgetExhausted", "NodeStatusUnknown"} {
		assert.Contains(t, found, word)
	}
	for word, file := range found {
		assert.Equal(t, 0, dsplan("", "help", word).status, "%s in %s has no meaning in words.txt", word, file)
	}
}

func TestHelpShowsEachMeaning(t *testing.T) {
	for word, want := range map[string]string{
		"AwaitingAnalysis": `^AwaitingAnalysis: The pods of a stage .* verdict\. Give it .* status\.\n$`,
		"Paused":           `^Paused: The pod is outdated.*\nPaused: As a phase: The rollout policy .*\n$`,
		"Terminating":      `^Terminating: The DaemonSet .*\nTerminating: As the state of a pod: .*\n$`,
	} {
		assert.Regexp(t, want, live.WordHelp(word))
	}
}

// TestWordsRepeatNoTable allows a reason, code or phase in words.txt only with a meaning in another context.
func TestWordsRepeatNoTable(t *testing.T) {
	words, err := os.ReadFile("internal/command/words.txt")
	require.NoError(t, err)
	seen := map[string]bool{}
	for line := range strings.Lines(string(words)) {
		word, meaning, _ := strings.Cut(line, ": ")
		assert.False(t, seen[word], "%s has two lines", word)
		seen[word] = true
		_, isReason := explain.OfReason(daemonset.Reason(word))
		_, isCode := explain.OfCode(placement.Code(word))
		if _, isPhase := explain.OfPhase(word); isReason || isCode || isPhase {
			assert.Regexp(t, `^(As|In) [^.:]+: `, meaning, "package explain knows %s", word)
		}
	}
}
