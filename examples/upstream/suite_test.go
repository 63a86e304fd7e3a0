package upstream_test

import (
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// suite is a package of Kubernetes with tests. Its files are not part of this repository.
type suite struct {
	path  string            // import path of the package
	files string            // pattern of the files to copy
	edit  *strings.Replacer // changes the copies; nil changes nothing
	with  string            // pattern of files in this folder that complete the package; empty means none
	env   []string          // additional environment variables
	tests int               // number of test functions
	known map[string]string // maps each test function that fails for a known reason to this reason
}

// run copies the suite from the module cache to a temporary folder and runs the copy. It fails if a test fails without a
// known reason, or if a test passes despite a known reason. It also fails if the number of tests is wrong.
func (s suite) run(t *testing.T) {
	t.Helper()
	results, err := goTest(t, s.env, s.copyFiles(t)...)
	passed, failed := 0, 0
	for name, result := range results {
		reason, known := s.known[name]
		switch result {
		case "pass":
			passed++
			if known {
				t.Errorf("%s passes, remove it from the known differences: %s", name, reason)
			}
		case "fail":
			failed++
			if !known {
				t.Errorf("%s fails", name)
			}
		}
	}
	if err != nil && failed == 0 {
		t.Errorf("go test: %v", err)
	}
	if passed+failed != s.tests {
		t.Errorf("%d tests ran, expected %d", passed+failed, s.tests)
	}
	t.Logf("%d of %d tests pass", passed, s.tests)
}

// copyFiles returns the paths of the copies.
func (s suite) copyFiles(t *testing.T) []string {
	t.Helper()
	source, err := exec.CommandContext(t.Context(), "go", "list", "-f", "{{.Dir}}", s.path).Output()
	require.NoError(t, err)
	files, err := filepath.Glob(filepath.Join(strings.TrimSpace(string(source)), s.files))
	require.NoError(t, err)
	own, err := filepath.Glob(s.with)
	require.NoError(t, err)
	folder := t.TempDir()
	var copies []string
	for _, file := range append(files, own...) {
		text, err := os.ReadFile(file)
		require.NoError(t, err)
		if s.edit != nil {
			text = []byte(s.edit.Replace(string(text)))
		}
		copies = append(copies, filepath.Join(folder, filepath.Base(file)))
		require.NoError(t, os.WriteFile(copies[len(copies)-1], text, 0o600))
	}
	return copies
}

// goTest compiles files that can import what this module requires, and runs their tests. It returns "pass", "fail" or
// "skip" for each test function, and logs the output of the functions that fail.
func goTest(t *testing.T, env []string, files ...string) (map[string]string, error) {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "suite.test")
	build := exec.CommandContext(t.Context(), "go", append([]string{"test", "-c", "-vet=off", "-ldflags=-s -w", "-o", binary}, files...)...)
	message, err := build.CombinedOutput()
	require.NoError(t, err, string(message))

	// This process starts the tests itself, because go test does not stop them if it is killed.
	tests := exec.CommandContext(t.Context(), binary, "-test.v=test2json")
	tests.Dir = filepath.Dir(binary)
	tests.Env = append(os.Environ(), env...)
	tests.SysProcAttr = endWithParent()
	convert := exec.CommandContext(t.Context(), "go", "tool", "test2json", "-t")
	convert.Stdin, err = tests.StdoutPipe()
	require.NoError(t, err)
	tests.Stderr = tests.Stdout
	stdout, err := convert.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, tests.Start())
	require.NoError(t, convert.Start())
	results, err := readResults(t, stdout)
	return results, errors.Join(err, convert.Wait(), tests.Wait())
}

// readResults reads the output of test2json.
func readResults(t *testing.T, stream io.Reader) (map[string]string, error) {
	t.Helper()
	results, output := map[string]string{}, map[string]string{}
	for events := json.NewDecoder(stream); ; {
		var event struct {
			Action, Test, Output string
			Elapsed              float64 // seconds
		}
		if err := events.Decode(&event); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return results, err
		}
		function, _, subtest := strings.Cut(event.Test, "/")
		output[function] += event.Output
		if subtest || event.Action != "pass" && event.Action != "fail" && event.Action != "skip" {
			continue
		}
		if event.Action == "fail" {
			t.Log(output[function])
		}
		if function != "" { // otherwise this is the result of the package
			results[function] = event.Action
			t.Logf("%s: %s (%.0fs)", function, event.Action, event.Elapsed)
		}
		delete(output, function)
	}
	for _, rest := range output { // of tests without a result, for instance after a panic
		t.Log(rest)
	}
	return results, nil
}
