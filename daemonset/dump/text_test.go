package dump_test

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/placement/fit"
)

func clusterOfText(t *testing.T, text string) *dump.Cluster {
	t.Helper()
	c := &dump.Cluster{}
	require.NoError(t, c.Read("f", strings.NewReader(text)))
	require.NoError(t, c.Err())
	return c
}

func TestSkippedTextIsNoted(t *testing.T) {
	const log = "==== START logs for container c of pod a/b ====\n---\n" + `{"apiVersion":"v1","kind":"Node","metadata":{"name":"logged"}}` +
		"\nno line feed==== END logs for container c of pod a/b ====\n"
	tests := []struct{ name, give, want string }{
		{"clean", all, ""},
		{"kubectl", "E0310 12:00:00.0 1 a.go:1] a: b\nWarning: c: d\n" + all, `f: skipped messages: 2, such as "E0310 12:00:00.0 1 a.go:1] a: b"`},
		{"Helm", "Pulled: a:1\nDigest: sha256:0\n---\n" + all, `f: skipped messages: 2, such as "Pulled: a:1"`},
		{"any tool above JSON", "To sign in, open a page\n\n" + nodeJSON + "\n" + all, `f: skipped messages: 1, such as "To sign in, open a page"`},
		{"brackets", "[INFO] login\n" + all, `f: skipped messages: 1, such as "[INFO] login"`},
		{"helm get all", "NAME: a\nUSER-SUPPLIED VALUES:\nkind: b\n\nHOOKS:\nMANIFEST:\n---\n" + all + "\nNOTES:\n1. a: b: c\n", `f: skipped messages: 4, such as "NAME: a"`},
		{"verbose kubectl", "I0310 12:00 headers=<\n\ta: b\n > body=<\n\t{}\n >\n" + all, `f: skipped messages: 1, such as "I0310 12:00 headers=<"`},
		{"other group", all + "apiVersion: a.io/v1\nkind: DaemonSet\nmetadata: {name: b}", `f: skipped the DaemonSet "b" of "a.io/v1"; only apps/v1 is planned`},
		{"between dumps", all + "No resources found\n" + podYAML, `f: skipped messages: 1, such as "No resources found"`},
		{"code block", "```yaml\n" + all + "```\n", "f: skipped messages: 2, such as \"```yaml\""},
		{"error", all + "Error from server (Forbidden): no\n", `f: objects can be missing; skipped error messages: 1, such as "Error from server (Forbidden): no"`},
		{"logs", nodeJSON + "\n" + log + log + all + log, "f: skipped logs of containers: 3"},
		{
			"repeated key", strings.Replace(all, "  name: node-a\n", "  name: b\n  name: node-a\n", 1),
			`f: line 13: "name" replaces the value in line 12, as in kubectl; write it only once`,
		},
		{"invalid event", `{"apiVersion":"v1","kind":"Event"}` + "\n" + all, "f: document 1: Event has no metadata.name; the event is skipped"},
		{"quoted null as items", all + "apiVersion: v1\nkind: List\nitems: 'null'\n", ""},
		{"quoted null", strings.Replace(all, "  name: node-a\n", "  name: node-a\n  creationTimestamp: 'null'\n", 1), ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			c := clusterOfText(t, tt.give)
			assert.Equal(t, summaryOfAll, summarize(c.DaemonSets()))
			assert.Equal(t, tt.want, strings.Join(c.Notes(), "\n"))
		})
	}
}

// TestValuesAsInKubectl compares with the converter that kubectl uses.
func TestValuesAsInKubectl(t *testing.T) {
	sample, err := os.ReadFile("../../examples/dsplan/testdata/fleet.yaml")
	require.NoError(t, err)
	for _, text := range []string{
		string(sample),
		"a: [yes, No, on, OFF, y, 'yes', !!str no, true, tRue]",
		"a: [0644, 0o17, 0x1f, 1_000, +1, -0, 1e3, 1.30, .5, 1.2.3, 12:30, 18446744073709551615, 089]",
		"a: [~, null, 'null', '', 2026-03-10, 2026-03-10T12:00:00Z, !!binary YQ==, !other b]",
		`a: "\t\x01\u2028\"\\ é <"`,
		"a: |+\n  b\n\nc: >-\n  d\n  e\n1: f",
		"a: &a {b: 1, c: 2}\nd: &d {b: 3}\ne: {<<: *a, b: 4}\nf: {b: 4, <<: *a}\ng: {<<: [*d, *a]}\nh: {'<<': 1}",
		"a: {b: 1}\na: {c: 2}",
	} {
		want, err := yaml.ToJSON([]byte(text))
		require.NoError(t, err)
		got, err := dump.WholeToJSON([]byte(text))
		require.NoError(t, err)
		assert.JSONEq(t, string(want), string(got))
	}
}

func TestEventsOfBothGroups(t *testing.T) {
	core := clusterOfText(t, `{apiVersion: v1, kind: Event, metadata: {name: e}, involvedObject: {name: p}, message: m, reason: R,
  count: 2, lastTimestamp: "2026-03-10T12:00:00Z", series: {count: 3}}`)
	other := clusterOfText(t, `{apiVersion: events.k8s.io/v1, kind: Event, metadata: {name: e}, regarding: {name: p}, note: m, reason: R,
  deprecatedCount: 2, deprecatedLastTimestamp: "2026-03-10T12:00:00Z", series: {count: 3}}`)
	require.Len(t, core.Events(), 1)
	assert.Equal(t, "m", core.Events()[0].Message)
	assert.Equal(t, core.Events(), other.Events())
}

func TestOtherPodsKeepTheirRequests(t *testing.T) {
	var text strings.Builder
	text.WriteString(twoDaemonSets())
	for i, owner := range [][2]string{{"demo", "DaemonSet"}, {"demo", "ReplicaSet"}, {"other", "DaemonSet"}, {"demo", "DaemonSet"}} {
		fmt.Fprintf(&text, `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p%d","namespace":%q,"ownerReferences":[{"kind":%q,"name":"agent","controller":true}]},`+
			`"spec":{"nodeName":"n%[1]d","containers":[{"resources":{"requests":{"cpu":%[4]d}}}]}}`, i, owner[0], owner[1], 1+i/2)
	}
	got := map[string][]string{}
	for _, ds := range clusterOfText(t, text.String()).DaemonSets() {
		for _, pod := range ds.Objects.OtherPods {
			requests := fit.Requests(&pod.Spec)
			got[ds.Namespace] = append(got[ds.Namespace], fmt.Sprintf("%s %s %s", pod.Name, pod.Spec.NodeName, requests.Cpu()))
		}
	}
	assert.ElementsMatch(t, []string{"p1 n1 1", "p2 n2 2"}, got["demo"])
	assert.ElementsMatch(t, []string{"p0 n0 1", "p1 n1 1", "p3 n3 2"}, got["other"])
}

func TestResizingPodKeepsItsAllocation(t *testing.T) {
	c := clusterOfText(t, daemonSetYAML+podYAML+`  ownerReferences: [{kind: ReplicaSet, controller: true}]
spec: {containers: [{name: c, resources: {requests: {cpu: 1}}}]}
status: {containerStatuses: [{name: c, allocatedResources: {cpu: 3}}]}
`)
	assert.Equal(t, "3", c.DaemonSets()[0].Objects.OtherPods[0].Status.ContainerStatuses[0].AllocatedResources.Cpu().String())
}

func TestMistypedKinds(t *testing.T) {
	for _, header := range []string{"apps/v1\nkind: Daemonset", "v1\nkind: DaemonSet", "apps/v1\nkind: DeamonSet", "app/v1\nkind: daemonsets"} {
		c := &dump.Cluster{}
		require.NoError(t, c.Read("f", strings.NewReader("apiVersion: "+header+"\nmetadata: {name: a}\n")))
		require.Len(t, c.DaemonSets(), 1)
		require.ErrorContains(t, c.DaemonSets()[0].Err, "want DaemonSet of apps/v1")
	}
}

func TestTextThatLooksLikeAMissingTime(t *testing.T) {
	c := clusterOfText(t, nodeYAML+"  annotations: {restartedAt: 'null'}\n")
	assert.Equal(t, "null", c.Nodes()[0].Annotations["restartedAt"])
}

// TestNamesAreReadAsByTheDecoder guards that the name under which an object is found is the one that it has.
func TestNamesAreReadAsByTheDecoder(t *testing.T) {
	for written, want := range map[string]string{
		"\"name\":\"a\xff\"":               "a\ufffd",
		"\"name\":\"a\xe4\xf6b\"":          "a\ufffd\ufffdb", // two letters of Latin-1
		"\"name\":\"a\xe2\x82\"":           "a\ufffd\ufffd",  // a character that is cut off
		`"name":"a\ud800\u0062"`:           "a\ufffdb",
		`"n\u0061me":"a"`:                  "a",
		`"name":"a","name":"b"`:            "b",
		`"name":"a","Name":"b"`:            "a",
		`"name":"a\"Time","namespace":"b"`: `a"Time`,
		`"name":"a","labels":{"name":"b"}`: "a",
	} {
		found := clusterOfText(t, `{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{`+written+`}}`).DaemonSets()
		require.Len(t, found, 1, written)
		assert.Equal(t, want, found[0].Name, written)
		assert.Equal(t, want, found[0].Objects.DaemonSet.Name, written)
	}
}

func TestInvalidOtherPodIsNoted(t *testing.T) {
	c := clusterOfText(t, all)
	require.NoError(t, c.Read("g", strings.NewReader("{apiVersion: v1, kind: Pod}")))
	require.NoError(t, c.DaemonSets()[0].Err)
	assert.Equal(t, []string{"the requests of invalid pods are unknown: g: document 1: Pod has no metadata.name"}, c.Notes())
}

func TestNamedDirectoryOfManifests(t *testing.T) {
	bundle := t.TempDir()
	require.NoError(t, os.MkdirAll(bundle+"/server/manifests", 0o700))
	require.NoError(t, os.WriteFile(bundle+"/server/manifests/a.yaml", []byte(daemonSetYAML), 0o600))
	for path, want := range map[string]int{"": 0, "/server/manifests": 1, "/server/manifests/a.yaml": 1} {
		c, err := dump.Load(bundle + path)
		require.NoError(t, err)
		assert.Len(t, c.DaemonSets(), want, path)
	}
}

func TestDirectoriesThatPeopleWrite(t *testing.T) {
	for _, tt := range []struct{ name, give, want string }{
		{"a.yaml", "kind: DaemonSet\nmetadata: {name: a}\n", "has no apiVersion, such as v1 or apps/v1"},
		{"a.yaml", "apiVersion: apps/v1\nmetadata: {name: a}\n", "has no kind"},
		{"kustomization.yaml", "resources: []\n", "pass the output of kubectl kustomize"},
		{"Chart.yaml", "name: a\n", "pass the output of helm template"},
		{"pods.yaml", "NAME   READY\na   1/1\n", "-A -o yaml"},
	} {
		dir := t.TempDir()
		require.NoError(t, os.WriteFile(dir+"/"+tt.name, []byte(tt.give), 0o600))
		_, err := dump.Load(dir)
		require.ErrorContains(t, err, tt.want)
	}
}
