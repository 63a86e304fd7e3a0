package explain

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/placement"
	"github.com/daemonplan/daemonplan/rollout"
)

// DescribeCauses returns groups as text for a terminal. The first line of each has the state and its cause, and the evidence and the next
// step follow. If nodes have the same fault, it shows the first of them. In each group, it shows the four most frequent faults of a label,
// and counts the nodes with others. It lists the given number of node names. A negative number lists all names and faults.
func DescribeCauses(groups []Group, names int) string {
	var lines plain.Lines
	for i := range groups {
		t := groupText{Group: &groups[i], names: names}
		t.readFaults()
		t.write(&lines)
	}
	return lines.String()
}

// DescribeRollout returns the phase of a rollout, its message and its next step, as text before that of the nodes. It leaves out
// what [DescribeCauses] says about these nodes. The text is empty for nil.
func DescribeRollout(r *daemonset.Rollout, nodes []NodeExplanation) string {
	if r == nil {
		return ""
	}
	shown, hasStep := inspect.Shown{LeftOut: listsAll(nodes, r.LeftOut)}, r.Next.Text != ""
	for i := range nodes {
		hasStep = hasStep && nodes[i].Why.Next != r.Next.String()
		for _, p := range nodes[i].Problems {
			shown.Add(p.Node, p.Next, p.Cause == status.NodeDown)
		}
	}
	var lines plain.Lines
	lines.Add(0, "rollout: "+inspect.Stage(r, ""))
	if message := inspect.BriefMessage(r, shown); message != "" {
		lines.Add(1, message)
	}
	if hasStep {
		lines.AddStep(1, "next: "+r.Next.String())
	}
	return lines.String()
}

func listsAll(nodes []NodeExplanation, names []string) bool {
	listed := map[string]bool{}
	for i := range nodes {
		listed[nodes[i].Node] = true
	}
	return !slices.ContainsFunc(names, func(name string) bool { return !listed[name] })
}

// point is one fact about a node, such as "waiting: BudgetExhausted", and the lines that explain it.
type point struct {
	head    string
	details []string // a command at the end of a next step gets its own line
	isLocal bool     // it concerns only some nodes of the group
}

// groupText describes one node or, without the names of pods, a group.
type groupText struct {
	*Group
	names  int
	faults []point
}

func (t *groupText) isSingle() bool { return len(t.Nodes) == 1 }

func (t *groupText) write(lines *plain.Lines) {
	e := &t.Explanation
	points := slices.Concat(t.faults, t.actions(), t.waits(), t.findings(), t.rolloutPoints())
	title, main := t.subject()+": "+e.state(), slices.IndexFunc(points, func(p point) bool { return !p.isLocal })
	if main >= 0 && plain.Fits(title+"; "+points[main].head) {
		title += "; " + points[main].head
	} else {
		main = -1
	}
	lines.Add(0, title)
	if !t.isSingle() && t.names != 0 {
		lines.Add(1, "nodes: "+plain.List(t.Nodes, t.names))
	}
	t.addPods(lines)
	if main >= 0 {
		points[main].addDetails(lines, 1)
		points = slices.Delete(points, main, main+1)
	}
	for _, p := range points {
		lines.Add(1, p.head)
		p.addDetails(lines, 2)
	}
}

func (p point) addDetails(lines *plain.Lines, level int) {
	for _, text := range p.details {
		if strings.HasPrefix(text, nextLabel) {
			lines.AddStep(level, text)
		} else if text != "" {
			lines.Add(level, text)
		}
	}
}

const nextLabel = "next: "

func (t *groupText) subject() string {
	switch e := &t.Explanation; {
	case !t.isSingle():
		return plain.Count(len(t.Nodes), "node")
	case e.AddedNode:
		return "node " + e.Node + " (if added)"
	default:
		return "node " + e.Node
	}
}

// state is like Means, but mentions pods only if the node has some.
func (e *NodeExplanation) state() string {
	switch {
	case e.Decision == placement.Suspend:
		return "eligible, but gets no new pod now"
	case e.Decision != placement.Keep && e.Decision != placement.Exclude:
		return e.Means
	case len(e.Pods) == 0:
		return "not eligible, gets no pod"
	}
	return "not eligible"
}

func (t *groupText) addPods(lines *plain.Lines) {
	e := &t.Explanation
	d := description{withNames: t.isSingle()}
	for _, p := range e.Pods {
		if slices.ContainsFunc(faultsIn(e.Problems), func(fault status.Problem) bool { return fault.Pod == p.Name }) {
			p.Why = "" // the fault says it
		}
		lines.Add(1, d.pod(&p))
	}
}

func (t *groupText) findings() (points []point) {
	e := &t.Explanation
	for i, f := range e.Findings {
		if f.Has != "" && !t.isSingle() {
			f.Has = "on " + e.Node + ": " + f.Has
		}
		p := point{head: string(f.Code), details: []string{"because " + f.Problem + plain.After("; ", f.Has)}}
		if !slices.ContainsFunc(e.Findings[i+1:], func(later Finding) bool { return later.Remedy == f.Remedy }) {
			p.details = append(p.details, f.Remedy)
		}
		points = append(points, p)
	}
	return points
}

// announcement matches the sentence of a meaning that only repeats the action.
var announcement = regexp.MustCompile(`^The controller (creates|deletes|patches) [^.]* now\. ?`)

// actions returns what the plan does on the nodes.
func (t *groupText) actions() (points []point) {
	e := &t.Explanation
	for _, a := range e.Actions {
		head := map[Verb]string{CreatePod: "creating a pod", DeletePod: "deleting the pod", PatchPod: "patching the pod"}[a.Verb]
		if t.isSingle() && len(e.Pods) > 1 {
			head = strings.Replace(head, "the pod", "pod "+a.Pod, 1)
		}
		points = append(points, point{head: head + ": " + string(a.Reason), details: []string{plain.Words(a.Why.Means, announcement.ReplaceAllString(a.Why.Next, ""))}})
	}
	return points
}

// waits returns why the nodes wait or need no change, and their update method.
func (t *groupText) waits() (points []point) {
	e := &t.Explanation
	switch {
	case e.Waits() && t.faultExplains(e.Reason):
	case e.Waits():
		points = append(points, explained("waiting"+untilText(t.From, t.Until)+": "+string(e.Reason), e.Why))
	case e.Analysis != "" && !t.faultExplains(daemonset.Reason(e.Analysis)):
		points = append(points, point{head: "waiting: " + string(e.Analysis), details: []string{completeAfterAnalysis}})
	case e.waitsForOldPod():
		points = append(points, point{head: "waiting: the old pod terminates", details: []string{countsOldPod}})
	case e.needsNothing() && len(t.faults) == 0:
		points = append(points, point{head: noChange})
	}
	if e.Method != nil {
		points = append(points, point{head: "method: " + e.Method.String(), details: []string{meaningOf(e.Method.Reason).Means}})
	}
	return points
}

// faultExplains reports whether each node of the group has a fault that says more than the reason.
func (t *groupText) faultExplains(reason daemonset.Reason) bool {
	retells := func(p status.Problem) bool {
		return string(p.Cause) == string(reason) || inspect.AlwaysHasProblem(reason) || reason == daemonset.Reason(rollout.PodBroken)
	}
	faults := slices.DeleteFunc(faultsIn(t.Problems), func(p status.Problem) bool { return !retells(p) })
	return len(nodesOf(faults)) == len(t.Nodes)
}

func explained(head string, why Meaning) point {
	if _, command := plain.CutCommand(why.Next); command != "" {
		return point{head: head, details: []string{why.Means, nextLabel + why.Next}}
	}
	return point{head: head, details: []string{plain.Words(why.Means, why.Next)}}
}

// rolloutPoints says why the update leaves out the nodes, or why they need help.
func (t *groupText) rolloutPoints() []point {
	e := &t.Explanation
	label, reason := e.rolloutReason()
	switch {
	case reason == "", e.LeftOut == "" && t.faultExplains(reason):
		return nil
	case e.explainsInWait(reason), t.faultExplains(reason):
		return []point{{head: label + string(reason)}}
	}
	return []point{explained(label+string(reason), meaningInRollout(reason))}
}

// faultsIn returns the problems except those of pods that start or stop normally.
func faultsIn(problems []status.Problem) []status.Problem {
	return slices.DeleteFunc(slices.Clone(problems), func(p status.Problem) bool { return p.Next == "" && p.Evidence == "" })
}

func (t *groupText) readFaults() {
	shown := status.Grouped(faultsIn(t.Problems))
	var others [][]status.Problem
	if t.names >= 0 {
		shown, others = inspect.Largest(shown, (*status.Problem).Label)
	}
	for _, equal := range shown {
		t.faults = append(t.faults, t.fault(equal))
	}
	for _, rest := range others {
		head := rest[0].Label() + " with other messages on " + plain.Nodes(nodesOf(rest), t.names) + "; --names=-1 shows all"
		t.faults = append(t.faults, point{head: head, isLocal: true})
	}
}

func (t *groupText) fault(equal []status.Problem) point {
	first, nodes := equal[0], nodesOf(equal)
	since := make([]time.Time, len(equal))
	for i := range equal {
		since[i] = equal[i].Since
	}
	p := point{head: first.Label(), isLocal: len(nodes) < len(t.Nodes)}
	if p.isLocal {
		p.head += " on " + plain.Nodes(nodes, t.names)
	}
	p.head = plain.Words(p.head, plain.ForUpTo(since, t.Explanation.At))
	label := "evidence: "
	if len(nodes) > 1 {
		label = "evidence on " + first.Node + ": "
	}
	for text := range strings.Lines(first.Text + "\n" + first.Evidence) {
		if text = strings.TrimSpace(text); text != "" {
			p.details, label = append(p.details, label+text), "evidence: "
		}
	}
	if hasVariants(equal) {
		p.details = append(p.details, "other nodes have other numbers or names")
	}
	p.details = append(p.details, plain.After(nextLabel, first.Next))
	return p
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
