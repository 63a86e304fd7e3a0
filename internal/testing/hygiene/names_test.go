package hygiene_test

import (
	"cmp"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// nameRow matches the first two cells of a row in docs/reference/kubernetes.md.
var nameRow = regexp.MustCompile(`(?m)^\|([^|]*)\|([^|]*)\|`)

// TestKubernetesNames requires that our names in docs/reference/kubernetes.md exist. The comment of an exported one must
// name its counterparts, so that a search for them finds it. A test in examples/upstream checks the names of Kubernetes.
func TestKubernetesNames(t *testing.T) {
	page, err := os.ReadFile(filepath.Join(root, "docs/reference/kubernetes.md"))
	require.NoError(t, err)
	rows := nameRow.FindAllStringSubmatch(string(page), -1)
	require.Greater(t, len(rows), 2, "the table needs rows below its head")
	comments := commentsByName(t)
	for _, row := range rows[2:] {
		theirs, ours := namesIn(row[1]), namesIn(row[2])
		assert.NotEmpty(t, theirs, row[0])
		assert.NotEmpty(t, ours, row[0])
		for _, name := range ours {
			comment, exists := comments[name]
			assert.True(t, exists, "%s does not exist", name)
			if !exists || !isExportedName(name) {
				continue
			}
			for _, counterpart := range theirs {
				assert.Regexp(t, `\b`+regexp.QuoteMeta(counterpart)+`\b`, comment, "the comment of %s must name %s", name, counterpart)
			}
		}
	}
}

func namesIn(cell string) []string {
	names := codeSpan.FindAllString(cell, -1)
	for i, name := range names {
		names[i] = strings.Trim(name, "`")
	}
	return names
}

// isExportedName reports whether all parts of a name after its package are exported.
func isExportedName(name string) bool {
	return !slices.ContainsFunc(strings.Split(name, ".")[1:], func(part string) bool { return !token.IsExported(part) })
}

// commentsByName returns the comments in the public packages, by package.Function, package.Type.Method and package.Type.Field.
func commentsByName(t *testing.T) map[string]string {
	t.Helper()
	comments := map[string]string{}
	for _, folder := range publicPackages(t) {
		files, err := filepath.Glob(filepath.Join(root, folder, "*.go"))
		require.NoError(t, err)
		for _, name := range files {
			if strings.HasSuffix(name, "_test.go") {
				continue
			}
			file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.ParseComments|parser.SkipObjectResolution)
			require.NoError(t, err)
			addComments(comments, path.Base(folder)+".", file)
		}
	}
	return comments
}

func addComments(comments map[string]string, prefix string, file *ast.File) {
	ast.Inspect(file, func(node ast.Node) bool {
		switch node := node.(type) {
		case *ast.FuncDecl:
			comments[prefix+receiverPrefix(node)+node.Name.Name] = node.Doc.Text()
			return false
		case *ast.TypeSpec:
			if structure, ok := node.Type.(*ast.StructType); ok {
				for _, field := range structure.Fields.List {
					for _, name := range field.Names {
						comments[prefix+node.Name.Name+"."+name.Name] = cmp.Or(field.Doc, field.Comment).Text()
					}
				}
			}
		}
		return true
	})
}

// receiverPrefix returns "Type." for a method, and nothing for a function.
func receiverPrefix(function *ast.FuncDecl) string {
	if function.Recv != nil {
		for node := range ast.Preorder(function.Recv.List[0].Type) {
			if name, ok := node.(*ast.Ident); ok {
				return name.Name + "."
			}
		}
	}
	return ""
}
