package status

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// DescribeCauses returns a report as text for a terminal. The first line has the state and its cause. Then equal problems follow once,
// with their duration, the evidence and the next step, and then the waits and the rollout. A complete DaemonSet that has a main cause
// begins with that cause. The text lists the given number of faults, and as many left-out nodes for each reason. A negative number lists all.
func DescribeCauses(r Report, problems int) string {
	var lines plain.Lines
	addHead(&lines, &r)
	names := 5
	if problems < 0 {
		names = -1
	}
	groups, shown := r.mainFirst(Grouped(r.Problems)), inspect.Shown{Cause: r.MainCause, LeftOut: true}
	advised := map[string]bool{}
	for i, equal := range groups {
		if i == problems {
			lines.Add(1, "and "+plain.Count(len(slices.Concat(groups[i:]...)), "more problem"))
			break
		}
		addFault(&lines, equal, names, r.At)
		addNext(&lines, equal[0].Next, advised)
		for _, p := range equal {
			shown.Add(p.Node, p.Next, p.Cause == NodeDown)
		}
	}
	addWaits(&lines, &r)
	shown.Budget = slices.ContainsFunc(r.Waits, func(w Wait) bool { return w.Next != "" })
	if r.Rollout != nil {
		addRollout(&lines, &r, problems, shown)
	}
	return lines.String()
}

// addHead adds the state with its cause, the counts and the notes. Without a cause, the counts and a short first note take its place.
func addHead(lines *plain.Lines, r *Report) {
	cause, facts := cmp.Or(r.titleCause, r.MainCause), append([]string{r.Counts.progress()}, inspect.Notes(r.Notes, r.Message)...)
	title := r.title(cause)
	if cause == "" || r.Phase == Complete {
		title, facts = title+" "+facts[0], facts[1:]
	}
	if cause == "" && len(facts) > 0 && plain.Fits(title+"; "+facts[0]) {
		title, facts = title+"; "+facts[0], facts[1:]
	}
	lines.Add(0, title)
	for _, fact := range facts {
		lines.Add(1, fact)
	}
}

// mainFirst moves the first fault that the main cause names to the front.
func (r *Report) mainFirst(groups [][]Problem) [][]Problem {
	i := slices.IndexFunc(groups, func(equal []Problem) bool { return equal[0].Label() == r.mainLabel })
	if i < 0 {
		return groups
	}
	return slices.Concat(groups[i:i+1], groups[:i], groups[i+1:])
}

func (r *Report) title(cause string) string {
	if r.Phase == Complete && cause != "" {
		return cause + " (phase Complete):"
	}
	return plain.Words(string(r.Phase), "("+string(r.Activity)+"):", cause)
}

// faultHead returns the first line about equal problems.
func faultHead(equal []Problem, names int, now time.Time) string {
	first, where := equal[0], affected(equal, names)
	since := make([]time.Time, len(equal))
	for i := range equal {
		since[i] = equal[i].Since
	}
	head := plain.Words(first.Label(), "on", where, plain.ForUpTo(since, now))
	switch {
	case first.Cause == Churn: // its node is only an example
		head = plain.Words(first.Label(), plain.For(first.Since, now))
	case first.Cause == StillTerminating && first.Since.After(now):
		head = "on " + where + ", grace period ends " + plain.Time(first.Since)
	}
	if !first.Overdue && first.Until.After(now) {
		head += ", overdue " + plain.In(first.Until, now)
	}
	return first.state() + ": " + head
}

// addFault adds equal problems, with the evidence of the first.
func addFault(lines *plain.Lines, equal []Problem, names int, now time.Time) {
	first := equal[0]
	lines.Add(1, faultHead(equal, names, now))
	if subject := first.example(len(nodesOf(equal))); first.Text != "" {
		lines.Add(2, cmp.Or(subject, "evidence")+": "+first.Text)
	} else if subject != "" && first.Next+first.Evidence != "" {
		lines.Add(2, subject)
	}
	for text := range strings.Lines(first.Evidence) {
		lines.Add(2, "evidence: "+strings.TrimSpace(text))
	}
	if hasVariants(equal) {
		lines.Add(2, "other nodes have other numbers or names")
	}
}

// addNext adds the next step for a fault. Of advice that an earlier fault has, it repeats only the command.
func addNext(lines *plain.Lines, next string, advised map[string]bool) {
	advice, command := plain.CutCommand(next)
	switch {
	case next == "":
	case advised[advice]:
		lines.AddStep(2, "next: as above"+plain.After(": ", command))
	default:
		lines.AddStep(2, "next: "+next)
	}
	advised[advice] = true
}

// example names the object that the evidence is from, as far as the head of a fault on so many nodes does not.
func (p Problem) example(nodes int) string {
	switch {
	case nodes > 1, p.Cause == Churn:
		return p.subject()
	case p.Pod != "" && p.Node != "":
		return "pod " + p.Pod
	}
	return ""
}

func addWaits(lines *plain.Lines, r *Report) {
	for _, w := range r.Waits {
		switch {
		case w.Next != "":
		case inspect.AlwaysHasProblem(w.Reason), inspect.RolloutExplains(r.Rollout, w.Reason), w.cause() == r.MainCause && w.Until.IsZero():
			continue
		}
		lines.Add(1, "waiting: "+w.text())
		if w.Next != "" {
			lines.AddStep(2, "next: "+w.Next)
		}
	}
}

func addRollout(lines *plain.Lines, r *Report, names int, shown inspect.Shown) {
	account := r.Rollout
	for _, g := range account.LeftOutBy {
		lines.Add(1, plain.Words("left out: "+string(g.Reason)+":", plain.Nodes(g.Nodes, names))+plain.After(": ", inspect.WhyLeftOut(account, g.Reason)))
	}
	if r.Phase == Complete && account.Undone == "" && !account.Stalled {
		return
	}
	if text := inspect.Brief(account, shown); text != "" {
		lines.Add(1, "rollout: "+text)
	}
	if r.Phase == Stalled && !account.Stalled && len(account.NeedHelp) == 0 {
		lines.Add(1, "The rollout policy counts no failure, but the DaemonSet cannot complete without help.")
	}
	if account.Next.Text != "" {
		lines.AddStep(1, "next: "+account.Next.String())
	}
}
