package errorrates_test

import (
	"maps"
	"os"
	"runtime/debug"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// cells returns the table, without the combinations that do not exist, such as a middle batch of two nodes.
func cells() (all []cell) {
	for _, release := range []string{goodRelease, crashingRelease, wrongRelease} {
		for i := range mishaps {
			for _, place := range []string{onCanary, elsewhere, everywhere} {
				for _, moment := range []string{before, duringBake, atApproval, middleBatch, lastBatch} {
					all = append(all, cell{release: release, mishap: &mishaps[i], place: place, moment: moment}.inEachCluster()...)
				}
			}
		}
	}
	return all
}

func (c cell) inEachCluster() (all []cell) {
	needed := map[string]int{atApproval: 2, middleBatch: 3, lastBatch: 2, elsewhere: 2}
	for _, c.size = range []int{1, 2, 3, 10, 60} {
		if c.mishap.local == (c.place == everywhere) || c.size < max(needed[c.moment], needed[c.place]) {
			continue
		}
		for _, c.steered = range []bool{false, true} {
			for _, c.prePull = range []bool{false, true} {
				all = append(all, c)
			}
		}
	}
	return all
}

const lookAlikesFile = "testdata/look-alikes.txt"

// lookAlikes reads the cells that cannot be right. A line has the words of a cell, each with alternatives between commas, or "*".
func lookAlikes(t *testing.T) (lines []string) {
	t.Helper()
	text, err := os.ReadFile(lookAlikesFile)
	require.NoError(t, err)
	for line := range strings.Lines(string(text)) {
		if line = strings.TrimSpace(line); line != "" && line[0] != '#' {
			require.Len(t, strings.Fields(line), len(cell{mishap: &mishaps[0]}.words()), line)
			lines = append(lines, line)
		}
	}
	return lines
}

func (c cell) matches(line string) bool {
	return slices.EqualFunc(strings.Fields(line), c.words(), func(alternatives, word string) bool {
		return alternatives == "*" || slices.Contains(strings.Split(alternatives, ","), word)
	})
}

// TestMishaps plays each cell of the table. DAEMONPLAN_CELLS selects cells as a line of the golden file does, and logs a single one.
func TestMishaps(t *testing.T) {
	defer debug.SetGCPercent(debug.SetGCPercent(800))
	table, listed := cells(), lookAlikes(t)
	for _, line := range listed {
		require.True(t, slices.ContainsFunc(table, func(c cell) bool { return c.matches(line) }), "no cell matches %s", line)
	}
	if line := os.Getenv("DAEMONPLAN_CELLS"); line != "" {
		table = slices.DeleteFunc(table, func(c cell) bool { return !c.matches(line) })
		require.NotEmpty(t, table, "no cell matches DAEMONPLAN_CELLS")
	}
	faults, counts := map[cell]string{}, map[string]int{}
	for _, c := range table {
		fault := c.play(t, len(table) == 1)
		if faults[c] = fault; fault != "" {
			counts[c.release]++
		}
		plain := c
		plain.prePull = false
		switch plainFault, played := faults[plain]; {
		case fault != "" && played && plainFault == "":
			t.Errorf("%s: %s, but only with prePull", c, fault)
		case fault != "" && !slices.ContainsFunc(listed, c.matches):
			t.Errorf("%s: %s", c, fault)
		case fault == "" && slices.ContainsFunc(listed, c.matches):
			t.Errorf("%s is right; remove it from %s", c, lookAlikesFile)
		}
	}
	for _, release := range slices.Sorted(maps.Keys(counts)) {
		t.Logf("%s: %d of %d cells are wrong", release, counts[release], len(table))
	}
}
