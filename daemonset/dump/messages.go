package dump

import (
	"bytes"
	"errors"
	"fmt"
	"regexp"
	"strings"
)

// maxMatched is the most bytes of a line that patterns look at, because a JSON dump can be one line.
const maxMatched = 200

const (
	mayLackObjects = "objects can be missing"
	logStart       = "==== START logs for "
)

var (
	// failure matches the messages that mean that objects can be missing.
	failure = regexp.MustCompile(`^(Error from server|[Ee]rror: |Unable to connect|The connection to the server)`)
	// message matches the other lines that kubectl, Helm and terminals put between objects.
	message = regexp.MustCompile(`^([IWEF]\d{4} \d\d:|(?i:warning): |\w+\.go:\d+: |No resources found|Cluster info dumped|` +
		`(Pulled|Digest): |(HOOKS|MANIFEST):\n|\$ |` + "```)")
	// continuation matches the further lines of a message of kubectl -v=8.
	continuation = regexp.MustCompile(`^(\t.*\n| >.*\n)*`)
	// table matches the default output of kubectl get, and that of -o name.
	table = regexp.MustCompile(`^(NAME(SPACE)?  |(daemonset\.apps|node|pod)/)`)
	// data matches lines that can belong to an object, and firstData those that usually begin one.
	data      = regexp.MustCompile(`^(\[[^\w]|[\s{}\]#%"'&!?|>-]|\.\.\.\s|[a-z][\w.-]*\s*:\s)`)
	firstData = regexp.MustCompile(`^(---|[{#]|\[[^\w]|- |(apiVersion|kind|items|metadata):)`)
)

// noted is a text, with notes about the parts of its original that it lacks.
type noted struct {
	text  []byte
	notes []string
}

// removeMessages empties the lines of a text that are messages or logs, so that other lines keep their numbers. It
// overwrites the text.
func removeMessages(text []byte) (noted, error) {
	var messages, failures skippedLines
	preamble, logs := endOfPreamble(text), 0
	if preamble == 0 && table.Match(text) {
		return noted{}, errors.New("is a table or a list of names; create the dump with: " + dumpCommand)
	}
	rest := text[:0]
	for at := 0; at < len(text); {
		end := endOfMessage(text, at, preamble)
		line := text[at:min(lineEnd(text, at), at+maxMatched)]
		switch {
		case end < 0:
			return noted{}, fmt.Errorf("line %d: the log has no END line; the dump may be cut off", countLines(rest)+1)
		case end == at:
			end = lineEnd(text, at)
			rest, at = append(rest, text[at:end]...), end
			continue
		case bytes.HasPrefix(line, []byte(logStart)):
			logs++
		case failure.Match(line):
			failures.add(line)
		default:
			messages.add(line)
		}
		for range countLines(text[at:end]) {
			rest = append(rest, '\n')
		}
		at = end
	}
	notes := append(failures.note(mayLackObjects+"; skipped error messages"), messages.note("skipped messages")...)
	if logs > 0 {
		notes = append(notes, fmt.Sprintf("skipped logs of containers: %d", logs))
	}
	return noted{text: rest, notes: notes}, nil
}

// endOfMessage returns where the message or log ends that begins at a line. The result is at if the line is data.
func endOfMessage(text []byte, at, preamble int) int {
	end := lineEnd(text, at)
	line := text[at:min(end, at+maxMatched)]
	upTo := func(last string) int {
		if i := bytes.Index(text[at:], []byte(last)); i >= 0 {
			return at + i + len(last)
		}
		return len(text)
	}
	switch {
	case strings.IndexByte(" \n-{}#", line[0]) >= 0: // most lines
		return at
	case bytes.HasPrefix(line, []byte(logStart)):
		return endOfLog(text, at)
	case string(line) == "USER-SUPPLIED VALUES:\n": // of Helm
		return upTo("\nHOOKS:\n")
	case string(line) == "NOTES:\n":
		return upTo("\n---\n")
	case at >= preamble && !isMessage(line):
		return at
	}
	return end + len(continuation.Find(text[end:]))
}

func isMessage(line []byte) bool { return message.Match(line) || failure.Match(line) }

// endOfPreamble returns the length of the text above the first object. Any tool can write there, such as a plugin for
// credentials. It returns 0 if no object follows, so that the parser reports the text.
func endOfPreamble(text []byte) int {
	at := 0
	for line := range bytes.Lines(text) {
		start := line[:min(len(line), maxMatched)]
		switch {
		case firstData.Match(start), string(start) == "USER-SUPPLIED VALUES:\n":
			return at
		case line[0] != '\n' && data.Match(start) && !isMessage(start):
			return 0
		}
		at += len(line)
	}
	return 0
}

// endOfLog returns where a log of kubectl cluster-info dump ends, or -1. The end marker can be in the middle of a line,
// because a log need not end with a line feed.
func endOfLog(text []byte, start int) int {
	marker := bytes.Replace(bytes.TrimSpace(text[start:lineEnd(text, start)]), []byte("START"), []byte("END"), 1)
	i := bytes.Index(text[start:], marker)
	if i < 0 {
		return -1
	}
	return lineEnd(text, start+i)
}

type skippedLines struct {
	count int
	first string
}

func (s *skippedLines) add(line []byte) {
	if s.count++; s.count == 1 {
		s.first = strings.TrimSpace(string(line))
	}
}

func (s *skippedLines) note(what string) []string {
	if s.count == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s: %d, such as %q", what, s.count, s.first)}
}
