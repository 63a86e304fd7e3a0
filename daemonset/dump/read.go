package dump

import (
	"bufio"
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"strconv"
	"strings"

	"github.com/daemonplan/daemonplan/internal/yamltext"
)

// source describes a file.
type source struct {
	name    string // for messages
	implied header // of objects without a kind; zero if the name of the file implies none
}

// readText adds the objects of a YAML or JSON text. It may overwrite the text. The error is a *SyntaxError.
func (c *Cluster) readText(src source, text []byte) error {
	file := src.name
	text = yamltext.Normalize(text)
	line, counted := 0, 0
	for doc := range documents(text) {
		line += bytes.Count(text[counted:doc.offset], []byte("\n"))
		counted = doc.offset
		if err := c.addText(doc.text, line, Place{File: file, Document: doc.number}); err != nil {
			return &SyntaxError{File: file, Document: doc.number, Err: err}
		}
	}
	return nil
}

// Lines iterates over a file with one snapshot per line, as a JSON object or list. It skips blank lines. An invalid line
// yields a *SyntaxError, and Lines continues with the next line. It stops after an error of the reader.
func Lines(file string, r io.Reader) iter.Seq2[*Cluster, error] {
	return func(yield func(*Cluster, error) bool) {
		reader := bufio.NewReaderSize(r, 1<<16)
		at := Place{File: file}
		for line := 0; ; line++ {
			text, err := reader.ReadBytes('\n')
			if line == 0 {
				text = bytes.TrimPrefix(text, []byte("\ufeff"))
			}
			if text = bytes.TrimSpace(text); len(text) > 0 {
				at.Document++
				if !yield(readLine(text, line, at)) {
					return
				}
			}
			if err != nil {
				if !errors.Is(err, io.EOF) {
					yield(nil, fmt.Errorf("%s: %w", file, err))
				}
				return
			}
		}
	}
}

func readLine(text []byte, line int, at Place) (*Cluster, error) {
	c := &Cluster{}
	err := errNoObject
	if isObject(text) {
		err = checkJSON(text, line)
	}
	if err == nil {
		err = c.addDocument(text, at)
	}
	if err != nil {
		return nil, &SyntaxError{File: at.File, Document: at.Document, Err: err}
	}
	return c, nil
}

// otherBreaks contains characters that only YAML treats as line breaks. kubectl writes them into quoted strings, and indents
// the text after them.
const otherBreaks = "\u0085\u2028\u2029"

var errOtherBreak = errors.New("has text at the start of a line after U+0085, U+2028 or U+2029, which must be escaped")

// hidesLine reports whether text at the start of a line follows one of the otherBreaks. The reader could overlook a document
// there, because it only looks at the text after a line feed.
func hidesLine(text []byte) bool {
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

// addText adds the objects of a JSON or YAML document that begins after the given number of lines.
func (c *Cluster) addText(text []byte, line int, at Place) error {
	start := contentStart(text)
	if !looksLikeJSON(text[start:]) {
		return c.addYAML(text, line, at)
	}
	line += bytes.Count(text[:start], []byte("\n"))
	if err := checkJSON(text[start:], line); err != nil {
		return err
	}
	return c.addDocument(text[start:], at)
}

// checkJSON returns an error with the line and column of the first mistake. The text begins after the given number of
// lines.
func checkJSON(text []byte, line int) error {
	if json.Valid(text) {
		return nil
	}
	var raw json.RawMessage
	err := json.Unmarshal(text, &raw)
	var syntax *json.SyntaxError
	if !errors.As(err, &syntax) {
		return err
	}
	before := text[:min(max(0, int(syntax.Offset)-1), len(text))]
	line += bytes.Count(before, []byte("\n"))
	column := len(before) - bytes.LastIndexByte(before, '\n')
	return fmt.Errorf("line %d, column %d: %w", line+1, column, err)
}

// shiftLine adds a number of lines to the line number in a YAML error.
func shiftLine(message string, line int) string {
	const prefix = "yaml: line "
	_, rest, ok := strings.Cut(message, prefix)
	if !ok {
		return message
	}
	number, rest, _ := strings.Cut(rest, ":")
	n, err := strconv.Atoi(number)
	if err != nil {
		return message
	}
	return fmt.Sprintf("line %d:%s", n+line, rest)
}
