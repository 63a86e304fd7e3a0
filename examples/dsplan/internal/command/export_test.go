package command

import (
	"flag"
	"io"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

// Timeline returns the states of nodes over time.
var Timeline = timeline

// ShowProgress shows an activity while a function runs. The function gets the writer for messages, and reports the progress
// of a simulation.
func ShowProgress(w io.Writer, activity string, run func(err io.Writer, report func(simulate.Progress))) {
	p := newProgress(w)
	p.show(activity)
	run(p, func(s simulate.Progress) { p.simulated.Store(&s) })
	p.clear()
}

// FlagNames returns the names of all flags of a command, without aliases.
func FlagNames(command string) []string {
	var names []string
	flagsOf(command).VisitAll(func(f *flag.Flag) { names = append(names, f.Name) })
	return names
}

// ParseNow returns the time for a value of -now.
func ParseNow(text string) (time.Time, error) {
	f := newFlags(time.Now)
	err := f.setNow(text)
	return f.now, err
}

// JSONToYAML converts one line of the output.
var JSONToYAML = jsonToYAML

// Outputs contains a value of the JSON output of each command.
var Outputs = map[string]any{
	"plan": planJSON{}, "explain": explainJSON{}, "status": statusJSON{}, "diff": diffJSON{}, "simulate": simulationJSON{},
}

// Version returns the version of a build.
var Version = version

// Commands returns the commands by name.
var Commands = commands
