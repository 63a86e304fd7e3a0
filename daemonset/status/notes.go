package status

import (
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
)

// notes returns Report.Notes.
func (e *evaluation) notes() []string {
	r := &e.report
	notes := []string{e.uncountedNote(), e.leftOutNote()} // they continue the counts
	notes = append(notes, e.lossText(), e.laterLossText(), e.exclusionNote(), e.lossAdvice())
	if r.Phase == Progressing || r.Phase == Waiting {
		notes = append(notes, e.changesNote())
	}
	notes = append(notes, e.phaseNote())
	if !strings.HasPrefix(r.MainCause, string(rollout.Rejected)) {
		notes = append(notes, e.givenUpText())
	}
	notes = append(notes, e.oldPodsNote())
	for _, w := range e.warnings() {
		if r.Rollout == nil || !strings.HasPrefix(w, invalidPolicy) { // the message of the rollout has the error too
			notes = append(notes, w)
		}
	}
	notes = append(notes, e.unobservedNote())
	return slices.DeleteFunc(notes, func(note string) bool { return note == "" || note == r.MainCause })
}

// changesNote counts the pods that the plan changes, without those of lossText.
func (e *evaluation) changesNote() string {
	replaced := inspect.CountFunc(e.plan.Deletes, func(d daemonset.PodDelete) bool { return !e.loses(d.Node) })
	return strings.Join(e.changes(replaced), ", ")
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
	isStopped := e.plan.Rollout != nil && e.plan.Rollout.Stalled
	if isStopped || !e.rollingOut || len(e.losing)+e.losingLater == 0 {
		return ""
	}
	return "if these nodes need the daemon, correct the pod template or undo its change"
}

// exclusionNote says why nodes lose their pods, or why no node is eligible. It ignores the values of taints, which can differ on each node.
func (e *evaluation) exclusionNote() string {
	nodes := e.plan.Nodes
	if e.exclusions() == "" {
		nodes = nil
		for i := range e.plan.Nodes {
			if n := &e.plan.Nodes[i]; e.loses(n.Name) || e.losesLater(n) {
				nodes = append(nodes, *n)
			}
		}
	}
	return mainFindings(nodes, func(t *corev1.Taint) string { return t.Key + ":" + string(t.Effect) })
}

func (e *evaluation) loses(node string) bool {
	_, found := slices.BinarySearch(e.losing, node)
	return found
}

// losesLater reports whether the update will delete the pod of an ineligible node in its turn.
func (e *evaluation) losesLater(n *daemonset.NodeReport) bool {
	switch {
	case e.plan.Reason != "", n.Placement.Decision.ShouldRun(), e.loses(n.Name):
		return false
	case n.Reason == daemonset.UpdateOnDelete, n.Exempt, rollout.Outage(e.Nodes[n.Name]) != nil:
		return false
	}
	return inspect.HasOutdated(*n)
}

func (e *evaluation) laterLossText() string {
	if e.losingLater == 0 {
		return ""
	}
	return plain.Losing(e.losingLater) + " as the update continues"
}

func (e *evaluation) uncountedNote() string {
	uncounted := map[string]bool{}
	for _, p := range e.report.Problems {
		if e.Nodes[p.Node] != nil && p.Next != "" && !e.onEligibleNode(p) {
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

// leftOutNote counts the nodes that a complete update has left out. It says how long they have been down, if no problem shows that.
func (e *evaluation) leftOutNote() string {
	r := e.report.Rollout
	if r == nil || len(r.LeftOut) == 0 {
		return ""
	}
	diagnosed := map[string]bool{}
	for _, p := range e.report.Problems {
		diagnosed[p.Node] = true
	}
	var since []time.Time
	for _, name := range r.LeftOut {
		if outage := rollout.Outage(e.Nodes[name]); outage != nil && !diagnosed[name] {
			since = append(since, outage.LastTransitionTime.Time)
		}
	}
	count := plain.Count(len(r.LeftOut), "node") + " left out"
	switch lasted := plain.ForUpTo(since, e.snapshot.Now); {
	case lasted != "" && len(since) == len(r.LeftOut):
		return count + ", down " + lasted
	case lasted != "":
		return fmt.Sprintf("%s, %d of them down %s", count, len(since), lasted)
	case e.report.Phase == Complete:
		return count
	}
	return ""
}
