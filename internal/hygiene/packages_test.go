package hygiene_test

import (
	"go/parser"
	"go/token"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestPackageComments requires exactly one package comment in each package of all modules.
func TestPackageComments(t *testing.T) {
	comments := map[string]int{} // by folder
	require.NoError(t, filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(path) != ".go" || strings.HasSuffix(path, "_test.go") {
			return err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.ParseComments|parser.PackageClauseOnly)
		if err == nil {
			comments[filepath.Dir(path)] += min(len(file.Doc.Text()), 1)
		}
		return err
	}))
	for folder, count := range comments {
		assert.Equal(t, 1, count, "package comments in %s", folder)
	}
}
