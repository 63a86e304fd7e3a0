package hygiene_test

import (
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path"
	"regexp"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	codeSpan = regexp.MustCompile("`[^`]*`")
	// linkTarget matches inline links and images, definitions of references, and HTML attributes.
	linkTarget  = regexp.MustCompile(`(?:\]\(|^\[[^\]^]+\]: +|\b(?:href|src)=")([^\s)"]+)`)
	headingLine = regexp.MustCompile(`^#{1,6} +(.*)`)
	htmlAnchor  = regexp.MustCompile(`<a (?:id|name)="([^"]+)"`)
	notInAnchor = regexp.MustCompile(`\]\([^)]*\)|[^\pL\pN _-]`)
)

// TestLinks requires that each relative link leads to a file, and to a heading if it names one.
func TestLinks(t *testing.T) {
	checked, broken := checkLinks(t, os.DirFS(root))
	require.Positive(t, checked)
	assert.Empty(t, strings.Join(broken, "\n"))
}

func checkLinks(t *testing.T, files fs.FS) (checked int, broken []string) {
	t.Helper()
	pages := readPages(t, files)
	anchors := map[string]map[string]bool{}
	for _, page := range pages {
		anchors[page.path] = page.anchors()
	}
	for _, page := range pages {
		for i, line := range page.prose {
			for _, link := range linkTarget.FindAllStringSubmatch(codeSpan.ReplaceAllString(line, ""), -1) {
				target, err := url.Parse(link[1])
				if err == nil && target.IsAbs() {
					continue
				}
				checked++
				if err != nil || !resolves(files, anchors, page.path, target) {
					broken = append(broken, fmt.Sprintf("%s:%d: %s", page.path, i+1, link[1]))
				}
			}
		}
	}
	return checked, broken
}

func resolves(files fs.FS, anchors map[string]map[string]bool, from string, target *url.URL) bool {
	name := from
	if target.Path != "" {
		name = path.Join(path.Dir(from), target.Path)
	}
	info, err := fs.Stat(files, name)
	if err != nil {
		return false
	}
	if info.IsDir() {
		name = path.Join(name, "README.md")
	}
	return target.Fragment == "" || path.Ext(name) != ".md" || anchors[name][target.Fragment]
}

// anchors returns the names that GitHub gives to the headings, and those of HTML anchors.
func (p markdownPage) anchors() map[string]bool {
	anchors := map[string]bool{}
	for _, line := range p.prose {
		for _, anchor := range htmlAnchor.FindAllStringSubmatch(line, -1) {
			anchors[anchor[1]] = true
		}
		heading := headingLine.FindStringSubmatch(strings.TrimSpace(line))
		if heading == nil {
			continue
		}
		base := strings.ReplaceAll(notInAnchor.ReplaceAllString(strings.ToLower(heading[1]), ""), " ", "-")
		name := base
		for n := 1; anchors[name]; n++ {
			name = fmt.Sprintf("%s-%d", base, n)
		}
		anchors[name] = true
	}
	return anchors
}

func TestLinksFindsProblems(t *testing.T) {
	checked, broken := checkLinks(t, fstest.MapFS{
		"README.md": {Data: []byte("# Top\n[a](docs/a.md#use-go-test-now) [b](docs/a.md#twice-1) [c](docs) [d](https://example.com/x) `[e](code)`\n" +
			"[f](docs/b.md) ![g](g.svg) [h](#bottom) [i](docs/a.md#comment)\n[j]: j.md\n")},
		"docs/a.md": {Data: []byte("# Use `go test`, now\n## Twice\n## Twice\n[up](../README.md#top)\n```\n# comment\n[k](code)\n```\n")},
	})
	assert.Equal(t, 9, checked)
	assert.Equal(t, []string{
		"README.md:3: docs/b.md", "README.md:3: g.svg", "README.md:3: #bottom", "README.md:3: docs/a.md#comment", "README.md:4: j.md",
	}, broken)
}
