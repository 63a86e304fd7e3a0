package dump

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"github.com/daemonplan/daemonplan/internal/yamltext"
)

// jsonWriter writes YAML values as JSON, with the meaning that they have for kubectl.
type jsonWriter struct {
	noted
	err error // the first one
}

func (w *jsonWriter) fail(at *yaml.Node, message string) {
	if w.err == nil {
		w.err = fmt.Errorf("line %d: %s", at.Line, message)
	}
}

func (w *jsonWriter) value(value *yaml.Node) {
	switch value.Kind {
	case yaml.AliasNode:
		w.value(value.Alias)
	case yaml.MappingNode:
		w.text = append(w.text, '{')
		for _, m := range w.members(value) {
			w.quoted(m.key.Value)
			w.text = append(w.text, ':')
			w.value(m.value)
			w.text = append(w.text, ',')
		}
		w.end('}')
	case yaml.SequenceNode:
		w.text = append(w.text, '[')
		for _, element := range value.Content {
			w.value(element)
			w.text = append(w.text, ',')
		}
		w.end(']')
	case yaml.ScalarNode, yaml.DocumentNode:
		w.scalar(value)
	}
}

func (w *jsonWriter) end(bracket byte) {
	w.text = append(bytes.TrimSuffix(w.text, []byte(",")), bracket)
}

func (w *jsonWriter) scalar(value *yaml.Node) {
	if is, ok := yamltext.Bool(value); ok {
		w.text = strconv.AppendBool(w.text, is)
		return
	}
	switch value.Tag {
	case "!!null":
		w.text = append(w.text, "null"...)
	case "!!int", "!!float", "!!binary":
		var decoded any
		decodeErr := value.Decode(&decoded)
		text, err := json.Marshal(decoded)
		if err != nil || decodeErr != nil {
			w.fail(value, fmt.Sprintf("%.40q is no value of JSON; put it in quotes", value.Value))
		}
		w.text = append(w.text, text...)
	default:
		w.quoted(value.Value)
	}
}

func (w *jsonWriter) quoted(text string) {
	w.text = append(w.text, '"')
	for _, c := range []byte(text) {
		switch {
		case c == '"' || c == '\\':
			w.text = append(w.text, '\\', c)
		case c == '\n':
			w.text = append(w.text, `\n`...)
		case c < ' ':
			w.text = fmt.Appendf(w.text, `\u%04x`, c)
		default:
			w.text = append(w.text, c)
		}
	}
	w.text = append(w.text, '"')
}

type yamlMember struct {
	key, value *yaml.Node
	isMerged   bool // from the key <<
}

// members returns the members of a mapping, sorted by key. As in kubectl, the last value of a key counts.
func (w *jsonWriter) members(mapping *yaml.Node) []yamlMember {
	all := make([]yamlMember, 0, len(mapping.Content)/2)
	for pair := range slices.Chunk(mapping.Content, 2) {
		switch key := yamltext.Resolve(pair[0]); {
		case key.Kind != yaml.ScalarNode:
			w.fail(key, "a key must be text; if this is {{ an action }}, "+yamltext.RenderHint)
		case key.Tag == "!!merge":
			all = w.merge(all, pair[1])
		default:
			all = append(all, yamlMember{key: key, value: pair[1]})
		}
	}
	slices.SortStableFunc(all, func(a, b yamlMember) int { return strings.Compare(a.key.Value, b.key.Value) })
	last := all[:0]
	for i, m := range all {
		if i+1 == len(all) || all[i+1].key.Value != m.key.Value {
			last = append(last, m)
		} else if !m.isMerged {
			w.repeated(m, all[i+1])
		}
	}
	return last
}

// merge appends the members that the value of the key << adds. Among several mappings, the first takes precedence.
func (w *jsonWriter) merge(all []yamlMember, value *yaml.Node) []yamlMember {
	sources := []*yaml.Node{value}
	if value.Kind == yaml.SequenceNode {
		sources = value.Content
	}
	for _, source := range slices.Backward(sources) {
		if source = yamltext.Resolve(source); source.Kind != yaml.MappingNode {
			w.fail(value, "the value of << must be a mapping, or a list of mappings")
			continue
		}
		for _, m := range w.members(source) {
			m.isMerged = true
			all = append(all, m)
		}
	}
	return all
}

// repeated reports a value that a later one replaces. That is common in charts, so it is an error only if a whole object
// could be lost.
func (w *jsonWriter) repeated(first, second yamlMember) {
	a, b := yamltext.Resolve(first.value), yamltext.Resolve(second.value)
	switch {
	case a.Kind == yaml.ScalarNode && b.Kind == yaml.ScalarNode && a.Value == b.Value:
	case isHeaderKey(first.key.Value):
		w.fail(second.key, fmt.Sprintf(`%s is already in line %d; separate objects with "---", and begin each item of a list with "- "`,
			first.key.Value, first.key.Line))
	case len(w.notes) <= maxNotes:
		w.notes = append(w.notes, fmt.Sprintf("line %d: %.60q replaces the value in line %d, as in kubectl; write it only once",
			second.key.Line, first.key.Value, first.key.Line))
	}
}
