package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/internal/testing/oldtests/prose"
)

// unrelated matches the tests that check the manual, or compile other versions of Kubernetes.
const unrelated = `^TestReference$|^TestImporterVersions$`

// maxRuns limits how often one package starts again after a compile error or a crash.
const maxRuns = 10

// testFolder returns the output of each test that fails, and of each test file that does not compile.
// After a compile error, a panic or a time-out, it starts again without the files and tests that have failed, so that the other tests still run.
func testFolder(folder string) (map[string]string, error) {
	failed, skip := map[string]string{}, []string{unrelated}
	var r run
	for range maxRuns {
		// The events show more than the exit status.
		events, _ := exec.Command("go", "test", "-json", "-count=1", "-vet=off", "-timeout=60m", "-skip="+strings.Join(skip, "|"), "./"+folder).CombinedOutput()
		r = readRun(string(events))
		before := len(failed)
		for _, match := range regexp.MustCompile(`(?m)^`+regexp.QuoteMeta(folder)+`/(\w+_test\.go):\d+:.*\n`).FindAllStringSubmatch(r.output[""], -1) {
			if file := match[1]; os.Remove(path.Join(folder, file)) == nil {
				failed[file] = match[0]
				fmt.Fprint(os.Stdout, "left out: ", match[0])
			}
		}
		for _, name := range r.failures(prose.Package(path.Base(folder))) {
			failed[name] = r.output[name]
			skip = append(skip, "^"+strings.ReplaceAll(regexp.QuoteMeta(name), "/", "$/^")+"$")
		}
		if r.complete() && r.count("pass")+len(failed) > 0 {
			fmt.Fprintf(os.Stdout, "%-30s %4d passed %3d failed %3d skipped\n", folder, r.count("pass"), len(failed), r.count("skip"))
			return failed, nil
		}
		if len(failed) == before {
			break
		}
	}
	return nil, fmt.Errorf("%s=== FAIL: the tests of %s do not run to their end, even without %v", r.output[""], folder, slices.Sorted(maps.Keys(failed)))
}

// run contains the last action and the output of each test of a package. The empty name stands for the package.
type run struct{ action, output map[string]string }

// readRun reads the output of go test -json.
func readRun(events string) run {
	r := run{map[string]string{}, map[string]string{}}
	for line := range strings.Lines(events) {
		var event struct{ Action, Test, Output string }
		if json.Unmarshal([]byte(line), &event) != nil {
			event.Output = line
		}
		r.output[event.Test] += event.Output
		if event.Output == "" {
			r.action[event.Test] = event.Action
		}
	}
	return r
}

func (r run) count(action string) (n int) {
	for name, last := range r.action {
		if name != "" && last == action {
			n++
		}
	}
	return n
}

// complete reports whether all tests have run. A test binary prints the line FAIL only after its last test.
func (r run) complete() bool {
	if r.action[""] == "pass" || r.action[""] == "skip" {
		return true
	}
	return r.count("fail") > 0 && strings.Contains("\n"+r.output[""], "\nFAIL\n")
}

// failures returns the tests that have failed or did not end. It leaves out those that fail only through a subtest, and reworded examples.
func (r run) failures(p prose.Package) (names []string) {
	failed := slices.DeleteFunc(slices.Sorted(maps.Keys(r.action)), func(name string) bool {
		return name == "" || slices.Contains([]string{"pass", "skip", "pause"}, r.action[name])
	})
	for _, name := range failed {
		isParent := slices.ContainsFunc(failed, func(other string) bool { return strings.HasPrefix(other, name+"/") })
		if (!isParent || ownFailure.MatchString(r.output[name])) && !isRewordedExample(p, r.output[name]) {
			names = append(names, name)
		}
	}
	return names
}

var (
	ownFailure    = regexp.MustCompile(`Error Trace:|UPDATE_GOLDEN`) // as testify and plantest report one
	exampleOutput = regexp.MustCompile(`(?s)--- FAIL: Example[^\n]*\ngot:\n(.*)\nwant:\n(.*)`)
)

func isRewordedExample(p prose.Package, output string) bool {
	match := exampleOutput.FindStringSubmatch(output)
	return match != nil && !strings.Contains(output, "\npanic: ") && p.Same(strings.TrimSpace(match[2]), strings.TrimSpace(match[1]))
}
