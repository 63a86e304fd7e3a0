package command

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/dump"
)

// run is one execution of dsplan.
type run struct {
	*flags
	in       io.Reader
	out      *bufio.Writer // keeps the first error until Flush
	progress *progress     // also the standard error
	results  int           // DaemonSets with a result or an error
	exit     int
}

func newRun(s Streams, now func() time.Time) *run {
	return &run{flags: newFlags(now), in: s.In, out: bufio.NewWriterSize(s.Out, 1<<16), progress: newProgress(s.Err)}
}

// misused reports a wrong command line, and the command that explains the right one.
func (r *run) misused(help string, err error) int {
	r.warn(fmt.Sprintf("%v; see %q", err, help))
	return exitUsage
}

// report prints an error and sets the exit status. The command can continue.
func (r *run) report(err error) {
	r.exit = exitFailed
	r.warn(shorten(err))
}

func (r *run) warn(message string) { say(r.progress, "dsplan: "+message+"\n") }

// maxMessage is the most bytes of an error that are printed, because an error can quote the whole dump.
const maxMessage = 800

func shorten(err error) string {
	text := strings.ReplaceAll(err.Error(), "\n", "\n  ") // so that a name cannot look like another message
	if len(text) <= maxMessage {
		return text
	}
	return fmt.Sprintf("%s... (%d bytes more)", strings.ToValidUTF8(text[:maxMessage], ""), len(text)-maxMessage)
}

// show shows on a terminal what the command does until its next output.
func (r *run) show(activity string) {
	_ = r.out.Flush() // so that the line does not begin behind unfinished output; the last Flush returns the error again
	r.progress.show(activity)
}

// read reads files into one snapshot. It reports every file that cannot be read, and then returns nil.
func (r *run) read(files ...string) *dump.Cluster {
	snapshot, complete := &dump.Cluster{}, true
	for _, file := range files {
		err := r.open(file, func(in io.Reader) error { return snapshot.Read(displayName(file), in) })
		if err != nil {
			r.report(err)
			complete = false
		}
	}
	if !complete {
		return nil
	}
	return snapshot
}

// open calls read with the content of a file or of the standard input.
func (r *run) open(name string, read func(io.Reader) error) error {
	r.show("reading " + displayName(name))
	defer r.progress.clear()
	if name == standardInput {
		return read(r.in)
	}
	file, err := os.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	return read(file)
}

func displayName(file string) string {
	if file == standardInput {
		return "standard input"
	}
	return file
}

// readDaemonSets reads one snapshot and returns its selected DaemonSets. It reports errors.
func (r *run) readDaemonSets(files []string) []dump.DaemonSet {
	snapshot := r.read(files...)
	if snapshot == nil {
		return nil
	}
	name := strings.Join(each(files, displayName), ", ")
	selected := r.selected(snapshot)
	if len(selected) == 0 {
		r.reportEmpty(snapshot, name)
	} else {
		r.check(snapshot, name)
	}
	return selected
}

// selected returns the DaemonSets that the flag -ds selects.
func (r *run) selected(s *dump.Cluster) []dump.DaemonSet {
	return slices.DeleteFunc(s.DaemonSets(), func(ds dump.DaemonSet) bool { return !r.selects(nameOf(ds)) })
}

// reportEmpty reports a snapshot without selected DaemonSets. An invalid object could be the missing one.
func (r *run) reportEmpty(s *dump.Cluster, name string) {
	err := s.Err()
	switch {
	case r.daemonSet != "":
		r.report(fmt.Errorf("%s: has no DaemonSet %s", name, r.daemonSet))
	case err == nil:
		err = errors.New(name + ": has no DaemonSets")
	}
	if err != nil {
		r.report(err)
	}
}

// printText prints the result for a DaemonSet under its name. An empty text prints nothing.
func (r *run) printText(name, text string) {
	r.progress.clear()
	r.results++
	if text == "" {
		return
	}
	if r.results > 1 {
		say(r.out, "\n")
	}
	say(r.out, "# "+name+"\n"+text)
}

// printJSON prints the result for a DaemonSet as one line.
func (r *run) printJSON(value any) {
	r.progress.clear()
	r.results++
	var line strings.Builder
	encoder := json.NewEncoder(&line)
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(value); err != nil {
		r.report(err)
	}
	say(r.out, line.String())
}

func nameOf(ds dump.DaemonSet) string { return oneLine(ds.Namespace + "/" + ds.Name) }

// each converts the elements of a list. The result is never nil, so that JSON contains no null.
func each[From, To any](list []From, convert func(From) To) []To {
	converted := make([]To, 0, len(list))
	for _, element := range list {
		converted = append(converted, convert(element))
	}
	return converted
}
