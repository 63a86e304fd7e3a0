package status

import (
	"fmt"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// message returns the report in one line. Programs store it in conditions, so its wording stays.
func (e *evaluation) message(causes []string) string {
	r := &e.report
	parts := []string{r.Counts.progress()}
	if r.Phase == Complete && r.Counts.Exempt > 0 {
		parts = append(parts, "the rollout policy leaves out "+plain.Count(r.Counts.Exempt, "node"))
	}
	parts = append(parts, e.phaseNote())
	switch r.Phase {
	case Progressing, Waiting, Stalled:
		parts = append(parts, causes...)
	case Complete:
		parts = append(parts, plain.After("no node is eligible: ", e.exclusions()))
	case Terminating, WaitingForDelete:
	}
	if e.churns {
		parts = append(parts, churnText)
	}
	parts = slices.Concat(parts, []string{e.givenUpText()}, e.warnings(), []string{e.unobservedNote()})
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), "; ")
}

// phaseNote says what the word of the phase does not; usually nothing.
func (e *evaluation) phaseNote() string {
	switch r := &e.report; {
	case r.Phase == Terminating:
		return "the DaemonSet is being deleted"
	case r.Phase == WaitingForDelete:
		return e.whoDeletes()
	case r.Phase == Complete && r.Counts.Misscheduled > 0:
		return "misscheduled pods on " + plain.Count(r.Counts.Misscheduled, "node")
	}
	return ""
}

func (e *evaluation) unobservedNote() string {
	if r := &e.report; r.ObservedGeneration < r.Generation {
		return fmt.Sprintf("the controller has not observed generation %d yet; if that lasts, check the controller", r.Generation)
	}
	return ""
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
	hasOverdue := len(r.Problems) > 0 && r.Problems[0].Overdue
	if r.Phase == Stalled && e.plan.Reason == "" && hasOverdue {
		text := r.Problems[0].text()
		if more := len(r.Problems) - 1; more > 0 {
			text += ", and " + plain.Count(more, "more problem")
		}
		return []string{text}
	}
	causes := e.changes(len(e.plan.Deletes))
	if reason := e.plan.Reason; reason != "" {
		causes = append(causes, string(reason)+plain.Until(r.Until))
	}
	for _, w := range r.Waits {
		causes = append(causes, w.text())
	}
	return causes
}

// changes counts the pods that the plan changes, with the given number of deletes.
func (e *evaluation) changes(deletes int) (texts []string) {
	verbs := [...]string{"creating ", "deleting ", "patching "}
	for i, n := range [...]int{len(e.plan.Creates), deletes, len(e.plan.Updates)} {
		if n > 0 {
			texts = append(texts, verbs[i]+plain.Count(n, "pod"))
		}
	}
	return texts
}
