package hygiene_test

import (
	"os"
	"path/filepath"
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
