package summary

import (
	"regexp"
	"strings"
	"unicode/utf8"
)

var (
	colorCode = regexp.MustCompile(`\x1b\[[0-9;]*m`)
	// firstColumn matches the indentation of a line, or a short label and its padding.
	firstColumn = regexp.MustCompile(`^( +|\S.{0,8}  +)`)
	// command matches a command at the end of a line, and not one that a sentence only mentions.
	command = regexp.MustCompile(`^(.*?:) (kubectl .*?[^.])( \(read from .*\))?$`)
	// word matches a word with the spaces before it. A number stays with its noun.
	word = regexp.MustCompile(` *(\d+ )?[^ ]+`)
)

// Wrap breaks the lines of a text for a terminal with so many columns. It breaks only at spaces, and indents the rest of a line.
// A kubectl command at the end of a line gets one whole line, so that users can copy it. Colors take no room.
// With fewer than 40 columns, the text does not change.
func Wrap(text string, columns int) string {
	const fewest = 40
	if columns < fewest {
		return text
	}
	var wrapped strings.Builder
	for line := range strings.Lines(text) {
		line, ends := strings.CutSuffix(line, "\n")
		start := firstColumn.FindString(colorCode.ReplaceAllString(line, ""))
		indent := len(start)
		if strings.TrimSpace(start) == "" {
			indent += len(gap)
		}
		wrapped.WriteString(wrapLine(line, columns, min(indent, columns/2)))
		if ends {
			wrapped.WriteByte('\n')
		}
	}
	return wrapped.String()
}

func wrapLine(line string, columns, indent int) string {
	newLine := "\n" + strings.Repeat(" ", indent)
	if m := command.FindStringSubmatch(line); m != nil && !endsInQuote(m[1]) {
		return wrapLine(m[1], columns, indent) + newLine + strings.TrimSuffix(m[2]+newLine+strings.TrimSpace(m[3]), newLine)
	}
	if shownWidth(line) <= columns || strings.HasPrefix(strings.TrimSpace(line), "kubectl ") {
		return line
	}
	var wrapped strings.Builder
	used := 0
	for _, text := range word.FindAllString(line, -1) {
		if used > indent && used+shownWidth(text) > columns {
			text = strings.TrimLeft(text, " ")
			if used = indent; used+shownWidth(text) > columns && shownWidth(text) <= columns { // less indentation keeps the word whole
				used = columns - shownWidth(text)
			}
			wrapped.WriteString("\n" + strings.Repeat(" ", used))
		}
		wrapped.WriteString(text)
		used += shownWidth(text)
	}
	return wrapped.String()
}

// endsInQuote reports whether a text ends within quoted words of a user, which must not pass for a command.
func endsInQuote(text string) bool {
	return strings.Count(strings.NewReplacer(`\\`, "", `\"`, "").Replace(text), `"`)%2 == 1
}

func shownWidth(text string) int { return utf8.RuneCountInString(colorCode.ReplaceAllString(text, "")) }
