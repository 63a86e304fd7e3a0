package dump

import (
	"bytes"
	"slices"
	"strings"
)

// placeholder replaces an item in the frame of a list.
const placeholder = "i_"

// maxItems limits a YAML list, because its frame is converted as a whole. Splitting stops after one more item.
const maxItems = 1_000_000

// listParts contains the parts of a YAML list. Each item that can be converted on its own means the same in the list.
type listParts struct {
	frame []byte   // the document with placeholders instead of its items
	items [][]byte // parts of the document; those in block style are sequences with one entry
}

// splitList splits a list in block style, as in kubectl -o yaml, or in flow style, as in kubectl -o kyaml. The result
// has no items if the document is no such list.
func splitList(text []byte) listParts {
	start := contentStart(text)
	if isObject(text[start:]) {
		return newParts(text, flowItems(text[start:]), placeholder)
	}
	column := start - bytes.LastIndexByte(text[:start], '\n') - 1
	return blockItems(text, column)
}

// newParts puts a replacement for each item into the frame.
func newParts(text []byte, items [][]byte, replacement string) listParts {
	parts := listParts{items: items}
	if len(items) == 0 {
		return parts
	}
	end := 0
	for _, item := range items {
		begin := offsetIn(text, item)
		parts.frame = append(append(parts.frame, text[end:begin]...), replacement...)
		end = begin + len(item)
	}
	parts.frame = append(parts.frame, text[end:]...)
	return parts
}

// offsetIn returns where part begins in text. It compares capacities, because both slices end at the same byte of memory.
func offsetIn(text, part []byte) int { return cap(text) - cap(part) }

// flowItems returns the objects in the member items of a mapping in braces.
func flowItems(mapping []byte) [][]byte {
	var items [][]byte
	for name, value := range members(mapping) {
		if name != "items" {
			continue
		}
		for _, item := range elements(value) {
			if !isObject(item) {
				return nil
			}
			if items = append(items, item); len(items) > maxItems {
				break
			}
		}
		break
	}
	return items
}

// blockItems splits a mapping in block style, whose members begin at the given column.
func blockItems(text []byte, column int) listParts {
	start := endOfItemsName(text, column)
	if start < 0 {
		return listParts{}
	}
	start += contentStart(text[start:])
	at := bytes.LastIndexByte(text[:start], '\n') + 1
	indent := start - at
	var items [][]byte
	for indentOf(text[at:]) == indent && isMarker(text[at+indent:], "-") {
		end := lineEnd(text, at)
		for end < len(text) && (indentOf(text[end:]) > indent || isBlankLine(text[end:])) {
			end = lineEnd(text, end)
		}
		if items = append(items, text[at:end]); len(items) > maxItems {
			break
		}
		at = end
	}
	return newParts(text, items, strings.Repeat(" ", indent)+"- "+placeholder+"\n")
}

// endOfItemsName returns where the name of the member items ends, or -1.
func endOfItemsName(text []byte, column int) int {
	at := 0
	for line := range bytes.Lines(text) {
		if indentOf(line) == column {
			for _, name := range []string{"items:", `"items":`, "'items':"} {
				if bytes.HasPrefix(line[column:], []byte(name)) {
					return at + column + len(name)
				}
			}
		}
		at += len(line)
	}
	return -1
}

func indentOf(line []byte) int { return len(line) - len(bytes.TrimLeft(line, " ")) }

// isBlankLine reports whether a line contains at most a comment.
func isBlankLine(line []byte) bool {
	line = bytes.TrimLeft(line, " \t")
	return len(line) == 0 || line[0] == '\n' || line[0] == '#'
}

// frameToJSON converts the frame. The error is not nil if its placeholders are not the items of the list.
func (p listParts) frameToJSON() ([]byte, error) {
	frame, err := toJSON(p.frame, 1)
	if err != nil {
		return nil, err
	}
	want := slices.Repeat([]string{`"` + placeholder + `"`}, len(p.items))
	for name, value := range members(frame.text) {
		if name == "items" && string(value) == "["+strings.Join(want, ",")+"]" {
			return frame.text, nil
		}
	}
	return nil, errLarge
}

// unwrapItem returns a converted item without the sequence that the block style puts around it.
func unwrapItem(item []byte) ([]byte, error) {
	if !isArray(item) {
		return item, nil
	}
	if item = item[1 : len(item)-1]; endOfValue(item) != len(item) {
		return nil, errNotOne
	}
	return item, nil
}
