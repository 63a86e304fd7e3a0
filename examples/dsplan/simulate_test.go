package main_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/daemonset/simulate"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

const noon = "2026-03-10T12:00:00Z"

// TestSimulateGolden simulates the sample with and without changes.
func TestSimulateGolden(t *testing.T) {
	for name, args := range map[string][]string{
		"fleet": {"-now", noon},
		"image": {"-now", noon, "-ds", "logging/log-shipper", "-image", "shipper=registry.example/logging/shipper:3.2.0", "-seed", "3"},
		"steer": {"-now", noon, "-ds", "logging/log-shipper", "-image", "shipper=registry.example/logging/shipper:3.2.0", "-seed", "3", "-steer"},
		"stuck": {"-now", noon, "-ds", "kube-system/node-agent", "-image", "agent=registry.example/platform/node-agent:1.10.0", "-stuck", "1"},
	} {
		t.Run(name, func(t *testing.T) {
			got := dsplan("", append([]string{"simulate", "-f", fleet}, args...)...)
			assert.Equal(t, name != "steer", got.status == 1, "some nodes of the sample cannot finish, and examples/steer leaves them out")
			assert.Empty(t, got.err)
			assert.NotContains(t, got.out, "\x1b", "there are no control characters")
			plantest.GoldenText(t, "testdata/simulate/"+name+".txt", got.out)
		})
	}
}

// TestSimulateFaults checks that each flag reaches the model, and that the JSON output has the account.
func TestSimulateFaults(t *testing.T) {
	t.Chdir("testdata/policies")
	got := dsplan("", strings.Fields("simulate -f cluster.yaml -policy keep-stable.yaml -o json -not-ready 1 -crash 0.2 -old-unready 0.3 "+
		"-join 2 -leave 1 -period 5h -remove-after 10m -replace -max-removals 4")...)
	var r simulate.Result
	require.NoError(t, json.Unmarshal([]byte(got.out), &r), got.err)
	want := simulate.DefaultModel()
	want.NodeNotReadyRate, want.CrashRate, want.UnreadyRate = 1, 0.2, 0.3
	want.Joins, want.Leaves, want.Period = 2, 1, 5*time.Hour
	want.RemoveAfter, want.Replace, want.MaxRemovals = 10*time.Minute, true, 4
	assert.Equal(t, want, r.Model)
	assert.Equal(t, 1, r.BrokenNodes)
	assert.EqualValues(t, "TooManyFailed", r.Rollout.Phase)
	assert.Contains(t, r.Rollout.Message, "kubectl dsplan abort")
}

// TestSimulateCases checks that no simulation of testdata/cases exceeds a budget.
func TestSimulateCases(t *testing.T) {
	files, err := filepath.Glob("testdata/cases/*.yaml")
	require.NoError(t, err)
	require.Len(t, files, 14)
	for _, file := range files {
		name := strings.TrimSuffix(filepath.Base(file), ".yaml")
		t.Run(name, func(t *testing.T) {
			got := dsplan("", "simulate", "-f", file, "-now", noon)
			assert.Empty(t, got.err)
			assert.Contains(t, got.out, "audit      passed: ")
			plantest.GoldenText(t, "testdata/simulate/"+name+".txt", got.out)
		})
	}
}

func TestSimulateJSON(t *testing.T) {
	got := dsplan("", "simulate", "-f", fleet, "-now", noon, "-o", "json", "-seed", "5")
	lines := strings.Split(strings.TrimSuffix(got.out, "\n"), "\n")
	require.Len(t, lines, 3)
	for _, line := range lines {
		var r struct {
			DaemonSet string
			simulate.Result
		}
		require.NoError(t, json.Unmarshal([]byte(line), &r))
		assert.Equal(t, r.DaemonSetRef.Namespace+"/"+r.DaemonSetRef.Name, r.DaemonSet, "the other commands have the same field")
		assert.EqualValues(t, 5, r.Seed)
		assert.Len(t, r.Nodes, 20)
		assert.NotEmpty(t, r.Curve)
		assert.True(t, r.Audit.Passed())
	}
	assert.Equal(t, got.out, dsplan("", "simulate", "-f", fleet, "-now", noon, "-o", "json", "-seed", "5").out)
}

// TestSimulateHTML checks that there is one page for all DaemonSets, which loads no other file.
func TestSimulateHTML(t *testing.T) {
	got := dsplan("", "simulate", "-f", fleet, "-now", noon, "-o", "html")
	assert.Equal(t, 1, strings.Count(got.out, "<!DOCTYPE html>"))
	assert.Contains(t, got.out, "<title>device-plugins/gpu-device-plugin, kube-system/node-agent, logging/log-shipper</title>")
	assert.NotRegexp(t, `(src|href)="[^d]`, got.out)
	assert.NotContains(t, got.out, "http://")
	assert.NotContains(t, got.out, "https://")
}

// TestSimulateWith simulates a changed DaemonSet from a file, and a new one.
func TestSimulateWith(t *testing.T) {
	changed := strings.Replace(healthyDaemonSet, `"labels":{"app":"agent"}}`, `"labels":{"app":"agent","new":"yes"}}`, 1)
	require.NotEqual(t, healthyDaemonSet, changed)
	file := filepath.Join(t.TempDir(), "new.json")
	require.NoError(t, os.WriteFile(file, []byte(changed), 0o600))
	dump := `{"apiVersion":"v1","kind":"List","items":[` + healthyDaemonSet + "," + healthyNode + "," +
		podNamed("a", `,"spec":{"nodeName":"node-a"},"status":{"phase":"Running","conditions":[{"type":"Ready","status":"True"}]}`) + "]}"
	got := dsplan(dump, "simulate", "-f", "-", "-with", file, "-now", noon)
	assert.Equal(t, outcome{out: got.out}, got)
	assert.Contains(t, got.out, "outcome    Complete after ")
	assert.Contains(t, got.out, "1 delete pods")

	require.NoError(t, os.WriteFile(file, []byte(otherDaemonSet), 0o600))
	got = dsplan(dump, "simulate", "-f", "-", "-with", file, "-now", noon)
	assert.Equal(t, outcome{out: got.out, err: "dsplan: other/other is not in the dump, so this is a first install, in which all nodes get their pod at once\n"}, got)
	assert.Regexp(t, `(?s)^# other/other\noutcome    Complete after \w+: 1 of 1 node complete.*1 create pods`, got.out)

	got = dsplan(healthyNode, "simulate", "-f", "-", "-with", file, "-now", noon)
	assert.Contains(t, got.out, "1 of 1 node complete", "the dump needs no DaemonSet")

	got = dsplan(dump, "simulate", "-f", "-", "-with", file, "-now", noon, "-ds", "demo/agent")
	assert.Equal(t, outcome{status: 1, err: "dsplan: -with " + file + ": not simulated, because not selected: other/other\n"}, got)
}

func TestSimulateUsage(t *testing.T) {
	for _, tt := range []struct {
		args []string
		want string
	}{
		{nil, "-f is missing"},
		{[]string{"-f", fleet, "-o", "wide"}, "want text or json or yaml or html"},
		{[]string{"-f", "a.jsonl"}, "a.jsonl holds several snapshots"},
		{[]string{"-f", fleet, "-start", "30s-10s"}, "want a time such as 20s, or two such as 10s-30s"},
		{[]string{"-f", fleet, "-image", "agent"}, "want container=image"},
		{[]string{"-f", fleet, "-ds", "a/"}, "want namespace/name"},
		{[]string{"-f", fleet, "-fail", "2"}, "want a share from 0 to 1"},
		{[]string{"-f", fleet, "-stuck", "NaN"}, "want a share from 0 to 1"},
		{[]string{"-f", fleet, "-not-ready=2"}, "want a share from 0 to 1"},
		{[]string{"-f", fleet, "-crash=-1"}, "want a share from 0 to 1"},
		{[]string{"-f", fleet, "-old-unready=x"}, "want a share from 0 to 1"},
		{[]string{"-f", fleet, "-join=-1"}, "want a number of nodes from 0 to 10000"},
		{[]string{"-f", fleet, "-leave=10001"}, "want a number of nodes from 0 to 10000"},
		{[]string{"-f", fleet, "-max-removals=0"}, "want a number of nodes from 1 to 10000"},
		{[]string{"-f", fleet, "-remove-after=0s"}, "want a duration above zero"},
		{[]string{"-f", fleet, "-replace"}, "need -remove-after"},
		{[]string{"-f", fleet, "-period=1h"}, "-period needs -join"},
		{[]string{"-f", fleet, "-bind", "5"}, "want a duration such as 90s"},
		{[]string{"-f", fleet, "agent", "more"}, `unexpected argument "more"`},
		{[]string{"-f", fleet, "-now", "noon"}, "want a time such as"},
	} {
		got := dsplan("", append([]string{"simulate"}, tt.args...)...)
		assert.Equal(t, 2, got.status, tt.args)
		assert.Contains(t, got.err, tt.want)
		assert.Contains(t, got.err, `see "dsplan simulate -h"`)
		assert.Empty(t, got.out)
	}
	for _, tt := range []struct {
		args []string
		want string
	}{
		{[]string{"-f", "no-such-file"}, "no-such-file"},
		{[]string{"-f", fleet, "-ds", "a/b"}, "has no DaemonSet a/b"},
		{[]string{"-f", fleet, "-image", "nobody=x"}, `no container has the name "nobody"; the names are agent, plugin, shipper`},
		{[]string{"-f", "/dev/null"}, "/dev/null: has no DaemonSets"},
	} {
		got := dsplan("", append([]string{"simulate"}, tt.args...)...)
		assert.Equal(t, 1, got.status, tt.args)
		assert.Contains(t, got.err, tt.want)
	}
	help := dsplan("", "simulate", "-h")
	assert.Equal(t, 0, help.status)
	assert.Contains(t, help.out, "-seed N")
	assert.Contains(t, dsplan("", "help").out, "dsplan simulate -f FILE")
}

// TestManifestOfSteeredDaemonSet: only a manifest that sets the strategy ends steering.
func TestManifestOfSteeredDaemonSet(t *testing.T) {
	healthy, err := os.ReadFile("testdata/files/healthy.yaml")
	require.NoError(t, err)
	manifest, err := os.ReadFile("testdata/files/with-image.yaml")
	require.NoError(t, err)
	steered := strings.Replace(string(healthy), "type: RollingUpdate", "type: OnDelete", 1)
	steered = strings.Replace(steered, "annotations:\n", "annotations:\n      daemonplan.dev/rollout-policy: 'partition: 2'\n", 1)
	files := write(t, "steered.yaml", steered)

	got := dsplan(string(manifest), "simulate", "-f", files[0], "-with", "-")
	assert.Contains(t, got.out, "1 of 3 nodes complete")
	got = dsplan(string(manifest)+"  updateStrategy: {type: RollingUpdate}\n", "simulate", "-f", files[0], "-with", "-")
	assert.Contains(t, got.out, "3 of 3 nodes complete")
	assert.Contains(t, got.err, "the manifest ends steering")
}
