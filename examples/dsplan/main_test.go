package main_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/examples/dsplan/internal/command"
)

const fleet = "testdata/fleet.yaml"

// outcome is the exit status and the output of a command.
type outcome struct {
	status   int
	out, err string
}

// dsplan runs a command at noon.
func dsplan(stdin string, args ...string) outcome {
	var out, err bytes.Buffer
	streams := command.Streams{In: strings.NewReader(stdin), Out: &out, Err: &err}
	status := command.Run(args, streams, atNoon)
	return outcome{status: status, out: out.String(), err: err.String()}
}

func atNoon() time.Time { return time.Date(2026, 3, 10, 12, 0, 0, 0, time.UTC) }

// write writes files into a temporary folder and returns their paths. Each name is followed by the content.
func write(t *testing.T, files ...string) []string {
	t.Helper()
	dir := t.TempDir()
	var paths []string
	for i := 0; i < len(files); i += 2 {
		path := filepath.Join(dir, files[i])
		require.NoError(t, os.WriteFile(path, []byte(files[i+1]), 0o600))
		paths = append(paths, path)
	}
	return paths
}

// plan is the JSON output for one DaemonSet, without the types of the command.
type plan struct {
	DaemonSet string
	Revision  struct {
		Name, Hash, Action string
		Number             int64
		Deletes            []string
	}
	Creates                    []struct{ Node, Reason string }
	Deletes                    []struct{ Pod, Node, Reason string }
	Adopts, Releases, Relabels []string
	Status                     map[string]int64
	StatusChanged              bool
	Events                     []struct{ Type, Reason, Message string }
	Deferred                   struct{ Creates, Deletes int }
	RequeueAfter               string
	Nodes                      []struct {
		Name, Decision, Reason string
		Findings               []map[string]any
	}
	Error string
}

// plans decodes JSON output with one object per line.
func plans(t *testing.T, out string) []plan {
	t.Helper()
	var decoded []plan
	for line := range strings.Lines(out) {
		var p plan
		require.NoError(t, json.Unmarshal([]byte(line), &p))
		decoded = append(decoded, p)
	}
	return decoded
}

func TestUsage(t *testing.T) {
	tests := []struct {
		name   string
		args   []string
		status int
		out    string // a part of the standard output; empty if there must be none
		err    string // a part of the standard error; empty if there must be none
		why    string
	}{
		{"nothing", nil, 2, "", "Usage:", ""},
		{"-h", []string{"-h"}, 0, "Usage:", "", "requested help is output"},
		{"--help", []string{"--help"}, 0, "Usage:", "", "requested help is output"},
		{"help", []string{"help"}, 0, "Usage:", "", "requested help is output"},
		{"plan -h", []string{"plan", "-h"}, 0, "-burst N", "", "requested help is output"},
		{"unknown command", []string{"apply"}, 2, "", `dsplan: unknown command "apply"`, ""},
		{"no file", []string{"plan"}, 2, "", "dsplan: -f is missing", ""},
		{"empty file name", []string{"plan", "-f", ""}, 2, "", "dsplan: -f is empty", ""},
		{"unknown flag", []string{"plan", "-f", fleet, "-x"}, 2, "", "dsplan: flag provided but not defined: -x", ""},
		{"argument", []string{"plan", "-f", fleet, "-A", "more.yaml"}, 2, "", `dsplan: unexpected argument "more.yaml"`, "a file without -f must not be ignored"},
		{"burst 0", []string{"plan", "-f", fleet, "-burst", "0"}, 2, "", "dsplan: -burst is 0; want at least 1", "the library uses its default for 0"},
		{"burst x", []string{"plan", "-f", fleet, "-burst", "x"}, 2, "", `invalid value "x" for flag -burst`, ""},
		{"now", []string{"plan", "-f", fleet, "-now", "noon"}, 2, "", `dsplan: invalid value "noon" for flag -now: want a time`, ""},
		{"output", []string{"plan", "-f", fleet, "-o", "wide"}, 2, "", `dsplan: -o is "wide"; want text or json or yaml`, ""},
		{"ds without namespace", []string{"plan", "-f", fleet, "-ds", "node-agent"}, 0, "# kube-system/node-agent\n", "", "users know the name, but not always the namespace"},
		{"missing ds without namespace", []string{"plan", "-f", fleet, "-ds", "agent"}, 1, "", "dsplan: testdata/fleet.yaml: has no DaemonSet agent\n", "a part of a name does not match"},
		{"file without -f", []string{"plan", fleet}, 2, "", "dsplan: -f is missing; files are given as -f testdata/fleet.yaml", ""},
		{"help for a command", []string{"help", "status"}, 0, "-deadline DURATION", "", ""},
		{"help for a reason", []string{"help", "OtherPodsFirst"}, 0, "OtherPodsFirst: The pod is outdated, but the controller must first", "", ""},
		{"help for a finding", []string{"help", "NodeAffinityMismatch"}, 0, "NodeAffinityMismatch: The node does not match the required node affinity", "", ""},
		{"help for nothing", []string{"help", "nonsense"}, 2, "", `dsplan: no help for "nonsense"; see "dsplan help"`, ""},
		{"another day", []string{"plan", "-f", fleet, "-now", "2026-03-20T12:00:00Z"}, 0, "# kube-system", "the newest observation is from 2026-03-10T11:59:56Z, 10 days from the planning time; set that time with -now", "a dump does not contain its time, and waits depend on it"},
		{"an earlier hour", []string{"plan", "-f", fleet, "-now", "2026-03-10T09:00:00Z"}, 0, "# kube-system", "3h0m0s from", ""},
		{"empty ds", []string{"plan", "-f", fleet, "-ds", ""}, 2, "", `dsplan: invalid value "" for flag -ds: want namespace/name, or a name`, "a script may use a variable without a value"},
		{"ds twice", []string{"plan", "-f", fleet, "-ds", "a/b", "-ds", "c/d"}, 2, "", `dsplan: invalid value "c/d" for flag -ds: it is given twice`, ""},
		{"empty now", []string{"plan", "-f", fleet, "-now", ""}, 2, "", `dsplan: invalid value "" for flag -now: want a time`, ""},
		{"ds with two slashes", []string{"plan", "-f", fleet, "-ds", "a/b/c"}, 2, "", `dsplan: invalid value "a/b/c" for flag -ds: want namespace/name`, ""},
		{"standard input twice", []string{"plan", "-f", "-", "-f", "-"}, 2, "", "dsplan: -f - is given twice", "the second one would be empty"},
		{"missing file", []string{"plan", "-f", "testdata/none.yaml"}, 1, "", "dsplan: open testdata/none.yaml: ", ""},
		{"folder", []string{"plan", "-f", "testdata/files/cluster-info"}, 0, "# demo/agent\n", "skipped", ""},
		{"missing ds", []string{"plan", "-f", fleet, "-ds", "demo/agent"}, 1, "", "dsplan: testdata/fleet.yaml: has no DaemonSet demo/agent\n", ""},
		{"no DaemonSets", []string{"plan", "-f", "-"}, 1, "", "dsplan: standard input: has no DaemonSets\n", "a dump is also empty if kubectl failed"},
		{"no DaemonSets, with ds", []string{"plan", "-f", "-", "-ds", "demo/agent"}, 1, "", "dsplan: standard input: has no DaemonSet demo/agent\n", ""},
		{"ds", []string{"plan", "-f", fleet, "-ds", "device-plugins/gpu-device-plugin"}, 0, "# device-plugins/gpu-device-plugin\ndaemonset ", "", ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got := dsplan("", tt.args...)
			assert.Equal(t, tt.status, got.status, tt.why)
			assert.Contains(t, got.out, tt.out, tt.why)
			assert.Contains(t, got.err, tt.err, tt.why)
			assert.Equal(t, tt.out == "", got.out == "", "%q", got.out)
			assert.Equal(t, tt.err == "", got.err == "", "%q", got.err)
		})
	}
}

func TestSelectedDaemonSet(t *testing.T) {
	got := dsplan("", "plan", "-f", fleet, "-ds", "kube-system/node-agent", "-o", "json")
	require.Equal(t, 0, got.status, got.err)
	require.Len(t, plans(t, got.out), 1)
	assert.Equal(t, "kube-system/node-agent", plans(t, got.out)[0].DaemonSet)
}

func TestStandardInput(t *testing.T) {
	text, err := os.ReadFile(fleet)
	require.NoError(t, err)
	want := dsplan("", "plan", "-f", fleet)
	assert.Equal(t, want, dsplan(string(text), "plan", "-f", "-"))
	assert.Equal(t, want, dsplan(string(text), "plan", "-f", fleet, "-f", "-"), "files may overlap")
}

func TestPlanningTime(t *testing.T) {
	// The new pod on worker-2 becomes available ten seconds after 11:59:56.
	args := []string{"plan", "-f", fleet, "-ds", "kube-system/node-agent", "-o", "json", "-now"}
	surging := func(got outcome) bool { return strings.Contains(got.out, `"SurgeWaiting"`) }
	assert.True(t, surging(dsplan("", args[:len(args)-1]...)))
	assert.True(t, surging(dsplan("", append(args, "2026-03-10T12:00:05Z")...)))
	assert.False(t, surging(dsplan("", append(args, "2026-03-10T12:00:06Z")...)))
	assert.False(t, surging(dsplan("", append(args, "2026-03-10T13:00:06+01:00")...)))
}

func TestBurst(t *testing.T) {
	got := plans(t, dsplan("", "plan", "-f", fleet, "-ds", "kube-system/node-agent", "-burst", "2", "-o", "json").out)
	require.Len(t, got, 1)
	assert.Len(t, got[0].Creates, 2)
	assert.Equal(t, 3, got[0].Deferred.Creates)
}

func TestBrokenFilesAffectOnlyTheirSnapshot(t *testing.T) {
	text, err := os.ReadFile("testdata/cases/I01-noschedule-taint-keeps-running.yaml")
	require.NoError(t, err)
	ds := `{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"lines","namespace":"demo"},` +
		`"spec":{"selector":{"matchLabels":{"a":"b"}},"template":{"metadata":{"labels":{"a":"b"}}}}}`
	paths := write(t, "whole.yaml", string(text), "cut.yaml", string(text[:bytes.LastIndex(text, []byte("kind: List"))]), "b.jsonl", ds+"\n{\n\n"+ds+"\n", "a.jsonl", ds)
	complete, cut, several, single := paths[0], paths[1], paths[2], paths[3]

	got := dsplan("", "plan", "-f", several, "-f", complete, "-f", cut, "-f", single)
	assert.Equal(t, 1, got.status)
	assert.Equal(t, "dsplan: "+cut+": document 1: has no kind; it may be cut off\n"+
		"dsplan: "+several+": document 2: line 2, column 1: unexpected end of JSON input\n", got.err)
	assert.NotContains(t, got.out, "demo/agent", "a plan from half of the pods would create them again")
	assert.Equal(t, []string{
		"# demo/lines in " + several + ": document 1", "# demo/lines in " + several + ": document 3", "# demo/lines in " + single + ": document 1",
	}, titles(got.out), "the *.jsonl files keep their order")

	got = dsplan("", "plan", "-f", several, "-f", complete)
	assert.Equal(t, 1, got.status)
	assert.Equal(t, []string{"# demo/agent", "# demo/lines in " + several + ": document 1", "# demo/lines in " + several + ": document 3"}, titles(got.out))

	got = dsplan("", "plan", "-f", single, "-ds", "demo/agent")
	assert.Equal(t, outcome{status: 1, err: "dsplan: " + single + ": document 1: has no DaemonSet demo/agent\n"}, got)
}

// titles returns the first line of each plan.
func titles(out string) []string {
	var found []string
	for line := range strings.Lines(out) {
		if strings.HasPrefix(line, "# ") {
			found = append(found, strings.TrimSuffix(line, "\n"))
		}
	}
	return found
}

// full is a writer without free space.
type full struct{}

var errFull = errors.New("no space left")

func (full) Write([]byte) (int, error) { return 0, errFull }

func TestWriteErrors(t *testing.T) {
	for _, args := range [][]string{{"plan", "-f", fleet}, {"plan", "-f", fleet, "-o", "json"}, {"help"}, {"plan", "-h"}} {
		var err bytes.Buffer
		status := command.Run(args, command.Streams{In: strings.NewReader(""), Out: full{}, Err: &err}, atNoon)
		assert.Equal(t, 1, status, args)
		assert.Equal(t, "dsplan: no space left\n", err.String(), args)
	}
	assert.Equal(t, 2, command.Run(nil, command.Streams{Out: full{}, Err: full{}}, time.Now), "it does not panic")
}
