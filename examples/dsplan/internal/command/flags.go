package command

import (
	"errors"
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/util/validation"
)

// The values of the flag -o.
const (
	textOutput = "text"
	jsonOutput = "json"
	yamlOutput = "yaml"
	htmlOutput = "html" // only for simulate
)

const standardInput = "-" // as a file name

// linesSuffix marks files with one snapshot per line.
const linesSuffix = ".jsonl"

// flags contains the flags of all commands. A command adds its own flags to the FlagSet before it calls parse.
type flags struct {
	*flag.FlagSet
	acceptsNodes bool              // for explain; in other commands, a plain argument names a DaemonSet
	outputs      []string          // accepted by -o
	fileFlags    []string          // the names of the flags for one file
	given        map[string]string // the values so far, to find repeated flags
	warnings     []string

	files         []string
	daemonSet     string // namespace/name, or a name in any namespace; empty for all
	namespace     string // empty without -n
	allNamespaces bool
	recursive     bool
	now           time.Time
	nowFromDump   bool // each snapshot sets now
	burst         int
	policyFile    string // empty for the annotation
	policy        func(*appsv1.DaemonSet) (rollout.Policy, error)
	output        string
	nodes         []string
}

func newFlags(now func() time.Time) *flags {
	f := &flags{
		FlagSet: flag.NewFlagSet("dsplan", flag.ContinueOnError), outputs: []string{textOutput, jsonOutput, yamlOutput},
		given: map[string]string{}, now: now(), policy: steer.ProgramOptions().Policy,
	}
	f.StringVar(&f.output, "o", textOutput, "")
	f.BoolVar(&f.allNamespaces, "A", false, "")
	f.BoolVar(&f.recursive, "R", true, "")
	f.IntVar(&f.burst, "burst", daemonset.DefaultBurst, "")
	f.fileVar(&f.policyFile, "policy")
	f.Func("now", "", f.setNow)
	f.Func("f", "", func(name string) error {
		f.files = append(f.files, name)
		return nil
	})
	f.Func("n", "", func(name string) error {
		if f.namespace = name; len(validation.IsDNS1123Label(name)) > 0 {
			return errors.New("want the name of one namespace")
		}
		return nil
	})
	f.Func("ds", "", func(name string) error {
		if f.daemonSet = name; !isDaemonSetName(name) {
			return errors.New("want namespace/name, or a name")
		}
		return nil
	})
	return f
}

func (f *flags) validate() error {
	_, hasPolicy := f.given["policy"]
	switch {
	case len(f.files) == 0:
		return errors.New("-f is missing; want a file, or - for standard input")
	case slices.Contains(f.files, ""):
		return errors.New("-f is empty")
	case hasPolicy && f.policyFile == "":
		return errors.New("-policy is empty")
	case !f.recursive:
		return errors.New("-R cannot be turned off; name the files instead of their directory")
	case f.burst < 1:
		return fmt.Errorf("-burst is %d; want at least 1", f.burst)
	case !slices.Contains(f.outputs, f.output):
		return fmt.Errorf("-o is %q; want %s", f.output, strings.Join(f.outputs, " or "))
	}
	return f.validateNamespace()
}

func (f *flags) validateNamespace() error {
	switch namespace, _, hasBoth := strings.Cut(f.daemonSet, "/"); {
	case f.namespace == "":
	case f.allNamespaces:
		return errors.New("-n and -A contradict each other; use one of them")
	case hasBoth && namespace != f.namespace:
		return fmt.Errorf("-n is %s, but %q names the namespace %q", f.namespace, f.daemonSet, namespace)
	}
	return nil
}

func hasLines(file string) bool { return strings.HasSuffix(file, linesSuffix) }

// singleFiles returns the paths of -f that together are one snapshot.
func (f *flags) singleFiles() []string { return slices.DeleteFunc(slices.Clone(f.files), hasLines) }

// requireSingle returns an error if a file contains several snapshots.
func requireSingle(files ...string) error {
	for _, file := range files {
		if hasLines(file) {
			return fmt.Errorf("%s holds several snapshots; this command needs a single one", file)
		}
	}
	return nil
}

func (f *flags) options() daemonset.Options {
	o := steer.ProgramOptions()
	o.Burst, o.Policy = f.burst, f.policy
	return o
}

func isDaemonSetName(text string) bool {
	namespace, name, hasBoth := strings.Cut(text, "/")
	return namespace != "" && (!hasBoth || name != "") && !strings.Contains(name, "/")
}

// selects reports whether the flags -n and -ds select a DaemonSet. The name contains the namespace.
func (f *flags) selects(name string) bool {
	if f.namespace != "" && !strings.HasPrefix(name, f.namespace+"/") {
		return false
	}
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

// fileVar defines a flag for one file, which can be the standard input.
func (f *flags) fileVar(target *string, name string) {
	f.StringVar(target, name, "", "")
	f.fileFlags = append(f.fileFlags, name)
}
