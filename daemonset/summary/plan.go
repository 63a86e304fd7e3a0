package summary

import (
	"fmt"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// Plan returns every write of a plan, the nodes without a change, and a line of totals. Callers print the name of the
// DaemonSet. Lists of names are cut at 80 columns; [daemonset.Describe] has them all.
func Plan(plan daemonset.Plan, o Options) string {
	p := &page{Options: o}
	p.groups(slices.Concat(podChanges(plan), methodChanges(plan), otherChanges(plan), unchangedNodes(plan), methods(plan)))
	p.paragraph(cell{"lost", red}, plain.Losing(len(plan.LostNodes())))
	p.paragraph(cell{"blocked", yellow}, string(plan.Reason))
	if s := plan.Status; s != nil {
		text := fmt.Sprintf("%d desired, %d current, %d updated, %d ready, %d available",
			s.DesiredNumberScheduled, s.CurrentNumberScheduled, s.UpdatedNumberScheduled, s.NumberReady, s.NumberAvailable)
		if s.NumberMisscheduled > 0 {
			text += fmt.Sprintf(", %d misscheduled", s.NumberMisscheduled)
		}
		if s.CollisionCount != nil && *s.CollisionCount > 0 {
			text += ", " + plain.Count(int(*s.CollisionCount), "collision")
		}
		p.paragraph(cell{"status", cyan}, text)
	}
	p.notes(plan)
	if !plan.NextChange.IsZero() {
		p.paragraph(cell{text: "next"}, "plan again at "+plain.Time(plan.NextChange))
	}
	p.paragraph(cell{"total", bold}, totals(plan))
	return p.String()
}

// podChanges counts pods and names their nodes, because new pods have no name yet.
func podChanges(plan daemonset.Plan) groups {
	var gs groups
	for _, c := range plan.Creates {
		gs.add(cell{"create", green}, string(c.Reason), "pod", c.Node)
	}
	for _, d := range inspect.DaemonDeletes(plan) {
		gs.add(cell{"delete", red}, string(d.Reason), "pod", d.Node)
	}
	for _, f := range plan.Failures {
		gs.add(cell{"backoff", yellow}, string(daemonset.FailedPod), "node", f.Node)
	}
	return gs
}

func methodChanges(plan daemonset.Plan) groups {
	var gs groups
	for _, u := range plan.Updates {
		gs.add(cell{"patch", green}, string(u.Reason), "pod", u.Node)
	}
	for _, pull := range plan.Pulls {
		gs.add(cell{"pull", cyan}, "the new images", "node", pull.Node)
	}
	for _, d := range plan.Deletes {
		if d.Reason == daemonset.PullEnded {
			gs.add(cell{"delete", cyan}, string(d.Reason), "pull pod", d.Node)
		}
	}
	for _, r := range plan.Requests {
		action := "send"
		if r.Token == "" {
			action = "withdraw"
		}
		gs.add(cell{action, cyan}, "a request to the gate", "node", r.Node)
	}
	return gs
}

func methods(plan daemonset.Plan) groups {
	var gs groups
	for _, n := range plan.Nodes {
		if n.Method != nil {
			gs.add(cell{text: "method"}, n.Method.String(), "node", n.Name)
		}
	}
	return gs
}

func otherChanges(plan daemonset.Plan) groups {
	var gs groups
	for _, c := range plan.Claims {
		action, noun := "release", "revision"
		if c.Adopt {
			action = "adopt"
		}
		if c.Kind == daemonset.PodKind {
			noun = "pod"
		}
		gs.add(cell{action, cyan}, string(c.Reason), noun, c.Ref.Name)
	}
	for _, r := range plan.Relabels {
		gs.add(cell{"relabel", cyan}, "hash "+r.Hash, "pod", r.Pod.Name)
	}
	for _, c := range plan.Revisions {
		reasons := inspect.Texts(c.Reasons, func(r daemonset.Reason) string { return string(r) })
		gs.add(cell{string(c.Op), cyan}, strings.Join(reasons, ", "), "revision", c.Revision.Name)
	}
	if r := plan.Rollback; r != nil {
		gs.add(cell{"rollback", red}, "to the stable template", "revision", r.Revision.Name)
	}
	return gs
}

// unchangedNodes returns the nodes that wait, those that keep their pod, and those that get none or are left out.
func unchangedNodes(plan daemonset.Plan) groups {
	changed := inspect.NewIndex(daemonset.Snapshot{}, plan).Changed
	account := inspect.Account(&plan)
	var waiting, kept, skipped groups
	wait, keep, skip := cell{"wait", yellow}, cell{text: "keep"}, cell{"skip", faint}
	for _, n := range plan.Nodes {
		switch {
		case account != nil && account.WhyLeftOut(n.Name) != "":
			skipped.add(skip, "left out: "+string(account.WhyLeftOut(n.Name)), "node", n.Name)
		case changed[n.Name]:
		case n.Exempt:
			skipped.add(skip, "left out by the policy", "node", n.Name)
		case n.Reason != "":
			waiting.add(wait, string(n.Reason), "node", n.Name)
		case n.Analysis != "":
			waiting.add(wait, string(n.Analysis), "node", n.Name)
		case inspect.HasOutdated(n):
			kept.add(keep, "outdated", "node", n.Name)
		case len(n.Pods) > 0:
			kept.add(keep, currentPods(plan.Rollout), "node", n.Name)
		case len(n.Placement.Findings) > 0:
			skipped.add(skip, string(n.Placement.Findings[0].Code), "node", n.Name)
		default:
			skipped.add(skip, "no pod", "node", n.Name)
		}
	}
	return slices.Concat(waiting, kept, skipped)
}

// currentPods describes the pods of the revision of the plan.
func currentPods(r *daemonset.Rollout) string {
	switch {
	case inspect.Restores(r):
		return "stable revision"
	case r.IsRejected():
		return "rejected revision"
	}
	return "up to date"
}

// notes writes the first event and the first warning of each reason, and the account of the rollout.
func (p *page) notes(plan daemonset.Plan) {
	events := plan.Events
	if plan.Rollback != nil {
		events = append([]daemonset.Event{plan.Rollback.Event}, events...)
	}
	for _, g := range inspect.GroupBy(events, func(e *daemonset.Event) string { return e.Reason }) {
		p.paragraph(cell{"event", cyan}, plain.Join(": ", g[0].Reason+firstOf(len(g)), g[0].Note))
	}
	for _, g := range inspect.GroupBy(plan.Warnings, func(w *daemonset.Warning) string { return string(w.Reason) }) {
		w := g[0]
		p.paragraph(cell{"warning", yellow}, plain.Join(": ", string(w.Reason)+firstOf(len(g)), string(w.Kind)+" "+w.Ref.Name, w.Detail))
	}
	if r := plan.Rollout; r != nil {
		p.paragraph(rolloutLabel(r), r.String())
	}
}

func rolloutLabel(r *daemonset.Rollout) cell {
	if r.Steered {
		return cell{"steered", cyan}
	}
	return cell{"rollout", cyan}
}

func firstOf(count int) string {
	if count == 1 {
		return ""
	}
	return fmt.Sprintf(" (first of %d)", count)
}

func totals(plan daemonset.Plan) string {
	text := fmt.Sprintf("%s to create, %d to delete", plain.Count(len(plan.Creates), "pod"), len(inspect.DaemonDeletes(plan)))
	if len(plan.Updates) > 0 {
		text += fmt.Sprintf(", %d to patch", len(plan.Updates))
	}
	if len(plan.Nodes) > 0 {
		text = plain.Count(len(plan.Nodes), "node") + ": " + text
	}
	if later := plan.Deferred.Creates + plan.Deferred.Deletes; later > 0 {
		text += fmt.Sprintf(", %d later", later)
	}
	return text
}
