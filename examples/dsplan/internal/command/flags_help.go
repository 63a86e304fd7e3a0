package command

import (
	"cmp"
	"flag"
	"fmt"
	"io"
	"strings"
	"time"
)

// flagsOf returns the flags of a command. For any other name, it returns those of all commands.
func flagsOf(name string) *flags {
	r := newRun(Streams{Out: io.Discard, Err: io.Discard}, time.Now)
	if command := commands()[name]; command != nil {
		_ = command(r, []string{"-h"}) // defines the flags
	}
	return r.flags
}

// valueName returns what the help calls the value of a flag; empty if the flag needs none.
func (f *flags) valueName(defined *flag.Flag) string {
	if isBool(defined) {
		return ""
	}
	return cmp.Or(f.values[defined.Name], "N")
}

// usage returns the flags with these names, and their usage in a second column.
func (f *flags) usage(names string) string {
	const column = 19
	width, heads := column, map[string]string{}
	for name := range strings.FieldsSeq(names) {
		if heads[name] = "-" + name + " " + f.valueName(f.Lookup(name)); len(heads[name]) >= width {
			width = len(heads[name]) + len("  ")
		}
	}
	return strings.Join(each(strings.Fields(names), func(name string) string {
		return fmt.Sprintf("\t%-*s%s", width, heads[name], strings.ReplaceAll(f.Lookup(name).Usage, "\n", "\n\t"+strings.Repeat(" ", width)))
	}), "\n")
}
