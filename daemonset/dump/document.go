package dump

import (
	"bytes"
	"iter"
)

// document is a part of a file.
type document struct {
	number int // from 1
	offset int // in the file
	text   []byte
}

// documents splits a file into YAML documents and JSON objects. A file can contain both. The marker "---" starts a document
// even if the document is empty. Comments before the first "---" or after "..." are no documents.
func documents(file []byte) iter.Seq[document] {
	return func(yield func(document) bool) {
		number := 0
		for offset, text := range segments(file) {
			if contentStart(text) == len(text) { // it has no content
				if startsDocument(text) {
					number++
				}
				continue
			}
			for len(text) > 0 {
				size := documentSize(text)
				number++
				if !yield(document{number: number, offset: offset, text: text[:size]}) {
					return
				}
				rest := bytes.TrimLeft(text[size:], " \t\n")
				offset += len(text) - len(rest)
				text = rest
			}
		}
	}
}

// documentSize returns the length of the first document in a segment. Only JSON objects can follow each other in a segment.
func documentSize(segment []byte) int {
	start := contentStart(segment)
	if looksLikeJSON(segment[start:]) {
		if end := endOfValue(segment[start:]); end >= 0 {
			return start + end
		}
	}
	return len(segment)
}

// looksLikeJSON reports whether text begins with a JSON object. The output of kubectl -o kyaml also begins with a brace, but
// has names without quotes.
func looksLikeJSON(text []byte) bool {
	if !isObject(text) {
		return false
	}
	text = bytes.TrimLeft(text[1:], " \t\n")
	return len(text) == 0 || text[0] == '"' || text[0] == '}'
}

// segments splits a file at the YAML markers "---" and "...". A segment contains the "---" before it, but no "...".
func segments(file []byte) iter.Seq2[int, []byte] {
	return func(yield func(int, []byte) bool) {
		start := 0
		for at := 0; at < len(file); {
			end := lineEnd(file, at)
			line := file[at:end]
			switch {
			case startsDocument(line) && at > start:
				if !yield(start, file[start:at]) {
					return
				}
				start = at
			case isMarker(line, "..."):
				if !yield(start, file[start:at]) {
					return
				}
				start = end
			}
			at = end
		}
		if start < len(file) {
			yield(start, file[start:])
		}
	}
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
