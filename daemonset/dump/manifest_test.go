package dump_test

import (
	"reflect"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

func TestManifestMistakes(t *testing.T) {
	live := editedFile(t, "agent.yaml", fromServer, futureSet)
	for edit, want := range map[string]string{
		"=>{apiVersion: v1, kind: Pod, metadata: {generateName: test-}}": "",
		"nodeSelector:=>future: 2\n      nodeSelector:":                  "",
		"nodeSelector:=>nodeselector:":                                   `"spec.template.spec.nodeselector"; did you mean "nodeSelector"?`,
		"image:=>imgae:":                                                 `"spec.template.spec.containers[0].imgae"; did you mean "image"?`,
		"  template:=>  tolerations: []\n  template:":                    `"spec.tolerations"; it belongs at spec.template.spec.tolerations`,
		"  template:=>  maxReadySeconds: 1\n  template:":                 "the fields here are minReadySeconds",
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

func errorOfEditedManifest(t *testing.T, line string) error {
	t.Helper()
	manifests, _ := editedFile(t, "agent-manifest.yaml", "nodeSelector:=>"+line+"\n      nodeSelector:").Manifests(editedFile(t, "agent.yaml"), "")
	require.Len(t, manifests, 1)
	return manifests[0].Err
}

func TestUnknownFieldOrValueCanBeNewer(t *testing.T) {
	for line, want := range map[string]string{
		"hostnetwork: true":  `did you mean "hostNetwork"?`,
		"host_network: true": `did you mean "hostNetwork"?`,
		"toleration: []":     `did you mean "tolerations"?`,
		"hostPDI: true":      `did you mean "hostPID"?`,
		"volume: []":         `did you mean "volumes"?`,
		"initContainers: [{name: i, resource: {}}]": `did you mean "resources"?`,
		"initContainers: [{name: i, port: []}]":     `did you mean "ports"?`,
		"dnsPolicy: Later":                          "want one of",

		"minReadySeconds: 1":                  "it belongs at spec.minReadySeconds",
		"volumeMounts: []":                    "it belongs at spec.template.spec.containers.volumeMounts",
		"securityContext: {privileged: true}": "ontainers.securityContext.privileged",

		// These could be new fields, whose meaning differs from that of a similar one.
		"vpcNetwork: Isolated":                  "the fields here are",
		"hostUTS: true":                         "the fields here are",
		"hostUID: true":                         "the fields here are",
		"hostIP: true":                          "the fields here are",
		"hostIPs: true":                         "the fields here are",
		"hostTime: true":                        "the fields here are",
		"image: a":                              "the fields here are", // containers and volumes have one
		"name: a":                               "the fields here are",
		"labels: {}":                            "the fields here are",
		"podIPC: true":                          "the fields here are",
		"volumes: [{name: v, pvc: {}}]":         "the fields here are",
		"dnsConfig: {protocol: TCP}":            "the fields here are",
		"securityContext: {runAsNonUser: true}": "the fields here are",
	} {
		err := errorOfEditedManifest(t, line)
		require.ErrorContains(t, err, want, line)
		require.ErrorContains(t, err, "dsplan may be older than the cluster", line)
	}
}

func TestValuesOfV138AreNoTypos(t *testing.T) {
	require.NoError(t, errorOfEditedManifest(t, "securityContext: {seccompProfile: {type: OCI}}"))
	_, known := reflect.TypeFor[corev1.PodSpec]().FieldByName("PodNetwork")
	if err := errorOfEditedManifest(t, "podNetwork: Isolated"); known {
		require.NoError(t, err)
	} else {
		require.ErrorContains(t, err, "may be older")
		require.NotContains(t, err.Error(), "did you mean")
	}
}

// Each field was new once. A program from before that time must not have suggested one of its neighbors.
func TestNoFieldIsTakenForAnother(t *testing.T) {
	pairs := 0
	var visit func(reflect.Type)
	visit = func(of reflect.Type) {
		fields := dump.FieldsOf(of)
		for name, child := range fields {
			for other := range fields {
				if pairs++; other != name {
					assert.False(t, dump.IsMisspelled(name, other), "%s.%s is taken for %s", of.Name(), name, other)
				}
			}
			visit(child)
		}
	}
	visit(reflect.TypeFor[corev1.PodSpec]())
	require.Greater(t, pairs, 5000)
}
