package errorrates_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/stretchr/testify/require"
)

// failures collects the errors that would fail a test.
type failures struct {
	*testing.T
	text string
}

func (f *failures) Errorf(format string, args ...any) { f.text += fmt.Sprintf(format, args...) }

func TestOnlyEqualOrBetterScoresAreWritten(t *testing.T) {
	const stored = "seeds=8 outcome=rejected harmed=9"
	allowed := []string{
		"cell " + stored + " -> seeds=8 outcome=rejected harmed=11",
		"cell seeds=8 outcome=rejected harmed=10 -> seeds=8 outcome=rejected harmed=12",
		"other " + stored + " -> seeds=8 outcome=rejected harmed=13",
	}
	for _, tt := range []struct {
		name, update string
		give         score
		wantError    string
	}{
		{"equal", "", stored, ""},
		{"a gain must be stored", "", "seeds=8 outcome=right harmed=9", "UPDATE_GOLDEN=1 writes it"},
		{"a better outcome", "1", "seeds=8 outcome=right harmed=9", ""},
		{"less harm", "1", "seeds=8 outcome=rejected harmed=2", ""},
		{"a worse outcome", "1", "seeds=8 outcome=stable harmed=9", "are worse"},
		{"more harm", "1", "seeds=8 outcome=rejected harmed=10", "are worse"},
		{"more harm, without an update", "", "seeds=8 outcome=rejected harmed=10", "are worse"},
		{"a gain and a loss", "1", "seeds=8 outcome=right harmed=10", "are worse"},
		{"fewer trials", "1", "seeds=4 outcome=rejected harmed=5", "are worse"},
		{"a lost value", "1", "seeds=8 outcome=rejected", "are worse"},
		{"listed", "1", "seeds=8 outcome=rejected harmed=11", ""},
		{"listed for another stored result", "1", "seeds=8 outcome=rejected harmed=12", "are worse"},
		{"listed for another cell", "1", "seeds=8 outcome=rejected harmed=13", "are worse"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Setenv("UPDATE_GOLDEN", tt.update)
			file, want := filepath.Join(t.TempDir(), "scores.txt"), scores{"cell": stored, "other": stored}
			require.NoError(t, os.WriteFile(file, []byte(want.String()), 0o600))
			got := &failures{T: t}
			compareScores(got, file, scores{"cell": tt.give}, allowed)
			if tt.wantError == "" {
				require.Empty(t, got.text)
				want["cell"] = tt.give
			}
			require.Contains(t, got.text, tt.wantError)
			require.Equal(t, want, readScores(t, file))
		})
	}
}

func TestWorseScoreNeedsReasonAndChangelog(t *testing.T) {
	const changelog = "- A hotfix can\r\n  be rejected."
	changes, err := allowedChanges("[{why: trust, changelog: A hotfix can be rejected., changes: [a, b]}]", changelog)
	require.NoError(t, err)
	require.Equal(t, []string{"a", "b"}, changes)

	for list, want := range map[string]string{
		"[{changelog: A hotfix, changes: [a]}]":            "entry 1 needs why",
		"[{why: trust, changes: [a]}]":                     "entry 1 needs why, changelog",
		"[{why: trust, changelog: An undo, changes: [a]}]": `the changelog lacks "An undo"`,
		"why: trust": "cannot unmarshal",
	} {
		_, err = allowedChanges(list, changelog)
		require.ErrorContains(t, err, want)
	}
}

// TestEachScoreIsStillPlayed fails if a cell or scenario is dropped or renamed, which would hide a worse result.
func TestEachScoreIsStillPlayed(t *testing.T) {
	require.Empty(t, notPlayed(readScores(t, mishapsFile), cells()))
	require.Empty(t, notPlayed(readScores(t, ratesFile), ratedScenarios()))
}

func notPlayed[T fmt.Stringer](stored scores, played []T) []string {
	for _, p := range played {
		delete(stored, p.String())
	}
	return slices.Sorted(maps.Keys(stored))
}
