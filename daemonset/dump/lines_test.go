package dump_test

import (
	"errors"
	"io"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

var errBroken = errors.New("broken")

type brokenReader struct{}

func (brokenReader) Read([]byte) (int, error) { return 0, errBroken }

// readLines returns the summary or the error of each line.
func readLines(r io.Reader) []string {
	var got []string
	for snapshot, err := range dump.Lines("many.jsonl", r) {
		if err != nil {
			got = append(got, "error "+err.Error())
			continue
		}
		got = append(got, summarize(snapshot.DaemonSets()))
	}
	return got
}

func TestLines(t *testing.T) {
	tests := []struct {
		name, why string
		give      string
		want      []string
	}{
		{"none", "", "", nil},
		{
			"two", "the snapshots do not share objects", daemonSetJSON + "\n" + `{"apiVersion":"v1","kind":"List","items":[` + daemonSetJSON + "," + nodeJSON + "]}\n",
			[]string{"demo/agent: nodes [] pods [] revisions []", "demo/agent: nodes [node-a] pods [] revisions []"},
		},
		{
			"no line feed at the end, blank lines, carriage returns and a byte order mark", "they do not count as snapshots",
			"\ufeff\r\n" + daemonSetJSON + "\r\n\r\n  \n" + daemonSetJSON,
			[]string{"demo/agent: nodes [] pods [] revisions []", "demo/agent: nodes [] pods [] revisions []"},
		},
		{
			"broken line", "the other lines are valid", daemonSetJSON + "\n\n{\"a\":,}\n" + daemonSetJSON + "\n", []string{
				"demo/agent: nodes [] pods [] revisions []",
				"error many.jsonl: document 2: line 3, column 6: invalid character ',' looking for beginning of value",
				"demo/agent: nodes [] pods [] revisions []",
			},
		},
		{
			"not JSON", "only JSON objects are snapshots", "a: b\n7\nnull\n{} {}\n{}\n", []string{
				"error many.jsonl: document 1: is not an object",
				"error many.jsonl: document 2: is not an object",
				"error many.jsonl: document 3: is not an object",
				"error many.jsonl: document 4: line 4, column 4: invalid character '{' after top-level value",
				"error many.jsonl: document 5: has no kind; it may be cut off",
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			assert.Equal(t, tt.want, readLines(strings.NewReader(tt.give)), tt.why)
		})
	}
}

func TestLongLines(t *testing.T) {
	long := strings.Replace(daemonSetJSON, `"name":"agent"`, `"annotations":{"a":"`+strings.Repeat("x", 8<<20)+`"},"name":"agent"`, 1)
	assert.Equal(t, []string{"demo/agent: nodes [] pods [] revisions []"}, readLines(strings.NewReader(long+"\n")))
}

func TestReaderErrorsOfLines(t *testing.T) {
	got := readLines(io.MultiReader(strings.NewReader(daemonSetJSON+"\n"), brokenReader{}))
	assert.Equal(t, []string{"demo/agent: nodes [] pods [] revisions []", "error many.jsonl: broken"}, got)
}

func TestLinesStop(t *testing.T) {
	count := 0
	for _, err := range dump.Lines("many.jsonl", strings.NewReader(strings.Repeat(daemonSetJSON+"\n", 3))) {
		require.NoError(t, err)
		count++
		break
	}
	assert.Equal(t, 1, count)
}
