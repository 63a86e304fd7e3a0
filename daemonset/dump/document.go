package dump

import (
	"bytes"
	"iter"
)

// documents splits a file into YAML documents and JSON objects. A file can contain both. The marker "---" starts a document
// even if the document is empty. Comments before the first "---" or after "..." are no documents.
func documents(name string, implied header, file []byte) iter.Seq[part] {
	return func(yield func(part) bool) {
		place, counted := position{File: name, Line: 1}, 0
		for text, rest := cutSegment(file); len(text)+len(rest) > 0; text, rest = cutSegment(rest) {
			if contentStart(text) == len(text) && startsDocument(text) {
				place.Document++
			}
			for contentStart(text) < len(text) {
				offset, size := offsetIn(file, text), documentSize(text)
				place.Document++
				place.Line += countLines(file[counted:offset])
				if !yield(part{text: text[:size], place: place, implied: implied}) {
					return
				}
				counted, text = offset, text[size:]
			}
		}
	}
}

// documentSize returns the length of the first document in a segment. Documents follow each other without a marker if users
// append the output of kubectl to a file.
func documentSize(segment []byte) int {
	start := contentStart(segment)
	switch value := segment[start:]; {
	case looksLikeJSON(value):
		if end := endOfValue(value); end >= 0 {
			return start + end
		}
	case !isObject(value) && !isArray(value):
		return blockSize(segment)
	}
	return len(segment)
}

// blockSize returns the length of a mapping in block style. The next document begins with JSON, or with a repeated key of the
// header.
func blockSize(segment []byte) int {
	seen, at := map[string]bool{}, 0
	for line := range bytes.Lines(segment) {
		if line[0] == '{' && len(seen) > 0 && looksLikeJSON(segment[at:]) {
			return at
		}
		if key, _, _ := bytes.Cut(line, []byte(":")); line[0] != ' ' && isHeaderKey(string(key)) {
			if seen[string(key)] && string(key) != "metadata" { // no tool begins an object with it
				return at
			}
			seen[string(key)] = true
		}
		at += len(line)
	}
	return at
}

// looksLikeJSON reports whether text begins with a JSON object, or with an array of them. The output of kubectl -o kyaml also
// begins with a brace, but has names without quotes.
func looksLikeJSON(text []byte) bool {
	if isArray(text) {
		if text = bytes.TrimLeft(text, "[ \t\n"); bytes.HasPrefix(text, []byte("]")) {
			return true
		}
	}
	if !isObject(text) {
		return false
	}
	text = bytes.TrimLeft(text[1:], " \t\n")
	return len(text) == 0 || text[0] == '"' || text[0] == '}'
}

func countLines(text []byte) int { return bytes.Count(text, []byte("\n")) }

// cutSegment cuts a text at the next YAML marker "---" or "...". A segment contains the "---" before it, but no "...".
func cutSegment(text []byte) (segment, rest []byte) {
	for at := 0; at < len(text); at = lineEnd(text, at) {
		switch {
		case startsDocument(text[at:]) && at > 0:
			return text[:at], text[at:]
		case isMarker(text[at:], "..."):
			return text[:at], text[lineEnd(text, at):]
		}
	}
	return text, nil
}

// lineEnd returns the offset after the line feed of the line that contains an offset.
func lineEnd(text []byte, at int) int {
	if i := bytes.IndexByte(text[at:], '\n'); i >= 0 {
		return at + i + 1
	}
	return len(text)
}

func startsDocument(text []byte) bool { return isMarker(text, "---") }

func isMarker(text []byte, marker string) bool {
	rest, ok := bytes.CutPrefix(text, []byte(marker))
	return ok && (len(rest) == 0 || rest[0] == ' ' || rest[0] == '\t' || rest[0] == '\n')
}

// contentStart returns the offset of the first value, after the marker, directives, comments and white space. It returns the
// length of the text if there is no value.
func contentStart(text []byte) int {
	at := 0
	if startsDocument(text) {
		at = len("---")
	}
	for at < len(text) {
		switch c := text[at]; {
		case c == ' ' || c == '\t' || c == '\n':
			at++
		case c == '#' || c == '%' && (at == 0 || text[at-1] == '\n'):
			at = lineEnd(text, at)
		default:
			return at
		}
	}
	return at
}
