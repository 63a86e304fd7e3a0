package advice

import (
	"regexp"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/storedtext"
	"github.com/daemonplan/daemonplan/rollout"
)

// A condition has only the message, which any release can have written. These patterns must match the words of all releases.
var (
	lastCommand = regexp.MustCompile(`\. ([^.]+ run:) (kubectl (annotate|label|rollout undo|dsplan (?:abort|approve|resume)) (?:--\S+ )*--namespace .*[^.])$`)
	givenUp     = regexp.MustCompile(`Revision (\S+ (failed on .*?, and )?(was undone|is rejected))`)
)

// StoredStep returns the step with which the message of a condition ends, if that is a command that fits the phase.
// Messages that end with an error have none, because others write its words. Only the record shows a retry.
func StoredStep(phase rollout.Phase, message string) Step {
	found := lastCommand.FindStringSubmatch(message)
	if found == nil || phase == "InvalidPolicy" || phase == "UnreadableRecord" || strings.Contains(message, storedtext.RefusesTo) {
		return Step{}
	}
	switch text, command, verb := found[1], found[2], found[3]; {
	case slices.Contains([]string{"annotate", "dsplan approve"}, verb) && phase == rollout.AwaitingApproval:
		return Step{approve, text, command}
	case verb == "annotate" && phase == rollout.Phase(rollout.Paused), verb == "dsplan resume":
		return Step{resume, text, command}
	case verb == "label" && phase == rollout.AwaitingAnalysis:
		return Step{verdict, text, command}
	case verb == "rollout undo", verb == "dsplan abort":
		return Step{undo, text, command}
	}
	return Step{}
}

// StoredGivenUp returns the release that was given up, from the message of a condition; empty if it names none.
func StoredGivenUp(message string) string {
	if found := givenUp.FindStringSubmatch(message); found != nil {
		return "revision " + plain.Printable(found[1])
	}
	return ""
}
