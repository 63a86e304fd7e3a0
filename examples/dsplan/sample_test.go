package main_test

import (
	"encoding/json"
	"os"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestGoldenPlans(t *testing.T) {
	tests := []struct {
		name   string
		golden string
		args   []string
	}{
		{"text", "testdata/fleet.golden.txt", nil},
		{"JSON", "testdata/fleet.golden.jsonl", []string{"-o", "json"}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			args := append([]string{"plan", "-f", fleet, "-now", noon}, tt.args...)
			got := dsplan("", args...)
			require.Equal(t, 0, got.status)
			require.Empty(t, got.err)
			plantest.GoldenText(t, tt.golden, got.out)
		})
	}
}

// TestSample checks that the sample has current revisions and running updates, as a real cluster.
func TestSample(t *testing.T) {
	got := plans(t, dsplan("", "plan", "-f", fleet, "-o", "json").out)
	require.Len(t, got, 3)
	for _, p := range got {
		assert.Equal(t, "none", p.Revision.Action, p.DaemonSet)
		assert.Empty(t, p.Error, p.DaemonSet)
		assert.Len(t, p.Nodes, 20, p.DaemonSet)
	}
	plugin, agent, shipper := got[0], got[1], got[2]
	assert.Len(t, plugin.Creates, 1)
	assert.NotEmpty(t, agent.Creates)
	assert.Empty(t, agent.Deletes)
	assert.NotEmpty(t, shipper.Deletes)
	assert.Empty(t, shipper.Creates)
}

// TestSampleHashes plans the sample without its revisions. The new revisions must equal those in the sample.
func TestSampleHashes(t *testing.T) {
	text, err := os.ReadFile(fleet)
	require.NoError(t, err)
	withoutHistory := strings.ReplaceAll(string(text), "kind: ControllerRevision", "kind: Other")
	withoutHistory = strings.ReplaceAll(withoutHistory, "observedGeneration: ", "observedGeneration: 0 # ") // so that none is inferred
	first := plans(t, dsplan("", "plan", "-f", fleet, "-o", "json").out)
	second := plans(t, dsplan(withoutHistory, "plan", "-f", "-", "-o", "json").out)
	require.Len(t, second, len(first))
	for i := range second {
		assert.Equal(t, "create", second[i].Revision.Action)
		assert.Equal(t, first[i].Revision.Hash, second[i].Revision.Hash)
		assert.Equal(t, first[i].Revision.Name, second[i].Revision.Name)
	}
}

// TestJSONFields checks the names and the order of the fields, because scripts depend on them.
func TestJSONFields(t *testing.T) {
	planned := `{"daemonSet":"","revision":{"name":"","hash":"","number":0,"action":"","deletes":[]},"creates":[],"deletes":[],"adopts":[],` +
		`"releases":[],"relabels":[],"status":{},"statusChanged":false,"events":[],"deferred":{"creates":0,"deletes":0},"requeueAfter":"","nodes":[]`
	invalid := `{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"a","namespace":"b"},"spec":{"selector":7}}`
	got := dsplan(invalid, "plan", "-f", "-", "-f", fleet, "-o", "json")
	assert.Equal(t, 1, got.status)
	lines := strings.Split(strings.TrimSuffix(got.out, "\n"), "\n")
	require.Len(t, lines, 4)
	assert.Equal(t, keys(t, planned+`,"error":""}`), keys(t, lines[0]))
	for _, line := range lines[1:] {
		assert.Equal(t, keys(t, planned+"}"), keys(t, line))
		assert.NotContains(t, line, ":null")
	}
	assert.Equal(t, `{"daemonSet":"b/a","revision":{"name":"","hash":"","number":0,"action":"none","deletes":[]},"creates":[],"deletes":[],"adopts":[],`+
		`"releases":[],"relabels":[],"status":{"currentNumberScheduled":0,"numberMisscheduled":0,"desiredNumberScheduled":0,"numberReady":0},"statusChanged":false,`+
		`"events":[],"deferred":{"creates":0,"deletes":0},"requeueAfter":"","nodes":[],"error":"standard input: document 1: DaemonSet b/a: `+
		`spec.selector: number where v1.LabelSelector belongs"}`, lines[0])
}

// keys returns the names of the fields of an object, in order.
func keys(t *testing.T, object string) []string {
	t.Helper()
	decoder := json.NewDecoder(strings.NewReader(object))
	_, err := decoder.Token()
	require.NoError(t, err)
	var names []string
	for decoder.More() {
		name, err := decoder.Token()
		require.NoError(t, err)
		var value json.RawMessage
		require.NoError(t, decoder.Decode(&value))
		names = append(names, name.(string))
		if name == "revision" || name == "deferred" {
			names = append(names, keys(t, string(value))...)
		}
	}
	return names
}
