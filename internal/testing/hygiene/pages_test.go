package hygiene_test

import (
	"io/fs"
	"path"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// markdownPage is a Markdown file, split into prose and fenced blocks.
type markdownPage struct {
	path   string   // from the root of the repository
	prose  []string // one entry for each line; empty within a block
	blocks []fencedBlock
}

type fencedBlock struct {
	line     int    // number of the line with the opening fence
	before   string // the line before the opening fence
	language string
	lines    []string
}

// readPages returns all Markdown files, whether git tracks them or not.
func readPages(t *testing.T, files fs.FS) []markdownPage {
	t.Helper()
	var pages []markdownPage
	require.NoError(t, fs.WalkDir(files, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case entry.IsDir() && (name == ".git" || name == "dist" || entry.Name() == "testdata"):
			return fs.SkipDir
		case entry.IsDir() || path.Ext(name) != ".md":
			return nil
		}
		text, err := fs.ReadFile(files, name)
		pages = append(pages, parsePage(name, string(text)))
		return err
	}))
	require.NotEmpty(t, pages)
	return pages
}

func parsePage(name, text string) markdownPage {
	page := markdownPage{path: name}
	var fence, before string // fence is empty outside of a block
	for i, line := range splitLines(text) {
		trimmed, prose := strings.TrimSpace(line), ""
		switch {
		case fence != "" && strings.HasPrefix(trimmed, fence) && strings.Trim(trimmed, "`~") == "":
			fence = ""
		case fence != "":
			block := &page.blocks[len(page.blocks)-1]
			block.lines = append(block.lines, line)
		case strings.HasPrefix(trimmed, "```") || strings.HasPrefix(trimmed, "~~~"):
			info := strings.TrimLeft(trimmed, "`~")
			fence = strings.TrimSuffix(trimmed, info)
			language, _, _ := strings.Cut(strings.ToLower(strings.TrimSpace(info)), " ")
			page.blocks = append(page.blocks, fencedBlock{line: i + 1, before: before, language: language})
		default:
			prose = line
		}
		page.prose, before = append(page.prose, prose), trimmed
	}
	return page
}

func splitLines(text string) []string {
	return strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n")
}
