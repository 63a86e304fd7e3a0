package hygiene_test

import (
	"io/fs"
	"os"
	"regexp"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// TestOverviewsShowTestedCode requires that the code in these package comments is part of an example.
func TestOverviewsShowTestedCode(t *testing.T) {
	files := os.DirFS(root)
	for _, folder := range []string{"daemonset", "rollout"} {
		comment, err := fs.ReadFile(files, folder+"/doc.go")
		require.NoError(t, err)
		block := fencedBlock{language: "go", before: "<!-- " + folder + "/example_test.go -->"}
		for _, line := range regexp.MustCompile(`(?m)^//\t(.*)$`).FindAllStringSubmatch(string(comment), -1) {
			block.lines = append(block.lines, line[1])
		}
		assert.NoError(t, checkBlock(files, block), folder)
	}
}

// TestArchitectureLeadsToCode requires that each function of the tour is in the file that the tour names.
func TestArchitectureLeadsToCode(t *testing.T) {
	files := os.DirFS(root)
	page, err := fs.ReadFile(files, "docs/architecture.md")
	require.NoError(t, err)
	places := regexp.MustCompile("`(\\w+)` in `([\\w/]+\\.go)`").FindAllStringSubmatch(string(page), -1)
	require.NotEmpty(t, places)
	for _, place := range places {
		source, err := fs.ReadFile(files, place[2])
		require.NoError(t, err)
		declaration := regexp.MustCompile(`(?m)^(func|type) (\([^)]*\) )?` + place[1] + `\b`)
		assert.True(t, declaration.Match(source), "%s does not declare %s", place[2], place[1])
	}
}
