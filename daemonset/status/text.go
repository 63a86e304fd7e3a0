package status

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// Describe returns a report as text for people and golden files. Programs should read the fields. The text lists the
// given number of problems, and as many left-out nodes for each reason. A negative number lists all.
func Describe(r Report, problems int) string {
	lines := overview(r, fmt.Sprintf("%s (%s): %s", r.Phase, r.Activity, r.Message), problems)
	for i, p := range r.Problems {
		if i == problems {
			lines.Add(1, "and "+plain.Count(len(r.Problems)-i, "more problem"))
			break
		}
		lines.Add(1, p.details(time.Time{}))
	}
	return lines.String()
}

// DescribeCauses is like [Describe], but begins with the headline, and lists equal problems once, with their duration, the
// evidence and the next step. A complete DaemonSet that has a main cause begins with that cause.
func DescribeCauses(r Report, problems int) string {
	title, names := fmt.Sprintf("%s (%s): ", r.Phase, r.Activity), 5
	if r.Phase == Complete && r.MainCause != "" {
		title = fmt.Sprintf("%s (phase %s): ", r.MainCause, r.Phase)
	}
	if problems < 0 {
		names = -1
	}
	lines, groups := overview(r, title+cmp.Or(r.Headline, r.Message), problems), Grouped(r.Problems)
	for i, equal := range groups {
		if i == problems {
			lines.Add(1, "and "+plain.Count(len(slices.Concat(groups[i:]...)), "more problem"))
			break
		}
		for j, line := range equal[0].lines(r.At) {
			lines.Add(1, line)
			if j == 0 && len(equal) > 1 {
				lines.Add(2, "affected: "+affected(equal, names))
			}
		}
	}
	return lines.String()
}

// Lines returns the problem as text for people. The evidence and the next step follow the first line, and are indented.
func (p Problem) Lines() []string { return p.lines(time.Time{}) }

// lines is Lines with the duration of the problem, unless now is zero.
func (p Problem) lines(now time.Time) []string {
	lines := []string{plain.Printable(p.details(now))}
	for text := range strings.Lines(p.Evidence) {
		lines = append(lines, "  evidence: "+plain.Printable(strings.TrimSpace(text)))
	}
	if p.Next != "" {
		lines = append(lines, "  next: "+plain.Printable(p.Next))
	}
	return lines
}

// overview returns the lines before the problems.
func overview(r Report, title string, limit int) *plain.Lines {
	lines := &plain.Lines{}
	lines.Add(0, title)
	lines.Add(1, r.Counts.text())
	for _, w := range r.Waits {
		lines.Add(1, "waiting: "+w.text())
	}
	if r.Rollout != nil {
		for _, g := range r.Rollout.LeftOutBy {
			lines.Add(1, "left out: "+string(g.Reason)+": "+plain.Nodes(g.Nodes, limit))
		}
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

// text returns the pod, the node and the cause, with its duration unless now is zero.
func (p Problem) text(now time.Time) string {
	text := p.subject() + ", " + string(p.Cause)
	if !p.Since.IsZero() {
		text += " since " + plain.Time(p.Since)
	}
	if lasted := plain.For(p.Since, now); lasted != "" {
		text += " (" + lasted + ")"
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

// details returns all fields.
func (p Problem) details(now time.Time) string {
	text := p.text(now)
	switch {
	case p.Overdue:
		text = "overdue: " + text
	case p.Cause == StillTerminating:
		text = "terminating: " + p.subject() + ", grace period ends " + plain.Time(p.Since)
	case p.Cause == Failing, p.Cause == Churn, p.Cause == CreateRefused, p.Cause == DeleteRefused, p.Cause == PatchRefused:
		text = "failing: " + text
	case p.Cause == GateClosed, p.Cause == GateHeld:
		text = "held: " + text
	case p.WasReady || p.Cause == NodeDown:
		text = "not ready: " + text
	default:
		text = "starting: " + text
	}
	if !p.Overdue && !p.Until.IsZero() {
		text += ", overdue at " + plain.Time(p.Until)
	}
	if p.Text != "" {
		text += ": " + p.Text
	}
	return text
}

// message returns the report in one line.
func (e *evaluation) message(causes []string) string {
	r, c := &e.report, &e.report.Counts
	parts := []string{fmt.Sprintf("%d of %s updated, %d available", c.Updated, plain.Count(c.Desired, "node"), c.Available)}
	add := func(count int, format string) {
		if count > 0 {
			parts = append(parts, fmt.Sprintf(format, plain.Count(count, "node")))
		}
	}
	switch r.Phase {
	case Terminating:
		parts = append(parts, "the DaemonSet is being deleted")
	case WaitingForDelete:
		parts = append(parts, e.whoDeletes())
	case Complete:
		add(c.Exempt, "the rollout policy leaves out %s")
		add(c.Misscheduled, "misscheduled pods on %s")
	case Progressing, Waiting, Stalled:
		parts = append(parts, causes...)
	}
	if text := e.exclusions(); text != "" && r.Phase == Complete {
		parts = append(parts, "no node is eligible: "+text)
	}
	parts = append(parts, e.warnings()...)
	if r.ObservedGeneration < r.Generation {
		parts = append(parts, fmt.Sprintf("the controller has not observed generation %d yet; if that lasts, check the controller", r.Generation))
	}
	return strings.Join(parts, "; ")
}

// whoDeletes is the advice for OnDelete.
func (e *evaluation) whoDeletes() string {
	pods := "the outdated pods on " + plain.Count(e.report.Counts.WaitingForDelete, "node")
	if owner := inspect.Operator(e.ds); owner != "" {
		return inspect.OperatorDeletes(owner, pods)
	}
	return "unless a program does it, a user must delete " + pods + ", one at a time, because the daemon is down until the new pod is ready"
}

// causes returns what the plan changes and what nodes wait for. For a stalled DaemonSet, it returns the oldest overdue
// problem, if there is one.
func (e *evaluation) causes() []string {
	r := &e.report
	if r.Phase == Stalled && e.plan.Reason == "" && len(r.Problems) > 0 && r.Problems[0].Overdue {
		text := r.Problems[0].text(time.Time{})
		if more := len(r.Problems) - 1; more > 0 {
			text += ", and " + plain.Count(more, "more problem")
		}
		return []string{text}
	}
	var causes []string
	verbs := [...]string{"creating ", "deleting ", "patching "}
	for i, n := range [...]int{len(e.plan.Creates), len(e.plan.Deletes), len(e.plan.Updates)} {
		if n > 0 {
			causes = append(causes, verbs[i]+plain.Count(n, "pod"))
		}
	}
	if reason := e.plan.Reason; reason != "" {
		causes = append(causes, string(reason)+plain.Until(r.Until))
	}
	for _, w := range r.Waits {
		causes = append(causes, w.text())
	}
	return causes
}
