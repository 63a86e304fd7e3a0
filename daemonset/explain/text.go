package explain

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
	"github.com/daemonplan/daemonplan/internal/kube"
)

// Describe returns an explanation as text for people and golden files. Programs should read the fields.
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

// DescribeCauses is like [DescribeGroups], but adds the faults of each group with their evidence and the next step. If nodes
// have the same fault, it shows the first of them. In each group, it shows the four most frequent faults of a label, and
// counts the nodes with others. If names is negative, it shows all faults.
func DescribeCauses(groups []Group, names int) string {
	var lines plain.Lines
	for i := range groups {
		lines.WriteString(DescribeGroups(groups[i:i+1], names))
		faults := slices.DeleteFunc(slices.Clone(groups[i].Problems), func(p status.Problem) bool { return p.Next == "" && p.Evidence == "" })
		shown := status.Grouped(faults)
		var others [][]status.Problem
		if names >= 0 {
			shown, others = inspect.Largest(shown, (*status.Problem).Label)
		}
		for _, equal := range shown {
			cause := "cause: " + equal[0].Label()
			if len(groups[i].Nodes) > 1 {
				cause += " on " + plain.Nodes(nodesOf(equal), names)
			}
			lines.Add(1, plain.Words(cause, lasted(equal, groups[i].Explanation.At)))
			for _, line := range equal[0].Lines() {
				lines.Add(2, line)
			}
			if hasVariants(equal) {
				lines.Add(2, "the evidence is from "+equal[0].Node+"; other nodes have other numbers or names")
			}
		}
		for _, rest := range others {
			lines.Add(1, "cause: "+rest[0].Label()+" with other messages on "+plain.Nodes(nodesOf(rest), names)+"; --names=-1 shows all")
		}
	}
	return lines.String()
}

func nodesOf(problems []status.Problem) []string {
	nodes := inspect.Texts(problems, func(p status.Problem) string { return p.Node })
	slices.Sort(nodes)
	return slices.Compact(nodes)
}

// hasVariants reports whether the messages differ in more than what surely belongs to their nodes.
func hasVariants(problems []status.Problem) bool {
	variant := func(p status.Problem) string {
		return plain.Variant(p.Text, p.Node, p.Pod) + plain.Variant(p.Evidence, p.Node, p.Pod)
	}
	first := variant(problems[0])
	return slices.ContainsFunc(problems[1:], func(p status.Problem) bool { return variant(p) != first })
}

// lasted says how long the oldest of the problems has lasted.
func lasted(problems []status.Problem, now time.Time) string {
	var first, last time.Time
	for i := range problems {
		first, last = kube.Earlier(first, problems[i].Since), kube.Later(last, problems[i].Since)
	}
	longest := plain.For(first, now)
	if longest == plain.For(last, now) {
		return longest
	}
	return strings.Replace(longest, "for ", "for up to ", 1)
}

// DescribeRemarks returns each remark as a line of text.
func DescribeRemarks(remarks []Remark) string {
	var lines plain.Lines
	for _, r := range remarks {
		subject := cmp.Or(r.Subject, "all nodes")
		if r.Detail != "" {
			subject += " (" + plain.Clip(r.Detail) + ")"
		}
		lines.Add(0, fmt.Sprintf("%s: %s: %s %s", subject, r.Reason, r.Why.Means, r.Why.Next))
	}
	return lines.String()
}

// DescribeRemarkGroups is like [DescribeRemarks], but has one line for all pods with the same reason. It lists the given
// number of pods; a negative number lists all.
func DescribeRemarkGroups(remarks []Remark, names int) string {
	const pod = string(daemonset.PodKind) + " "
	key := func(r *Remark) string {
		if strings.HasPrefix(r.Subject, pod) {
			return string(r.Reason)
		}
		return fmt.Sprint(*r)
	}
	var combined []Remark
	for _, equal := range inspect.GroupBy(remarks, key) {
		first := equal[0]
		if len(equal) > 1 && strings.HasPrefix(first.Subject, pod) {
			pods := inspect.Texts(equal, func(r Remark) string { return plain.Join(" on ", strings.TrimPrefix(r.Subject, pod), r.Detail) })
			first.Subject, first.Detail = plain.Named(pods, "pod", names), ""
		}
		combined = append(combined, first)
	}
	return DescribeRemarks(combined)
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
	switch listed := d.addRollout(e); {
	case e.Waits():
		d.Add(1, fmt.Sprintf("waiting%s: %s: %s %s", until, e.Reason, e.Why.Means, e.Why.Next))
	case e.Analysis != "":
		d.Add(1, "waiting: "+string(e.Analysis)+": The node is complete when its pod has passed the analysis.")
	case len(e.Actions) == 0 && !listed:
		d.Add(1, "no change needed")
	}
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
