package simulate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/steer"
)

const maxNames = 5 // in a list of nodes or pods

// Describe returns the text form of a result for golden files: the summary, and then the states of each node with their
// start. Programs should read the JSON form, which also contains the events and the curve.
// A new release does not reword the text.
func Describe(r Result) string {
	b := &strings.Builder{}
	fmt.Fprintf(b, "simulated  %s/%s  %s\n", r.DaemonSetRef.Namespace, r.DaemonSetRef.Name, r.Revision.Name)
	b.WriteString(Summary(r))
	for _, n := range r.Nodes {
		fmt.Fprintf(b, "node       %s", plain.Printable(n.Name))
		if n.Slow {
			b.WriteString("  (slow)")
		}
		for _, p := range n.States {
			fmt.Fprintf(b, "  %s %s", p.From, p.State)
		}
		b.WriteString("\n")
	}
	return b.String()
}

// Summary returns the text form of a result without its nodes.
func Summary(r Result) string {
	return summary(r, outcomeText(r)+": "+progressText(r)+", "+runText(r), "")
}

func outcomeText(r Result) string {
	if r.Outcome == Complete && r.Desired == 0 {
		return fmt.Sprintf("NoEligibleNodes, so Complete after %s", r.Duration)
	}
	return fmt.Sprintf("%s after %s", r.Outcome, r.Duration)
}

func progressText(r Result) string {
	state := "complete"
	if r.restores() {
		state = "on the stable revision"
	}
	return fmt.Sprintf("%d of %s %s", r.Complete, plain.Count(r.Desired, "node"), state)
}

func runText(r Result) string {
	return fmt.Sprintf("%s, seed %d", plain.Count(r.Syncs, "sync"), r.Seed)
}

// summary begins with the outcome, and has more lines after the waiting nodes.
func summary(r Result, outcome, more string) string {
	b := &strings.Builder{}
	line := func(label, format string, values ...any) {
		b.WriteString(reportLine(label, fmt.Sprintf(format, values...)))
	}
	line("outcome", "%s", outcome)
	if r.Rollback != "" {
		line("rollback", "%s", r.Rollback)
	}
	for _, w := range r.Waits {
		line("waiting", "%s", w)
	}
	b.WriteString(more)
	line("pods", "at most %d", r.PeakPods)
	line("worst", "%s", r.Worst.text(r.Desired))
	for _, z := range r.Zones {
		if z.Desired > 0 && z.Desired < r.Desired {
			line("zone", "%s  %s", cmp.Or(z.Name, "-"), z.Worst.text(z.Desired))
		}
	}
	for _, w := range r.Writes {
		line("writes", "%d %s %s", w.Count, w.Verb, w.Resource)
	}
	for _, v := range r.Audit.Violations {
		line("violation", "%s at %s: %d, allowed %d: %s", v.Rule, v.At, v.Got, v.Limit, plain.List(v.Nodes, maxNames))
	}
	line("audit", "%s", r.Audit)
	return b.String()
}

// restores reports whether the simulation shows the return of the pods from a rejected template. A simulation of the
// update itself ends before the return, so its revision is still the rejected one.
func (r *Result) restores() bool {
	return r.Rollout.IsRejected() && r.Revision.Hash == r.Rollout.Stable
}

// nextStep leaves out a command about the revision once the simulation has created, patched or deleted something.
// The command would change the real cluster.
func nextStep(r Result) string {
	account := *r.Rollout
	changed := slices.ContainsFunc(r.Writes, func(w Write) bool { return w.Verb != "update" })
	if changed && account.Next.Command != "" && account.Next.Action != daemonset.ActionResume {
		account.SetNext(daemonset.NextStep{})
	}
	return account.Message
}

// Conclusion returns the lines that [Summary] and [Describe] leave out: the nodes that broke, joined or were removed, and the
// rollout status. It is for people, and its words can change.
func Conclusion(r Result) string {
	b := &strings.Builder{}
	line := func(label, text string) { b.WriteString(reportLine(label, text)) }
	list := func(label string, matches func(*Node) bool) {
		var names []string
		for i := range r.Nodes {
			if matches(&r.Nodes[i]) {
				names = append(names, r.Nodes[i].Name)
			}
		}
		if len(names) > 0 {
			line(label, plain.Count(len(names), "node")+": "+plain.List(names, maxNames))
		}
	}
	list("broken", func(n *Node) bool { return n.Broken })
	list("joined", func(n *Node) bool { return n.Joined > 0 })
	list("removed", func(n *Node) bool { return n.Removed > 0 })
	if r.restores() {
		line("note", "In the states of the nodes, updated means the stable revision.")
	}
	if r.Rollout != nil && r.Rollout.Reason == steer.ProgramDecides {
		line("next", "The simulation needs the rollout policy of the program, and no node updates without it. With dsplan, pass --policy FILE.")
	} else if r.Rollout != nil {
		line("phase", string(r.Rollout.Phase))
		if r.Outcome != RolledBack { // the message would ask for the undo that has just happened
			line("next", nextStep(r))
		}
	}
	return b.String()
}

// String returns whether the plans passed the audit, and the budget.
func (r AuditResult) String() string {
	result := "passed: "
	if !r.Passed() {
		result = fmt.Sprintf("FAILED: %s in ", plain.Count(len(r.Violations), "violation"))
	}
	return fmt.Sprintf("%s%s, maxUnavailable %d, maxSurge %d", result, plain.Count(r.Plans, "plan"), r.Budget.MaxUnavailable, r.Budget.MaxSurge)
}

// String returns the reason and the first nodes.
func (w Wait) String() string {
	return cmp.Or(string(w.Reason), "-") + "  " + plain.List(w.Nodes, maxNames)
}

func (o Outage) text(desired int) string {
	text := fmt.Sprintf("%d of %s unavailable", o.Unavailable, plain.Count(cmp.Or(o.Desired, desired), "node"))
	if o.Unavailable > 0 {
		text += fmt.Sprintf(" at %s", o.At)
	}
	return text
}
