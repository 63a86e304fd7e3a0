package dump_test

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestManifestMistakes(t *testing.T) {
	live := editedFile(t, "agent.yaml", fromServer, futureSet)
	for edit, want := range map[string]string{
		"=>{apiVersion: v1, kind: Pod, metadata: {generateName: test-}}": "",
		"nodeSelector:=>future: 2\n      nodeSelector:":                  "",
		"nodeSelector:=>nodeselector:":                                   `"spec.template.spec.nodeselector"; did you mean "nodeSelector"?`,
		"image:=>imgae:":                                                 `"spec.template.spec.containers[0].imgae"; did you mean "image"?`,
		"  template:=>  tolerations: []\n  template:":                    `"spec.tolerations"; it belongs at spec.template.spec.tolerations`,
		"  template:=>  future: 1\n  template:":                          "the fields here are minReadySeconds",
		"  template:=>  updateStrategy: {type: Recreate}\n  template:":   `type: unknown value "Recreate"; want one of RollingUpdate, OnDelete`,
		"nodeSelector: {pool: main}=>tolerations: [{operator: exists}]":  `tolerations[0].operator: unknown value "exists"`,
		"{name: agent}=>{name: agent, resourceVersion: '3', label: {}}":  `did you mean "labels"?`,
		"  selector:=>#": "spec.selector is missing; a whole manifest is needed",
		"containers:=>#": "containers is missing",
		"=>{apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent, namespace: demo}}": "remove one",
	} {
		c := editedFile(t, "agent-manifest.yaml", edit)
		require.True(t, c.IsManifest())
		manifests, _ := c.Manifests(live, "")
		require.Len(t, manifests, 1, edit)
		requireError(t, want, manifests[0].Err)
	}
}

func TestManifestNamespaces(t *testing.T) {
	for _, tt := range []struct{ live, given, want, note, err string }{
		{fromServer, "", "demo", "using demo/agent", ""},
		{"name: agent=>name: other", "", "default", "using default", ""},
		{secondAgent, "", "default", "", "fits b/agent, demo/agent"},
		{secondAgent, "demo", "demo", "", ""},
		{"agent:v1=>a***HIDDEN***", "demo", "demo", "count as changed", ""},
	} {
		manifests, notes := editedFile(t, "agent-manifest.yaml").Manifests(editedFile(t, "agent.yaml", tt.live), tt.given)
		require.Equal(t, tt.want, manifests[0].Namespace)
		require.Equal(t, tt.note == "", len(notes) == 0, notes)
		require.Contains(t, strings.Join(notes, "\n"), tt.note)
		requireError(t, tt.err, manifests[0].Err)
	}
}

func TestEditedNodes(t *testing.T) {
	for fields, want := range map[string]string{
		"status: {future: 1}": "",
		"taints: []":          "it belongs at spec.taints",
		"spec: {taints: [{effect: NO_SCHEDULE}]}": "want one of NoSchedule",
	} {
		c := editedFile(t, "agent.yaml", "=>{apiVersion: v1, kind: Node, metadata: {name: n4, resourceVersion: '1'}, "+fields+"}")
		require.NoError(t, c.Typos())
		requireError(t, want, c.NodeTypos())
	}
}
