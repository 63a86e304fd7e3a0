package upstream_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

var (
	firstCell   = regexp.MustCompile(`(?m)^\|[^|]*`)
	quotedName  = regexp.MustCompile("`([^`]*)`")
	declaration = regexp.MustCompile(`(?m)^(?:type|func(?: \([^)]*\))?) (\w+)`)
)

// TestNamesOnPage requires that Kubernetes declares each name in the first column of docs/reference/kubernetes.md.
func TestNamesOnPage(t *testing.T) {
	declared := declaredIn(t,
		"k8s.io/kubernetes/pkg/controller/daemon", "k8s.io/kubernetes/pkg/controller/daemon/util", "k8s.io/kubernetes/pkg/controller",
		"k8s.io/kubernetes/pkg/api/v1/pod", "k8s.io/kubectl/pkg/polymorphichelpers",
	)
	page, err := os.ReadFile("../../docs/reference/kubernetes.md")
	require.NoError(t, err)
	names := quotedName.FindAllStringSubmatch(strings.Join(firstCell.FindAllString(string(page), -1), "\n"), -1)
	require.NotEmpty(t, names)
	for _, name := range names {
		assert.True(t, declared[name[1]], "Kubernetes does not declare %s", name[1])
	}
}

// declaredIn returns the names of the functions, methods and types in packages. It reads their source, and compiles nothing.
func declaredIn(t *testing.T, packages ...string) map[string]bool {
	t.Helper()
	list := exec.CommandContext(t.Context(), "go", append([]string{"list", "-find", "-f", "{{.Dir}}"}, packages...)...)
	list.Stderr = os.Stderr
	folders, err := list.Output()
	require.NoError(t, err)
	declared := map[string]bool{}
	for folder := range strings.Lines(string(folders)) {
		files, err := filepath.Glob(filepath.Join(strings.TrimSpace(folder), "*.go"))
		require.NoError(t, err)
		for _, file := range files {
			if strings.HasSuffix(file, "_test.go") {
				continue
			}
			text, err := os.ReadFile(file)
			require.NoError(t, err)
			for _, match := range declaration.FindAllStringSubmatch(string(text), -1) {
				declared[match[1]] = true
			}
		}
	}
	return declared
}
