package hygiene_test

import (
	"cmp"
	"fmt"
	"go/constant"
	"go/types"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"

	"github.com/daemonplan/daemonplan/daemonset/plantest"
	"github.com/daemonplan/daemonplan/rollout/policy"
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

// fieldText contains the parts of the description of a field, in their order.
type fieldText struct{ purpose, example, byDefault, surprises string }

var fieldLayout = regexp.MustCompile("(?s)^(.+?)\n\n```yaml\n(.+?)\n```\n\nDefault: ([^\n]+)\\.(?:\n\n(.+))?$")

func (s *schemaNode) text(t *testing.T) fieldText {
	t.Helper()
	parts := fieldLayout.FindStringSubmatch(s.Description)
	require.NotNil(t, parts, "the description of %s needs a purpose, a block of YAML, and a line that starts with Default:", s.name)
	return fieldText{purpose: parts[1], example: parts[2], byDefault: parts[3], surprises: parts[4]}
}

func readSchema(t *testing.T) (schema schemaNode) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(root, "rollout/policy/policy.schema.json"))
	require.NoError(t, err)
	require.NoError(t, yaml.Unmarshal(data, &schema))
	return schema
}

// TestPolicyExamples requires that the example of each field is a valid policy, and sets that field.
func TestPolicyExamples(t *testing.T) {
	valid := func(field *schemaNode) (fields map[string]any) {
		example := []byte(field.text(t).example)
		_, err := policy.Parse(example)
		require.NoError(t, err, "the example of %s", field.name)
		require.NoError(t, yaml.Unmarshal(example, &fields))
		return fields
	}
	for _, f := range readSchema(t).Properties {
		require.Contains(t, valid(&f), f.name)
		for _, sub := range f.Properties {
			require.Contains(t, valid(&sub)[f.name], sub.name)
		}
	}
}

// section returns the part of the page about one field. Its own fields are the rows of a table.
func (f schemaFields) section(t *testing.T, field *schemaNode) string {
	t.Helper()
	var page strings.Builder
	text := field.text(t)
	fmt.Fprintf(&page, "\n## %s\n\n%s\n\n```yaml\n%s\n```\n\n", field.name, text.purpose, text.example)
	fmt.Fprintf(&page, "Default: %s. Type: %s.\n", text.byDefault, f.typeOf(field))
	if len(field.Properties) > 0 {
		page.WriteString("\n| field | purpose | example | default |\n|---|---|---|---|\n")
	}
	for _, sub := range field.Properties {
		row := sub.text(t)
		require.Empty(t, sub.Properties, "the page cannot show the fields of %s.%s", field.name, sub.name)
		require.Empty(t, row.surprises, "move the text after the default of %s to %s", sub.name, field.name)
		require.Equal(t, slices.Contains(field.Required, sub.name), row.byDefault == "required", "the default of %s.%s", field.name, sub.name)
		example := strings.TrimPrefix(row.example, field.name+": ")
		fmt.Fprintf(&page, "| `%s` (%s) | %s | `%s` | %s |\n", sub.name, f.typeOf(&sub), row.purpose, example, row.byDefault)
	}
	if text.surprises != "" {
		fmt.Fprintf(&page, "\n%s\n", text.surprises)
	}
	return page.String()
}

// TestReferencePolicy requires that docs/reference/policy.md shows the schema, with the purpose, example and default of each field.
func TestReferencePolicy(t *testing.T) {
	schema := readSchema(t)
	var links []string
	for _, f := range schema.Properties {
		links = append(links, fmt.Sprintf("[`%s`](#%s)", f.name, strings.ToLower(f.name)))
	}

	var page strings.Builder
	page.WriteString("# Policy fields\n\nThis page gives the purpose of each field, an example, its default, and what can surprise you.\n" +
		"[Concepts](../concepts.md) explains the terms, and [Recipes](../recipes.md) shows policies at work.\n")
	page.WriteString(generatedFrom("[policy.schema.json](../../rollout/policy/policy.schema.json)"))
	fmt.Fprintf(&page, "\n%s\n\nFields: %s.\n", schema.Description, strings.Join(links, ", "))
	for _, f := range schema.Properties {
		page.WriteString(schema.Definitions.section(t, &f))
	}

	page.WriteString("\n## Values\n\nA field without a value, such as `canary:`, is not set.\n\n| type | forms |\n|---|---|\n")
	for _, d := range schema.Definitions {
		require.NotEmpty(t, d.Title, d.name)
		require.NotEmpty(t, d.Description, d.name)
		fmt.Fprintf(&page, "| %s | %s |\n", d.Title, d.Description)
	}
	page.WriteString("\nFor completion, checks and these texts in an editor, copy [policy.schema.json](../../rollout/policy/policy.schema.json) next to\n" +
		"your policy, and add this line to the policy:\n\n    # yaml-language-server: $schema=policy.schema.json\n")
	page.WriteString("\n### Size limits\n\nPast a limit, no node of that DaemonSet starts to update, and its status says why.\n\n")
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
