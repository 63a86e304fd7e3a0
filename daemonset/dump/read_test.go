package dump_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

// The objects of most tests, as YAML and as JSON.
const (
	daemonSetYAML = `apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: agent
  namespace: demo
spec:
  selector: {matchLabels: {app: agent}}
`
	nodeYAML = `apiVersion: v1
kind: Node
metadata:
  name: node-a
`
	podYAML = `apiVersion: v1
kind: Pod
metadata:
  name: agent-aaaaa
  namespace: demo
`
	revisionYAML = `apiVersion: apps/v1
kind: ControllerRevision
metadata:
  name: agent-1
  namespace: demo
data:
  spec: {template: {$patch: replace}}
revision: 3
`
	daemonSetJSON = `{"apiVersion":"apps/v1","kind":"DaemonSet","metadata":{"name":"agent","namespace":"demo"},"spec":{"selector":{"matchLabels":{"app":"agent"}}}}`
	nodeJSON      = `{"apiVersion":"v1","kind":"Node","metadata":{"name":"node-a"}}`
	podJSON       = `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"agent-aaaaa","namespace":"demo"}}`
	revisionJSON  = `{"apiVersion":"apps/v1","kind":"ControllerRevision","metadata":{"name":"agent-1","namespace":"demo"},"data":{"spec":{"template":{"$patch":"replace"}}},"revision":3}`
)

// all contains the four objects as YAML documents.
var all = strings.Join([]string{daemonSetYAML, nodeYAML, podYAML, revisionYAML}, "---\n")

// summaryOfAll is the summary of the four objects.
const summaryOfAll = "demo/agent: nodes [node-a] pods [agent-aaaaa] revisions [agent-1 {\"spec\":{\"template\":{\"$patch\":\"replace\"}}}]"

// summarize returns a line for each DaemonSet, with the objects that its plan needs or with its error.
func summarize(daemonSets []dump.DaemonSet) string {
	var lines []string
	for _, ds := range daemonSets {
		var nodes, pods, revisions []string
		for _, node := range ds.Objects.Nodes {
			nodes = append(nodes, node.Name)
		}
		for _, pod := range ds.Objects.Pods {
			pods = append(pods, pod.Name)
		}
		for _, r := range ds.Objects.Revisions {
			revisions = append(revisions, r.Name+" "+string(r.Data.Raw))
		}
		line := fmt.Sprintf("%s/%s: nodes %v pods %v revisions %v", ds.Namespace, ds.Name, nodes, pods, revisions)
		if ds.Err != nil {
			line = fmt.Sprintf("%s/%s: error %v", ds.Namespace, ds.Name, ds.Err)
		}
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

// item converts a document to an item of a YAML list.
func item(document string) string {
	return "- " + strings.ReplaceAll(strings.TrimSuffix(document, "\n"), "\n", "\n  ") + "\n"
}

func items(documents ...string) string {
	var text strings.Builder
	for _, document := range documents {
		text.WriteString(item(document))
	}
	return text.String()
}

func asUTF16(text string, mark string) string {
	var encoded strings.Builder
	encoded.WriteString(mark)
	for _, unit := range utf16.Encode([]rune(text)) {
		if mark == "\xff\xfe" {
			encoded.Write([]byte{byte(unit), byte(unit >> 8)})
		} else {
			encoded.Write([]byte{byte(unit >> 8), byte(unit)})
		}
	}
	return encoded.String()
}

func TestForms(t *testing.T) {
	listYAML := "apiVersion: v1\nitems:\n" + items(daemonSetYAML, nodeYAML, podYAML, revisionYAML) + "kind: List\nmetadata:\n  resourceVersion: \"\"\n"
	allJSON := strings.Join([]string{daemonSetJSON, nodeJSON, podJSON, revisionJSON}, ",")
	listJSON := `{"apiVersion":"v1","items":[` + allJSON + `],"kind":"List"}`
	indented := func(text string) string {
		var value any
		require.NoError(t, json.Unmarshal([]byte(text), &value))
		out, err := json.MarshalIndent(value, "", "    ")
		require.NoError(t, err)
		return string(out) + "\n"
	}
	untyped := func(text string) string {
		lines := strings.Split(text, "\n")
		return strings.Join(lines[2:], "\n")
	}
	tests := []struct {
		name, why string
		give      []string // one text a file
	}{
		{"documents", "what kubectl apply reads", []string{all}},
		{"documents with a first marker", "the first marker does not start a second document", []string{"---\n" + all}},
		{"files", "users save each kind in its own file", []string{daemonSetYAML, nodeYAML, podYAML, revisionYAML}},
		{"files in another order", "pods can come before their DaemonSet", []string{revisionYAML, podYAML, nodeYAML, daemonSetYAML}},
		{"list", "what kubectl get -o yaml prints", []string{listYAML}},
		{
			"list with the items last", "members can come in any order",
			[]string{"kind: List\napiVersion: v1\nitems:\n" + items(daemonSetYAML, nodeYAML, podYAML, revisionYAML)},
		},
		{
			"list with indented items", "other tools indent sequences",
			[]string{"kind: List\napiVersion: v1\nitems:\n  " + strings.ReplaceAll(items(daemonSetYAML, nodeYAML, podYAML, revisionYAML), "\n", "\n  ") + "\n"},
		},
		{
			"list in brackets", "YAML has a flow style",
			[]string{"{apiVersion: v1, kind: List, items: [" + allJSON + "]}\n"},
		},
		{
			"list with comments and blank lines", "users edit dumps",
			[]string{strings.ReplaceAll(listYAML, "\n- ", "\n\n# next\n- ")},
		},
		{
			"list with an alias", "the item does not convert on its own",
			[]string{"apiVersion: v1\nkind: List\nitems:\n" + items(daemonSetYAML, nodeYAML) + "- apiVersion: v1\n  kind: Pod\n  metadata: &meta {name: agent-aaaaa, namespace: demo}\n" +
				"- apiVersion: v1\n  kind: Pod\n  metadata: *meta\n" + items(revisionYAML)},
		},
		{
			"strings that look like list items", "a string can contain any text",
			[]string{
				daemonSetYAML, "apiVersion: v1\nkind: List\nitems:\n- apiVersion: v1\n  kind: Node\n  metadata:\n    name: node-a\n    annotations:\n" +
					"      note: |\n        items:\n        - kind: Pod\n        ---\n        *x &x\n", podYAML, revisionYAML,
			},
		},
		{"JSON array", "what jq .items prints", []string{indented("[" + allJSON + "]"), "[]"}},
		{"arrays of lists", "what jq -s prints", []string{"[" + listJSON + "]\n[[" + podJSON + "]]"}},
		{"YAML array", "what yq .items prints", []string{items(daemonSetYAML, nodeYAML, podYAML, revisionYAML)}},
		{
			"appended lists", "kubectl prints no marker",
			[]string{"apiVersion: v1\nitems:\n" + items(daemonSetYAML, nodeYAML) + "kind: List\nmetadata: {}\napiVersion: v1\nitems:\n" + items(podYAML, revisionYAML) + "kind: List\n"},
		},
		{"appended objects", "they can have different formats", []string{daemonSetYAML + nodeYAML + indented(podJSON) + revisionYAML}},
		{"appended files of Windows", "each has a byte order mark", []string{"\ufeff" + daemonSetYAML + "\ufeff" + nodeYAML, podYAML, revisionYAML}},
		{"JSON list", "what kubectl get -o json prints", []string{listJSON}},
		{"JSON list, indented", "kubectl indents by four", []string{indented(listJSON)}},
		{"JSON objects one after the other", "what jq prints", []string{daemonSetJSON + nodeJSON + "\n" + podJSON + "\n\n" + revisionJSON}},
		{"JSON documents", "YAML markers can separate JSON documents", []string{daemonSetJSON + "\n---\n" + nodeJSON + "\n---\n" + podJSON + "\n---\n" + revisionJSON}},
		{"JSON and YAML in one file", "users concatenate files", []string{daemonSetYAML + "---\n" + nodeJSON + "\n---\n" + podYAML + "---\n" + revisionJSON}},
		{
			"kyaml", "what kubectl get -o kyaml prints: braces, names without quotes, trailing commas",
			[]string{all, "---\n{\n  apiVersion: \"v1\",\n  kind: \"Pod\",\n  metadata: {\n    name: \"agent-aaaaa\",\n    namespace: \"demo\",\n  },\n}\n"},
		},
		{"indented documents", "a complete document can be indented", []string{"  " + strings.ReplaceAll(strings.ReplaceAll(all, "\n", "\n  "), "  ---", "---")}},
		{
			"typed lists", "the output of kubectl get --raw contains the kind only once",
			[]string{
				daemonSetJSON, revisionJSON,
				"apiVersion: v1\nkind: NodeList\nitems:\n" + item(untyped(nodeYAML)),
				"apiVersion: v1\nkind: PodList\nmetadata: {}\nitems:\n" + item(untyped(podYAML)),
			},
		},
		{
			"typed lists of the apps group", "items without kind are in the group of their list",
			[]string{
				podYAML, nodeYAML,
				"apiVersion: apps/v1\nkind: DaemonSetList\nitems:\n" + item(untyped(daemonSetYAML)),
				"apiVersion: apps/v1\nkind: ControllerRevisionList\nitems:\n" + item(untyped(revisionYAML)),
			},
		},
		{
			"older version", "the fields are the same in every version of the group",
			[]string{strings.Replace(all, "apps/v1\nkind: DaemonSet", "apps/v1beta2\nkind: DaemonSet", 1)},
		},
		{
			"lists in lists", "kubectl prints a List of typed lists for some inputs",
			[]string{`{"apiVersion":"v1","kind":"List","items":[{"apiVersion":"v1","kind":"List","items":[` + allJSON + `]}]}`},
		},
		{
			"other kinds", "plans do not need them, so they can be invalid",
			[]string{
				all, "apiVersion: v1\nkind: Service\nmetadata: 7\n",
				"apiVersion: example.com/v1\nkind: Pod\nmetadata: {name: other, namespace: demo}\n",
				"apiVersion: example.com/v1\nkind: DaemonSet\nmetadata: {name: other}\n",
				"apiVersion: example.com/v1\nkind: PodList\nitems: [7]\n",
				"apiVersion: example.com/v1\nkind: List\nitems: 7\n",
				"apiVersion: v1\nkind: ServiceList\nitems: 7\n",
			},
		},
		{
			"unknown fields", "a newer server has more fields",
			[]string{strings.Replace(all, "spec:\n  selector", "future: {a: [1]}\nspec:\n  future: true\n  selector", 1)},
		},
		{
			"names in another case", "the API is case-sensitive, so these are unknown fields",
			[]string{all, `{"apiVersion":"v1","kind":"Service","Kind":"Node"}`, `{"apiVersion":"v1","kind":"Node","metadata":{"name":"node-a"},"Spec":7}`},
		},
		{"nulls", "a null is no object", []string{`{"apiVersion":"v1","kind":"List","items":[null,` + allJSON + `,null]}`, `{"apiVersion":"v1","kind":"PodList","items":null}`, "null\n"}},
		{"empty documents", "they contain no objects", []string{"\n\n---\n# nothing\n---\n\n---\n" + all + "---\n", "", "# only a comment\n", "---\n---\n...\n"}},
		{"document end markers", "another document can follow", []string{strings.ReplaceAll(all, "---\n", "...\n")}},
		{"marker with a comment", "a comment does not change the marker", []string{strings.ReplaceAll(all, "---\n", "--- # next\n")}},
		{"directive", "it does not change the objects", []string{"%YAML 1.1\n---\n" + all}},
		{"byte order mark", "Windows editors write one", []string{"\ufeff" + daemonSetJSON + nodeJSON + podJSON, "\ufeff" + revisionYAML}},
		{"carriage returns", "Windows editors write them", []string{strings.ReplaceAll(listYAML, "\n", "\r\n"), strings.ReplaceAll(all, "\n", "\r\n"), strings.ReplaceAll(indented(listJSON), "\n", "\r\n")}},
		{"old carriage returns", "they are line breaks in YAML", []string{strings.ReplaceAll(all, "\n", "\r")}},
		{"UTF-16", "PowerShell writes it", []string{asUTF16(all, "\xff\xfe"), asUTF16(listJSON, "\xfe\xff")}},
		{
			"quotes in strings", "they do not end the string, and braces in a string do not end the object",
			[]string{strings.Replace(daemonSetJSON, `"spec":{`, `"\"}":"\\\"}{","spec":{`, 1) + nodeJSON + podJSON + revisionJSON},
		},
		{"escaped names", "JSON can escape any character", []string{all, strings.Replace(podJSON, `"kind"`, `"\u006bind"`, 1)}},
		{"the same again", "files can overlap", []string{all, listYAML, listJSON, "apiVersion: v1\nkind: PodList\nitems:\n" + item(untyped(podYAML))}},
		{
			"no namespace", "the objects are in the default namespace",
			[]string{
				all, "apiVersion: v1\nkind: Pod\nmetadata: {name: other}\n", `{"apiVersion":"v1","kind":"Pod","metadata":{"name":"more","namespace":null}}`,
			},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := &dump.Cluster{}
			for i, text := range tt.give {
				require.NoError(t, s.Read(fmt.Sprintf("file-%d", i), strings.NewReader(text)), tt.why)
			}
			require.NoError(t, s.Err(), tt.why)
			assert.Empty(t, cmp.Diff(summaryOfAll, summarize(s.DaemonSets())), tt.why)
		})
	}
}

const (
	indentHint     = `; check the indentation, and put values that contain ": " in quotes`
	textAfterValue = "did not find expected <document start>; the value above ends before this line, so check the indentation of its first line"
)

func TestSyntaxErrors(t *testing.T) {
	tests := []struct {
		name, why, give, want string
	}{
		{"cut off between lines", "kubectl prints the kind of a list at the end", "apiVersion: v1\nitems:\n" + items(podYAML), "document 1: has no kind; it may be cut off"},
		{"cut off in a string", "", "apiVersion: v1\nitems:\n" + items(podYAML) + "- kind: \"Po", "document 1: line 8: found unexpected end of stream"},
		{"cut off JSON", "", `{"apiVersion":"v1","items":[{"kind":"P`, "document 1: line 1, column 38: unexpected end of JSON input"},
		{"JSON syntax", "", "{\"apiVersion\":\"v1\",\n\n \"items\":[{,}]}", "document 1: line 3, column 12: invalid character ',' looking for beginning of object key string"},
		{"second document", "numbers count from the start of the file", podYAML + "---\n# comment\na: b\n c: d\n", "document 2: line 9: mapping values are not allowed in this context" + indentHint},
		{"empty documents count", "a marker starts a document even if it is empty", "---\n" + podYAML + "---\n---\n[", "document 3: line 9: did not find expected node content"},
		{"comments before the first marker", "they are not a document", "# dump\n---\n[", "document 1: line 3: did not find expected node content"},
		{"third JSON object", "each object is a document", nodeJSON + "\n" + podJSON + "\n{\"a\":}", "document 3: line 3, column 6: invalid character '}' looking for beginning of value"},
		{"JSON after a marker", "numbers count from the start of the file", podYAML + "---\n\n{\"a\":\n}", "document 2: line 9, column 1: invalid character '}' looking for beginning of value"},
		{"rest after JSON", "dsplan must not ignore it", nodeJSON + " xyz", "document 2: is not an object"},
		{"rest after braces", "the parser stops at the brace, and would ignore the rest", "{apiVersion: v1, kind: Node, metadata: {name: a}}\nrest: 1\n", "document 1: line 2: " + textAfterValue},
		{"entry after braces", "the parser would ignore the entry", "{apiVersion: v1, kind: Node, metadata: {name: a}}\n- {}\n", "document 1: line 2: " + textAfterValue},
		{"rest after an indented object", "the parser stops at the first line that is less indented", "\n  apiVersion: v1\n  kind: Node\nrest: 1\n", "document 1: line 4: " + textAfterValue},
		{"entry after an indented object", "the parser would ignore the entry", "  apiVersion: v1\n  kind: Node\n- a\n", "document 1: line 3: " + textAfterValue},
		{"object on the line of the marker", "YAML does not allow it", "--- apiVersion: v1\nkind: Node\n", "document 1: line 1: mapping values are not allowed in this context" + indentHint},
		{"no object", "", "hello\n", "document 1: is not an object"},
		{"log without an end", "the namespaces after it are missing", nodeJSON + "\n==== START logs for container c of pod a/b ====\nx", "line 2: the log has no END line; the dump may be cut off"},
		{"appended to a list that is cut off", "", "apiVersion: v1\nitems:\n" + items(podYAML) + nodeYAML, "document 1: has no kind; it may be cut off"},
		{
			"item without its dash", "it would replace the item above", "apiVersion: v1\nkind: List\nitems:\n" + item(podYAML) + " " + item(nodeYAML)[1:],
			`document 1: line 10: kind is already in line 5; separate objects with "---", and begin each item of a list with "- "`,
		},
		{"items twice in JSON", "the first ones would be lost", `{"apiVersion":"v1","kind":"List","items":[],"items":[]}`, "document 1: has items twice; give each object its own braces"},
		{"template", "", nodeYAML + "  uid: {{ .Values.uid }}\n", "document 1: line 5: a key must be text; if this is {{ an action }}, render the template first, for example with helm template"},
		{"indentation", "the parser names the first line of the mapping", nodeYAML + "  labels:\n    a: \"b\"\n   c: d\n  uid: x\n", "document 1: line 7: did not find expected key" + indentHint},
		{"after a message", "lines keep their numbers", "Warning: a: b\n" + nodeYAML + "  uid: .inf\n", `document 1: line 6: ".inf" is no value of JSON; put it in quotes`},
		{"no kind", "a plan could need the object", "apiVersion: v1\nmetadata: {}\n", "document 1: has no kind; it may be cut off"},
		{"kind of another type", "", `{"apiVersion":"v1","kind":7}`, "document 1: has no kind; it may be cut off"},
		{"no apiVersion", "several groups can have the same kind", "kind: Pod\n", "document 1: has no apiVersion, such as v1 or apps/v1"},
		{"items is no list", "", "apiVersion: v1\nkind: List\nitems: {a: b}\n", "document 1: items is not a list"},
		{"items in items is no list", "", `{"apiVersion":"v1","kind":"List","items":[{"apiVersion":"v1","kind":"PodList","items":7}]}`, "document 1: items[0].items is not a list"},
		{"tab", "", "a:\n\t- b\n", "document 1: line 2: found character that cannot start any token; indent with spaces, not with tabs"},
		{"binary", "", "\x7fELF\x02\x01\x01\x00\x00\n\x90", "document 1: line 1: control characters are not allowed"},
		{"gzip", "only the start of the header is there", "\x1f\x8b\x08\x00", "is cut off: unexpected EOF"},
		{"half a character of UTF-16", "", "\xff\xfea", ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := &dump.Cluster{}
			err := s.Read("dump", strings.NewReader(tt.give))
			if tt.want == "" {
				require.NoError(t, err)
				return
			}
			require.EqualError(t, err, "dump: "+tt.want, tt.why)
		})
	}
}

func TestDefaultNamespace(t *testing.T) {
	bare := strings.NewReplacer(`,"namespace":"demo"`, "")
	s := &dump.Cluster{}
	node := strings.Replace(nodeJSON, `"name"`, `"namespace":"demo","name"`, 1)
	require.NoError(t, s.Read("f", strings.NewReader(bare.Replace(daemonSetJSON+podJSON+revisionJSON)+node)))
	require.Len(t, s.DaemonSets(), 1)
	got := s.DaemonSets()[0]
	assert.Equal(t, "default", got.Namespace)
	assert.Equal(t, "default", got.Objects.DaemonSet.Namespace)
	assert.Equal(t, "default", got.Objects.Pods[0].Namespace)
	assert.Equal(t, "default", got.Objects.Revisions[0].Namespace)
	assert.Empty(t, got.Objects.Nodes[0].Namespace)
}

func TestReaderErrors(t *testing.T) {
	err := (&dump.Cluster{}).Read("dump", brokenReader{})
	require.ErrorIs(t, err, errBroken)
	assert.EqualError(t, err, "dump: broken")
}
