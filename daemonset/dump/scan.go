package dump

import (
	"bytes"
	"cmp"
	"encoding/json"
	"iter"
	"unicode/utf8"
)

// endOfValue returns the length of the JSON value at the start of text, or -1 if text ends inside the value. It only
// counts brackets and quotes, and does not validate the value.
func endOfValue(text []byte) int {
	depth := 0
	for i := 0; i < len(text); i++ {
		switch text[i] {
		case '"':
			length := endOfString(text[i:])
			if length < 0 {
				return -1
			}
			i += length - 1
		case '{', '[':
			depth++
			continue
		case '}', ']':
			depth--
		default:
			if depth > 0 {
				continue
			}
			return i + endOfWord(text[i:])
		}
		if depth <= 0 {
			return i + 1
		}
	}
	return -1
}

// endOfString returns the length of the quoted string at the start of text, or -1 if it does not end.
func endOfString(text []byte) int {
	for i := 1; i < len(text); i++ {
		switch text[i] {
		case '\\':
			i++
		case '"':
			return i + 1
		}
	}
	return -1
}

// endOfWord returns the length of the number or literal at the start of text.
func endOfWord(text []byte) int {
	if end := bytes.IndexAny(text, ",:]} \t\r\n"); end >= 0 {
		return end
	}
	return len(text)
}

// members iterates over the members of a JSON object, in order. Other values have no members. Names without quotes are
// accepted, so that it also reads YAML in the form of kubectl -o kyaml. The values are parts of the object's memory.
func members(object []byte) iter.Seq2[string, []byte] {
	return func(yield func(string, []byte) bool) {
		if !isObject(object) {
			return
		}
		rest := next(object[1:])
		for len(rest) > 0 && rest[0] != '}' {
			end := endOfValue(rest)
			if end < 0 {
				return
			}
			name := cmp.Or(stringOf(rest[:end]), string(rest[:end]))
			rest = next(rest[end:])
			end = endOfValue(rest)
			if end < 0 || !yield(name, rest[:end]) {
				return
			}
			rest = next(rest[end:])
		}
	}
}

// elements iterates over the elements of a JSON array, in order. Other values have no elements. The elements are parts
// of the array's memory.
func elements(array []byte) iter.Seq2[int, []byte] {
	return func(yield func(int, []byte) bool) {
		if !isArray(array) {
			return
		}
		rest := next(array[1:])
		for i := 0; len(rest) > 0 && rest[0] != ']'; i++ {
			end := endOfValue(rest)
			if end < 0 || !yield(i, rest[:end]) {
				return
			}
			rest = next(rest[end:])
		}
	}
}

// next skips white space and the punctuation between values.
func next(text []byte) []byte { return bytes.TrimLeft(text, " \t\r\n,:") }

func isObject(value []byte) bool { return len(value) > 0 && value[0] == '{' }
func isArray(value []byte) bool  { return len(value) > 0 && value[0] == '[' }
func isNull(value []byte) bool   { return string(value) == "null" }

// stringOf returns the value of a JSON string, or an empty string for other values.
func stringOf(value []byte) string {
	if len(value) == 0 || value[0] != '"' {
		return ""
	}
	if bytes.IndexByte(value, '\\') < 0 && utf8.Valid(value) { // otherwise the decoder changes the text, and both must agree
		return string(value[1 : len(value)-1])
	}
	var text string
	if err := json.Unmarshal(value, &text); err != nil {
		return ""
	}
	return text
}
