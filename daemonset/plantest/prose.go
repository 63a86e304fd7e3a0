package plantest

import (
	"regexp"
	"slices"
	"strings"
)

// This file compares lines that contain sentences of the library, whose words can change with each release. The text of a test
// has marks around those sentences. A file has no marks, so the files of all releases compare in the same way.

const (
	proseStart    = "⟦prose⟦"
	evidenceStart = "⟦evidence⟦"
	markEnd       = "⟧⟧"
)

var (
	markPattern = regexp.MustCompile(`(` + proseStart + `|` + evidenceStart + `)(.*?)` + markEnd)
	// valuePattern matches a quoted value, a word with a digit or a slash, a name such as NotIn or TCP, and a resource.
	valuePattern = regexp.MustCompile(`"[^"]*"|[\w./-]*[\d/][\w/-]*|[A-Z][a-z]*[A-Z]\w*|\b(cpu|memory|ephemeral-storage)\b`)
)

// prose marks a sentence that matches any other one.
func prose(text string) string { return mark(proseStart, text) }

// evidence marks a sentence with values that no other part of the text shows. It matches a sentence with the same values.
func evidence(text string) string { return mark(evidenceStart, text) }

func mark(start, text string) string {
	if text == "" {
		return ""
	}
	return start + text + markEnd
}

// withProse marks a sentence inside a text, because a user's error can wrap one of the library.
func withProse(text, sentence string) string {
	return strings.Replace(text, sentence, prose(sentence), 1)
}

func withoutMarks(text string) string { return markPattern.ReplaceAllString(text, "$2") }

// sameExceptProse compares a line of a test and a line of a file, in either order.
func sameExceptProse(a, b string) bool { return matches(a, b) || matches(b, a) }

func matches(marked, line string) bool {
	if withoutMarks(marked) == line {
		return true
	}
	sentences := markPattern.FindAllStringSubmatch(marked, -1)
	if len(sentences) == 0 {
		return false
	}
	others, ok := gapsBetween(markPattern.Split(marked, -1), line)
	return ok && slices.EqualFunc(sentences, others, func(sentence []string, other string) bool {
		return sentence[1] == proseStart || sameEvidence(sentence[2], other)
	})
}

// gapsBetween returns the text between two or more parts of a line. The line must start with the first part, and end with the last.
func gapsBetween(parts []string, line string) (gaps []string, ok bool) {
	if line, ok = strings.CutPrefix(line, parts[0]); !ok {
		return nil, false
	}
	for _, part := range parts[1 : len(parts)-1] {
		gap, rest, found := strings.Cut(line, part)
		if !found {
			return nil, false
		}
		gaps, line = append(gaps, gap), rest
	}
	line, ok = strings.CutSuffix(line, parts[len(parts)-1])
	return append(gaps, line), ok
}

// sameEvidence reports whether two sentences have the same values in the same order.
func sameEvidence(sentence, other string) bool {
	if strings.Contains(other, ")  (") { // the file has one more finding
		return false
	}
	return slices.Equal(valuePattern.FindAllString(sentence, -1), valuePattern.FindAllString(other, -1))
}
