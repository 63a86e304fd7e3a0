package status

import (
	"fmt"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// Describe returns a report as text for people. A release can reword it, so programs should read the fields. The text lists the
// given number of problems, and as many left-out nodes for each reason. A negative number lists all.
func Describe(r Report, problems int) string {
	var lines plain.Lines
	lines.Add(0, fmt.Sprintf("%s (%s): %s", r.Phase, r.Activity, r.Message))
	lines.Add(1, r.Counts.text())
	for _, w := range r.Waits {
		lines.Add(1, "waiting: "+w.text())
	}
	if r.Rollout != nil {
		for _, g := range r.Rollout.LeftOutBy {
			lines.Add(1, "left out: "+string(g.Reason)+": "+plain.Nodes(g.Nodes, problems))
		}
	}
	for i, p := range r.Problems {
		if i == problems {
			lines.Add(1, "and "+plain.Count(len(r.Problems)-i, "more problem"))
			break
		}
		lines.Add(1, p.details())
	}
	return lines.String()
}

// Lines returns the problem as text for people. The evidence and the next step follow the first line, and are indented.
func (p Problem) Lines() []string {
	lines := []string{plain.Printable(p.details())}
	for text := range strings.Lines(p.Evidence) {
		lines = append(lines, "  evidence: "+plain.Printable(strings.TrimSpace(text)))
	}
	if p.Next != "" {
		lines = append(lines, "  next: "+plain.Printable(p.Next))
	}
	return lines
}

// text returns the counts that kubectl rollout status uses, and the others if they are not 0.
func (c Counts) text() string {
	var text strings.Builder
	fmt.Fprintf(&text, "desired %d, current %d, updated %d, ready %d, available %d", c.Desired, c.Current, c.Updated, c.Ready, c.Available)
	for _, other := range []struct {
		count int
		label string
	}{
		{c.Unavailable, "unavailable"},
		{c.Restored, "on the stable revision"},
		{c.RemovedByUpdate, "pod removed by the update"},
		{c.Exempt, "left out by the rollout policy"},
		{c.Lost, "pod lost"},
		{c.Outdated, "outdated"},
		{c.WaitingForBudget, "waiting for the budget"},
		{c.WaitingForDelete, "waiting for delete"},
		{c.Misscheduled, "misscheduled"},
		{c.Excluded, "deleted from ineligible nodes"},
		{c.Backoff, "in backoff"},
		{c.Suspended, "pod does not fit"},
		{c.Terminating, "pods terminating"},
		{c.StillTerminating, "grace period ended"},
		{c.Unscheduled, "pods unscheduled"},
		{c.ImagePull, "image pull errors"},
		{c.CrashLoop, "crash loops"},
		{c.NodesDown, "nodes not ready"},
	} {
		if other.count != 0 {
			fmt.Fprintf(&text, ", %s %d", other.label, other.count)
		}
	}
	return text.String()
}

func (w Wait) text() string {
	return string(w.Reason) + ": " + plain.Count(w.Nodes, "node") + plain.Until(w.Until)
}

// text returns the pod, the node and the cause.
func (p Problem) text() string {
	text := p.subject() + ", " + string(p.Cause)
	if !p.Since.IsZero() {
		text += " since " + plain.Time(p.Since)
	}
	return text
}

func (p Problem) subject() string {
	switch {
	case p.Pod == "":
		return "node " + p.Node
	case p.Node == "":
		return "pod " + p.Pod
	}
	return "pod " + p.Pod + " on node " + p.Node
}

// state returns the word with which the text of a problem begins.
func (p Problem) state() string {
	switch {
	case p.Overdue:
		return "overdue"
	case p.Cause == StillTerminating:
		return "terminating"
	case p.Cause == Failing, p.Cause == Churn, p.Cause == CreateRefused, p.Cause == DeleteRefused, p.Cause == PatchRefused:
		return "failing"
	case p.Cause == GateClosed, p.Cause == GateHeld:
		return "held"
	case p.WasReady || p.Cause == NodeDown:
		return "not ready"
	}
	return "starting"
}

// details returns all fields.
func (p Problem) details() string {
	text := p.state() + ": " + p.text()
	if p.Cause == StillTerminating && !p.Overdue {
		text = p.state() + ": " + p.subject() + ", grace period ends " + plain.Time(p.Since)
	}
	if !p.Overdue && !p.Until.IsZero() {
		text += ", overdue at " + plain.Time(p.Until)
	}
	if p.Text != "" {
		text += ": " + p.Text
	}
	return text
}

// progress returns the counts that kubectl rollout status shows.
func (c Counts) progress() string {
	return fmt.Sprintf("%d of %s updated, %d available", c.Updated, plain.Count(c.Desired, "node"), c.Available)
}
