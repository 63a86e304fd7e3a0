package simulate

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
)

// Report is [Summary] with Result.Capacity, and with a first line that makes sense alone. It is for people, and its words
// can change.
func Report(r Result) string {
	return summary(r, outcomeDetail(r)+phaseDetail(r), methodText(r)+r.Capacity.text())
}

// phaseDetail names the phases of a stalled update that the waiting nodes do not show.
func phaseDetail(r Result) string {
	hidden := []rollout.Phase{
		rollout.AwaitingAnalysis, rollout.AnalysisFailed, rollout.Phase(daemonset.PullFailed), rollout.Phase(rollout.StillBroken), rollout.ProgressDeadlineExceeded,
	}
	if r.Rollout == nil || !slices.Contains(hidden, r.Rollout.Phase) {
		return ""
	}
	return ", " + string(r.Rollout.Phase)
}

// methodText counts the events of the update method, and returns the longest time for which a node was unavailable.
func methodText(r Result) (text string) {
	events, longest := map[EventType]int{}, time.Duration(0)
	for _, n := range r.Nodes {
		for _, e := range n.Events {
			events[e.Type]++
		}
		down, end := time.Duration(0), r.Duration
		for _, p := range slices.Backward(n.States) {
			if !p.State.Available() && p.State != Idle {
				down += end - p.From
			}
			end = p.From
		}
		longest = max(longest, down)
	}
	if events[Pulling]+events[Requested]+events[Patched] > 0 {
		text = fmt.Sprintf("method     %s, %s, %d patched in place, %d deleted\n",
			plain.Count(events[Pulling], "pull pod"), plain.Count(events[Requested], "gate request"), events[Patched], events[Deleted])
	}
	if r.Outcome == Complete && (text != "" || r.Model.Pull != DurationRange{}) {
		text += fmt.Sprintf("downtime   at most %s on a node\n", longest)
	}
	return text
}

// outcomeDetail returns what the number of complete nodes does not say about the outcome.
func outcomeDetail(r Result) string {
	waiting := 0
	for _, w := range r.Waits {
		waiting += len(w.Nodes)
	}
	switch {
	case r.Rollout.IsRejected():
		return ", but the template is rejected"
	case r.Outcome == Complete && r.Complete < r.Desired:
		return fmt.Sprintf(", the policy leaves out %d", r.Desired-r.Complete)
	case slices.ContainsFunc(r.Capacity.Stuck, func(n StuckNode) bool { return n.Refused }):
		return ", the pod is refused"
	case len(r.Capacity.Stuck) > 0:
		return ", the pod does not fit on " + plain.Count(len(r.Capacity.Stuck), "node")
	case r.Desired == 0 && waiting == 0:
		return ", no node is eligible"
	case r.Complete < r.Desired, r.Outcome == Complete:
		return ""
	case waiting > 0:
		return ", but pods remain on " + plain.Count(waiting, "ineligible node")
	case r.Outcome == Stalled || r.Outcome == RolledBack:
		return ", but the update failed on nodes that are deleted or no longer eligible"
	}
	return ", but more changes were due"
}

func (c Capacity) text() string {
	const maxCauses = 10
	b := &strings.Builder{}
	line := func(label, text string) { fmt.Fprintf(b, "%-10s %s\n", label, plain.Printable(text)) }
	reachedFirst := func(a, b StuckNode) int { return toInt(b.Reached) - toInt(a.Reached) }
	groups := inspect.GroupBy(slices.SortedStableFunc(slices.Values(c.Stuck), reachedFirst), (*StuckNode).text)
	left := len(c.Stuck)
	for _, group := range groups[:min(len(groups), maxCauses)] {
		var names []string
		for _, n := range group {
			names = append(names, n.Node)
		}
		left -= len(group)
		line("stuck", plain.List(names, maxNames)+"  "+group[0].text())
	}
	if left > 0 {
		line("stuck", plain.Count(left, "more node"))
	}
	var nodes, pods []string
	for _, p := range c.Preemptions {
		nodes, pods = append(nodes, p.Node), append(pods, p.Pods...)
	}
	if len(nodes) > 0 {
		line("preempts", fmt.Sprintf("%s on %s: %s", plain.Count(len(pods), "pod"), plain.Count(len(nodes), "node"), plain.List(pods, maxNames)))
	}
	for _, note := range c.Notes {
		line("note", note)
	}
	return b.String()
}

func (n *StuckNode) text() string {
	text := "pending"
	if n.Rejected {
		text = "rejected by the kubelet"
	}
	if n.Refused {
		text = "refused by the API server"
	}
	if !n.Reached {
		text = "would be " + text
	}
	return text + ", " + n.Cause
}
