package errorrates_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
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

// thinned returns the cells that fit into a minute. Each scene has one program and method in turn, so that its sizes have
// all of them together. Of the scenes with 60 nodes, which take most of the time, every third one stays.
func thinned(table []cell) (kept []cell) {
	const variants = 4 // consecutive cells, which differ only in program and method
	small, large := 0, 0
	for scene := range slices.Chunk(table, variants) {
		if scene[0].size < 60 {
			kept = append(kept, scene[small%variants])
			small++
		} else if large++; large%3 == 0 {
			kept = append(kept, scene[large%variants])
			small++ // so that a size does not always get the same variant
		}
	}
	return kept
}

func (c cell) inEachCluster() (all []cell) {
	needed := map[string]int{atApproval: 2, middleBatch: 3, lastBatch: 2, elsewhere: 2}
	sizes := []int{1, 2, 3, 10, 60}
	if strings.HasSuffix(c.mishap.name, "-zone") { // up to three nodes, these mishaps are the same as "zone"
		sizes = []int{6, 10, 60}
	}
	for _, c.size = range sizes {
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

// TestMishaps has no noise. It crosses releases with single mishaps, places, moments and clusters, and allows only the cells in
// testdata/look-alikes.txt to be wrong. No cell may be worse than in testdata/mishaps.txt, or wait in silence.
//
// It plays the whole table with DAEMONPLAN_SEEDS=all, a fifth with DAEMONPLAN_SEEDS=more, and otherwise every 400th cell of that fifth.
// DAEMONPLAN_CELLS selects cells as a line of look-alikes.txt does, or one by its name. A single cell logs all that happens:
//
//	DAEMONPLAN_CELLS='good backend all bake 3 steer plain' go test -v -run TestMishaps ./internal/testing/errorrates
func TestMishaps(t *testing.T) {
	table, listed := cells(), lookAlikes(t)
	if line := strings.ReplaceAll(os.Getenv("DAEMONPLAN_CELLS"), "/", " "); line != "" {
		table = slices.DeleteFunc(table, func(c cell) bool { return !c.matches(line) })
		require.NotEmpty(t, table, "no cell matches DAEMONPLAN_CELLS")
	} else if !gen.IsFullRun() {
		table = gen.SampleOf(gen.SampleOf(thinned(table)))
	}
	wrong, played := 0, scores{}
	for _, c := range table {
		outcome, harmed := c.play(t, len(table) == 1)
		played[c.String()] = score(fmt.Sprintf("outcome=%s harmed=%d", outcome, harmed))
		switch isListed := slices.ContainsFunc(listed, c.matches); {
		case outcome != right && isListed:
			wrong++
		case outcome != right:
			t.Errorf("%s: %s", c, outcome)
		case isListed:
			t.Errorf("%s is right; remove it from %s", c, lookAlikesFile)
		}
	}
	t.Logf("%d of %d cells are look-alikes", wrong, len(table))
	checkScores(t, mishapsFile, played)
}

// TestLookAlikes shows that prePull ends worse only on a single full node, because TestMishaps allows exactly the listed cells to be wrong.
func TestLookAlikes(t *testing.T) {
	table, listed := cells(), lookAlikes(t)
	for _, line := range listed {
		require.True(t, slices.ContainsFunc(table, func(c cell) bool { return c.matches(line) }), "no cell matches %s", line)
	}
	for _, c := range table {
		if slices.ContainsFunc(listed, c.matches) {
			require.NotEqual(t, wrongRelease, c.release, "an abort always holds")
			if c.mishap.name == "no-room-ever" && c.size == 1 { // docs/limits.md states this cost of prePull
				continue
			}
			c.prePull = false
			require.True(t, slices.ContainsFunc(listed, c.matches), "%s is right, but not with prePull", c)
		}
	}
}
