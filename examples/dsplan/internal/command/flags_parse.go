package command

import (
	"cmp"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// parse parses a command line, in which arguments and flags can come in any order. It reads no file and prints nothing.
func (f *flags) parse(args []string) error {
	var words []argument
	for last := ""; len(args) > 0; {
		if args[0] == "--" {
			if args, last = args[1:], ""; len(args) == 0 {
				break
			}
		} else if len(args[0]) > 1 && args[0][0] == '-' {
			args = append(f.separate(args[0]), args[1:]...)
			used, err := f.parseFlag(args)
			if err != nil {
				return err
			}
			args, last = args[used:], mainName(flagName(args[0]))
			continue
		}
		words, args = append(words, argument{text: args[0], followsFile: last == "f"}), args[1:]
	}
	if err := f.useArguments(words); err != nil {
		return err
	}
	return cmp.Or(f.validate(), f.validateInputs())
}

func flagName(arg string) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(arg[1:], "-"), "=")
	return name
}

// mainName returns the name under which a flag is defined.
func mainName(name string) string {
	aliases := map[string]string{
		"filename": "f", "output": "o", "namespace": "n", "all-namespaces": "A", "recursive": "R", "troubles": "problems",
	}
	return cmp.Or(aliases[name], name)
}

// separate splits short forms such as -ojson and -Rf. It leaves what can be a misspelled flag, or one of another command.
func (f *flags) separate(arg string) []string {
	name, short, rest := flagName(arg), arg[:2], arg[2:]
	switch {
	case f.Lookup(mainName(name)) != nil:
	case regexp.MustCompile(`^-[AR][ARfno]`).MatchString(arg):
		return []string{short, "-" + rest}
	case short == "-o" && slices.Contains(f.outputs, rest),
		short == "-f" && (rest == standardInput || strings.ContainsAny(name, "./")),
		short == "-n" && !regexp.MustCompile(`^-(name|node|now|not?-)|=`).MatchString(arg):
		return []string{short, rest}
	}
	return []string{arg}
}

// parseFlag sets the flag at the start of args, and returns the number of elements that it has used.
func (f *flags) parseFlag(args []string) (int, error) {
	name, used := flagName(args[0]), 1
	defined := f.Lookup(mainName(name))
	switch {
	case name == "h" || name == "help":
		return 0, flag.ErrHelp
	case defined == nil:
		return 0, fmt.Errorf("flag provided but not defined: -%s", oneLine(name))
	case name == "troubles":
		f.warnings = append(f.warnings, "-troubles is deprecated; use -problems")
	}
	_, value, hasValue := strings.Cut(args[0], "=")
	switch {
	case hasValue:
	case isBool(defined):
		value = "true"
	case len(args) == 1:
		return 0, fmt.Errorf("flag needs an argument: -%s", name)
	default:
		value, used = args[1], 2
	}
	if err := f.setOnce(defined.Name, value); err != nil {
		return 0, fmt.Errorf("invalid value %q for flag %s: %w", value, f.spell(name), err)
	}
	return used, nil
}

func isBool(f *flag.Flag) bool {
	_, ok := f.Value.(interface{ IsBoolFlag() bool })
	return ok
}

// setOnce sets a flag, and refuses a value that would replace another one.
func (f *flags) setOnce(name, value string) error {
	setting := name
	switch name {
	case "f":
		return f.Set(name, value)
	case "image": // once for each container
		container, _, _ := strings.Cut(value, "=")
		setting += " " + container
	}
	if first, ok := f.given[setting]; ok && first != value {
		return fmt.Errorf("it is given twice, first as %q", first)
	}
	f.given[setting] = value
	return f.Set(name, value)
}

// validateInputs returns an error if the standard input would be read twice.
func (f *flags) validateInputs() error {
	var readers []string
	for _, file := range f.files {
		if file == standardInput {
			readers = append(readers, "-f")
		}
	}
	if len(readers) > 1 {
		return errors.New("-f - is given twice")
	}
	for _, name := range f.fileFlags {
		if f.given[name] == standardInput {
			readers = append(readers, f.spell(name))
		}
	}
	if len(readers) > 1 {
		return fmt.Errorf("standard input can be read only once, but - is the value of %s", strings.Join(readers, " and "))
	}
	return nil
}
