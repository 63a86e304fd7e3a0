package dump

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/daemonplan/daemonplan/internal/yamltext"
)

// The YAML package needs more than 30 times the size of a document.
const (
	maxWhole     = 8 << 20  // bytes of a document that is converted as a whole
	maxExpansion = 32 << 20 // bytes that aliases may add to a file
	maxGrowth    = 100      // times its size that aliases may add to a document or item
	maxDepth     = 500
)

var (
	errLarge     = fmt.Errorf("is more than %d MiB of YAML, but not a list as kubectl prints it; convert it to JSON", maxWhole>>20)
	errExpansion = fmt.Errorf("aliases expand to more than %d MiB; write the values out", maxExpansion>>20)
	errManyItems = fmt.Errorf("has more than %d items; split the list", maxItems)
	errNotOne    = errors.New("must contain exactly one value")
)

func (d *decoder) yamlDocument(p part) content {
	if hidesLine(p.text) {
		return content{err: errOtherBreak}
	}
	if list := splitList(p.text); len(list.items) > 0 {
		// After an error the whole document may still be valid, because an item can contain an alias of another item.
		if found := d.yamlList(p, list); found.err == nil || len(p.text) > maxWhole || len(list.items) > maxItems {
			return found
		}
	}
	return convert(p, d.value)
}

// yamlList decodes the items of a list one by one, because this takes much less memory than the whole list.
func (d *decoder) yamlList(p part, list listParts) content {
	if len(list.items) > maxItems {
		return content{err: errManyItems}
	}
	frame, err := list.frameToJSON()
	if err != nil {
		return content{err: err}
	}
	h, err := readHeader(frame, p.implied)
	if err != nil {
		return content{err: err}
	}
	implied, ok := h.itemHeader(p.implied)
	switch {
	case !ok && h.isNeeded():
		return convert(p, d.value)
	case !ok:
		return content{}
	}
	return decodeAll(p.items(slices.All(list.items), implied), func(item part) content {
		found := convert(item, func(item part) content {
			var err error
			if item.text, err = unwrapItem(item.text); err != nil {
				return content{err: err}
			}
			return d.value(item)
		})
		if found.err != nil {
			found.err = fmt.Errorf("%s: %w", item.place.Item, found.err)
		}
		return found
	})
}

// convert converts a part from YAML to JSON, and decodes that.
func convert(p part, decode func(part) content) content {
	converted, err := toJSON(p.text, p.place.Line)
	if err != nil {
		return content{err: err}
	}
	const mostForQuotes = 3 // times the size of the YAML text
	expansion := max(0, len(converted.text)-mostForQuotes*len(p.text))
	p.text = converted.text
	found := decode(p)
	found.expansion += expansion
	if len(found.entries) > 0 {
		found.notes = append(found.notes, converted.notes...)
	}
	return found
}

// toJSON converts a YAML value that begins in the given line of its file. The notes name repeated keys.
func toJSON(text []byte, line int) (noted, error) {
	if len(text) > maxWhole {
		return noted{}, errLarge
	}
	value, err := yamltext.Parse(text, line, yamltext.Limits{Depth: maxDepth, AliasBytes: min(maxGrowth*len(text), maxExpansion)})
	if err != nil {
		return noted{}, err
	}
	w := jsonWriter{noted: noted{text: make([]byte, 0, len(text))}}
	w.value(value)
	return w.noted, w.err
}

// otherBreaks contains characters that only YAML treats as line breaks. kubectl writes them into quoted strings, and indents
// the text after them.
const otherBreaks = "\u0085\u2028\u2029"

var errOtherBreak = errors.New("has text at the start of a line after U+0085, U+2028 or U+2029, which must be escaped")

// hidesLine reports whether text at the start of a line follows one of the otherBreaks. The reader could overlook a document
// there, because it only looks at the text after a line feed.
func hidesLine(text []byte) bool {
	if bytes.IndexByte(text, 0xc2) < 0 && bytes.IndexByte(text, 0xe2) < 0 { // their first bytes, because IndexAny is slow
		return false
	}
	for {
		i := bytes.IndexAny(text, otherBreaks)
		if i < 0 {
			return false
		}
		text = bytes.TrimLeft(text[i:], otherBreaks)
		if len(text) > 0 && bytes.IndexByte([]byte(" '\n"), text[0]) < 0 {
			return true
		}
	}
}
