package dump_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

// twoDaemonSets returns a list with two DaemonSets in two namespaces, and with more items.
func twoDaemonSets(more ...string) string {
	other := strings.ReplaceAll(daemonSetJSON, `"demo"`, `"other"`)
	return `{"apiVersion":"v1","kind":"List","items":[` + strings.Join(append([]string{daemonSetJSON, other}, more...), ",") + "]}"
}

func TestInvalidObjects(t *testing.T) {
	const demo, other = "demo/agent: nodes [] pods [] revisions []", "other/agent: nodes [] pods [] revisions []"
	tests := []struct {
		name, why string
		give      []string
		want      []string
	}{
		{
			"DaemonSet", "other plans do not need it",
			[]string{twoDaemonSets(`{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"third","namespace":"demo"},"spec":{"minReadySeconds":"10"}}`)},
			[]string{demo, "demo/third: error f0: document 1: items[2]: DaemonSet demo/third: spec.minReadySeconds: string where int32 belongs", other},
		},
		{
			"DaemonSet of an old server", "it had other defaults, so its plan would be wrong",
			[]string{twoDaemonSets(`{"apiVersion":"extensions/v1beta1","kind":"DaemonSetList","items":[{"metadata":{"name":"third","namespace":"demo"}}]}`)},
			[]string{demo, "demo/third: error f0: document 1: items[2].items[0]: DaemonSet demo/third: is of extensions/v1beta1, which Kubernetes stopped serving in v1.16; want apps/v1", other},
		},
		{
			"DaemonSet without a name", "users must know that a DaemonSet has no plan",
			[]string{twoDaemonSets(`{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"namespace":"demo"}}`)},
			[]string{"demo/: error f0: document 1: items[2]: DaemonSet has no metadata.name", demo, other},
		},
		{
			"DaemonSet with invalid metadata", "users must know that a DaemonSet has no plan",
			[]string{twoDaemonSets(`{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":[]}`)},
			[]string{"default/: error f0: document 1: items[2]: DaemonSet has no metadata.name", demo, other},
		},
		{
			"pod", "only plans in its namespace need it",
			[]string{twoDaemonSets(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","namespace":"demo"},"spec":{"containers":[{"name":"c","ports":[{"hostPort":"x"}]}]}}`)},
			[]string{"demo/agent: error f0: document 1: items[2]: Pod demo/p: spec.containers.ports.hostPort: string where int32 belongs", other},
		},
		{
			"pod with an invalid quantity", "the decoder does not return the field",
			[]string{twoDaemonSets(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","namespace":"other"},"spec":{"containers":[{"name":"c","resources":{"limits":{"cpu":"lots"}}}]}}`)},
			[]string{demo, "other/agent: error f0: document 1: items[2]: Pod other/p: spec.containers[0].resources.limits.cpu: quantities must match the regular expression '^([+-]?[0-9.]+)([eEinumkKMGTP]*[-+]?[0-9]*)$'"},
		},
		{
			"pod with a number as its namespace", "the pod could be in any namespace",
			[]string{twoDaemonSets(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","namespace":7}}`)},
			[]string{
				"demo/agent: error f0: document 1: items[2]: Pod p: metadata.namespace: number where string belongs; put the value in quotes",
				"other/agent: error f0: document 1: items[2]: Pod p: metadata.namespace: number where string belongs; put the value in quotes",
			},
		},
		{
			"revision", "only plans in its namespace need it",
			[]string{twoDaemonSets(`{"apiVersion":"apps/v1","kind":"ControllerRevision","metadata":{"name":"r","namespace":"demo"},"revision":"one"}`)},
			[]string{"demo/agent: error f0: document 1: items[2]: ControllerRevision demo/r: revision: string where int64 belongs", other},
		},
		{
			"node", "every plan needs all nodes, and nodes have no namespace",
			[]string{twoDaemonSets(`{"apiVersion":"v1","kind":"Node","metadata":{"name":"n","namespace":"demo"},"spec":{"taints":{}}}`)},
			[]string{
				"demo/agent: error f0: document 1: items[2]: Node n: spec.taints: object where []v1.Taint belongs",
				"other/agent: error f0: document 1: items[2]: Node n: spec.taints: object where []v1.Taint belongs",
			},
		},
		{
			"items without a kind", "every plan could need them",
			[]string{twoDaemonSets(`7`, `"x"`, `{"apiVersion":"v1"}`, `{"kind":"Pod"}`)},
			[]string{
				"demo/agent: error f0: document 1: items[2]: is not an object; f0: document 1: items[3]: is not an object; f0: document 1: items[4]: has no kind; it may be cut off; and 1 more",
				"other/agent: error f0: document 1: items[2]: is not an object; f0: document 1: items[3]: is not an object; f0: document 1: items[4]: has no kind; it may be cut off; and 1 more",
			},
		},
		{
			"item of an array", "every plan could need it",
			[]string{daemonSetJSON, "- a\n"},
			[]string{"demo/agent: error f1: document 1: items[0]: is not an object"},
		},
		{
			"time", "the error has the line of the item, and the field",
			[]string{"apiVersion: v1\nkind: List\nitems:\n" + items(daemonSetYAML, podYAML+"status: {conditions: [{}, {lastProbeTime: x}]}")},
			[]string{`demo/agent: error f0: document 1: items[1] (line 11): Pod demo/agent-aaaaa: status.conditions[1].lastProbeTime: parsing time "x" as "2006-01-02T15:04:05Z07:00": cannot parse "x" as "2006"`},
		},
		{
			"huge quantity", "parsing it takes many minutes",
			[]string{twoDaemonSets(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","namespace":"demo"},"spec":{"overhead":{"cpu":"1e-999999999"}}}`)},
			[]string{"demo/agent: error f0: document 1: items[2]: Pod demo/p: contains a number with more than 1000 digits, or with more than 3 in its exponent", other},
		},
		{
			"too many values", "each container takes 400 bytes",
			[]string{twoDaemonSets(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","namespace":"demo"},"spec":{"containers":[{}` + strings.Repeat(",{}", 250_000) + "]}}")},
			[]string{"demo/agent: error f0: document 1: items[2]: Pod demo/p: has more than 16 MiB or 250000 values", other},
		},
		{
			"item of a list in a list", "the error contains the path",
			[]string{twoDaemonSets(`{"apiVersion":"v1","kind":"PodList","items":[{"metadata":{"name":"a","namespace":"demo"}},{"metadata":{"namespace":"demo"}}]}`)},
			[]string{"demo/agent: error f0: document 1: items[2].items[1]: Pod has no metadata.name", other},
		},
		{
			"YAML document", "the object is not in a list",
			[]string{twoDaemonSets() + "\n---\napiVersion: v1\nkind: Pod\nmetadata: {name: p, namespace: demo}\nspec: {nodeName: [a]}\n"},
			[]string{"demo/agent: error f0: document 2 (line 2): Pod demo/p: spec.nodeName: array where string belongs", other},
		},
		{
			"different pods with the same name", "the dumps are not from the same time",
			[]string{
				twoDaemonSets(podJSON),
				strings.Replace(podJSON, `"name"`, `"uid":"2","name"`, 1),
			},
			[]string{"demo/agent: error f1: document 1: Pod demo/agent-aaaaa: differs from the one in f0: document 1: items[2]: it is unknown which one is newer; keep only one", other},
		},
		{
			"different nodes with the same name", "every plan needs all nodes",
			[]string{twoDaemonSets(nodeJSON, strings.Replace(nodeJSON, `"name"`, `"uid":"2","name"`, 1))},
			[]string{
				"demo/agent: error f0: document 1: items[3]: Node node-a: differs from the one in f0: document 1: items[2]: it is unknown which one is newer; keep only one",
				"other/agent: error f0: document 1: items[3]: Node node-a: differs from the one in f0: document 1: items[2]: it is unknown which one is newer; keep only one",
			},
		},
		{
			"different DaemonSets with the same name", "other plans do not need them",
			[]string{twoDaemonSets(strings.Replace(daemonSetJSON, `"name"`, `"uid":"2","name"`, 1))},
			[]string{"demo/agent: error f0: document 1: items[2]: DaemonSet demo/agent: differs from the one in f0: document 1: items[0]: it is unknown which one is newer; keep only one", other},
		},
		{
			"the same quantity in two forms", "the values are equal",
			[]string{twoDaemonSets(
				`{"apiVersion":"v1","kind":"Node","metadata":{"name":"n"},"status":{"capacity":{"cpu":"1"}}}`,
				`{"apiVersion":"v1","kind":"Node","metadata":{"name":"n"},"status":{"capacity":{"cpu":"1000m"}}}`,
			)},
			[]string{"demo/agent: nodes [n] pods [] revisions []", "other/agent: nodes [n] pods [] revisions []"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := &dump.Cluster{}
			for i, text := range tt.give {
				require.NoError(t, s.Read(fmt.Sprintf("f%d", i), strings.NewReader(text)))
			}
			assert.Empty(t, cmp.Diff(strings.Join(tt.want, "\n"), summarize(s.DaemonSets())), tt.why)
			assert.Equal(t, strings.Contains(summarize(s.DaemonSets()), "error"), s.Err() != nil)
		})
	}
}

func TestObjectError(t *testing.T) {
	s := &dump.Cluster{}
	require.NoError(t, s.Read("f", strings.NewReader(twoDaemonSets(`{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":"demo"}}`))))
	var invalid *dump.ObjectError
	require.ErrorAs(t, s.DaemonSets()[0].Err, &invalid)
	assert.Equal(t, dump.Place{File: "f", Document: 1, Item: "items[2]"}, invalid.Place)
	assert.Equal(t, "Pod", invalid.Kind)
	assert.Equal(t, "demo", invalid.Namespace)
}

func TestDaemonSetsAreSorted(t *testing.T) {
	s := &dump.Cluster{}
	for i, id := range [][2]string{{"b", "a"}, {"a", "b"}, {"a-b", "a"}, {"a", "a"}} {
		text := strings.NewReplacer(`"demo"`, `"`+id[0]+`"`, `"name":"agent"`, `"name":"`+id[1]+`"`).Replace(daemonSetJSON)
		require.NoError(t, s.Read(fmt.Sprint(i), strings.NewReader(text)))
	}
	var got []string
	for _, ds := range s.DaemonSets() {
		got = append(got, ds.Namespace+"/"+ds.Name)
	}
	assert.Equal(t, []string{"a/a", "a/b", "a-b/a", "b/a"}, got)
}

func TestOnlyDaemonSetsKeepManagedFields(t *testing.T) {
	s := &dump.Cluster{Trim: true}
	text := strings.Replace(daemonSetJSON, `"name"`, `"managedFields":[{"manager":"kubectl"}],"name"`, 1)
	require.NoError(t, s.Read("f", strings.NewReader(text)))
	require.NoError(t, s.Read("g", strings.NewReader(`{"apiVersion":"v1","kind":"Node","metadata":{"name":"a","managedFields":[{"manager":"kubelet"}]}}`)))
	assert.Len(t, s.DaemonSets()[0].Objects.DaemonSet.ManagedFields, 1, "they show who has set the rollout policy")
	assert.Empty(t, s.Nodes()[0].ManagedFields)
}

func TestRevisionData(t *testing.T) {
	const want = `{"spec":{"a":1.5,"big":12345678901234567890,"html":"\u003ca\u003e","z":null}}`
	for _, data := range []string{
		`{"spec": {"z": null, "html": "<a>", "big": 12345678901234567890, "a": 1.5}}`,
		want,
	} {
		s := &dump.Cluster{}
		revision := `{"apiVersion":"apps/v1","kind":"ControllerRevision","metadata":{"name":"r","namespace":"demo"},"data":` + data + "}"
		require.NoError(t, s.Read("f", strings.NewReader(daemonSetJSON+revision)))
		assert.Equal(t, want, string(s.DaemonSets()[0].Objects.Revisions[0].Data.Raw))
	}
}
