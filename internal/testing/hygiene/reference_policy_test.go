package hygiene_test

import (
	"cmp"
	"fmt"
	"go/constant"
	"go/types"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
)

// schemaNode is a part of policy.schema.json. TestSchema of package policy requires that the file has all fields of Spec.
type schemaNode struct {
	Title, Description      string
	Ref                     string `yaml:"$ref"`
	Type                    any
	Enum, Required          []string
	Items                   *schemaNode
	AllOf                   []schemaNode `yaml:"allOf"`
	Properties, Definitions schemaFields

	name string
}

// schemaFields keeps the order of the file.
type schemaFields []schemaNode

func (f *schemaFields) UnmarshalYAML(mapping *yaml.Node) error {
	for pair := range slices.Chunk(mapping.Content, 2) {
		field := schemaNode{name: pair[0].Value}
		if err := pair[1].Decode(&field); err != nil {
			return err
		}
		*f = append(*f, field)
	}
	return nil
}

// typeOf returns the type of a field, with the names of the section Values.
func (f schemaFields) typeOf(field *schemaNode) string {
	switch {
	case field.Ref != "":
		return "[" + f[slices.IndexFunc(f, func(d schemaNode) bool { return d.name == path.Base(field.Ref) })].Title + "](#values)"
	case len(field.AllOf) > 0:
		return f.typeOf(&field.AllOf[0])
	case field.Items != nil:
		return "list, each a " + f.typeOf(field.Items)
	case len(field.Enum) > 0:
		return "`" + strings.Join(slices.DeleteFunc(slices.Clone(field.Enum), func(v string) bool { return v == "" }), "`, `") + "`"
	}
	return fmt.Sprint(field.Type)
}

// labelled returns the rest of the paragraph that starts with a label such as "Default".
func (s *schemaNode) labelled(t *testing.T, label string) string {
	t.Helper()
	_, rest, ok := strings.Cut(s.Description, "\n\n"+label+": ")
	require.True(t, ok, "the description of %s needs a paragraph that starts with %s:", s.name, label)
	text, _, _ := strings.Cut(rest, "\n")
	return text
}

// TestReferencePolicy requires that docs/reference/policy.md shows the schema.
func TestReferencePolicy(t *testing.T) {
	data, err := os.ReadFile(filepath.Join(root, "rollout/policy/policy.schema.json"))
	require.NoError(t, err)
	var schema schemaNode
	require.NoError(t, yaml.Unmarshal(data, &schema))

	var page strings.Builder
	page.WriteString("# Policy fields\n\nThis page has the exact rules of each field. [Recipes](../recipes.md) has examples, and [Concepts](../concepts.md) explains\n" +
		"terms such as stage, reached and stable revision.\n")
	page.WriteString(generatedFrom("[policy.schema.json](../../rollout/policy/policy.schema.json)"))
	fmt.Fprintf(&page, "\n%s\n\n| field | type | default | works with steering |\n|---|---|---|---|\n", schema.Description)
	for _, f := range schema.Properties {
		fmt.Fprintf(&page, "| [`%s`](#%s) | %s | %s | %s |\n",
			f.name, strings.ToLower(f.name), schema.Definitions.typeOf(&f), f.labelled(t, "Default"), f.labelled(t, "Steering"))
	}
	for _, f := range schema.Properties {
		text, _, _ := strings.Cut(f.Description, "\n\nDefault: ")
		first, rules, _ := strings.Cut(text, "\n\n")
		fmt.Fprintf(&page, "\n## %s\n\n%s\n", f.name, first)
		if len(f.Properties) > 0 {
			page.WriteString("\n| field | type | meaning |\n|---|---|---|\n")
		}
		for _, sub := range f.Properties {
			require.NotEmpty(t, sub.Description, "%s.%s", f.name, sub.name)
			require.Empty(t, sub.Properties, "the page cannot show the fields of %s.%s", f.name, sub.name)
			required := map[bool]string{true: ", required"}[slices.Contains(f.Required, sub.name)]
			fmt.Fprintf(&page, "| `%s.%s` | %s%s | %s |\n", f.name, sub.name, schema.Definitions.typeOf(&sub), required, sub.Description)
		}
		if rules != "" {
			fmt.Fprintf(&page, "\n%s\n", rules)
		}
	}

	page.WriteString("\n## Values\n\nA field without a value, such as `canary:`, is not set.\n\n| type | forms |\n|---|---|\n")
	for _, d := range schema.Definitions {
		require.NotEmpty(t, d.Title, d.name)
		require.NotEmpty(t, d.Description, d.name)
		fmt.Fprintf(&page, "| %s | %s |\n", d.Title, d.Description)
	}
	page.WriteString("\nFor completion, checks and these texts in an editor, copy [policy.schema.json](../../rollout/policy/policy.schema.json) next to\n" +
		"your policy, and add this line to the policy:\n\n    # yaml-language-server: $schema=policy.schema.json\n")
	page.WriteString("\n### Size limits\n\nPast a limit, no node of that DaemonSet starts to update, and its status says why. Other DaemonSets continue.\n\n")
	page.WriteString(limitTable(t))
	plantest.GoldenText(t, filepath.Join(root, "docs/reference/policy.md"), page.String())
}

// limitTable shows each constant of package policy whose name starts with "max", and two of package rollout.
func limitTable(t *testing.T) string {
	t.Helper()
	values := map[string]int64{}
	var unlisted []string
	for _, s := range load(t, root, "./rollout/...") {
		for _, object := range s.info.Defs {
			if c, ok := object.(*types.Const); ok && strings.HasPrefix(c.Name(), "max") && c.Val().Kind() == constant.Int {
				name := path.Base(s.path) + "." + c.Name()
				values[name], _ = constant.Int64Val(c.Val())
				if path.Base(s.path) == "policy" {
					unlisted = append(unlisted, name)
				}
			}
		}
	}
	var table strings.Builder
	table.WriteString("| what | limit |\n|---|---|\n")
	for _, limit := range []struct{ name, text, unit string }{
		{"policy.maxBytes", "the text of a policy, and again what its YAML aliases add", "KiB"},
		{"policy.maxDepth", "levels of nesting", ""},
		{"policy.maxSteps", "steps", ""},
		{"policy.maxWaves", "waves", ""},
		{"policy.maxLabels", "label keys and listed values in all selectors together", ""},
		{"rollout.maxPools", "values of the label `canary.perLabel` on the nodes", ""},
		{"policy.maxApprovedBytes", "the annotation `daemonplan.dev/approved-revision`", "KiB"},
		{"rollout.maxRecordBytes", "the record of a rollout", "KiB"},
	} {
		require.Contains(t, values, limit.name)
		unlisted = slices.DeleteFunc(unlisted, func(name string) bool { return name == limit.name })
		value := fmt.Sprint(values[limit.name]/cmp.Or(map[string]int64{"KiB": 1 << 10}[limit.unit], 1), " ", limit.unit)
		fmt.Fprintf(&table, "| %s | %s |\n", limit.text, strings.TrimSpace(value))
	}
	require.Empty(t, unlisted, "add these limits to the table")
	return table.String()
}
