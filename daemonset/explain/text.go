package explain

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// Describe returns an explanation as text for people. A release can reword it, so programs should read the fields.
func Describe(e NodeExplanation) string {
	d := description{withNames: true}
	added := ""
	if e.AddedNode {
		added = " (if added)"
	}
	d.Add(0, "node "+e.Node+added+": "+e.Means)
	d.add(&e, plain.Until(e.Until))
	return d.String()
}

// DescribeGroups returns groups as text. It lists the given number of node names for each group; a negative number
// lists all.
func DescribeGroups(groups []Group, names int) string {
	var text strings.Builder
	for i := range groups {
		g := &groups[i]
		if len(g.Nodes) == 1 {
			text.WriteString(Describe(g.Explanation))
			continue
		}
		d := description{}
		d.Add(0, plain.Nodes(g.Nodes, names)+": "+g.Explanation.Means)
		d.add(&g.Explanation, untilText(g.From, g.Until))
		text.WriteString(d.String())
	}
	return text.String()
}

// DescribeRemarks returns each remark as a line of text.
func DescribeRemarks(remarks []Remark) string {
	var lines plain.Lines
	for _, r := range remarks {
		lines.Add(0, fmt.Sprintf("%s: %s: %s %s", r.subject(), r.Reason, r.Why.Means, r.Why.Next))
	}
	return lines.String()
}

func (r *Remark) subject() string {
	subject := cmp.Or(r.Subject, "all nodes")
	if r.Detail != "" {
		subject += " (" + plain.Clip(r.Detail) + ")"
	}
	return subject
}

// DescribeRemarkGroups is like [DescribeRemarks], but is for a terminal, and has one remark for all pods with the same reason.
// It lists the given number of pods; a negative number lists all.
func DescribeRemarkGroups(remarks []Remark, names int) string {
	const pod = string(daemonset.PodKind) + " "
	key := func(r *Remark) string {
		if strings.HasPrefix(r.Subject, pod) {
			return string(r.Reason)
		}
		return fmt.Sprint(*r)
	}
	var lines plain.Lines
	for _, equal := range inspect.GroupBy(remarks, key) {
		first := equal[0]
		if len(equal) == 1 || !strings.HasPrefix(first.Subject, pod) {
			lines.Add(0, string(first.Reason)+": "+first.subject())
		} else {
			lines.Add(0, string(first.Reason)+": "+plain.Count(len(equal), "pod"))
			pods := inspect.Texts(equal, func(r Remark) string { return plain.Join(" on ", strings.TrimPrefix(r.Subject, pod), r.Detail) })
			if names != 0 {
				lines.Add(1, "pods: "+plain.List(pods, names))
			}
		}
		lines.Add(1, plain.Words(first.Why.Means, first.Why.Next))
	}
	return lines.String()
}

// untilText says when the first and the last node stop waiting. If the times are zero, the text is empty.
func untilText(first, last time.Time) string {
	if first.IsZero() || first.Equal(last) {
		return plain.Until(first)
	}
	return plain.Until(first) + " (the last node" + plain.Until(last) + ")"
}

// description describes one node or, without the names of pods, a group.
type description struct {
	plain.Lines
	withNames bool
}

func (d *description) add(e *NodeExplanation, until string) {
	for i := range e.Findings {
		f := e.Findings[i]
		if f.Has != "" && !d.withNames {
			f.Has = "on " + e.Node + ": " + f.Has
		}
		d.Add(1, "because "+f.Text())
		d.Add(2, f.Remedy)
	}
	for i := range e.Pods {
		d.Add(1, d.pod(&e.Pods[i]))
	}
	if e.Method != nil {
		d.Add(1, plain.Join(": ", "method", e.Method.String(), meaningOf(e.Method.Reason).Means))
	}
	for _, a := range e.Actions {
		action := map[Verb]string{CreatePod: "creating a pod", DeletePod: "deleting " + d.podName(a.Pod), PatchPod: "patching " + d.podName(a.Pod)}[a.Verb]
		d.Add(1, fmt.Sprintf("%s: %s: %s %s", action, a.Reason, a.Why.Means, a.Why.Next))
	}
	d.addRollout(e)
	switch {
	case e.Waits():
		d.Add(1, fmt.Sprintf("waiting%s: %s: %s %s", until, e.Reason, e.Why.Means, e.Why.Next))
	case e.Analysis != "":
		d.Add(1, "waiting: "+string(e.Analysis)+": "+completeAfterAnalysis)
	case e.waitsForOldPod():
		d.Add(1, "waiting: "+countsOldPod)
	case e.needsNothing():
		d.Add(1, noChange)
	}
}

const (
	completeAfterAnalysis = "The node is complete when its pod has passed the analysis."
	countsOldPod          = "The node counts as updated when its old pod has terminated."
	noChange              = "no change needed"
)

// waitsForOldPod reports whether only the end of a terminating pod is missing, as after a surge.
func (e *NodeExplanation) waitsForOldPod() bool {
	if !e.isSettled() || len(e.Pods) < 2 {
		return false
	}
	return e.Pods[0].State == daemonset.Terminating && !e.Pods[0].Updated
}

// needsNothing reports whether the node has the pod that the user wants.
func (e *NodeExplanation) needsNothing() bool {
	_, reason := e.rolloutReason()
	return e.isSettled() && reason == ""
}

// isSettled reports whether the node is eligible, and the plan neither changes it nor lets it wait.
func (e *NodeExplanation) isSettled() bool {
	return e.Decision.ShouldRun() && len(e.Actions) == 0 && e.Reason == ""
}

func (d *description) podName(name string) string {
	if !d.withNames {
		return "the pod"
	}
	return "pod " + name
}

func (d *description) pod(p *Pod) string {
	text := d.podName(p.Name)
	if p.State != daemonset.Live {
		text += " (" + strings.ToLower(string(p.State)) + ")"
	}
	text += ": " + p.Counts
	if p.Why != "" && d.withNames {
		text += "; " + p.Why
	}
	return text
}
