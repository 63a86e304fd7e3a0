// Package yamltext contains the parts that the readers of dumps and of policies share.
package yamltext

import (
	"cmp"
	"fmt"

	"go.yaml.in/yaml/v3"
)

// Limits bounds a parsed YAML value.
type Limits struct {
	Depth      int // of lists and mappings
	AliasBytes int // that aliases may add; each value counts as its text and valueBytes
}

// valueBytes is the cost of a value without its text, so that aliases of many empty values also reach the limit.
const valueBytes = 16

// walk checks that a value is within the limits, so that callers can safely follow all aliases.
type walk struct {
	Limits
	added int
}

// visit checks a value. The alias is the first one that led to the value, or nil.
func (w *walk) visit(value, alias *yaml.Node, depth int) error {
	if alias != nil {
		if w.added += valueBytes + len(value.Value); w.added > w.AliasBytes {
			return fmt.Errorf("line %d: aliases expand to more than %d KiB; write the values out", alias.Line, w.AliasBytes>>10)
		}
	}
	if depth > w.Depth {
		return fmt.Errorf("line %d: values are nested more than %d deep", value.Line, w.Depth)
	}
	if value.Alias != nil {
		return w.visit(value.Alias, cmp.Or(alias, value), depth)
	}
	for _, part := range value.Content {
		if err := w.visit(part, alias, depth+1); err != nil {
			return err
		}
	}
	return nil
}

// Resolve returns the value that an alias stands for. Other values stay as they are.
func Resolve(value *yaml.Node) *yaml.Node { return cmp.Or(value.Alias, value) }

// Bool returns the value of a boolean. As in kubectl, this includes the words of YAML 1.1, such as yes and off.
func Bool(value *yaml.Node) (is, ok bool) {
	if value.Kind != yaml.ScalarNode || value.Style != 0 && value.Tag != "!!bool" {
		return false, false
	}
	switch value.Value {
	case "true", "True", "TRUE", "y", "Y", "yes", "Yes", "YES", "on", "On", "ON":
		return true, true
	case "false", "False", "FALSE", "n", "N", "no", "No", "NO", "off", "Off", "OFF":
		return false, true
	}
	return false, false
}
