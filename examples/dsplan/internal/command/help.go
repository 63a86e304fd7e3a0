package command

import (
	"embed"
	"fmt"
	"os"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/explain"
	"github.com/daemonplan/daemonplan/placement"
)

// helpFiles contains a text for each command, and words.txt with the meanings that are no reason, code or phase.
//
//go:embed help words.txt
var helpFiles embed.FS

// runHelp prints the help for dsplan, for a command or for a word. It replaces a line such as "${with names}" by the usage of these flags.
func runHelp(r *run, args []string) error {
	topic := "dsplan"
	if len(args) > 0 {
		topic = args[0]
	}
	text := WordHelp(topic)
	if help := commandHelp(topic); help != "" {
		text = os.Expand(help, flagsOf(topic).usage)
	}
	if text == "" {
		return fmt.Errorf("no help for %q", topic)
	}
	say(r.out, text)
	return nil
}

// commandHelp returns the help for a command, or an empty string if there is no such command.
func commandHelp(name string) string {
	text := readHelp("help/" + name + ".txt")
	if text != "" && name != "dsplan" && name != "version" {
		text += readHelp("help/flags.txt")
	}
	return text
}

// WordHelp returns a line for each meaning of a word that dsplan prints.
func WordHelp(word string) string {
	var text strings.Builder
	if m, ok := explain.OfReason(daemonset.Reason(word)); ok {
		text.WriteString(word + ": " + m.Means + " " + m.Next + "\n")
	}
	if m, ok := explain.OfCode(placement.Code(word)); ok {
		text.WriteString(word + ": " + m.Means + " " + m.Next + "\n")
	}
	if m, ok := explain.OfPhase(word); ok {
		label := ": "
		if text.Len() > 0 {
			label = ": As a phase: "
		}
		text.WriteString(word + label + m.Means + " " + m.Next + "\n")
	}
	for line := range strings.Lines(readHelp("words.txt")) {
		if strings.HasPrefix(line, word+": ") {
			text.WriteString(line)
		}
	}
	return text.String()
}

// readHelp returns the content of a file, or an empty string if it does not exist.
func readHelp(file string) string {
	text, _ := helpFiles.ReadFile(file) // nil after an error
	return string(text)
}
