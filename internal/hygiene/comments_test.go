package hygiene_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// retired contains words that are unclear in a comment, and the words to write instead.
var retired = map[string]string{
	"whoever": "user or caller", "somebody": "user or caller", "nobody": "no user, or the passive voice",
	"judge": "evaluate", "judges": "evaluates", "muster": "rules",
	"trouble": "problem", "story": "explanation", "fleet": "cluster or all nodes",
	"wakes": "triggers", "woken": "triggered", "gone": "deleted", "undeleted": "still terminating",
	"twin": "duplicate", "twins": "duplicates", "successor": "replacement", "settled": "complete or satisfied",
	"oddities": "warnings", "obstacle": "finding", "sighting": "observation",
}

var (
	quoted  = regexp.MustCompile(`"[^"]*"`)
	word    = regexp.MustCompile(`\w+`)
	end     = regexp.MustCompile(`[.:;?!]\s|\n\s*\n|\n\s*- |\n\s*\d+\. `) // of a sentence, a paragraph or an item of a list
	opening = regexp.MustCompile(`(?:^|[.:?!] )(Who|Whoever|What|One that)\b`)
)

// commentProblems returns the problems in the words of a comment. It ignores quoted text.
func commentProblems(comment string) []string {
	var problems []string
	text := quoted.ReplaceAllString(strings.Join(strings.Fields(comment), " "), "")
	for _, match := range opening.FindAllStringSubmatch(text, -1) {
		problems = append(problems, "a sentence starts with "+match[1]+": start with a noun")
	}
	for _, w := range word.FindAllString(text, -1) {
		if replacement, ok := retired[strings.ToLower(w)]; ok {
			problems = append(problems, w+": write "+replacement)
		}
	}
	for _, sentence := range end.Split(quoted.ReplaceAllString(comment, "q"), -1) {
		if words := strings.Fields(sentence); len(words) > 25 {
			problems = append(problems, "a sentence has more than 25 words: "+strings.Join(words[:5], " "))
		}
	}
	return problems
}

// TestComments checks the comments of all modules, and that each package has exactly one package comment.
func TestComments(t *testing.T) {
	packageComments := map[string]int{} // by folder
	require.NoError(t, filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" {
			return err
		}
		positions := token.NewFileSet()
		file, err := parser.ParseFile(positions, path, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		folder, _ := filepath.Rel(root, filepath.Dir(path))
		if !strings.HasSuffix(path, "_test.go") {
			packageComments[folder] += 0 // a package without a comment is in the map
			if file.Doc.Text() != "" {
				packageComments[folder]++
			}
		}
		for _, comment := range file.Comments {
			for _, problem := range commentProblems(withoutCode(comment)) {
				t.Errorf("%s: %s", positions.Position(comment.Pos()), problem)
			}
		}
		return nil
	}))
	for folder, count := range packageComments {
		if count != 1 {
			t.Errorf("%s has %d package comments", folder, count)
		}
	}
}

// withoutCode returns the text of a comment without its indented blocks, and without the output of an example.
func withoutCode(comment *ast.CommentGroup) string {
	text, _, _ := strings.Cut(comment.Text(), "Output:")
	lines := strings.Split(text, "\n")
	return strings.Join(slices.DeleteFunc(lines, func(line string) bool { return strings.HasPrefix(line, "\t") }), "\n")
}

func TestCommentProblems(t *testing.T) {
	require.Equal(t, []string{"a sentence starts with Who: start with a noun", "Nobody: write no user, or the passive voice"},
		commentProblems("Sync syncs.\nWho calls it waits. Nobody knows."))
	require.Equal(t, []string{"a sentence has more than 25 words: Sync and and and and"}, commentProblems("Sync "+strings.Repeat("and ", 25)))
	require.Empty(t, commentProblems(`Sync reports what changed, for callers who wait for "gone".`))
}
