package main_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/daemonplan/daemonplan/internal/testing/gen"
	"github.com/daemonplan/daemonplan/internal/testing/releases"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.yaml.in/yaml/v3"
)

// TestCompareWithReleases fails if dsplan has lost a JSON key of a release or has another exit status, unless
// testdata/corrected.yaml names that. Each release is a subtest.
func TestCompareWithReleases(t *testing.T) {
	gen.SkipInSmallRun(t)
	program := filepath.Join(t.TempDir(), "dsplan")
	out, err := exec.CommandContext(t.Context(), "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", program, ".").CombinedOutput()
	require.NoError(t, err, "%s", out)
	t.Chdir("testdata")
	lines := commandLines(t)
	present := answersOf(t, program, lines)
	var found []difference
	leftOut := map[string]bool{}
	for _, release := range releases.All() {
		leftOut[release.Name] = true
		t.Run(release.Name, func(t *testing.T) {
			withJSON := 0
			for i, old := range answersOf(t, release.Program(t, "dsplan"), lines) {
				withJSON += min(len(old.values), 1)
				for _, change := range old.changesIn(present[i]) {
					found = append(found, difference{release.Name, lines[i].args[0], lines[i].input, change})
				}
			}
			assert.Greater(t, withJSON, len(lines)/2, "most commands must give JSON")
			delete(leftOut, release.Name)
		})
	}
	var corrections []correction
	require.NoError(t, yaml.Unmarshal([]byte(textOf(t, "corrected.yaml")), &corrections))
	for _, fault := range faultsOf(found, corrections, leftOut) {
		t.Error(fault)
	}
}

// commandLine is a run of dsplan. The input is the dump, manifest or policy that it is about.
type commandLine struct {
	input string
	args  []string
}

// commandLines runs each command on each dump. Manifests and policies are applied to a dump.
func commandLines(t *testing.T) (lines []commandLine) {
	t.Helper()
	commands := []string{"plan", "status", "explain", "simulate"}
	for _, path := range inputs(t) {
		now := noon
		header, _ := os.ReadFile(strings.TrimSuffix(path, ".yaml") + ".yaml") // a folder has its header in a file beside it
		if match := regexp.MustCompile(`(?m)^# (?:now:|run: .* -now) (\S+)`).FindSubmatch(header); match != nil {
			now = string(match[1])
		}
		add := func(flags string, commands ...string) {
			for _, command := range commands {
				lines = append(lines, commandLine{path, strings.Fields(command + " " + flags + " -o json -now " + now)})
			}
		}
		switch name := filepath.Base(path); {
		case strings.HasPrefix(path, "changes/"):
			add("-f fleet.yaml -with "+path, "diff", "simulate")
		case strings.HasPrefix(name, "with-"):
			add("-f files/healthy.yaml -with "+path, "diff", "simulate")
		case isDump(path):
			add("-f "+path, append(commands, "diff -with changes/demo-agent.yaml")...)
		case strings.HasPrefix(path, "policies/") || strings.HasPrefix(name, "policy-"):
			add("-f policies/cluster.yaml -policy "+path, commands...)
		}
	}
	return lines
}

func inputs(t *testing.T) (paths []string) {
	t.Helper()
	for _, pattern := range []string{"*.yaml", "*/*", "../../../daemonset/dump/testdata/*.*", "../../goldentest/testdata/incidents/*"} {
		matches, err := filepath.Glob(pattern)
		require.NoError(t, err)
		require.NotEmpty(t, matches, pattern)
		for _, path := range matches {
			paths = append(paths, filepath.ToSlash(path))
		}
	}
	return paths
}

func isDump(path string) bool {
	text, err := os.ReadFile(path) // fails for a folder
	return err != nil || filepath.Ext(path) == ".gz" || regexp.MustCompile(`kind"?: *"?DaemonSet`).Match(text)
}

// answer is what scripts can rely on.
type answer struct {
	status int
	values map[string]string // by paths such as "demo/agent .nodes[].reason"; empty for an object or a list
}

// answersOf runs a program with each command line.
func answersOf(t *testing.T, program string, lines []commandLine) (answers []answer) {
	t.Helper()
	for _, line := range lines {
		cmd := exec.CommandContext(t.Context(), program, line.args...)
		cmd.Env = append(os.Environ(), "GOGC=400", "GOMAXPROCS=1")
		out, err := cmd.Output()
		if exit := (*exec.ExitError)(nil); !errors.As(err, &exit) {
			require.NoError(t, err)
		}
		answers = append(answers, parseAnswer(t, cmd.ProcessState.ExitCode(), out))
	}
	return answers
}

func parseAnswer(t *testing.T, status int, out []byte) answer {
	t.Helper()
	a := answer{status: status, values: map[string]string{}}
	for line := range bytes.Lines(out) {
		var object map[string]any
		require.NoError(t, json.Unmarshal(line, &object), "%s", line)
		a.add(fmt.Sprint(object["daemonSet"], " "), object)
	}
	return a
}

func (a answer) add(path string, value any) {
	a.values[path] += ""
	switch value := value.(type) {
	case map[string]any:
		for key, member := range value {
			a.add(path+"."+key, member)
		}
	case []any:
		for _, element := range value {
			a.add(path+"[]", element)
		}
	default:
		a.values[path] += fmt.Sprintln(value)
	}
}

// valueOf begins a change of a value. Values can change, so a correction may name it, but need not.
const valueOf = "value of "

// changesIn returns texts such as "exit 0 to 1", ".report" for a lost key, and "object" if a DaemonSet has none.
// Keys are not lost with their parent, or if their list is empty.
func (a answer) changesIn(present answer) (changes []string) {
	if a.status == 2 { // the release lacks a flag, or a field of the policy
		return nil
	}
	if a.status != present.status {
		changes = append(changes, fmt.Sprintf("exit %d to %d", a.status, present.status))
	}
	for key, value := range a.values {
		name, path, _ := strings.Cut(key, " ")
		_, hasParent := present.values[name+" "+path[:max(0, strings.LastIndex(path, "."))]]
		switch now, ok := present.values[key]; {
		case ok && now != value:
			changes = append(changes, valueOf+path)
		case !ok && (path == "" || hasParent && !strings.HasSuffix(path, "[]")):
			changes = append(changes, cmp.Or(path, "object"))
		}
	}
	slices.Sort(changes)
	return slices.Compact(changes)
}

type difference struct{ release, command, input, change string }

// correction allows each combination of its lists.
type correction struct {
	Why                                 string
	Releases, Commands, Inputs, Changes []string
}

func (c correction) allows(d difference) bool {
	return c.Why != "" && slices.Contains(c.Releases, d.release) && slices.Contains(c.Commands, d.command) &&
		slices.Contains(c.Inputs, d.input) && slices.Contains(c.Changes, d.change)
}

// faultsOf names the parts of corrections that no difference needs, and the differences that no correction allows.
// leftOut has the releases that were not compared.
func faultsOf(found []difference, corrections []correction, leftOut map[string]bool) (faults []string) {
	allowed := map[difference]bool{}
	for _, c := range corrections {
		used := map[string]bool{}
		for _, d := range found {
			if c.allows(d) {
				allowed[d], used[d.release], used[d.command], used[d.input], used[d.change] = true, true, true, true, true
			}
		}
		if slices.ContainsFunc(c.Releases, func(name string) bool { return leftOut[name] }) {
			continue // that release can need each part
		}
		for _, part := range slices.Concat(c.Releases, c.Commands, c.Inputs, c.Changes) {
			if !used[part] {
				faults = append(faults, fmt.Sprintf("remove %q from the correction %.60q", part, c.Why))
			}
		}
	}
	for _, d := range found {
		if !allowed[d] && !strings.HasPrefix(d.change, valueOf) {
			faults = append(faults, fmt.Sprintf("since %s, %s %s: lost or changed: %s", d.release, d.command, d.input, d.change))
		}
	}
	return faults
}

func TestComparisonFindsChanges(t *testing.T) {
	old := parseAnswer(t, 0, []byte(`{"daemonSet":"a","nodes":[{"label":{"key":"k"},"name":"n"}],"deletes":[{"pod":"p"}]}`+"\n"+`{"daemonSet":"b"}`))
	present := parseAnswer(t, 1, []byte(`{"daemonSet":"a","error":"x","nodes":[{"name":"m","new":1}],"deletes":[]}`))
	assert.Equal(t, []string{".nodes[].label", "exit 0 to 1", "object", "value of .nodes[].name"}, old.changesIn(present))
	assert.Empty(t, old.changesIn(old))

	found := []difference{{"r", "plan", "a", ".x"}, {"r", "plan", "b", ".x"}, {"r", "plan", "b", "value of .y"}}
	c := correction{Why: "wrong", Releases: []string{"r"}, Commands: []string{"plan"}, Inputs: []string{"a", "c"}, Changes: []string{".x"}}
	assert.Equal(t, []string{`remove "c" from the correction "wrong"`, "since r, plan b: lost or changed: .x"}, faultsOf(found, []correction{c}, nil))
	both := c
	both.Releases = []string{"r", "left out"}
	assert.Equal(t, []string{"since r, plan b: lost or changed: .x"}, faultsOf(found, []correction{both}, map[string]bool{"left out": true}))
	c.Inputs = []string{"a", "b"}
	assert.Empty(t, faultsOf(found, []correction{c}, nil))
	c.Why = ""
	assert.NotEmpty(t, faultsOf(found, []correction{c}, nil))
}
