package hygiene_test

import (
	"go/ast"
	"go/doc"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// publicPackages returns the folders of the packages that users import from the root module and the adapters.
func publicPackages(t *testing.T) []string {
	t.Helper()
	folders := []string{"clusterapi/clientgo", "clusterapi/controllerruntime"}
	for _, p := range goList(t, root, "./...") {
		folder, below := strings.CutPrefix(p.ImportPath, module+"/")
		if below && !strings.HasPrefix(folder, "examples/") && !strings.Contains(p.ImportPath+"/", "/internal/") {
			folders = append(folders, folder)
		}
	}
	return folders
}

// TestRootComment requires a doc link to each public package in the comment of the root package.
func TestRootComment(t *testing.T) {
	text, err := os.ReadFile(filepath.Join(root, "doc.go"))
	require.NoError(t, err)
	for _, folder := range publicPackages(t) {
		assert.Contains(t, string(text), "["+module+"/"+folder+"]")
	}
}

// TestExamples requires an example with output in each package that users call.
func TestExamples(t *testing.T) {
	for _, folder := range append(publicPackages(t), "examples/drain/gate") {
		paths, err := filepath.Glob(filepath.Join(root, folder, "*example*_test.go"))
		require.NoError(t, err)
		var files []*ast.File
		for _, path := range paths {
			file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments)
			require.NoError(t, err)
			files = append(files, file)
		}
		needsT := folder == "clusterapi/contract" // an example has no *testing.T, so a test of that package runs it
		isUsable := func(e *doc.Example) bool { return e.Output != "" || needsT }
		assert.True(t, slices.ContainsFunc(doc.Examples(files...), isUsable), "%s needs an example with output in example_test.go", folder)
	}
}
