package policy

import (
	"cmp"
	"fmt"
	"math"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/internal/yamltext"
)

// decoder fills a Spec from YAML. It follows the tags json, so a new field needs no code here.
// The tag "or" names the field that takes the percentages or label selectors that the type of a field cannot hold.
type decoder struct {
	text  string
	lines map[string]int // by the path of a field
}

func isNull(n *yaml.Node) bool { return n.Kind == yaml.ScalarNode && n.Tag == "!!null" }

func (d *decoder) decode(n *yaml.Node, to reflect.Value, path string) error {
	if to.Kind() == reflect.Pointer {
		to.Set(reflect.New(to.Type().Elem()))
		to = to.Elem()
	}
	n = yamltext.Resolve(n)
	if !strings.HasPrefix(n.Tag, "!!") || n.Tag == "!!binary" {
		return d.errorAt(n.Line, path, "%.40q is a YAML tag; remove it", n.Tag)
	}
	if isNull(n) {
		return d.errorAt(n.Line, path, "has no value; remove it, or write %s", formOf(to.Type()))
	}
	switch isScalar := scalarForm(to.Type()) != ""; {
	case isScalar && setScalar(n, to):
		return nil
	case to.Kind() == reflect.Slice:
		return d.list(n, to, path)
	case !isScalar && n.Kind == yaml.MappingNode:
		return d.mapping(n, to, path)
	}
	return d.mismatch(n, to, path)
}

func (d *decoder) mismatch(n *yaml.Node, to reflect.Value, path string) error {
	if isOutOfRange(n, to.Type()) {
		return d.errorAt(n.Line, path, "%.40q is out of range; the largest number is %d", n.Value, math.MaxInt32)
	}
	given := map[yaml.Kind]string{yaml.SequenceNode: "a list", yaml.MappingNode: "a mapping"}[n.Kind]
	return d.errorAt(n.Line, path, "must be %s, not %s", formOf(to.Type()), cmp.Or(given, fmt.Sprintf("%.40q", n.Value)))
}

// list reads a list. A single text counts as a list of one.
func (d *decoder) list(n *yaml.Node, to reflect.Value, path string) error {
	items := n.Content
	if n.Kind == yaml.ScalarNode && to.Type().Elem().Kind() == reflect.String {
		items = []*yaml.Node{n}
	} else if n.Kind != yaml.SequenceNode {
		return d.mismatch(n, to, path)
	}
	to.Set(reflect.MakeSlice(to.Type(), len(items), len(items)))
	for i, item := range items {
		path := path + "[" + strconv.Itoa(i) + "]"
		d.lines[path] = item.Line
		if err := d.decode(item, to.Index(i), path); err != nil {
			return err
		}
	}
	return nil
}

// mapping reads a struct or a map.
func (d *decoder) mapping(n *yaml.Node, to reflect.Value, path string) error {
	entries, err := d.entries(n, path)
	if err != nil {
		return err
	}
	if selector, ok := reflect.TypeAssert[*metav1.LabelSelector](to.Addr()); ok && !hasSelector(n) {
		to = reflect.ValueOf(&selector.MatchLabels).Elem()
	}
	if to.Kind() == reflect.Struct {
		return d.fields(entries, to, path)
	}
	to.Set(reflect.MakeMap(to.Type()))
	for _, e := range entries {
		value := reflect.New(to.Type().Elem()).Elem()
		d.lines[keyPath(strings.TrimSuffix(path, ".matchLabels"), e.key)] = e.line // the builder has one path for both forms
		if !isNull(e.value) {                                                      // otherwise the label is empty, as that of a role
			if err := d.decode(e.value, value, keyPath(path, e.key)); err != nil {
				return err
			}
		}
		to.SetMapIndex(reflect.ValueOf(e.key), value)
	}
	return nil
}

func keyPath(path, key string) string { return fmt.Sprintf("%s[%.60q]", path, key) }

// fields reads a struct. As in encoding/json, the case of a name does not matter, and null leaves a field unset.
func (d *decoder) fields(entries []entry, to reflect.Value, parent string) error {
	names := fieldNames(to.Type())
	for _, e := range entries {
		i := slices.IndexFunc(names, func(name string) bool { return strings.EqualFold(name, e.key) })
		if i < 0 {
			return d.errorAt(e.line, parent, "unknown field %.24q; %s", e.key, suggest(e.key, to.Type()))
		}
		path, field := strings.TrimPrefix(parent+"."+names[i], "."), to.Field(i)
		if other := to.Type().Field(i).Tag.Get("or"); other != "" && (strings.HasSuffix(e.value.Value, "%") || hasSelector(e.value)) {
			field = to.FieldByName(other)
		}
		if d.lines[path] > 0 || !field.IsZero() {
			return d.errorAt(e.line, parent, "%q already set in another spelling; keep one of them", names[i])
		}
		d.lines[path] = e.line
		if isNull(e.value) {
			continue
		}
		if err := d.decode(e.value, field, path); err != nil {
			return err
		}
	}
	return nil
}

type entry struct {
	key   string
	line  int
	value *yaml.Node
}

// entries returns the entries of a mapping, followed by those that its merge key adds.
func (d *decoder) entries(n *yaml.Node, path string) ([]entry, error) {
	var own, merged []entry
	seen := map[string]int{}
	for pair := range slices.Chunk(n.Content, 2) {
		key, line, value := yamltext.Resolve(pair[0]), pair[0].Line, yamltext.Resolve(pair[1])
		switch {
		case key.Kind != yaml.ScalarNode || !strings.HasPrefix(key.Tag, "!!"):
			return nil, d.errorAt(line, path, "a key must be a plain name; if this is a template, render it first")
		case seen[key.Value] > 0:
			return nil, d.errorAt(line, path, "%.40q already set in line %d; keep one of them", key.Value, seen[key.Value])
		case key.Tag == "!!merge":
			var err error
			if merged, err = d.merge(merged, value, path); err != nil {
				return nil, err
			}
		default:
			own = append(own, entry{key.Value, line, value})
		}
		seen[key.Value] = line
	}
	for _, e := range merged {
		if seen[e.key] == 0 {
			own, seen[e.key] = append(own, e), e.line
		}
	}
	return own, nil
}

// merge appends the entries of the value of a merge key.
func (d *decoder) merge(all []entry, n *yaml.Node, path string) ([]entry, error) {
	sources := []*yaml.Node{n}
	if n.Kind == yaml.SequenceNode {
		sources = n.Content
	}
	for _, source := range sources {
		if source = yamltext.Resolve(source); source.Kind != yaml.MappingNode {
			return nil, d.errorAt(n.Line, path, "<< needs a mapping, such as <<: *name")
		}
		entries, err := d.entries(source, path)
		if err != nil {
			return nil, err
		}
		all = append(all, entries...)
	}
	return all, nil
}

// hasSelector reports whether a value contains matchLabels or matchExpressions.
func hasSelector(n *yaml.Node) bool {
	n = yamltext.Resolve(n)
	for i, part := range n.Content {
		isKey := n.Kind == yaml.MappingNode && i%2 == 0
		if isKey && isSelectorField(part.Value) || hasSelector(part) {
			return true
		}
	}
	return false
}

func isSelectorField(key string) bool {
	return strings.EqualFold(key, "matchLabels") || strings.EqualFold(key, "matchExpressions")
}

func fieldNames(t reflect.Type) []string {
	names := make([]string, t.NumField())
	for i := range names {
		names[i], _, _ = strings.Cut(t.Field(i).Tag.Get("json"), ",")
	}
	return names
}

// suggest returns what to write instead of an unknown field.
func suggest(key string, t reflect.Type) string {
	if strings.Contains(key, ":") {
		return "write a space after the colon"
	}
	if slices.Contains(fieldNames(reflect.TypeFor[Spec]()), key) {
		return "it belongs at the top level"
	}
	if t == reflect.TypeFor[Spec]() && strings.EqualFold(key, "timeZone") {
		return "it belongs in window"
	}
	names := fieldNames(t)
	similar := slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return !strings.EqualFold(name[:min(4, len(name))], key[:min(4, len(key))])
	})
	if len(similar) > 0 {
		return "write " + strings.Join(similar, " or ")
	}
	return "the fields are " + strings.Join(names, ", ")
}

// formOf describes the values of a type.
func formOf(t reflect.Type) string {
	switch form := scalarForm(t); {
	case form != "":
		return form
	case t.Kind() == reflect.Slice:
		return "a list, each item " + formOf(t.Elem())
	case t.Kind() == reflect.Map:
		return "labels such as {zone: a}"
	case t == reflect.TypeFor[Window]():
		return `fields such as {start: "22:00", end: "04:00", timeZone: Europe/Berlin}`
	case t == reflect.TypeFor[Spec]():
		return "the word production, or fields such as paused: true"
	}
	return "fields such as {" + fieldNames(t)[0] + ": ...}"
}
