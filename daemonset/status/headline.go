package status

import (
	"cmp"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// Label returns the cause and its reason, such as "CrashLoop (OOMKilled)".
func (p Problem) Label() string {
	if p.Reason == "" {
		return string(p.Cause)
	}
	return string(p.Cause) + " (" + p.Reason + ")"
}

// summarize sets the message, the main cause and the headline.
func (e *evaluation) summarize() {
	r := &e.report
	r.Message = e.message(e.causes())
	r.Headline = r.Message
	causes, apart := e.mainCauses()
	pulling := slices.IndexFunc(r.Problems, func(p Problem) bool { return p.Cause == Pulling })
	switch {
	case causes != "" && r.Phase != Complete && r.Phase != Terminating:
		r.MainCause = causes
		if r.Phase == Stalled {
			r.Headline = e.message(e.stalledNotes())
		}
		r.Headline = r.MainCause + apart + "; " + r.Headline
	case e.churns:
		r.MainCause = string(Churn)
	case e.plan.Reason != "":
		r.MainCause = string(e.plan.Reason)
	case e.hasNoEligibleNode():
		r.MainCause = string(daemonset.NoEligibleNodes)
	case pulling >= 0 && r.Phase == Waiting: // the other nodes wait for this one
		r.MainCause = string(Pulling) + " on node " + r.Problems[pulling].Node
		r.Headline = r.MainCause + "; " + r.Headline
	case r.Phase != Progressing && len(r.Waits) > 0:
		r.MainCause = string(r.Waits[0].Reason) + " on " + plain.Count(r.Waits[0].Nodes, "node")
	}
}

// hasNoEligibleNode is also true for a complete DaemonSet in a cluster without nodes.
func (e *evaluation) hasNoEligibleNode() bool {
	return e.report.Counts.Desired == 0 && (len(e.plan.Nodes) > 0 || e.report.Phase == Complete)
}

// afterPhase returns the phase of the rollout and the text of a problem, but no word twice.
func (e *evaluation) afterPhase(cause Cause, problem string) string {
	phase := e.rolloutCause()
	if phase == "" || phase == string(cause) {
		return problem
	}
	return phase + ", " + problem
}

// rolloutCause returns the phase of a rollout that a user must continue or correct, or the end of a bake.
func (e *evaluation) rolloutCause() string {
	switch r := e.plan.Rollout; {
	case r == nil:
	case inspect.IsBaking(r):
		return "baking until " + plain.Time(r.BakingUntil)
	case r.Stalled, r.Phase == rollout.AwaitingApproval, r.Phase == rollout.AwaitingAnalysis,
		r.Reason == steer.ProgramDecides && e.report.Phase == Waiting && r.Phase != rollout.Updating: // the reasons of the nodes cannot show it
		return string(r.Phase)
	}
	return ""
}

// mainCauses returns the phase of the rollout, and the fault that most nodes have. Overdue faults take precedence, and then those on
// eligible nodes. The second result continues the text with what sets these nodes apart; it is empty if that is unknown.
func (e *evaluation) mainCauses() (text, apart string) {
	faults := slices.DeleteFunc(slices.Clone(e.report.Problems), func(p Problem) bool {
		return p.Next == "" || p.Node == "" || p.Cause == Churn || e.resolves(p)
	})
	faults = prefer(faults, func(p Problem) bool { return p.Overdue })
	faults = prefer(faults, e.onEligibleNode)
	if len(faults) == 0 {
		if r := e.plan.Rollout; r != nil && len(r.NeedHelp) > 0 {
			return e.afterPhase("", "the rollout waits for the repair of "+plain.Nodes(r.NeedHelp, 1)), ""
		}
		return e.rolloutCause(), ""
	}
	most := largestFirst(inspect.GroupBy(faults, (*Problem).Label))[0]
	for i := range most {
		if d := e.differences[most[i].Node]; apart == "" && d != nil && 2*len(d.faults) > len(most) {
			apart = "; " + d.text
		}
	}
	where := "node " + most[0].Node
	if nodes := nodesOf(most); len(nodes) > 1 {
		where = plain.Count(len(nodes), "node")
	}
	return e.afterPhase(most[0].Cause, most[0].Label()+" on "+where), apart
}

// resolves reports whether the plan replaces or removes the pod now, and nothing suggests that the problem returns.
func (e *evaluation) resolves(p Problem) bool {
	returns := p.Pod == "" || p.Cause == NodeDown || p.Cause == Failing && e.onEligibleNode(p)
	return e.report.Phase == Progressing && e.Changed[p.Node] && !returns
}

func (e *evaluation) onEligibleNode(p Problem) bool {
	report, _ := e.plan.Node(p.Node)
	return report.Placement.Decision.ShouldRun()
}

// stalledNotes returns what the main cause and the counts hide. Without it, a stalled DaemonSet can look complete.
func (e *evaluation) stalledNotes() []string {
	var notes []string
	uncounted, labels := map[string]bool{}, map[string]bool{}
	for _, p := range e.report.Problems {
		if p.Next != "" {
			labels[p.Label()] = true
		}
		if p.Node != "" && !e.onEligibleNode(p) {
			uncounted[p.Node] = true
		}
	}
	if len(uncounted) > 0 {
		notes = append(notes, "these numbers omit "+plain.Count(len(uncounted), "ineligible node")+" with a problem")
	} else if text := e.exclusions(); text != "" {
		notes = append(notes, text)
	}
	if len(labels) > 1 {
		notes = append(notes, plain.Count(len(labels)-1, "other cause"))
	}
	return notes
}

// prefer removes the problems that do not match, unless none matches.
func prefer(problems []Problem, matches func(Problem) bool) []Problem {
	if !slices.ContainsFunc(problems, matches) {
		return problems
	}
	return slices.DeleteFunc(problems, func(p Problem) bool { return !matches(p) })
}

func largestFirst[T any](groups [][]T) [][]T {
	slices.SortStableFunc(groups, func(a, b []T) int { return cmp.Compare(len(b), len(a)) })
	return groups
}

// exclusions says what excludes the most nodes. It is empty if a node is eligible.
func (e *evaluation) exclusions() string {
	if e.report.Counts.Desired > 0 || e.plan.Reason != "" {
		return ""
	}
	var findings []placement.Finding
	for i := range e.plan.Nodes {
		findings = append(findings, e.plan.Nodes[i].Placement.Findings...)
	}
	groups := largestFirst(inspect.GroupBy(findings, func(f *placement.Finding) string { return f.Field + " " + f.Taint.ToString() }))
	var texts []string
	for _, g := range groups[:min(len(groups), 3)] {
		detail := plain.Clip(g[0].Detail)
		if slices.ContainsFunc(g, func(f placement.Finding) bool { return f.Detail != g[0].Detail }) {
			detail = "for example: " + detail
		}
		texts = append(texts, string(g[0].Code)+" on "+plain.Count(len(g), "node")+" ("+detail+")")
	}
	return strings.Join(texts, ", ")
}
