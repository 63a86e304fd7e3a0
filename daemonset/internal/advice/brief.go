package advice

import (
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/rollout"
)

// BakingUntil begins the main cause during a bake.
const BakingUntil = "baking until "

// Shown describes what a text says besides the message of the rollout.
type Shown struct {
	Diagnosed map[string]bool // the nodes whose fault it shows; true if the node is down
	Cause     string          // the main cause of the DaemonSet
}

// Brief returns a message without what the rest of a text says more exactly. The text must list the nodes that are left out.
// A stored message needs these sentences, because it stands alone.
func Brief(a *rollout.Account, message string, shown Shown) string {
	s := &Situation{Account: *a, Rules: &rollout.Rules{}}
	replace := func(sentence, by string) {
		if before, after, found := strings.Cut(message, sentence); found && sentence != "" {
			message = strings.TrimSpace(before + strings.TrimSpace(by+after))
		}
	}
	lasting, transient := s.leftOutMessage()
	replace(lasting, "")
	replace(transient, "")
	if strings.HasPrefix(shown.Cause, BakingUntil) {
		replace(s.bakingMessage(), "")
	}
	broken := s.brokenNodes()
	isDiagnosed := func(node string) bool { _, ok := shown.Diagnosed[node]; return ok }
	if len(broken) == 0 || len(slices.DeleteFunc(slices.Clone(broken), isDiagnosed)) > 0 {
		return message
	}
	replace(brokenMessage(broken), "")
	switch ready := slices.DeleteFunc(slices.Clone(broken), func(node string) bool { return shown.Diagnosed[node] }); len(ready) {
	case 0:
		replace(retryIfReady, "")
	case len(broken):
		replace(retryIfReady, "To retry a failed pod, delete it.")
	}
	return message
}
