package plantest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/google/go-cmp/cmp"

	"github.com/daemonplan/daemonplan/daemonset"
)

// T contains the methods of *testing.T that this package calls.
type T interface {
	Helper()
	Logf(format string, args ...any)
	Errorf(format string, args ...any)
	Fatalf(format string, args ...any)
}

// must ends the test if there is an error.
func must(t T, err error) {
	t.Helper()
	if err != nil {
		t.Fatalf("plantest: %v", err)
	}
}

// Golden compares a plan, as [daemonset.Describe] returns it, with a file. If they differ, the test fails and
// prints the lines of the file with "-" and those of the plan with "+".
//
// If the environment variable UPDATE_GOLDEN is set, Golden writes files that differ instead, and logs their names:
//
//	UPDATE_GOLDEN=1 go test -v ./...
//
// The values 0, f, false, n, no and off count as not set.
// Review the changes before you commit them, because a changed file is changed behaviour.
//
// Golden ignores the wording of the library's sentences: the notes of its events, and the details of its warnings and findings.
// The values in a finding or a rollback must still match, in their order: numbers, quoted text, resources and names.
// Golden ignores an error about a policy annotation only if [Snapshot] or [Load] has seen that annotation. Your own errors must match exactly.
//
// Revision hashes depend on the version of k8s.io/api. A hash in the file also matches if one of v0.35 to v0.38 computes it
// for the same template. Golden also writes a digest of each template, so that the file matches in later versions too.
// Without digests, a changed template can pass if the text of the plan stays the same.
// To add the digests to an older file, delete it and write it again.
func Golden(t T, file string, plan daemonset.Plan) {
	t.Helper()
	describe(plan).check(t, file)
}

// GoldenText does the same as [Golden] for any text, for example of a simulation. It compares all words, also in sentences of the library.
// It writes the text without digests, so hashes match only across v0.35 to v0.38 of k8s.io/api, with quantities below 100Ti.
//
// To match a hash of another version, it can need the template. It knows the templates that [DaemonSet], [Pod], [Snapshot],
// [Load], [Compute] and [Golden] have seen. If you build or change a DaemonSet yourself, pass it to one of them first.
//
// In a file of another version, GoldenText ignores the sums of customized pods. If a hash has another length, it also
// ignores white space.
func GoldenText(t T, file, got string) {
	t.Helper()
	result{text: got}.check(t, file)
}

func (r result) check(t T, file string) {
	t.Helper()
	content, err := os.ReadFile(file)
	missing := errors.Is(err, fs.ErrNotExist)
	want := strings.ReplaceAll(string(content), "\r\n", "\n") // git can change the line ends
	diff := r.diff(want)
	switch {
	case err != nil && !missing:
		t.Fatalf("plantest: %v", err)
	case !missing && diff == "":
	case updating():
		must(t, write(file, r.content()))
		t.Logf("wrote %s", file)
	case missing:
		t.Fatalf("plantest: %s does not exist; UPDATE_GOLDEN=1 writes it", file)
	default:
		t.Errorf("%s differs (- file, + test); UPDATE_GOLDEN=1 writes it:\n%s%s", file, diff, r.hashAdvice(want))
	}
}

func write(file, text string) error {
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return os.WriteFile(file, []byte(text), 0o644)
}

// lineDiff implements the reporter of go-cmp, because cmp.Diff truncates long lines.
type lineDiff struct {
	path  cmp.Path
	same  []string // unchanged lines since the last difference
	lines strings.Builder
}

// diffLines returns the lines that differ, each difference after up to three unchanged lines.
func (r result) diffLines(want, got string) string {
	d := &lineDiff{}
	options := cmp.Options{cmp.Reporter(d)}
	if r.marked != "" {
		options = append(options, cmp.Comparer(sameExceptProse))
	}
	cmp.Equal(strings.Split(want, "\n"), strings.Split(got, "\n"), options)
	return r.printed(d.lines.String())
}

func (d *lineDiff) PushStep(step cmp.PathStep) { d.path = append(d.path, step) }
func (d *lineDiff) PopStep()                   { d.path = d.path[:len(d.path)-1] }

func (d *lineDiff) Report(result cmp.Result) {
	want, got := d.path.Last().Values()
	if result.Equal() {
		d.same = append(d.same, want.String())
		return
	}
	for _, line := range d.same[max(0, len(d.same)-3):] {
		fmt.Fprintln(&d.lines, " "+line)
	}
	d.same = nil
	if want.IsValid() {
		fmt.Fprintln(&d.lines, "-"+want.String())
	}
	if got.IsValid() {
		fmt.Fprintln(&d.lines, "+"+got.String())
	}
}

// Compute calls [daemonset.Compute] with the default options. An error ends the test.
func Compute(t T, s daemonset.Snapshot) daemonset.Plan {
	t.Helper()
	plan, err := daemonset.Compute(s, daemonset.Options{})
	must(t, err)
	rememberObjects(s.Objects)
	return plan
}

func updating() bool {
	value := strings.ToLower(strings.TrimSpace(os.Getenv("UPDATE_GOLDEN")))
	return !slices.Contains([]string{"", "0", "f", "false", "n", "no", "off"}, value)
}
