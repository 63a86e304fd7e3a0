package main_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// goldenCommand is a command line with its output in a golden file.
type goldenCommand struct {
	golden string
	args   []string
}

// goldenCommands returns command lines for the sample cluster and for every case.
func goldenCommands(t *testing.T) []goldenCommand {
	t.Helper()
	line := func(golden, command string, args ...string) goldenCommand {
		return goldenCommand{"testdata/golden/" + golden, append([]string{command, "-now", noon}, args...)}
	}
	list := []goldenCommand{
		line("explain-fleet.txt", "explain", "-f", fleet),
		line("explain-fleet.jsonl", "explain", "-f", fleet, "-o", "json"),
		line("explain-nodes.txt", "explain", "-f", fleet, "worker-6", "cp-2", "arm-1", "virtual-1"),
		line("explain-new-node.txt", "explain", "-f", fleet, "-node", "testdata/new-node.yaml"),
		line("status-fleet.txt", "status", "-f", fleet),
		line("status-problems.txt", "status", "-f", "testdata/problems.yaml"),
		line("explain-problems.txt", "explain", "-f", "testdata/problems.yaml", "edge-1", "edge-2", "edge-3"),
		line("status-fleet.jsonl", "status", "-f", fleet, "-o", "json"),
	}
	for _, name := range []string{"same", "tolerations", "image", "rollback", "ondelete", "new"} {
		list = append(list, line("diff-"+name+".txt", "diff", "-f", fleet, "-with", "testdata/changes/"+name+".yaml"))
	}
	list = append(list,
		line("diff-image.jsonl", "diff", "-f", fleet, "-with", "testdata/changes/image.yaml", "-o", "json"),
		line("diff-dumps.txt", "diff", "-f", fleet, "-with", "testdata/cases/I01-noschedule-taint-keeps-running.yaml"),
	)
	files, err := filepath.Glob("testdata/cases/*.yaml")
	require.NoError(t, err)
	require.Len(t, files, 14)
	for _, file := range files {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		w, err := readExpected(string(text))
		require.NoError(t, err)
		require.Equal(t, noon, w.now)
		name := strings.TrimSuffix(filepath.Base(file), ".yaml") + ".txt"
		list = append(list,
			line("explain-"+name, "explain", "-f", file), line("status-"+name, "status", "-f", file),
			line("diff-"+name, "diff", "-f", file, "-with", "testdata/changes/demo-agent.yaml"),
		)
	}
	return list
}

func TestGoldenCommands(t *testing.T) {
	statuses := map[int]int{}
	for _, q := range goldenCommands(t) {
		t.Run(filepath.Base(q.golden), func(t *testing.T) {
			got := dsplan("", q.args...)
			require.Empty(t, got.err)
			statuses[got.status]++
			plantest.GoldenText(t, q.golden, got.out)
		})
	}
	assert.NotZero(t, statuses[0])
	assert.NotZero(t, statuses[3], "a DaemonSet is progressing")
	assert.NotZero(t, statuses[4], "a DaemonSet is stalled")
	assert.Zero(t, statuses[1]+statuses[2])
}

// TestExplainAgreesWithPlan checks that explain and plan list the same creates and deletes.
func TestExplainAgreesWithPlan(t *testing.T) {
	planned := plans(t, dsplan("", "plan", "-f", fleet, "-o", "json").out)
	i := 0
	for line := range strings.Lines(dsplan("", "explain", "-f", fleet, "-o", "json").out) {
		var explained struct {
			DaemonSet string
			Nodes     []struct {
				Node, Reason string
				Actions      []struct{ Verb, Pod, Reason string }
			}
			Groups []struct {
				Count int
				Nodes []string
			}
		}
		require.NoError(t, json.Unmarshal([]byte(line), &explained))
		p := planned[i]
		i++
		require.Equal(t, p.DaemonSet, explained.DaemonSet)
		creates, deletes, grouped := 0, 0, 0
		for j, node := range explained.Nodes {
			assert.Equal(t, p.Nodes[j].Name, node.Node)
			assert.Equal(t, p.Nodes[j].Reason, node.Reason)
			for _, a := range node.Actions {
				if a.Verb == "create" {
					creates++
					assert.Contains(t, p.Creates, struct{ Node, Reason string }{node.Node, a.Reason})
					continue
				}
				deletes++
				assert.Contains(t, p.Deletes, struct{ Pod, Node, Reason string }{a.Pod, node.Node, a.Reason})
			}
		}
		for _, g := range explained.Groups {
			assert.Len(t, g.Nodes, g.Count)
			grouped += g.Count
		}
		assert.Len(t, p.Creates, creates)
		assert.Len(t, p.Deletes, deletes)
		assert.Len(t, p.Nodes, grouped)
	}
	assert.Len(t, planned, i)
}

func TestCommandUsage(t *testing.T) {
	complete := `{"apiVersion":"v1","kind":"List","items":[` + daemonSetWith(`"updateStrategy":{"type":"OnDelete"}`) + "]}"
	tests := []struct {
		name     string
		stdin    string
		args     []string
		status   int
		out, err string // contained; empty means that there is none
	}{
		{"explain -h", "", []string{"explain", "-h"}, 0, "-node FILE", ""},
		{"status -h", "", []string{"status", "-h"}, 0, "4  a DaemonSet is Stalled", ""},
		{"diff -h", "", []string{"diff", "-h"}, 0, "Replaced", ""},
		{"diff, no manifest", "", []string{"diff", "-f", fleet}, 2, "", "dsplan: -with is missing"},
		{"diff, no file", "", []string{"diff", "-with", fleet}, 2, "", "dsplan: -f is missing"},
		{"diff, argument", "", []string{"diff", "-f", fleet, "-with", fleet, "agent", "x"}, 2, "", `dsplan: unexpected argument "x"`},
		{"diff, several snapshots", "", []string{"diff", "-f", "a.jsonl", "-with", fleet}, 2, "", "a.jsonl holds several snapshots"},
		{"diff, standard input", "", []string{"diff", "-f", fleet, "-with", "-"}, 1, "", "standard input: has no DaemonSets"},
		{"diff, missing file", "", []string{"diff", "-f", fleet, "-with", "testdata/none.yaml"}, 1, "", "dsplan: open testdata/none.yaml: "},
		{"diff, missing DaemonSet", "", []string{"diff", "-f", fleet, "-with", "testdata/new-node.yaml", "-ds", "a/b"}, 1, "", "has a DaemonSet a/b to compare"},
		{"diff, another selector", strings.ReplaceAll(complete, `"agent"`, `"node-agent"`), []string{"diff", "-f", "-", "-with", "testdata/changes/demo-agent.yaml"}, 0, "the DaemonSet is new", "has no Nodes"},
		{"diff, the same dump", "", []string{"diff", "-f", fleet, "-with", fleet, "-ds", "logging/log-shipper"}, 0, "unchanged: 20 nodes", ""},
		{"explain, no file", "", []string{"explain"}, 2, "", `dsplan: -f is missing; want a file, or - for standard input; see "dsplan explain -h"`},
		{"status, argument", "", []string{"status", "-f", fleet, "agent", "node"}, 2, "", `dsplan: unexpected argument "node"`},
		{"status, deadline", "", []string{"status", "-f", fleet, "-deadline", "0s"}, 2, "", "dsplan: -deadline is 0s; want more than 0"},
		{"explain, missing node", "", []string{"explain", "-f", fleet, "-ds", "logging/log-shipper", "nowhere"}, 1, "", "dsplan: the dump has no node nowhere; -node FILE explains a node that does not exist yet\n"},
		{"explain, missing and existing node", "", []string{"explain", "-f", fleet, "-ds", "log-shipper", "nowhere", "cp-1"}, 1, "# logging/log-shipper\nnode cp-1", "dsplan: the dump has no node nowhere"},
		{"explain, flags after nodes", "", []string{"explain", "cp-1", "-f", fleet, "-ds", "logging/log-shipper"}, 0, "node cp-1: eligible", ""},
		{"explain, missing node file", "", []string{"explain", "-f", fleet, "-node", "testdata/none.yaml"}, 1, "", "dsplan: open testdata/none.yaml: "},
		{"explain, node file without nodes", "", []string{"explain", "-f", fleet, "-node", "go.sum"}, 1, "", "go.sum"},
		{"status, invalid DaemonSet", `{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"a","namespace":"b"},"spec":{"selector":7}}`, []string{"status", "-f", "-", "-o", "json"}, 1, `"error":"standard input`, ""},
		{"explain, invalid DaemonSet", `{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"a","namespace":"b"},"spec":{"selector":7}}`, []string{"explain", "-f", "-", "-o", "json"}, 1, `"nodes":[],"groups":[],"error":"standard input`, ""},
		{"status, progressing", "", []string{"status", "-f", fleet}, 3, "Progressing (RollingOut)", ""},
		{"status, stalled", "", []string{"status", "-f", "testdata/cases/I30-dead-node-consumes-maxunavailable.yaml"}, 4, "Stalled (RollingOut)", ""},
		{"status, a longer deadline", "", []string{"status", "-f", "testdata/cases/I39-surge-host-port-deadlock.yaml", "-deadline", "3h"}, 3, "overdue in 61m", ""},
		{"status, no nodes", complete, []string{"status", "-f", "-"}, 1, "error: the input has no Nodes", "dsplan: standard input: has no Nodes, so it does not show the state of a cluster\n"},
		{"status, empty dump", "", []string{"status", "-f", "-"}, 1, "", "dsplan: standard input: has no DaemonSets\n"},
		{"status, deadline without a unit", "", []string{"status", "-f", fleet, "-deadline", "5"}, 2, "", "want a duration such as 90s"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := dsplan(tt.stdin, tt.args...)
			assert.Equal(t, tt.status, got.status)
			assert.Contains(t, got.out, tt.out)
			assert.Contains(t, got.err, tt.err)
			assert.Equal(t, tt.out == "", got.out == "", "%q", got.out)
			assert.Equal(t, tt.err == "", got.err == "", "%q", got.err)
		})
	}
}
