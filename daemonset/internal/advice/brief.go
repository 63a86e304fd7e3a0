package advice

import (
	"fmt"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/internal/pulls"
	"github.com/daemonplan/daemonplan/internal/storedtext"
	"github.com/daemonplan/daemonplan/rollout"
)

// BakingUntil begins the main cause during a bake.
const BakingUntil = "baking until "

// Shown describes what a text says besides the message of the rollout.
type Shown struct {
	Cause   string // the main cause of the DaemonSet
	LeftOut bool   // the text lists the nodes that are left out
	Budget  bool   // the text says how to get past the nodes that use up the budget

	faulty       []string // the nodes whose fault the text shows, with its next step
	down         []string // those of them that are down
	advisesPulls bool     // a next step contains pulls.Remedy
}

// Add adds the fault of a node, unless it has no next step.
func (s *Shown) Add(node, next string, isDown bool) { //nolint:revive // a fact about the node
	if next == "" {
		return
	}
	s.faulty, s.advisesPulls = append(s.faulty, node), s.advisesPulls || strings.Contains(next, pulls.Remedy)
	if isDown {
		s.down = append(s.down, node)
	}
}

// Reported returns what an account and its message, which can come from a cluster, show of their situation.
func Reported(a *rollout.Account, message string) *Situation {
	return &Situation{Account: *a, Rules: &rollout.Rules{}, IsUpdate: strings.Contains(message, storedtext.SickBeforeUpdate)}
}

// Brief returns a message without the sentences that the rest of a text says more exactly. A stored message needs them, because it
// stands alone. Brief writes each sentence again to find it, so the words of other programs and releases stay.
func Brief(a *rollout.Account, message string, shown Shown) string {
	s, text := Reported(a, message), draft(message)
	text.remove(isComplete, patchesPods, surgesPods, replacesPods)
	if shown.LeftOut {
		text.remove(s.leftOutMessage())
	}
	if strings.HasPrefix(shown.Cause, BakingUntil) {
		text.remove(s.bakingMessage())
	}
	if shown.advisesPulls {
		text.remove(pulls.Remedy)
	}
	if shown.Budget && s.Method.Gate == "" {
		text.remove(strings.TrimSpace(s.budgetMessage()))
	}
	text.removeFaults(s, shown)
	return string(text)
}

// removeFaults removes the sentences about nodes whose faults the text shows.
func (d *draft) removeFaults(s *Situation, shown Shown) {
	for _, g := range s.NeedHelpBy {
		isSymptom := slices.Contains([]rollout.Reason{rollout.PullFailed, rollout.StuckTerminating, rollout.PodNotCreated}, g.Reason)
		if isSymptom && countIn(shown.faulty, g.Nodes) == len(g.Nodes) {
			d.remove(strings.TrimSpace(fmt.Sprintf(s.helpFormat(g.Reason), someNames(g.Nodes, mostNeedHelp))))
		}
	}
	if len(shown.faulty) > 0 {
		d.removeBetween(detailsStart, detailsEnd)
	}
	if s.Method.PrePull {
		d.removePulls(shown.faulty)
	}
	if broken := s.brokenNodes(); len(broken) > 0 && countIn(shown.faulty, broken) == len(broken) {
		d.remove(brokenMessage(broken))
		d.decideRetry(countIn(shown.down, broken), len(broken))
	}
}

// countIn returns how many of the nodes the list contains.
func countIn(list, nodes []string) (count int) {
	sorted := slices.Sorted(slices.Values(list))
	for _, node := range nodes {
		if _, found := slices.BinarySearch(sorted, node); found {
			count++
		}
	}
	return count
}

// draft is a message that is being shortened.
type draft string

func (d *draft) replace(sentence, by string) {
	if before, after, found := strings.Cut(string(*d), sentence); found && sentence != "" {
		*d = draft(strings.TrimSpace(before + strings.TrimSpace(by+after)))
	}
}

func (d *draft) remove(sentences ...string) {
	for _, sentence := range sentences {
		d.replace(sentence, "")
	}
}

// removeBetween removes the sentence with this start and end.
func (d *draft) removeBetween(start, end string) {
	_, rest, _ := strings.Cut(string(*d), start)
	if details, _, found := strings.Cut(rest, end); found {
		d.remove(start + details + end)
	}
}

// removePulls removes the error of a pull on one of the nodes.
func (d *draft) removePulls(nodes []string) {
	for _, node := range nodes {
		for _, state := range []rollout.PullState{rollout.PullMissing, rollout.PullRunning, rollout.PullFailing, rollout.PullRejected} {
			d.removeBetween(Pull{Node: node, State: state}.frame())
		}
	}
}

// decideRetry drops the condition of the advice to delete a pod, if all or none of the broken nodes are down.
func (d *draft) decideRetry(down, broken int) {
	switch down {
	case broken:
		d.remove(retryIfReady)
	case 0:
		d.replace(retryIfReady, "To retry a failed pod, delete it.")
	}
}
