package status

import (
	"cmp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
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

// summarize sets the message, the main cause, the headline and the notes.
func (e *evaluation) summarize() {
	r := &e.report
	r.Message = e.message(e.causes())
	r.Headline = r.Message
	causes, apart := e.mainCauses()
	pulling := slices.IndexFunc(r.Problems, func(p Problem) bool { return p.Cause == Pulling })
	switch {
	case causes[0] != "" && r.Phase != Complete && r.Phase != Terminating:
		r.MainCause, r.titleCause = causes[0], r.firstThatFits(causes)
		if r.Phase == Stalled {
			r.Headline = e.message(e.stalledNotes())
		}
		r.Headline = r.MainCause + apart + "; " + r.Headline
	case e.wholeCause() != "":
		r.MainCause = e.wholeCause()
	case pulling >= 0 && r.Phase == Waiting: // the other nodes wait for this one
		r.MainCause = string(Pulling) + " on node " + r.Problems[pulling].Node
		r.titleCause = r.firstThatFits([]string{r.MainCause, string(Pulling)})
		r.Headline = r.MainCause + "; " + r.Headline
	default:
		r.MainCause = e.normalCause()
	}
	if cause := cmp.Or(r.titleCause, r.MainCause); len(e.losing) > 0 && r.Phase != Complete && cause != e.lossText() {
		r.titleCause = r.firstThatFits([]string{cause + ", " + plain.Losing(len(e.losing)), cause})
	}
	r.Notes = e.notes()
}

// firstThatFits returns the first of the texts for a cause with which the first line fits a terminal, or else the last.
func (r *Report) firstThatFits(causes []string) string {
	for _, cause := range causes {
		if plain.Fits(r.title(cause)) {
			return cause
		}
	}
	return causes[len(causes)-1]
}

// wholeCause returns the cause that concerns the DaemonSet as a whole; usually empty.
func (e *evaluation) wholeCause() string {
	switch {
	case e.churns:
		return string(Churn)
	case e.plan.Reason != "":
		return string(e.plan.Reason)
	case e.hasNoEligibleNode():
		return string(daemonset.NoEligibleNodes)
	}
	return ""
}

// normalCause returns the main cause of a DaemonSet without a fault.
func (e *evaluation) normalCause() string {
	r := &e.report
	switch {
	case r.Phase == Complete:
		return ""
	case len(e.losing) > 0:
		return e.lossText()
	case e.losingLater > 0:
		return e.laterLossText()
	case r.Phase == Progressing:
		return ""
	case len(r.Waits) > 0:
		return inspect.MainWait(r.Waits, func(w Wait) daemonset.Reason { return w.Reason }).cause()
	}
	if nodes := inspect.CountFunc(e.plan.Nodes, inspect.WaitsForOldPod); nodes > 0 {
		return plain.Count(nodes, "old pod") + " terminating"
	}
	return ""
}

func (w Wait) cause() string { return string(w.Reason) + " on " + plain.Count(w.Nodes, "node") }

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
		return advice.BakingUntil + plain.Time(r.BakingUntil)
	case r.Phase == rollout.Phase(rollout.Paused) && e.report.Phase != Progressing:
		return string(r.Phase)
	case r.Stalled, r.Phase == rollout.AwaitingApproval, r.Phase == rollout.AwaitingAnalysis,
		r.Reason == steer.ProgramDecides && e.report.Phase == Waiting && r.Phase != rollout.Updating: // the reasons of the nodes cannot show it
		return string(r.Phase)
	}
	return ""
}

// mainCauses returns the phase of the rollout, and the fault that most nodes have. Overdue faults take precedence, and then those on
// eligible nodes. Shorter forms follow the first text. The second result says what sets these nodes apart; it is empty if that is unknown.
func (e *evaluation) mainCauses() (texts []string, apart string) {
	faults := slices.DeleteFunc(slices.Clone(e.report.Problems), func(p Problem) bool {
		return p.Next == "" || p.Node == "" || p.Cause == Churn || e.resolves(p)
	})
	faults = prefer(faults, func(p Problem) bool { return p.Overdue })
	faults = prefer(faults, e.onEligibleNode)
	if len(faults) == 0 {
		if r := e.plan.Rollout; r != nil && len(r.NeedHelp) > 0 {
			repair, count := "the rollout waits for the repair of ", plain.Count(len(r.NeedHelp), "node")
			return []string{e.afterPhase("", repair+plain.Nodes(r.NeedHelp, 1)), e.afterPhase("", "waiting for the repair of "+count), e.afterPhase("", count+" to repair")}, ""
		}
		return []string{e.rolloutCause()}, ""
	}
	most := largestFirst(inspect.GroupBy(faults, (*Problem).Label))[0]
	for i := range most {
		if d := e.differences[most[i].Node]; apart == "" && d != nil && 2*len(d.faults) > len(most) {
			apart = "; " + d.text
		}
	}
	first, nodes := most[0], nodesOf(most)
	e.report.mainLabel = first.Label()
	count := " on " + plain.Count(len(nodes), "node")
	if len(nodes) == 1 {
		texts = append(texts, e.afterPhase(first.Cause, first.Label()+" on node "+first.Node))
	}
	return append(texts, e.afterPhase(first.Cause, first.Label()+count), e.afterPhase(first.Cause, string(first.Cause)+count), string(first.Cause)+count), apart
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
	notes, labels := []string{cmp.Or(e.uncountedNote(), e.exclusions())}, map[string]bool{}
	for _, p := range e.report.Problems {
		if p.Next != "" {
			labels[p.Label()] = true
		}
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
	return mainFindings(e.plan.Nodes, (*corev1.Taint).ToString)
}

// mainFindings returns the three findings that most of the nodes have. Taints for which the function returns the same text count as one.
func mainFindings(nodes []daemonset.NodeReport, key func(*corev1.Taint) string) string {
	var findings []placement.Finding
	for i := range nodes {
		findings = append(findings, nodes[i].Placement.Findings...)
	}
	groups := largestFirst(inspect.GroupBy(findings, func(f *placement.Finding) string { return f.Field + " " + key(&f.Taint) }))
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
