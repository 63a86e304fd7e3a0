package command

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
	appsv1 "k8s.io/api/apps/v1"
)

// The values of the flag -o.
const (
	textOutput = "text"
	jsonOutput = "json"
	htmlOutput = "html" // only for simulate
)

const standardInput = "-" // as a file name

// linesSuffix marks files with one snapshot per line.
const linesSuffix = ".jsonl"

// flags contains the flags of all commands. A command adds its own flags to the FlagSet before it calls parse.
type flags struct {
	*flag.FlagSet
	acceptsNodes bool     // for explain; other commands have only flags
	outputs      []string // accepted by -o

	files     []string
	daemonSet string // namespace/name, or a name in any namespace; empty for all
	namespace string // empty without -n
	now       time.Time
	burst     int
	policy    func(*appsv1.DaemonSet) (rollout.Policy, error)
	output    string
	nodes     []string // the arguments that are not flags
}

func newFlags(now func() time.Time) *flags {
	f := &flags{
		FlagSet: flag.NewFlagSet("dsplan", flag.ContinueOnError), outputs: []string{textOutput, jsonOutput},
		now: now(), policy: policy.FromAnnotation(policy.Annotation),
	}
	f.SetOutput(io.Discard)
	f.StringVar(&f.output, "o", textOutput, "")
	f.StringVar(&f.namespace, "n", "", "")
	f.IntVar(&f.burst, "burst", daemonset.DefaultBurst, "")
	f.Func("f", "", func(name string) error {
		f.files = append(f.files, name)
		return nil
	})
	f.Func("ds", "", func(name string) error {
		switch {
		case !isDaemonSetName(name):
			return errors.New("want namespace/name, or a name")
		case f.daemonSet != "":
			return errors.New("it is given twice")
		}
		f.daemonSet = name
		return nil
	})
	f.Func("policy", "", func(file string) error {
		data, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		parsed, err := policy.Parse(data)
		f.policy = parsed.Policy
		return err
	})
	f.Func("now", "", func(text string) error {
		var err error
		if f.now, err = time.Parse(time.RFC3339, text); err != nil {
			return errors.New("want a time such as 2006-01-02T15:04:05Z")
		}
		return nil
	})
	return f
}

// parse parses a command line. Nodes and flags can come in any order.
func (f *flags) parse(args []string) error {
	for {
		if err := f.Parse(args); err != nil {
			return err
		}
		if f.NArg() == 0 {
			return f.validate()
		}
		f.nodes, args = append(f.nodes, f.Arg(0)), f.Args()[1:]
	}
}

func (f *flags) validate() error {
	switch {
	case len(f.files) == 0 && len(f.nodes) > 0:
		return fmt.Errorf("-f is missing; files are given as -f %s", f.nodes[0])
	case len(f.files) == 0:
		return errors.New("-f is missing; want a file, or - for standard input")
	case slices.Contains(f.files, ""):
		return errors.New("-f is empty")
	case len(f.nodes) > 0 && !f.acceptsNodes:
		return fmt.Errorf("unexpected argument %q", f.nodes[0])
	case f.burst < 1:
		return fmt.Errorf("-burst is %d; want at least 1", f.burst)
	case !slices.Contains(f.outputs, f.output):
		return fmt.Errorf("-o is %q; want %s", f.output, strings.Join(f.outputs, " or "))
	}
	first := slices.Index(f.files, standardInput)
	if first >= 0 && slices.Contains(f.files[first+1:], standardInput) {
		return errors.New("-f - is given twice")
	}
	return nil
}

// requireSingle returns an error if a file contains several snapshots.
func requireSingle(files ...string) error {
	for _, file := range files {
		if strings.HasSuffix(file, linesSuffix) {
			return fmt.Errorf("%s holds several snapshots; this command needs a single one", file)
		}
	}
	return nil
}

func (f *flags) options() daemonset.Options {
	// The API server accepts the operators Gt and Lt only if the cluster has enabled them.
	return daemonset.Options{Burst: f.burst, Policy: f.policy, Placement: placement.Options{ComparisonTolerations: true}}
}

func isDaemonSetName(text string) bool {
	namespace, name, hasBoth := strings.Cut(text, "/")
	return namespace != "" && (!hasBoth || name != "") && !strings.Contains(name, "/")
}

// selects reports whether the flag -ds selects a DaemonSet. The name contains the namespace.
func (f *flags) selects(name string) bool {
	return f.daemonSet == "" || name == f.daemonSet || !strings.Contains(f.daemonSet, "/") && strings.HasSuffix(name, "/"+f.daemonSet)
}

func (f *flags) durationVar(target *time.Duration, name string, value time.Duration) {
	*target = value
	f.Func(name, "", func(text string) error {
		var err error
		if *target, err = time.ParseDuration(text); err != nil {
			return errors.New("want a duration such as 90s or 10m")
		}
		return nil
	})
}

// shareVar defines a flag for a number from 0 to 1.
func (f *flags) shareVar(target *float64, name string) {
	f.Func(name, "", func(text string) error {
		var err error
		if *target, err = strconv.ParseFloat(text, 64); err != nil || !(*target >= 0 && *target <= 1) {
			return errors.New("want a share from 0 to 1, such as 0.05")
		}
		return nil
	})
}

// fileVar defines a flag for one file.
func (f *flags) fileVar(target *string, name string) { f.StringVar(target, name, "", "") }
