// Package plain formats text for people. The output is always plain: one line stays one line.
package plain

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/util/duration"
)

// Lines collects indented lines.
type Lines struct{ strings.Builder }

// Add adds a line. Each level of indentation is two spaces.
func (l *Lines) Add(level int, line string) {
	l.WriteString(strings.Repeat("  ", level))
	l.WriteString(Printable(line))
	l.WriteByte('\n')
}

// AddStep is like Add, but puts a command at the end of the text on a line of its own, so that users can copy it.
// The text must end with our own words, because text from the cluster could pass for a command.
func (l *Lines) AddStep(level int, text string) {
	text, command := CutCommand(text)
	l.Add(level, text)
	if command != "" {
		l.Add(level+1, command)
	}
}

// lastCommand matches a command at the end of a text, and not one that a sentence only mentions.
var lastCommand = regexp.MustCompile(`^(.*:) (kubectl .*[^.])$`)

// CutCommand returns the text before the kubectl command with which it ends, and that command; empty if there is none.
func CutCommand(text string) (before, command string) {
	if found := lastCommand.FindStringSubmatch(text); found != nil {
		return found[1], found[2]
	}
	return text, ""
}

// Fits reports whether a line fits a terminal.
func Fits(line string) bool { return utf8.RuneCountInString(Printable(line)) <= Columns }

// Columns is the width of the usual terminal.
const Columns = 80

// Printable escapes characters that could end a line or control a terminal. Names from an API server have no
// such characters, but other texts can have them.
func Printable(s string) string {
	if strings.IndexFunc(s, func(r rune) bool { return !unicode.IsPrint(r) }) < 0 {
		return s
	}
	quoted := strconv.Quote(s)
	return quoted[1 : len(quoted)-1]
}

// Clip returns s, or the beginning of s if it is longer than 200 bytes. Messages in objects can have any length.
func Clip(s string) string {
	const maxLength = 200
	if len(s) <= maxLength {
		return s
	}
	return strings.ToValidUTF8(s[:maxLength], "") + "..."
}

// ClipMiddle is like Clip, but keeps the end, because wrapped errors end with their cause.
func ClipMiddle(s string) string { return keepEnds(s, 45, 150) }

// Message is like ClipMiddle, but keeps enough for the last lines of a log.
func Message(s string) string { return keepEnds(s, messageEnd, messageEnd) }

const (
	messageEnd = 400 // bytes
	dots       = " ... "
)

func keepEnds(s string, start, end int) string {
	if len(s) <= start+len(dots)+end {
		return s
	}
	return strings.ToValidUTF8(s[:start]+dots+s[len(s)-end:], "")
}

// ShellArg returns a name as one argument of a shell command. Names from an API server need no quotes, but a dump can have any name.
// NAME replaces one that could be an option, or whose quotes would not survive the escaping of the output.
func ShellArg(name string) string {
	switch {
	case name == "" || name[0] == '-' || strings.ContainsAny(name, `'"\`) || name != Printable(name):
		return "NAME"
	case strings.Trim(name, "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_./") != "":
		return "'" + name + "'"
	}
	return name
}

// Join shortens the parts as messages, and joins those that are not empty.
func Join(separator string, parts ...string) string {
	var clipped []string
	for _, part := range parts {
		if part != "" {
			clipped = append(clipped, Message(part))
		}
	}
	return strings.Join(clipped, separator)
}

// Words joins the parts that are not empty with spaces.
func Words(parts ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(parts), func(part string) bool { return part == "" }), " ")
}

// Count returns a number with its noun, such as "1 node" or "2 nodes".
func Count(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

// Nodes returns the number of nodes and the first names, such as "3 nodes (a, b and 1 more)". The limit is the
// number of names. If it is negative, there is no limit.
func Nodes(names []string, limit int) string { return Named(names, "node", limit) }

// Named is like [Nodes], with another noun.
func Named(names []string, noun string, limit int) string {
	text := Count(len(names), noun)
	if limit == 0 {
		return text
	}
	return text + " (" + List(names, limit) + ")"
}

// List returns the first names and the number of the others, such as "a, b and 1 more". A limit below 1 lists all.
func List(names []string, limit int) string {
	if limit > 0 && len(names) > limit {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:limit], ", "), len(names)-limit)
	}
	return strings.Join(names, ", ")
}

// Time returns a time in UTC and RFC 3339. The zero time is "an unknown time".
func Time(t time.Time) string {
	if t.IsZero() {
		return "an unknown time"
	}
	return t.UTC().Format(time.RFC3339)
}

// For says how long something has lasted, as in "for 47m". It changes once a minute at most, and is empty if a time is unknown.
func For(since, now time.Time) string {
	switch minutes := now.Sub(since).Truncate(time.Minute); {
	case since.IsZero() || now.Before(since):
		return ""
	case minutes == 0:
		return "for less than 1m"
	case minutes == time.Minute:
		return "for 1m"
	default:
		return "for " + duration.HumanDuration(minutes)
	}
}

// In says how soon a later time is, as in "in 9m". It rounds up to minutes.
func In(later, now time.Time) string {
	return "in" + strings.TrimPrefix(For(now, later.Add(time.Minute-time.Nanosecond)), "for")
}

// After returns the text after a separator, or nothing if the text is empty.
func After(separator, text string) string {
	if text == "" {
		return ""
	}
	return separator + text
}

// ForUpTo is like [For], for several things. It gives the longest duration, and says so if they differ. Zero times do not count.
func ForUpTo(since []time.Time, now time.Time) string {
	known := slices.DeleteFunc(slices.Clone(since), time.Time.IsZero)
	if len(known) == 0 {
		return ""
	}
	longest := For(slices.MinFunc(known, time.Time.Compare), now)
	if longest == For(slices.MaxFunc(known, time.Time.Compare), now) {
		return longest
	}
	return strings.Replace(longest, "for ", "for up to ", 1)
}

// Until returns " until TIME", which continues the text about a wait. It is empty for the zero time.
func Until(t time.Time) string {
	if t.IsZero() {
		return ""
	}
	return " until " + Time(t)
}

// MarkPrefix begins the annotations that stand for unknown fields of a template.
const MarkPrefix = "unknown-field/"

// MarkedFields returns the fields that package dump has replaced by these annotations. The program in the cluster sees the fields themselves.
func MarkedFields(annotations map[string]string) []string {
	var fields []string
	for _, key := range slices.Sorted(maps.Keys(annotations)) {
		if field, ok := strings.CutPrefix(key, MarkPrefix); ok {
			fields = append(fields, field)
		}
	}
	return fields
}
