package command

import (
	"io"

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

// Outputs contains a value of the JSON output of each command.
var Outputs = map[string]any{
	"plan": planJSON{}, "explain": explainJSON{}, "status": statusJSON{}, "diff": diffJSON{}, "simulate": simulationJSON{},
}
