package status

import (
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
)

// notes returns Report.Notes.
func (e *evaluation) notes() []string {
	r := &e.report
	notes := []string{e.uncountedNote()} // it continues the counts
	if r.Phase != Stalled {              // the changes of a stalled DaemonSet are in vain
		notes = append(notes, strings.Join(e.changes(len(e.plan.Deletes)-r.Counts.Excluded), ", "))
	}
	notes = append(notes, e.lossText(), e.phaseNote())
	if !strings.HasPrefix(r.MainCause, string(rollout.Rejected)) {
		notes = append(notes, e.givenUpText())
	}
	notes = append(notes, e.exclusionNote(), e.lossAdvice(), e.oldPodsNote(), e.leftOutNote())
	for _, w := range e.warnings() {
		if r.Rollout == nil || !strings.HasPrefix(w, invalidPolicy) { // the message of the rollout has the error too
			notes = append(notes, w)
		}
	}
	notes = append(notes, e.unobservedNote())
	return slices.DeleteFunc(notes, func(note string) bool { return note == "" || note == r.MainCause })
}

// lossText counts the nodes that lose the daemon. No number in the status of a DaemonSet shows them.
func (e *evaluation) lossText() string {
	if len(e.losing) == 0 {
		return ""
	}
	return "deleting the pods on " + plain.Count(len(e.losing), "ineligible node")
}

// lossAdvice is empty unless the template can be new, and the rollout does not give the same advice.
func (e *evaluation) lossAdvice() string {
	if len(e.losing) == 0 || !e.rollingOut || e.plan.Rollout != nil && e.plan.Rollout.Stalled {
		return ""
	}
	return "if these nodes need the daemon, undo the change of the pod template now"
}

// exclusionNote says why nodes lose their pods, or why no node is eligible.
func (e *evaluation) exclusionNote() string {
	if text := e.exclusions(); text != "" {
		return text
	}
	var losing []daemonset.NodeReport
	for _, name := range e.losing {
		report, _ := e.plan.Node(name)
		losing = append(losing, report)
	}
	return mainFindings(losing)
}

func (e *evaluation) uncountedNote() string {
	uncounted := map[string]bool{}
	for _, p := range e.report.Problems {
		if p.Node != "" && p.Next != "" && !e.onEligibleNode(p) {
			uncounted[p.Node] = true
		}
	}
	if len(uncounted) == 0 {
		return ""
	}
	return "these numbers omit " + plain.Count(len(uncounted), "ineligible node") + " with a problem"
}

// oldPodsNote explains why the status counts fewer updated nodes than have a working new pod.
func (e *evaluation) oldPodsNote() string {
	nodes := inspect.CountFunc(e.plan.Nodes, inspect.WaitsForOldPod)
	if nodes == 0 {
		return ""
	}
	return "the new pod is available on " + plain.Count(nodes, "more node") + ", but the status counts the old pod until it is gone"
}

// leftOutNote says how long the left-out nodes have been down, because they have no problem that shows it.
func (e *evaluation) leftOutNote() string {
	if e.report.Rollout == nil {
		return ""
	}
	var since []time.Time
	for _, name := range e.report.Rollout.LeftOut {
		if outage := rollout.Outage(e.Nodes[name]); outage != nil {
			since = append(since, outage.LastTransitionTime.Time)
		}
	}
	if lasted := plain.ForUpTo(since, e.snapshot.Now); lasted != "" {
		return plain.Count(len(since), "left-out node") + " down " + lasted
	}
	return ""
}
