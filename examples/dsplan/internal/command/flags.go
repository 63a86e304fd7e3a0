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
	acceptsNodes bool                     // for explain; in other commands, a plain argument names a DaemonSet
	outputs      []string                 // accepted by -o
	fileFlags    []string                 // the names of the flags for one file
	given        map[string]string        // the values so far, to find repeated flags
	values       map[string]string        // what the help calls the value of a flag; see valueName
	spell        func(name string) string // writes a flag in a message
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
	policyText    string // the content of policyFile
	policy        func(*appsv1.DaemonSet) (rollout.Policy, error)
	output        string
	nodes         []string
}

func newFlags(now func() time.Time) *flags {
	f := &flags{
		FlagSet: flag.NewFlagSet("dsplan", flag.ContinueOnError), outputs: []string{textOutput, jsonOutput, yamlOutput},
		given: map[string]string{}, now: now(), policy: steer.ProgramOptions().Policy,
		values: map[string]string{"o": "text|json|yaml"}, spell: func(name string) string { return "-" + name },
	}
	f.StringVar(&f.output, "o", textOutput, "print text, one JSON object per line, or YAML documents\n(default: text); also --output")
	f.BoolVar(&f.allNamespaces, "A", false, "use all namespaces (the default); also --all-namespaces")
	f.BoolVar(&f.recursive, "R", true, "read directories at any depth (always on); also --recursive")
	f.IntVar(&f.burst, "burst", daemonset.DefaultBurst, "create at most N pods in a plan, and delete at most N (default: 250)")
	f.fileVar(&f.policyFile, "policy", "use the rollout policy in FILE, or \"production\" (default: the\nannotation daemonplan.dev/rollout-policy of each DaemonSet,\nunless the input shows that no program follows it)")
	f.funcVar("now", "TIME", "plan for this time (default: the current time); \"dump\" is the time\nof the newest observation in the dump",
		f.setNow)
	f.funcVar("f", "PATH...", "read a dump from files, directories or archives, \"-\" for standard\ninput; can be repeated; also --filename",
		func(name string) error {
			f.files = append(f.files, name)
			return nil
		})
	f.funcVar("n", "NAMESPACE", "use only the DaemonSets in this namespace; also --namespace", func(name string) error {
		if f.namespace = name; len(validation.IsDNS1123Label(name)) > 0 {
			return errors.New("want the name of one namespace")
		}
		return nil
	})
	f.funcVar("ds", "NAMESPACE/NAME", "use only this DaemonSet; NAME alone selects it in every namespace", func(name string) error {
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
		return fmt.Errorf("%s is empty", f.spell("policy"))
	case !f.recursive:
		return errors.New("-R cannot be turned off; name the files instead of their directory")
	case f.burst < 1:
		return fmt.Errorf("%s is %d; want at least 1", f.spell("burst"), f.burst)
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
	if i := slices.IndexFunc(files, hasLines); i >= 0 {
		return fmt.Errorf("%s holds several snapshots; this command needs a single one", files[i])
	}
	return nil
}

func (r *run) options() daemonset.Options {
	o := steer.ProgramOptions()
	o.Burst, o.Policy, o.KubectlFlags = r.burst, r.policy, r.source.KubectlFlags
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

func (f *flags) durationVar(target *time.Duration, name string, value time.Duration, usage string) {
	*target = value
	f.funcVar(name, "DURATION", usage, func(text string) (err error) {
		if *target, err = time.ParseDuration(text); err != nil {
			return errors.New("want a duration such as 90s or 10m")
		}
		return nil
	})
}

// shareVar defines a flag for a number from 0 to 1.
func (f *flags) shareVar(target *float64, name, usage string) {
	f.funcVar(name, "SHARE", usage, func(text string) (err error) {
		if *target, err = strconv.ParseFloat(text, 64); err != nil || !(*target >= 0 && *target <= 1) {
			return errors.New("want a share from 0 to 1, such as 0.05")
		}
		return nil
	})
}

// fileVar defines a flag for one file, which can be the standard input.
func (f *flags) fileVar(target *string, name, usage string) {
	f.StringVar(target, name, "", usage)
	f.values[name], f.fileFlags = "FILE", append(f.fileFlags, name)
}

func (f *flags) namesVar(target *int) {
	f.IntVar(target, "names", 5, "name at most N nodes of a group, -1 for all (default: 5)")
}

// funcVar defines a flag whose value has a name in the help, such as TIME.
func (f *flags) funcVar(name, value, usage string, set func(string) error) {
	f.Func(name, usage, set)
	f.values[name] = value
}
