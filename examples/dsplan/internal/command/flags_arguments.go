package command

import (
	"fmt"
	"os"
	"regexp"
	"strings"
)

// argument is a word of the command line that is neither a flag nor its value.
type argument struct {
	text        string
	followsFile bool // the last flag before it is -f
}

// useArguments sorts arguments into further paths of -f, nodes, and the name of a DaemonSet.
func (f *flags) useArguments(args []argument) error {
	for i := range args {
		if a := args[i]; !f.acceptsNodes && isDaemonSetKind(a.text) && (!a.followsFile || !a.exists()) {
			if i+1 < len(args) && !args[i+1].isPath() {
				args[i+1] = argument{text: "ds/" + args[i+1].text}
			}
			continue // without a name, the kind means all DaemonSets
		}
		if err := f.useArgument(args[i]); err != nil {
			return err
		}
	}
	return nil
}

func (f *flags) useArgument(a argument) error {
	kind, name, hasKind := strings.Cut(a.text, "/")
	switch {
	case a.followsFile && a.isPath():
		f.files = append(f.files, a.text)
		return nil
	case hasKind && isDaemonSetKind(kind):
	case a.isPath() && len(f.files) == 0:
		return fmt.Errorf("-f is missing; files are given as -f %s", oneLine(a.text))
	case f.acceptsNodes:
		f.nodes = append(f.nodes, a.text)
		return nil
	default:
		if err := a.requireName(); err != nil {
			return err
		}
		name = a.text
	}
	if err := f.setOnce("ds", name); err != nil {
		return fmt.Errorf("unexpected argument %q as the DaemonSet: %w", a.text, err)
	}
	return nil
}

// requireName returns an error if the user can mean a file.
func (a argument) requireName() error {
	switch {
	case a.isPath():
		return fmt.Errorf("unexpected argument %q; files come directly after -f", a.text)
	case a.followsFile && a.exists():
		return fmt.Errorf("%q can be a path or a DaemonSet; write ./%[1]s or ds/%[1]s", a.text)
	}
	return nil
}

// isPath reports whether the argument is evidently a path. A plain name is none, even if such a file exists.
func (a argument) isPath() bool {
	return regexp.MustCompile(`^(-$|[./])|/$|\*|\.(ya?ml|jsonl?|txt|log|t?gz|tar|zip)$`).MatchString(a.text) ||
		regexp.MustCompile(`[^a-z0-9.-]`).MatchString(a.text) && a.exists()
}

func (a argument) exists() bool {
	_, err := os.Lstat(a.text)
	return err == nil
}

func isDaemonSetKind(text string) bool {
	return regexp.MustCompile(`^(?i:ds|daemonsets?)((\.v1)?\.apps)?$`).MatchString(text)
}
