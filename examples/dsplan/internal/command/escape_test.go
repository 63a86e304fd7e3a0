package command_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
	"unicode"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/dsplan/internal/command"
)

// hostile clears a terminal, changes its title, overwrites a line, writes another line and reverses text.
const hostile = "x\x1b[2J\x07\r\nFORGED\u202eLTR\u2066\u009b2J\x7f"

// hostileDump contains hostile text in all places in which the reader accepts any text.
func hostileDump(t *testing.T) string {
	t.Helper()
	text, err := json.Marshal(hostile)
	require.NoError(t, err)
	dump := strings.ReplaceAll(`{"apiVersion":"v1","kind":"List","items":[
		{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":H,"namespace":H,"uid":"u"},"spec":{"selector":{"matchLabels":{"app":"a"}},
			"template":{"metadata":{"labels":{"app":"a"}},"spec":{"nodeSelector":{"type":H},"containers":[{"name":H,"image":H}]}}}},
		{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"broken","namespace":H,"uid":"b"},"spec":{"minReadySeconds":H}},
		{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"invalid","namespace":H,"uid":"i"},"spec":{"selector":{"matchLabels":{"app":H}}}},
		{"apiVersion":"v1","kind":"Node","metadata":{"name":H,"labels":{"type":H,"topology.kubernetes.io/zone":H}}},
		{"apiVersion":"v1","kind":"Node","metadata":{"name":"a","labels":{"type":H}}},
		{"apiVersion":"v1","kind":"Node","metadata":{"name":"b","labels":{"type":"other"}},"spec":{"taints":[{"key":H,"value":H,"effect":"NoSchedule"}]},
			"status":{"conditions":[{"type":"Ready","status":"False","reason":H,"message":H}]}},
		{"apiVersion":"v1","kind":"Pod","metadata":{"name":H,"namespace":H,"labels":{"app":"a"},"ownerReferences":[{"apiVersion":"apps/v1","kind":"DaemonSet","name":H,"uid":"u","controller":true}]},
			"spec":{"nodeName":"b"},"status":{"phase":"Running","reason":H,"message":H,"containerStatuses":[{"name":H,"state":{"waiting":{"reason":H,"message":H}}}]}}]}`,
		"H", string(text))
	dump = strings.Replace(dump, `"broken"`, "\"broken\xff\u009b2J\"", 1) // not valid UTF-8
	file := filepath.Join(t.TempDir(), "dump.json")
	require.NoError(t, os.WriteFile(file, []byte(dump), 0o600))
	return file
}

func TestControlCharactersDoNotReachTheTerminal(t *testing.T) {
	file := hostileDump(t)
	progress := regexp.MustCompile(`\r|\x1b\[K`)
	for _, args := range [][]string{
		{"plan"},
		{"explain"},
		{"explain", "b"},
		{"status"},
		{"simulate"},
		{"diff", "-with", file},
		{"diff", "-with", "../../testdata/fleet.yaml"},
		{"simulate", "-image", "x=y"},
		{"plan", "-o", "yaml"},
		{"explain", "-o", "yaml"},
		{"status", "-o", "yaml"},
		{"simulate", "-o", "yaml"},
		{"diff", "-with", file, "-o", "yaml"},
		{"plan", "-o", "json"},
		{"explain", "-o", "json"},
		{"status", "-o", "json"},
		{"simulate", "-o", "json"},
		{"diff", "-with", file, "-o", "json"},
	} {
		t.Run(strings.Join(args, " "), func(t *testing.T) {
			args = append([]string{args[0], "-f", file}, args[1:]...)
			out, err := &terminal{}, &terminal{}
			command.Run(args, command.Streams{Out: out, Err: err}, noon)
			text := out.String() + progress.ReplaceAllString(err.String(), "")
			assert.NotEmpty(t, text)
			for line := range strings.Lines(text) {
				assert.False(t, strings.HasPrefix(line, "FORGED"), "%q", line)
			}
			for i, r := range text {
				if r != '\n' && (unicode.IsControl(r) || unicode.Is(unicode.Bidi_Control, r)) {
					t.Fatalf("%q", text[max(0, i-50):min(i+50, len(text))])
				}
			}
		})
	}
}

// TestEscapesInJSON checks that a reader of JSON gets the text of the dump.
func TestEscapesInJSON(t *testing.T) {
	out := &strings.Builder{}
	command.Run([]string{"plan", "-f", hostileDump(t), "-o", "json"}, command.Streams{Out: out, Err: &strings.Builder{}}, noon)
	var plan struct{ DaemonSet string }
	require.NoError(t, json.NewDecoder(strings.NewReader(out.String())).Decode(&plan))
	assert.Contains(t, plan.DaemonSet, "FORGED\u202eLTR\u2066\u009b2J\x7f")
}

func noon() time.Time { return time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC) }
