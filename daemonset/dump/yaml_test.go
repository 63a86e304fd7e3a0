package dump_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kjson "k8s.io/apimachinery/pkg/runtime/serializer/json"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

func TestListToJSON(t *testing.T) {
	cases, err := filepath.Glob("../../examples/dsplan/testdata/cases/*.yaml")
	require.NoError(t, err)
	require.NotEmpty(t, cases)
	for _, name := range append(cases, "../../examples/dsplan/testdata/fleet.yaml") {
		text, err := os.ReadFile(name)
		require.NoError(t, err)
		got, ok := dump.ListToJSON(text)
		require.True(t, ok, name)
		want, err := dump.WholeToJSON(text)
		require.NoError(t, err)
		assert.JSONEq(t, string(want), string(got), name)
	}
}

func TestListToJSONOnlyWhereItIsSafe(t *testing.T) {
	tests := []struct {
		name, why, give string
		want            bool
	}{
		{"only items", "", "items:\n- a\n- b\n", true},
		{"braces", "as kubectl -o kyaml prints it", "---\n{\n  a: \"1\",\n  items: [{\n    a: \"]}\\\"\",\n  }, {\n    b: [],\n  }],\n  c: {},\n}\n", true},
		{"braces with comments", "kubectl prints none", "{a: 1, items: [{a: 1}, # b\n{a: 2}]}\n", false},
		{"braces with another member items", "only the member of the list counts", "{a: {items: [{b: 1}]}, items: [{c: 1}]}\n", true},
		{"braces without a comma", "the complete text is not valid YAML", "{items: [{a: 1} {a: 2}]}\n", false},
		{"braces with an alias", "an item does not convert on its own", "{items: [&a {a: 1}, *a]}\n", false},
		{"names in quotes", "", "\"a\": 1\n\"items\": # b\n- a\n", true},
		{"an indented document", "", "  a: 1\n  items:\n  - a: 1\n    b: 2\n  c: 2\n", true},
		{"items that are less indented", "the complete text is not valid YAML", "  a: 1\n  items:\n- a: 1\n", false},
		{"items on the line of their name", "the complete text is not valid YAML", "items: - a\n- b\n", false},
		{"other members around", "", "a: 1\nitems:\n- a\n- b\nc: 2\n", true},
		{"braces before", "the complete text is not valid YAML", "{}\nitems:\n- a\n", false},
		{"indented members before", "items is a member of another mapping", " a: 1\nitems:\n- b\n", false},
		{"indented member on the line of a marker", "as above", "--- a: 1\nitems:\n- b\n", false},
		{"indented", "", "a: 1\nitems:\n  - a\n  -\n    b: 1\n  - c\nb: 2\n", true},
		{"sequences in items", "only the outer dashes separate items", "k: v\nitems:\n- a:\n  - 1\n  - 2\n- - 3\n  - 4\n", true},
		{"folded strings", "text in an item is part of it", "k: v\nitems:\n- a: >\n    x\n\n    - y\n- b\n", true},
		{"not a list", "", "a: 1\n", false},
		{"items on the same line", "", "items: [a, b]\n", false},
		{"no items", "", "items:\nkind: List\n", false},
		{"items twice", "only the last one counts", "k: v\nitems:\n- a\nitems:\n- b\n", false},
		{"in a string", "the text in the string looks like items", "a: \"x\nitems:\n- b\"\n", false},
		{"in a string that continues", "the text before the items is not a mapping", "a: \"x\nitems:\n- b\n\"\n", false},
		{"in a string that continues like a member", "the text before the items is not a mapping", "a: \"x\nitems:\n- b\nc: d\"\n", false},
		{"at the root of a block scalar", "the frame is no mapping", "|\nitems:\n- a\n", false},
		{"alias to another item", "an item does not convert on its own", "k: v\nitems:\n- &a x\n- *a\n", false},
		{"brackets across dashes", "an item does not convert on its own", "k: v\nitems:\n- [a,\n- b]\n", false},
		{"broken item", "the error of the complete list has the right line", "k: v\nitems:\n- a: b: c\n", false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, ok := dump.ListToJSON([]byte(tt.give))
			require.Equal(t, tt.want, ok, tt.why)
			if ok {
				want, err := dump.WholeToJSON([]byte(tt.give))
				require.NoError(t, err)
				assert.JSONEq(t, string(want), string(got), tt.why)
			}
		})
	}
}

// TestAliasOfAnotherItem checks that errors are reported once, although the items before the alias are read twice.
func TestAliasOfAnotherItem(t *testing.T) {
	s := &dump.Cluster{}
	text := "apiVersion: v1\nkind: List\nitems:\n" + items(daemonSetYAML, "kind: Pod\n", podYAML) + "- apiVersion: v1\n  kind: Node\n  metadata: &a {name: node-a}\n- {apiVersion: v1, kind: Node, metadata: *a}\n"
	require.NoError(t, s.Read("f", strings.NewReader(text)))
	require.EqualError(t, s.Err(), "f: document 1: items[1]: has no apiVersion, such as v1 or apps/v1")
	assert.Len(t, s.Nodes(), 1)
}

// FuzzListToJSON checks that the conversion item by item has the same result as the conversion of the whole list.
func FuzzListToJSON(f *testing.F) {
	for _, seed := range []string{
		"apiVersion: v1\nkind: List\nitems:\n" + items(daemonSetYAML, podYAML) + "metadata: {}\n",
		"items:\n- a\n- b\nitems:\n- c\n", "a: \"x\nitems:\n- b\"\n", "|\nitems:\n- a\n", "a: &x 1\nitems:\n- *x\n- {a: [\n- b]}\n",
		"items:\n  - a: 'x\n  - y'\n", "items:\n- a: |2\n    b\n -\n- # c\n", "items:\n- ? a\n- !!str 1\n#\n-\n", "items:\n- a: b\n  c\n- d\nz: 1\n- e\n",
	} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, text string) {
		if len(text) > 1<<12 || strings.Contains(text, "\r") || strings.Contains(text, "\n---") || strings.Contains(text, "\n...") {
			t.Skip("the reader would change or split the text")
		}
		got, ok := dump.ListToJSON([]byte(text))
		if !ok {
			return
		}
		want, err := dump.WholeToJSON([]byte(text))
		require.NoError(t, err)
		var gotValue, wantValue any
		require.NoError(t, json.Unmarshal(got, &gotValue))
		require.NoError(t, json.Unmarshal(want, &wantValue))
		require.Equal(t, wantValue, gotValue)
	})
}

// TestLineBreaksOfYAML: in the output of kubectl, an annotation can contain characters that only YAML treats as line breaks.
func TestLineBreaksOfYAML(t *testing.T) {
	printer := kjson.NewSerializerWithOptions(kjson.DefaultMetaFactory, nil, nil, kjson.SerializerOptions{Yaml: true})
	for _, value := range []string{"a\u2028b", "a\nb\u2029c", "\u2028---\n", "\u2028\u2029- a", "a\nb\u2028"} {
		ds := &appsv1.DaemonSet{TypeMeta: metav1.TypeMeta{APIVersion: "apps/v1", Kind: "DaemonSet"}}
		ds.Name, ds.Spec.Template.Annotations = "agent", map[string]string{"note": value}
		var text strings.Builder
		require.NoError(t, printer.Encode(ds, &text))
		var s dump.Cluster
		require.NoError(t, s.Read("file", strings.NewReader(text.String())), "%q", text.String())
		require.Equal(t, ds.Spec.Template, s.DaemonSets()[0].Objects.DaemonSet.Spec.Template)
	}
}
