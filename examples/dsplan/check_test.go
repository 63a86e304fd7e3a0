package main_test

import (
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestIncompleteDumps checks that all commands report missing kinds and fail, because scripts must not use the output.
func TestIncompleteDumps(t *testing.T) {
	complete, err := os.ReadFile(fleet)
	require.NoError(t, err)
	without := func(kind string) string {
		return strings.ReplaceAll(string(complete), "kind: "+kind, "kind: Other"+kind)
	}
	const hint = ", although the status of its DaemonSets counts some, so the output is wrong. " +
		"Create the dump with: kubectl get daemonsets,nodes,pods,controllerrevisions,events,priorityclasses -A -o yaml (read from standard input)\n"
	for _, tt := range []struct{ name, dump, want string }{
		{"no nodes", without("Node"), "dsplan: the dump has no Nodes" + hint},
		{"no pods", without("Pod"), "dsplan: the dump has no Pods" + hint},
		{
			"only DaemonSets", strings.NewReplacer("kind: Node", "kind: OtherNode", "kind: Pod", "kind: OtherPod", "kind: ControllerRevision", "kind: OtherRevision").Replace(string(complete)),
			"dsplan: the dump has no Nodes and no Pods" + hint,
		},
	} {
		t.Run(tt.name, func(t *testing.T) {
			for _, args := range [][]string{{"plan"}, {"explain"}, {"status"}, {"simulate"}, {"diff", "-with", "testdata/changes/rollback.yaml"}} {
				got := dsplan(tt.dump, append(args, "-f", "-", "-now", noon)...)
				assert.Equal(t, 1, got.status, args)
				assert.Equal(t, tt.want, got.err, args)
				assert.NotEmpty(t, got.out, args)
			}
		})
	}
}

// TestUnusualDumps checks dumps of old clusters, and lists of objects that are no lists of snapshots.
func TestUnusualDumps(t *testing.T) {
	old := strings.Replace(healthyDaemonSet, "apps/v1", "extensions/v1beta1", 1)
	got := dsplan(old+healthyNode, "status", "-f", "-")
	assert.Equal(t, outcome{
		status: 1,
		out: "# demo/agent\nerror: standard input: document 1: DaemonSet demo/agent: " +
			"is of extensions/v1beta1, which Kubernetes stopped serving in v1.16; want apps/v1\n",
	}, got)

	lines := write(t, "items.jsonl", healthyDaemonSet+"\n"+healthyNode+"\n"+podNamed("a", "")+"\n")[0]
	got = dsplan("", "plan", "-f", lines)
	assert.Equal(t, 0, got.status)
	assert.Equal(t, "dsplan: "+lines+": snapshots without DaemonSets: 2; each line is a separate snapshot, unless the name of the file ends with .json\n", got.err)
	counted := strings.TrimSuffix(healthyDaemonSet, "}") + `,"status":{"desiredNumberScheduled":3}}`
	got = dsplan("", "status", "-f", write(t, "counted.jsonl", counted+"\n"+counted+"\n")[0])
	assert.Equal(t, 1, got.status, "the DaemonSets are not complete")
	assert.Contains(t, got.err, "counted.jsonl: snapshots without all Nodes, Pods or ControllerRevisions: 2; ")

	one := write(t, "items.json", healthyDaemonSet+"\n"+healthyNode+"\n"+podNamed("a", "")+"\n")[0]
	assert.Contains(t, dsplan("", "plan", "-f", one).out, "create  node-a  MissingPod")
}
