package dump

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/util/yaml"
)

// The YAML package needs more than 30 times the size of a document.
const (
	maxWhole     = 8 << 20  // bytes of a document that is converted as a whole
	maxExpansion = 32 << 20 // bytes that aliases may add; the YAML package only limits the number of values
)

var (
	errLarge  = fmt.Errorf("is more than %d MiB of YAML, but not a list as kubectl prints it; convert it to JSON", maxWhole>>20)
	errBomb   = fmt.Errorf("its aliases may expand to more than %d MiB", maxExpansion>>20)
	errNotOne = errors.New("must contain exactly one value")
)

// addYAML adds the objects of a YAML document that begins after the given number of lines.
func (c *Cluster) addYAML(text []byte, line int, at Place) error {
	if hidesLine(text) {
		return errOtherBreak
	}
	var listErr error
	if parts := splitList(text); len(parts.items) > 0 {
		invalid := len(c.invalid)
		if listErr = c.addParts(text, parts, line, at); listErr == nil {
			return nil
		}
		// The whole document may still be valid, because an item can contain an alias of another item. Objects that were
		// added already are ignored.
		c.invalid = c.invalid[:invalid]
	}
	object, err := toJSON(text)
	switch {
	case errors.Is(err, errLarge) && listErr != nil:
		return listErr
	case err != nil:
		return errors.New(shiftLine(err.Error(), line))
	}
	return c.addDocument(object, at)
}

// addParts adds the items of a list one by one, because this takes much less memory than the whole list.
func (c *Cluster) addParts(text []byte, parts listParts, line int, at Place) error {
	frame, err := parts.frameToJSON()
	if err != nil {
		return err
	}
	h, err := readHeader(frame, header{})
	if err != nil {
		return err
	}
	inherited, ok := h.itemHeader()
	if !ok {
		return nil
	}
	for i, item := range parts.items {
		at.Item = fmt.Sprintf("items[%d]", i)
		object, err := itemToJSON(item)
		if err != nil {
			line += bytes.Count(text[:offsetIn(text, item)], []byte("\n"))
			return fmt.Errorf("%s: %s", at.Item, shiftLine(err.Error(), line))
		}
		if err := c.addItem(object, inherited, at); err != nil {
			return err
		}
	}
	return nil
}

// toJSON converts a YAML document. Line numbers in errors count from its start.
func toJSON(text []byte) ([]byte, error) {
	if len(text) > maxWhole {
		return nil, errLarge
	}
	if !expandsWithin(text, maxExpansion) && !isFreeOfAliases(text) {
		return nil, errBomb
	}
	wrapped, ok := wrap(text)
	if !ok {
		object, err := yaml.ToJSON(text)
		return bytes.TrimSpace(object), err
	}
	array, err := yaml.ToJSON(wrapped)
	if err != nil {
		return nil, err
	}
	return onlyElement(array)
}

// wrap puts a document into a sequence, if the parser would otherwise ignore a part of it. The parser stops after a
// value in brackets and after an indented value. Lines keep their numbers if there is a line before the value.
func wrap(text []byte) ([]byte, bool) {
	start := contentStart(text)
	if start == len(text) {
		return nil, false
	}
	lines := bytes.Count(text[:start], []byte("\n"))
	lineStart := bytes.LastIndexByte(text[:start], '\n') + 1
	switch {
	case bytes.IndexByte([]byte("{[&!"), text[start]) >= 0:
		return slices.Concat(bytes.Repeat([]byte("\n"), lines), []byte("- "), text[start:]), true
	case start > lineStart && !startsDocument(text[lineStart:]):
		return slices.Concat(bytes.Repeat([]byte("\n"), max(0, lines-1)), []byte("-\n"), text[lineStart:]), true
	}
	return nil, false
}

// onlyElement returns the element of an array that has one element.
func onlyElement(array []byte) ([]byte, error) {
	var only []byte
	for i, element := range elements(bytes.TrimSpace(array)) {
		if i > 0 {
			return nil, errNotOne
		}
		only = element
	}
	if only == nil {
		return nil, errNotOne
	}
	return only, nil
}
