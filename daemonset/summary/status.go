package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/status"
)

// Table returns a heading, and a line with the phase, the progress and the main cause for each report. It cuts no names.
func Table(reports []status.Report, o Options) string {
	first := 1
	if o.Namespaces {
		first = 0
	}
	heading := []cell{{"NAMESPACE", bold}, {"NAME", bold}, {"PHASE", bold}, {"UPDATED", bold}, {"AVAILABLE", bold}, {"CAUSE", bold}}
	rows := [][]cell{heading[first:]}
	for _, r := range reports {
		share := func(nodes int) cell { return cell{text: fmt.Sprintf("%d/%d", nodes, r.Counts.Desired)} }
		rows = append(rows, []cell{
			{text: r.DaemonSetRef.Namespace},
			{text: r.DaemonSetRef.Name},
			phase(r),
			share(r.Counts.Updated),
			share(r.Counts.Available),
			{text: cause(r)},
		}[first:])
	}
	p := &page{Options: o}
	p.table(rows)
	return p.String()
}

// phase returns the main cause instead of Complete, if there is one, because people read only the first word.
func phase(r status.Report) cell {
	if r.Phase == status.Complete && r.MainCause != "" {
		return cell{r.MainCause, yellow}
	}
	colors := map[status.Phase]color{status.Complete: green, status.Progressing: cyan, status.Stalled: red}
	return cell{string(r.Phase), cmp.Or(colors[r.Phase], yellow)}
}

// Progress returns the name, phase and main cause of a DaemonSet, a bar, the failing, waiting and left-out nodes, and the next step.
// It omits the time of the report, and gives durations in minutes, so a watch can skip a result that equals the last one.
func Progress(r status.Report, o Options) string {
	p := &page{Options: o}
	p.title(r)
	p.bar(r.Counts)
	for _, note := range inspect.Notes(r.Notes, r.Message) {
		if note != inspect.GivenUp(r.Rollout) { // the rollout says that too
			p.paragraph(cell{text: "note"}, note)
		}
	}
	faults := slices.DeleteFunc(slices.Clone(r.Problems), func(f status.Problem) bool { return f.Next == "" && !f.Overdue })
	shown := p.problems(faults, r.At)
	for _, w := range r.Waits {
		text := string(w.Reason) + " on " + plain.Count(w.Nodes, "node") + plain.Until(w.Until)
		isDiagnosed := inspect.AlwaysHasProblem(w.Reason) && len(faults) == len(r.Problems)
		isSaidElsewhere := text == r.MainCause || isDiagnosed || inspect.RolloutExplains(r.Rollout, w.Reason)
		if w.Next != "" || !isSaidElsewhere {
			p.paragraph(cell{"wait", yellow}, text)
			p.paragraph(cell{}, w.Next)
		}
	}
	if r.Rollout != nil {
		p.rollout(r, shown)
	}
	return p.String()
}

// title writes the cause on the first line if it fits there.
func (p *page) title(r status.Report) {
	state := phase(r)
	cells := []cell{{r.DaemonSetRef.Namespace + "/" + r.DaemonSetRef.Name, bold}, {text: gap}, state, {text: " (" + string(r.Activity) + ")"}}
	withCause := append(slices.Clone(cells), cell{text: ": " + r.MainCause})
	switch {
	case r.MainCause == "", r.MainCause == state.text:
		p.line(cells...)
	case shownWidth(p.join(withCause)) <= lineWidth:
		p.line(withCause...)
	default:
		p.line(cells...)
		p.paragraph(cell{"cause", yellow}, r.MainCause)
	}
}

func (p *page) rollout(r status.Report, faults []status.Problem) {
	var leftOut groups
	for _, g := range r.Rollout.LeftOutBy {
		leftOut = append(leftOut, group{cell{"left out", yellow}, string(g.Reason), "node", g.Nodes})
	}
	p.groups(leftOut)
	for _, g := range r.Rollout.LeftOutBy {
		p.paragraph(cell{}, plain.After(string(g.Reason)+": ", inspect.WhyLeftOut(r.Rollout, g.Reason)))
	}
	shown := inspect.Shown{Cause: r.MainCause, LeftOut: true}
	shown.Budget = slices.ContainsFunc(r.Waits, func(w status.Wait) bool { return w.Next != "" })
	for _, f := range faults {
		shown.Add(f.Node, f.Next, f.Cause == status.NodeDown)
	}
	p.paragraph(rolloutLabel(r.Rollout), inspect.Brief(r.Rollout, shown))
	p.paragraph(cell{"next", bold}, r.Rollout.Next.String())
}

// cause returns the main cause. Without one, it names the release that was given up, or counts the nodes that are left out.
func cause(r status.Report) string {
	if r.MainCause == "" && r.Rollout != nil && len(r.Rollout.LeftOut) > 0 {
		return plain.Join(", ", inspect.GivenUp(r.Rollout), plain.Count(len(r.Rollout.LeftOut), "node")+" left out")
	}
	return cmp.Or(r.MainCause, inspect.GivenUp(r.Rollout), "-")
}

// bar rounds down, so that it is full only if all nodes are complete.
func (p *page) bar(c status.Counts) {
	const label, length = "nodes", 20
	full := min(length, length*max(c.Complete, 0)/max(c.Desired, 1))
	done := fmt.Sprintf("%d of %d complete", c.Complete, c.Desired)
	if c.Restored > 0 {
		done = fmt.Sprintf("%d of %d on the stable revision", c.Restored, c.Desired)
	}
	p.line(cell{text: label}, padding(label, labelWidth), cell{text: "["},
		cell{strings.Repeat("#", full), green}, cell{strings.Repeat("-", length-full), faint},
		cell{text: fmt.Sprintf("] %s, %d updated, %d available", done, c.Updated, c.Available)})
}

// problems writes the nodes of each fault, and the diagnosis of the first one. It returns the faults that get a diagnosis.
func (p *page) problems(faults []status.Problem, now time.Time) []status.Problem {
	shown, others := inspect.Largest(status.Grouped(faults), (*status.Problem).Label)
	for _, same := range shown {
		p.groups(failing(same))
		first := same[0]
		text := plain.Join(": ", plain.Words(example(same, now), plain.For(first.Since, now)), first.Text)
		for _, text := range slices.Concat([]string{text}, strings.Split(first.Evidence, "\n"), []string{first.Next}) {
			p.paragraph(cell{}, text)
		}
	}
	for _, rest := range others {
		p.groups(failing(rest))
		p.paragraph(cell{}, "with other messages; status -o text --problems=-1 shows all")
	}
	return slices.Concat(shown...)
}

func failing(problems []status.Problem) (gs groups) {
	seen := map[string]bool{}
	for _, f := range problems {
		if f.Node == "" {
			gs.add(cell{"failing", red}, f.Label(), "pod", f.Pod)
		} else if !seen[f.Node] {
			gs.add(cell{"failing", red}, f.Label(), "node", f.Node)
		}
		seen[f.Node] = true
	}
	return gs
}

// example names the first node of a group if its diagnosis is not that of all nodes. Otherwise it is empty.
func example(same []status.Problem, now time.Time) string {
	shown := func(f status.Problem) [3]string { return [...]string{plain.For(f.Since, now), f.Text, f.Evidence} }
	if !slices.ContainsFunc(same, func(f status.Problem) bool { return shown(f) != shown(same[0]) }) {
		return ""
	}
	return "on " + cmp.Or(same[0].Node, "pod "+same[0].Pod)
}
