package simulate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
)

// maxCauses is the most lines about lost nodes, and about stuck ones.
const maxCauses = 10

// Report is [Summary] with Result.Lost and Result.Capacity, and with a first line that gives the outcome and its cause.
// It is for people, and its words can change.
func Report(r Result) string {
	first, more := headline(r)
	return summary(r, first, more+lostText(r.Lost)+methodText(r)+r.Capacity.text()) + reportLine("run", runText(r))
}

func reportLine(label, text string) string {
	return fmt.Sprintf("%-10s %s\n", label, plain.Printable(text))
}

// headline returns the text of the first line. If that is too long, the progress gets a line of its own.
func headline(r Result) (first, more string) {
	detail := outcomeDetail(r)
	cause := plain.Join(", ", plain.Losing(len(r.Lost)), detail, cmp.Or(hiddenPhase(r), stallReason(r, detail)))
	first = outcomeText(r) + ": " + plain.Join(", ", progressText(r), cause)
	if cause != "" && !plain.Fits(strings.TrimSuffix(reportLine("outcome", first), "\n")) {
		return outcomeText(r) + ": " + strings.TrimPrefix(cause, "but "), reportLine("nodes", progressText(r))
	}
	return first, ""
}

// hiddenPhase returns the phase of a stalled update if the waiting nodes do not show it.
func hiddenPhase(r Result) string {
	hidden := []rollout.Phase{
		rollout.AwaitingAnalysis, rollout.AnalysisFailed, rollout.Phase(daemonset.PullFailed), rollout.Phase(rollout.StillBroken), rollout.ProgressDeadlineExceeded,
	}
	if r.Rollout == nil || !slices.Contains(hidden, r.Rollout.Phase) {
		return ""
	}
	return string(r.Rollout.Phase)
}

// stallReason returns why an update has stalled, unless the detail says it. It prefers the reasons that are no consequence of others.
func stallReason(r Result, detail string) string {
	if r.Outcome != Stalled || detail != "" || len(r.Waits) == 0 {
		return ""
	}
	if r.Rollout != nil && r.Rollout.Phase == rollout.AwaitingApproval {
		return string(r.Rollout.Phase)
	}
	return string(inspect.MainWait(r.Waits, func(w Wait) daemonset.Reason { return w.Reason }).Reason)
}

func lostText(lost []LostNode) string {
	b, left := &strings.Builder{}, len(lost)
	groups := inspect.GroupBy(lost, func(n *LostNode) string { return n.Cause })
	for _, group := range groups[:min(len(groups), maxCauses)] {
		names := inspect.Texts(group, func(n LostNode) string { return n.Node })
		b.WriteString(reportLine("lost", plain.Nodes(names, maxNames)+": "+group[0].Cause))
		left -= len(group)
	}
	if left > 0 {
		b.WriteString(reportLine("lost", plain.Count(left, "more node")))
	}
	return b.String()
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
		return "but the template is rejected"
	case r.Outcome == Complete && r.Complete < r.Desired:
		return fmt.Sprintf("%d left out", r.Desired-r.Complete)
	case len(r.Capacity.Stuck) > 0:
		return stuckDetail(r.Capacity.Stuck)
	case r.Desired == 0 && waiting+len(r.Lost) == 0:
		return "no node is eligible"
	case r.Complete < r.Desired, r.Outcome == Complete:
		return ""
	case waiting > 0:
		return "but pods remain on " + plain.Count(waiting, "ineligible node")
	case r.Outcome == Stalled || r.Outcome == RolledBack:
		return "but the failed nodes are deleted or ineligible"
	}
	return "but more changes were due"
}

func stuckDetail(stuck []StuckNode) string {
	if slices.ContainsFunc(stuck, func(n StuckNode) bool { return n.Refused }) {
		return "the pod is refused"
	}
	return "the pod does not fit on " + plain.Count(len(stuck), "node")
}

func (c Capacity) text() string {
	b := &strings.Builder{}
	line := func(label, text string) { b.WriteString(reportLine(label, text)) }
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
