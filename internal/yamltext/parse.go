package yamltext

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"
)

// Parse parses a text with one value, and checks the limits. A text without a value is null. The text begins in firstLine of
// its file; the lines of values and errors are those of the file.
func Parse(text []byte, firstLine int, limits Limits) (*yaml.Node, error) {
	value, err := parse(text)
	if err != nil {
		return nil, describe(err, text, firstLine)
	}
	shift(value, firstLine-1)
	w := walk{Limits: limits}
	return value, w.visit(value, nil, 0)
}

var errSecondDocument = errors.New("a second document begins; write only one")

// parse reads the whole text, because the YAML package stops after the first value.
func parse(text []byte) (*yaml.Node, error) {
	const null = "!!null"
	value := &yaml.Node{Kind: yaml.ScalarNode, Tag: null, Line: 1}
	decoder := yaml.NewDecoder(bytes.NewReader(text))
	for {
		var document yaml.Node
		switch err := decoder.Decode(&document); {
		case errors.Is(err, io.EOF):
			return value, nil
		case err != nil:
			return nil, err
		case len(document.Content) == 0 || document.Content[0].Tag == null && document.Content[0].Kind == yaml.ScalarNode:
		case value.Tag != null:
			return nil, errSecondDocument
		default:
			value = document.Content[0]
		}
	}
}

func shift(value *yaml.Node, lines int) {
	value.Line += lines
	for _, part := range value.Content {
		shift(part, lines)
	}
}

var errorText = regexp.MustCompile(`(?s)^(?:yaml: )?(?:line (\d+): )?(.{0,100})`)

// maxSearched is the size of the largest text in which describe searches the line of an error.
const maxSearched = 256 << 10

// describe adds the line and a hint to an error of the parser. The parser often names the line in which a mapping begins, so
// describe searches the shortest start of the text that has the same error.
func describe(err error, text []byte, firstLine int) error {
	parts := errorText.FindStringSubmatch(err.Error())
	cause := parts[2]
	if len(text) > maxSearched {
		line, _ := strconv.Atoi(cmp.Or(parts[1], "1"))
		return fmt.Errorf("line %d or below: %s", firstLine+line-1, cause)
	}
	lines := bytes.SplitAfter(text, []byte("\n"))
	ends, end := make([]int, len(lines)), 0
	for i, line := range lines {
		end += len(line)
		ends[i] = end
	}
	i, _ := slices.BinarySearchFunc(ends, err.Error(), func(end int, want string) int {
		if _, err := parse(text[:end]); err != nil && err.Error() == want {
			return 0
		}
		return -1
	})
	return fmt.Errorf("line %d: %s%s", firstLine+i, cause, hint(string(lines[i]), cause))
}

// RenderHint is the advice for a text with template actions.
const RenderHint = "render the template first, for example with helm template"

func hint(line, cause string) string {
	switch {
	case strings.Contains(line, "{{"):
		return "; " + RenderHint
	case strings.HasPrefix(strings.TrimLeft(line, " "), "\t"):
		return "; indent with spaces, not with tabs"
	case strings.Contains(line, "\u00a0"):
		return "; replace the no-break space with a space"
	case strings.Contains(cause, "<document start>"):
		return "; the value above ends before this line, so check the indentation of its first line"
	case strings.Contains(cause, "expected key"), strings.Contains(cause, "'-' indicator"), strings.Contains(cause, "in this context"):
		return `; check the indentation, and put values that contain ": " in quotes`
	}
	return ""
}
