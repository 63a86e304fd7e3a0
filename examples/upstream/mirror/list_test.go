// Package mirror_test writes and checks list.txt, which names the parts of Kubernetes that daemonplan mirrors.
// It only parses the source of Kubernetes, and must not import it.
package mirror_test

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const (
	root     = "../../.." // folder of the checkout
	listFile = "list.txt"
)

var (
	version = flag.String("mirror.version", "", "version of Kubernetes for TestWriteList")
	output  = flag.String("mirror.output", "", "file that TestWriteList writes")
)

const intro = `# What daemonplan mirrors of Kubernetes. .ci/mirror writes this file, and sources_test.go selects its content.
# Paths of Kubernetes lack "k8s.io/". Below the path of a file, a name has a digest and our file if we mirror it.
`

// list returns the content of list.txt.
func list(source *tree, version string) (string, error) {
	goMod, err := fs.ReadFile(source.modules["kubernetes"], "go.mod")
	if err != nil {
		return "", err
	}
	var goVersion []string
	for line := range strings.Lines(string(goMod)) {
		if strings.HasPrefix(line, "go ") {
			goVersion = append(goVersion, strings.TrimSpace(line))
		}
	}
	var text strings.Builder
	text.WriteString(intro + section("Kubernetes "+version+" needs", goVersion))
	for _, s := range sources {
		text.WriteString(source.functions(s))
	}
	for _, c := range catalogs {
		text.WriteString(section(c.title+": "+strings.Join(c.ours, " "), c.lines(source)))
	}
	return text.String(), source.err
}

// download returns the modules of a version of Kubernetes from the module cache.
func download(t *testing.T, version string) map[string]fs.FS {
	t.Helper()
	folders := map[string]fs.FS{}
	for _, name := range modules {
		module := "k8s.io/" + name + "@v0" + strings.TrimPrefix(version, "v1")
		if name == "kubernetes" {
			module = "k8s.io/kubernetes@" + version
		}
		// Outside the checkout, the go command changes no go.sum.
		command := exec.CommandContext(t.Context(), "go", "mod", "download", "-json", module)
		command.Dir, command.Stderr = t.TempDir(), os.Stderr
		command.Env = append(command.Environ(), "GOWORK=off")
		printed, err := command.Output()
		var result struct{ Dir, Error string }
		if json.Unmarshal(printed, &result) != nil {
			t.Fatalf("go mod download %s failed: %v", module, err)
		}
		if result.Error != "" {
			t.Fatal(downloadError(module, version, result.Error))
		}
		folders[name] = os.DirFS(result.Dir)
	}
	return folders
}

func downloadError(module, version, message string) string {
	if needed := regexp.MustCompile(`requires go >= (\S+)`).FindStringSubmatch(message); needed != nil {
		return fmt.Sprintf("%s needs Go %s or newer; run: GOTOOLCHAIN=go%[2]s .ci/mirror %s", module, needed[1], version)
	}
	return fmt.Sprintf("cannot download %s: %s", module, message)
}

func generate(t *testing.T, version string) string {
	t.Helper()
	text, err := list(newTree(download(t, version)), version)
	if err != nil {
		t.Fatalf("cannot read Kubernetes %s; if its syntax is new, set GOTOOLCHAIN to the version in its go.mod: %v", version, err)
	}
	return text
}

// TestWriteList does the work of .ci/mirror.
func TestWriteList(t *testing.T) {
	if *output == "" {
		t.Skip("only .ci/mirror runs this")
	}
	if err := os.WriteFile(*output, []byte(generate(t, *version)), 0o644); err != nil {
		t.Fatal(err)
	}
}

// TestListIsCurrent compares the list with the version of Kubernetes that the workspace selects.
func TestListIsCurrent(t *testing.T) {
	command := exec.CommandContext(t.Context(), "go", "list", "-m", "-f", "{{.Version}}", "k8s.io/kubernetes")
	command.Stderr = os.Stderr
	printed, err := command.Output()
	if err != nil {
		t.Fatal(err)
	}
	required := string(bytes.TrimSpace(printed))
	stored, err := os.ReadFile(listFile)
	if err != nil {
		t.Fatal(err)
	}
	want := generate(t, required)
	if string(stored) != want {
		t.Errorf("%s is not current; run .ci/mirror %s, and read its git diff", listFile, required)
	}
	for line := range strings.Lines(want) {
		if strings.Contains(line, missing) {
			t.Errorf("Kubernetes %s lacks something that sources_test.go names; enter its new place: %s", required, strings.TrimSpace(line))
		}
	}
}

func TestOurFilesExist(t *testing.T) {
	var files []string
	for _, s := range sources {
		for _, rule := range s.rules {
			ours, _ := splitRule(rule)
			files = append(files, strings.Fields(ours)...)
		}
	}
	for _, c := range catalogs {
		files = append(files, c.ours...)
	}
	for _, name := range sorted(files) {
		if _, err := os.Stat(filepath.Join(root, name)); err != nil {
			t.Errorf("sources_test.go names %s; enter its new place, and run .ci/mirror: %v", name, err)
		}
	}
}
