package plantest

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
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

// Golden compares a plan, as [daemonset.Describe] returns it, with a file. If they differ, the test fails and
// prints the lines of the file with "-" and those of the plan with "+".
//
// If the environment variable UPDATE_GOLDEN is set, Golden writes files that differ instead, and logs their names:
//
//	UPDATE_GOLDEN=1 go test -v ./...
//
// The values 0, false, no and off count as not set.
// Review the changes before you commit them, because a changed file is changed behaviour.
func Golden(t T, file string, plan daemonset.Plan) {
	t.Helper()
	GoldenText(t, file, daemonset.Describe(plan))
}

// GoldenText does the same as [Golden] for any text, for example of a simulation.
func GoldenText(t T, file, got string) {
	t.Helper()
	content, err := os.ReadFile(file)
	missing := errors.Is(err, fs.ErrNotExist)
	want := strings.ReplaceAll(string(content), "\r\n", "\n") // git can change the line ends
	switch {
	case err != nil && !missing:
		t.Fatalf("plantest: %v", err)
	case !missing && got == want:
	case updating():
		if err := write(file, got); err != nil {
			t.Fatalf("plantest: %v", err)
		}
		t.Logf("wrote %s", file)
	case missing:
		t.Fatalf("plantest: %s does not exist; UPDATE_GOLDEN=1 writes it", file)
	default:
		t.Errorf("%s differs (- file, + test); UPDATE_GOLDEN=1 writes it:\n%s", file, diffLines(want, got))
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
func diffLines(want, got string) string {
	d := &lineDiff{}
	cmp.Equal(strings.Split(want, "\n"), strings.Split(got, "\n"), cmp.Reporter(d))
	return d.lines.String()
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
	if err != nil {
		t.Fatalf("plantest: %v", err)
	}
	return plan
}

func updating() bool {
	switch strings.ToLower(strings.TrimSpace(os.Getenv("UPDATE_GOLDEN"))) {
	case "", "0", "false", "no", "off":
		return false
	}
	return true
}
