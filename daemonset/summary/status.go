package summary

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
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

// Progress returns the name and phase of a DaemonSet, a bar, the stages, the left-out and failing nodes, and the next step.
// It omits the time of the report, and gives durations in minutes, so a watch can skip a result that equals the last one.
func Progress(r status.Report, o Options) string {
	p := &page{Options: o}
	p.line(cell{r.DaemonSetRef.Namespace + "/" + r.DaemonSetRef.Name, bold}, cell{text: gap}, phase(r),
		cell{text: " (" + string(r.Activity) + ")"})
	p.bar(r.Counts)
	if r.Rollout != nil {
		p.paragraph(rolloutLabel(r.Rollout), stages(r.Rollout))
	}
	p.paragraph(cell{"cause", yellow}, r.MainCause)
	if r.Counts.Desired == 0 || r.Phase == status.WaitingForDelete || r.Phase != status.Complete && len(r.Waits) == 0 || r.ObservedGeneration < r.Generation {
		p.paragraph(cell{text: "state"}, r.Message) // no other line explains these cases
	}
	for _, w := range r.Waits {
		p.paragraph(cell{"wait", yellow}, string(w.Reason)+" on "+plain.Count(w.Nodes, "node")+plain.Until(w.Until))
	}
	p.groups(leftOut(r))
	p.problems(r.Problems, r.At)
	if r.Rollout != nil {
		p.paragraph(cell{"next", bold}, r.Rollout.Message)
	}
	return p.String()
}

func leftOut(r status.Report) (gs groups) {
	if r.Rollout != nil {
		for _, g := range r.Rollout.LeftOutBy {
			gs = append(gs, group{cell{"left out", yellow}, string(g.Reason), "node", g.Nodes})
		}
	}
	return gs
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

func stages(r *daemonset.Rollout) string {
	text := string(r.Phase)
	if r.Stage > 0 && r.Incomplete > 0 {
		text += fmt.Sprintf(" in stage %d of %d", r.Stage, r.Stages)
		if r.Members > 0 {
			text += fmt.Sprintf(", %d of %s complete", r.Baked, plain.Count(r.Members, "member"))
		}
	}
	return text
}

// problems writes the nodes of each fault, and the diagnosis of the first one. Pods that start or stop normally are left out.
func (p *page) problems(all []status.Problem, now time.Time) {
	faults := slices.DeleteFunc(slices.Clone(all), func(f status.Problem) bool { return f.Next == "" && !f.Overdue })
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
