package errorrates_test

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// This file keeps the stored results from getting worse.

const (
	mishapsFile   = "testdata/mishaps.txt"
	ratesFile     = "testdata/rates.txt"
	worseFile     = "testdata/worse.yaml"
	changelogFile = "../../../CHANGELOG.md"
)

// score is the result of a cell or a scenario, such as "outcome=right harmed=1".
type score string

// isAsGoodAs reports whether no value is worse than the stored one. A gain in one value does not pay for a loss in another.
func (s score) isAsGoodAs(stored score) bool {
	return slices.EqualFunc(strings.Fields(string(s)), strings.Fields(string(stored)), func(field, storedField string) bool {
		name, value, _ := strings.Cut(field, "=")
		storedName, storedValue, _ := strings.Cut(storedField, "=")
		switch {
		case name != storedName:
			return false
		case name == "seeds": // fewer trials would have fewer errors
			return value == storedValue
		case name == "outcome":
			return slices.Index(outcomes, value) <= slices.Index(outcomes, storedValue)
		}
		count, err := strconv.Atoi(value)
		storedCount, storedErr := strconv.Atoi(storedValue)
		return errors.Join(err, storedErr) == nil && count <= storedCount
	})
}

// scores are by the name of the cell or scenario. A file has one line for each.
type scores map[string]score

func readScores(t plantest.T, file string) scores {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatalf("%v; restore the file, because without it any result would pass", err)
	}
	all := scores{}
	for line := range strings.Lines(string(text)) {
		name, values, _ := strings.Cut(strings.TrimSpace(line), " ")
		all[name] = score(values)
	}
	return all
}

func (s scores) String() string {
	var text strings.Builder
	for _, name := range slices.Sorted(maps.Keys(s)) {
		fmt.Fprintln(&text, name, s[name])
	}
	return text.String()
}

// tradeOff is an entry of worse.yaml.
type tradeOff struct {
	Why       string   `yaml:"why"`
	Changelog string   `yaml:"changelog"`
	Changes   []string `yaml:"changes"` // each is "NAME BEFORE -> AFTER"
}

// allowedChanges returns the changes that a list allows. Each needs its reason, and its sentence in the changelog.
func allowedChanges(list, changelog string) (changes []string, err error) {
	var entries []tradeOff
	if err = yaml.Unmarshal([]byte(list), &entries); err != nil {
		return nil, err
	}
	unwrapped := func(text string) string { return strings.Join(strings.Fields(text), " ") }
	for i, e := range entries {
		switch sentence := unwrapped(e.Changelog); {
		case unwrapped(e.Why) == "", sentence == "", len(e.Changes) == 0:
			return nil, fmt.Errorf("entry %d needs why, changelog and changes", i+1)
		case !strings.Contains(unwrapped(changelog), sentence):
			return nil, fmt.Errorf("the changelog lacks %q", sentence)
		}
		changes = append(changes, e.Changes...)
	}
	return changes, nil
}

func readAllowedChanges(t *testing.T) []string {
	t.Helper()
	list, err := os.ReadFile(worseFile)
	require.NoError(t, err)
	changelog, err := os.ReadFile(changelogFile)
	require.NoError(t, err)
	changes, err := allowedChanges(string(list), string(changelog))
	require.NoError(t, err, worseFile)
	return changes
}

// checkScores compares results with a golden file, whose other lines stay. Even UPDATE_GOLDEN writes a worse one only if
// worse.yaml allows it.
func checkScores(t *testing.T, file string, played scores) {
	t.Helper()
	compareScores(t, file, played, readAllowedChanges(t))
}

func compareScores(t plantest.T, file string, played scores, allowed []string) {
	t.Helper()
	next := readScores(t, file)
	var worse []string
	for _, name := range slices.Sorted(maps.Keys(played)) {
		stored, isStored := next[name]
		change := fmt.Sprintf("%s %s -> %s", name, stored, played[name])
		if isStored && !played[name].isAsGoodAs(stored) && !slices.Contains(allowed, change) {
			worse = append(worse, change)
		}
		next[name] = played[name]
	}
	if len(worse) > 0 { // the better results are not written either, because the repair can take them back
		t.Errorf("These results are worse than in %s. Repair them, or give the reason in %s:\n- %s", file, worseFile, strings.Join(worse, "\n- "))
		return
	}
	plantest.GoldenText(t, file, next.String())
}
