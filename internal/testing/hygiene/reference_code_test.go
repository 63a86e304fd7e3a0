package hygiene_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// productFile is a Go file of the library or of a program. It has no types, because it can belong to any module.
type productFile struct {
	*ast.File
	folder   string // relative to the root
	comments ast.CommentMap
}

// productFiles returns the files of all modules, without tests and their tools.
func productFiles(t *testing.T) []productFile {
	t.Helper()
	tools := []string{"internal", "examples/e2e", "examples/upstream", "clusterapi/contract", "clusterapi/fake", "daemonset/plantest"}
	var files []productFile
	positions := token.NewFileSet()
	require.NoError(t, filepath.WalkDir(root, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || path == root {
			return err
		}
		name := strings.TrimPrefix(filepath.ToSlash(path), root+"/")
		if entry.IsDir() && (slices.Contains(tools, name) || entry.Name() == "testdata" || name[0] == '.') {
			return fs.SkipDir
		}
		if filepath.Ext(name) != ".go" || strings.HasSuffix(name, "_test.go") {
			return nil
		}
		file, err := parser.ParseFile(positions, path, nil, parser.ParseComments|parser.SkipObjectResolution)
		if err == nil {
			files = append(files, productFile{file, filepath.ToSlash(filepath.Dir(name)), ast.NewCommentMap(positions, file, file.Comments)})
		}
		return err
	}))
	return files
}

// nodesIn returns the nodes of one type in a syntax tree.
func nodesIn[T ast.Node](tree ast.Node) []T {
	var nodes []T
	for n := range ast.Preorder(tree) {
		if node, ok := n.(T); ok {
			nodes = append(nodes, node)
		}
	}
	return nodes
}

// literalText returns the value of a string literal, or an empty string for other expressions.
func literalText(e ast.Expr) string {
	if literal, ok := e.(*ast.BasicLit); ok && literal.Kind == token.STRING {
		text, _ := strconv.Unquote(literal.Value) // the parser has checked it
		return text
	}
	return ""
}

// keyedValue returns the value of a field in a composite literal, or nil.
func keyedValue(literal *ast.CompositeLit, key string) ast.Expr {
	for _, element := range literal.Elts {
		if pair, ok := element.(*ast.KeyValueExpr); ok {
			if name, ok := pair.Key.(*ast.Ident); ok && name.Name == key {
				return pair.Value
			}
		}
	}
	return nil
}

// declaredConstant is a constant with a value.
type declaredConstant struct {
	name, folder string
	kind         ast.Expr // nil without a type
	text         string   // empty unless the value is a string literal
	doc          *ast.CommentGroup
}

func declaredConstants(files []productFile) []declaredConstant {
	var constants []declaredConstant
	for _, file := range files {
		for _, group := range nodesIn[*ast.GenDecl](file.File) {
			for _, spec := range group.Specs {
				if spec, ok := spec.(*ast.ValueSpec); ok && group.Tok == token.CONST && len(spec.Values) > 0 {
					c := declaredConstant{spec.Names[0].Name, file.folder, spec.Type, literalText(spec.Values[0]), spec.Doc}
					if !group.Lparen.IsValid() {
						c.doc = group.Doc
					}
					constants = append(constants, c)
				}
			}
		}
	}
	return constants
}

// item returns the first paragraph of the doc comment as an item of a list, with the subject in place of the Go name.
func (c declaredConstant) item(t *testing.T, subject string) string {
	t.Helper()
	text, ok := strings.CutPrefix(firstParagraph(c.doc), c.name+" ")
	require.True(t, ok, "%s: the comment of %s must start with its name", c.folder, c.name)
	require.NotContains(t, text, "[", "%s: administrators read the first paragraph; put links into a second one", c.name)
	return "- **`" + subject + "`** " + text + "\n"
}

// firstParagraph returns the start of a comment in one line. Quoted text becomes code.
func firstParagraph(comment *ast.CommentGroup) string {
	text, _, _ := strings.Cut(comment.Text(), "\n\n")
	return regexp.MustCompile(`"([^"]+)"`).ReplaceAllString(strings.Join(strings.Fields(text), " "), "`$1`")
}
