package command

import (
	"bufio"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/dump"
	"github.com/daemonplan/daemonplan/daemonset/summary"
)

// run is one execution of dsplan.
type run struct {
	*flags
	source   Source // zero for a dump
	in       io.Reader
	out      *bufio.Writer // keeps the first error until Flush
	progress *progress     // also the standard error
	results  int           // DaemonSets with a result or an error
	exit     int
	asYAML   bool // printJSON converts its output
	color    bool // summaries have colors

	explainedWord bool // see policyNote

	outWidth, errWidth int      // of the terminals; zero for a file or a pipe
	notes              []string // about the input; they wait for check, which can put them into one line
	reportNoTime       func()   // nil unless "-now dump" has found no time
}

func newRun(s Streams, now func() time.Time) *run {
	return &run{
		flags: newFlags(now), in: s.In, out: bufio.NewWriterSize(s.Out, 1<<16), progress: newProgress(s.Err),
		color: UsesColor(s.Out), outWidth: Columns(s.Out), errWidth: Columns(s.Err),
	}
}

// parse parses a command line, and does what the flags of all commands ask for before a command reads the dump.
func (r *run) parse(args []string) error {
	if err := r.flags.parse(args); err != nil {
		return err
	}
	for _, warning := range r.warnings {
		r.warn(warning)
	}
	if r.output == yamlOutput {
		r.output, r.asYAML = jsonOutput, true
	}
	if r.policyFile == "" {
		return nil
	}
	if err := r.readPolicy(); err != nil {
		return fmt.Errorf("%s %s: %w", r.spell("policy"), displayName(r.policyFile), err)
	}
	return nil
}

// misused reports a wrong command line, and the command that explains the right one.
func (r *run) misused(help string, err error) int {
	r.warn(fmt.Sprintf("%s; see %q", shorten(err), help))
	return exitUsage
}

// report prints an error and sets the exit status. The command can continue.
func (r *run) report(err error) {
	r.exit = exitFailed
	r.warn(shorten(err))
}

// warn prints a message, after the notes that still wait.
func (r *run) warn(message string) {
	r.notes = append(r.notes, message)
	r.printNotes()
}

func (r *run) printNotes() {
	for _, note := range r.notes {
		say(r.progress, summary.Wrap("dsplan: "+note+"\n", r.errWidth))
	}
	r.notes = nil
}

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
	say(r.out, "# "+name+"\n"+summary.Wrap(text, r.outWidth))
}

// printJSON prints the result for a DaemonSet as one line, or as one YAML document.
func (r *run) printJSON(value any) {
	r.progress.clear()
	r.results++
	var line strings.Builder
	encoder := json.NewEncoder(&line)
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(value)
	text := line.String()
	if err == nil && r.asYAML {
		text, err = jsonToYAML(text)
	}
	if err != nil {
		r.report(err)
	}
	say(r.out, text)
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
