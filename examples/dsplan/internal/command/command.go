// Package command implements the commands of dsplan.
package command

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"time"
)

// The exit statuses of all commands.
const (
	exitOK     = 0
	exitFailed = 1 // an object could not be read or planned
	exitUsage  = 2
)

// Streams contains the standard input, output and error of a command.
type Streams struct {
	In  io.Reader
	Out io.Writer
	Err io.Writer
}

func commands() map[string]func(*run, []string) error {
	return map[string]func(*run, []string) error{
		"plan": runPlan, "explain": runExplain, "status": runStatus, "simulate": runSimulate, "diff": runDiff,
		"help": runHelp, "-h": runHelp, "-help": runHelp, "--help": runHelp, "version": runVersion,
	}
}

// Run runs a command line without the name of the program, and returns the exit status. "dsplan help COMMAND" lists the
// statuses of a command. Plans use the time that now returns, unless the flag -now sets another time.
func Run(args []string, s Streams, now func() time.Time) int {
	r := newRun(s, now)
	if len(args) == 0 {
		say(r.progress, commandHelp("dsplan"))
		return exitUsage
	}
	name := args[0]
	if name == "-version" || name == "--version" {
		name = "version"
	}
	command, ok := commands()[name]
	if !ok {
		return r.misused("dsplan help", fmt.Errorf("unknown command %q", name))
	}
	err := command(r, args[1:])
	if errors.Is(err, flag.ErrHelp) {
		err = runHelp(r, []string{name})
	}
	switch {
	case err != nil && commandHelp(name) == "":
		return r.misused("dsplan help", err)
	case err != nil:
		return r.misused("dsplan "+name+" -h", err)
	}
	return r.finish()
}

// finish writes the rest of the output, and returns the exit status.
func (r *run) finish() int {
	r.printNotes()
	if err := r.out.Flush(); err != nil {
		r.report(err)
	}
	return r.exit
}
