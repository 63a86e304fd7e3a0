package hygiene_test

import (
	"errors"
	"fmt"
	"go/build"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	sourceComment   = regexp.MustCompile(`^<!-- (\S*[./]\S*) -->$`)
	ignoredByGo     = regexp.MustCompile(`(^|/)([._]|testdata/)`)
	testPackage     = regexp.MustCompile(`(?m)^package \w+_test$`)
	exampleFunction = regexp.MustCompile(`(?m)^(//.*\n)*func Example\w*\(\) \{$`)
)

// TestBlocks requires that the pages show only code that is compiled, and only output that a test compares.
//
// The line before each block of Go is <!-- PATH -->, with the path of a Go file from the root of the repository.
// The block must equal consecutive lines of that file, apart from their common indentation. A line "// ..." leaves lines out.
// A block with "package main" and "func main()" can also show an Example of a package x_test.
// Any other block after such a comment is compared in the same way, for example with a golden file.
func TestBlocks(t *testing.T) {
	files := os.DirFS(root)
	var withGo []string
	for _, page := range readPages(t, files) {
		for _, block := range page.blocks {
			assert.NoError(t, checkBlock(files, block), "%s:%d", page.path, block.line)
			if block.isGo() {
				withGo = append(withGo, page.path)
			}
		}
	}
	require.Subset(t, withGo, []string{"README.md", "docs/library.md", "docs/schedulers.md", "docs/golden-tests.md"})
}

func (b fencedBlock) isGo() bool { return b.language == "go" || b.language == "golang" }

func checkBlock(files fs.FS, block fencedBlock) error {
	comment := sourceComment.FindStringSubmatch(block.before)
	if comment == nil {
		if block.isGo() {
			return errors.New("the line before a block of Go must be <!-- PATH -->")
		}
		return nil
	}
	name := comment[1]
	data, err := fs.ReadFile(files, name)
	if err != nil {
		return err
	}
	if block.isGo() && !isCompiled(files, name) {
		return fmt.Errorf("go test does not compile %s", name)
	}
	source, lines := splitLines(string(data)), dedent(block.lines)
	if slices.Contains(lines, "package main") && slices.Contains(lines, "func main() {") {
		source = asProgram(source)
	}
	parts := splitAtOmissions(lines)
	if len(parts) == 0 {
		return errors.New("the block is empty")
	}
	for _, part := range parts {
		end, equal := findLines(source, part)
		if equal < len(part) {
			return fmt.Errorf("the block differs from %s at the line %q", name, part[equal])
		}
		source = source[end:]
	}
	return nil
}

// isCompiled reports whether the go command builds the file on Linux, without further tags.
func isCompiled(files fs.FS, name string) bool {
	linux := build.Default
	linux.GOOS, linux.JoinPath = "linux", path.Join
	linux.OpenFile = func(name string) (io.ReadCloser, error) { return files.Open(name) }
	matches, err := linux.MatchFile(path.Split(name))
	return err == nil && matches && path.Ext(name) == ".go" && !ignoredByGo.MatchString(name)
}

// asProgram turns a file with examples into a program, without the doc comments of the examples.
func asProgram(source []string) []string {
	text := testPackage.ReplaceAllString(strings.Join(source, "\n"), "package main")
	return splitLines(exampleFunction.ReplaceAllString(text, "func main() {"))
}

// splitAtOmissions returns the parts between the lines "// ...", without empty lines around them.
func splitAtOmissions(lines []string) [][]string {
	var parts [][]string
	for _, part := range regexp.MustCompile(`(?m)^\s*// \.\.\.$`).Split(strings.Join(lines, "\n"), -1) {
		if part = strings.Trim(part, "\n"); part != "" {
			parts = append(parts, dedent(splitLines(part)))
		}
	}
	return parts
}

// findLines returns the end of the first and longest match of part in source, and the number of equal lines in it.
func findLines(source, part []string) (end, equal int) {
	for start, first := range source {
		indentation, ok := strings.CutSuffix(strings.TrimRight(first, " \t"), part[0])
		if !ok || strings.TrimSpace(indentation) != "" {
			continue
		}
		n := 0
		for n < len(part) && start+n < len(source) &&
			strings.TrimRight(source[start+n], " \t") == strings.TrimRight(indentation+part[n], " \t") {
			n++
		}
		if n > equal {
			end, equal = start+n, n
		}
	}
	return end, equal
}

// dedent removes the common indentation, and the space at the end of each line.
func dedent(lines []string) []string {
	common := strings.TrimLeft(strings.Join(lines, "\n"), "\n")
	common = strings.TrimSuffix(common, strings.TrimLeft(common, " \t"))
	for _, line := range lines {
		for strings.TrimSpace(line) != "" && !strings.HasPrefix(line, common) {
			common = common[:len(common)-1]
		}
	}
	result := make([]string, len(lines))
	for i, line := range lines {
		result[i] = strings.TrimRight(strings.TrimPrefix(line, common), " \t")
	}
	return result
}

func TestBlocksFindsProblems(t *testing.T) {
	const source = "package a_test\n\n// Example counts.\nfunc Example_count() {\n\tone()\n\tif two() {\n\t\tthree()\n\t}\n}\n"
	files := fstest.MapFS{
		"a/a_test.go":       {Data: []byte(source)},
		"a/ignored_test.go": {Data: []byte("//go:build ignore\n\n" + source)},
		"a/testdata/a.go":   {Data: []byte(source)},
		"a/testdata/a.txt":  {Data: []byte("first\n  second\n")},
	}
	const start = "<!-- a/a_test.go -->\n```go\n"
	for name, c := range map[string]struct{ text, problem string }{
		"lines":           {start + "one()\nif two() {\n\tthree()\n}", ""},
		"omission":        {start + "package a_test\n\n// ...\n\none()\n\t// ...\n}", ""},
		"in a list":       {"  <!-- a/a_test.go -->\n  ```go\n  if two() {\n  \tthree()", ""},
		"program":         {start + "package main\n\nfunc main() {\n\tone()", ""},
		"golden file":     {"<!-- a/testdata/a.txt -->\n```\nfirst\n  second", ""},
		"plain block":     {"```\nanything", ""},
		"no comment":      {"```go\none()", "must be <!-- PATH -->"},
		"distant comment": {"<!-- a/a_test.go -->\n\n```go\none()", "must be <!-- PATH -->"},
		"no file":         {"<!-- a/b.go -->\n```go\none()", "does not exist"},
		"build tag":       {"<!-- a/ignored_test.go -->\n```go\none()", "does not compile"},
		"testdata":        {"<!-- a/testdata/a.go -->\n```go\none()", "does not compile"},
		"only omissions":  {start + "// ...", "is empty"},
		"changed line":    {start + "one()\nif four() {", `"if four() {"`},
		"part of a line":  {start + "ne()", `"ne()"`},
		"missing line":    {start + "one()\n\tthree()", `three()"`},
		"indentation":     {start + "if two() {\nthree()", `"three()"`},
		"order":           {start + "three()\n// ...\none()", `"one()"`},
		"changed program": {start + "package main\n\nfunc main() {\n\tfour()", `four()"`},
		"changed output":  {"<!-- a/testdata/a.txt -->\n```\nfirst\n  third", `third"`},
	} {
		t.Run(name, func(t *testing.T) {
			blocks := parsePage("page.md", c.text+"\n```\n").blocks
			require.Len(t, blocks, 1)
			if err := checkBlock(files, blocks[0]); c.problem == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.problem)
			}
		})
	}
}
