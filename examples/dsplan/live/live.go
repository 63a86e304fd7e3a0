// Package live runs the commands of dsplan on objects that the caller reads from a cluster. It serves kubectl-dsplan.
package live

import (
	"io"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/daemonset/steer"

	"github.com/daemonplan/daemonplan/examples/dsplan/internal/command"
)

type (
	// Streams contains the standard input, output and error of a command.
	Streams = command.Streams
	// Source replaces the flag -f.
	Source = command.Source
	// Flag describes a flag of a command.
	Flag = command.Flag
)

// Run runs a command of dsplan and returns its exit status. It prints all errors except wrong usage, which it returns.
func Run(name string, args []string, s Streams, source Source) (int, error) {
	return command.RunLive(name, args, s, source)
}

// Flags returns the flags of a command, except those that select the input, the time and the format.
func Flags(name string) []Flag { return command.LiveFlags(name) }

// Report returns what the command status finds.
func Report(s daemonset.Snapshot, deadline time.Duration) (status.Report, error) {
	return status.FromSnapshot(s, status.Options{Deadline: deadline, Plan: steer.ProgramOptions()})
}

// ExitStatus returns the exit status of the command status for a phase.
func ExitStatus(phase status.Phase) int { return command.ExitStatus(phase) }

// WordHelp explains a word of the output. It is empty for an unknown word.
func WordHelp(word string) string { return command.WordHelp(word) }

// UsesColor reports whether output to w has colors.
func UsesColor(w io.Writer) bool { return command.UsesColor(w) }

// Columns returns the width of the terminal w; zero if w is no terminal.
func Columns(w io.Writer) int { return command.Columns(w) }
