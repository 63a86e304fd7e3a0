package diff

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/placement"
)

// Describe returns a report as text for people. A release can reword it, so programs should read the fields. The text combines
// equal nodes and lists the given number of their names; a negative number lists all.
func Describe(r Report, names int) string { return r.describe(names, r.templateText()) }

// Text is [Describe] with a short first line that also counts the nodes that lose the daemon. It is for people, and its
// words can change.
func (r Report) Text(names int) string {
	t := r.Template
	if r.Before.Type == "" || r.After.Type == "" {
		return Describe(r, names)
	}
	lost := inspect.CountFunc(r.Nodes, func(n Node) bool { return n.Effect == Removed && n.After != placement.Undecided })
	effects := r.podsText()
	if lost > 0 && t.Replaced+t.Outdated == 0 { // it would say that no pod is replaced, which sounds harmless
		effects = ""
	}
	effects = plain.Join("; ", plain.Losing(lost), r.patchText(), effects)
	switch {
	case t.Rollback:
		return r.describe(names, plain.Join("; ", "template: changed, rollback", effects), "revision: "+t.Before+" -> "+t.After)
	case t.Changed:
		return r.describe(names, plain.Join("; ", "template: changed", effects), "revision: "+t.Before+" -> "+t.After)
	}
	return r.describe(names, plain.Join("; ", "template: unchanged", effects))
}

// describe begins with the first line, and the lines that belong to it.
func (r *Report) describe(names int, first string, more ...string) string {
	var lines plain.Lines
	lines.Add(0, first)
	for _, line := range more {
		lines.Add(1, line)
	}
	for _, f := range r.Spec {
		lines.Add(1, f.Path+": "+cmp.Or(f.Before, "(none)")+" -> "+cmp.Or(f.After, "(none)"))
	}
	for _, f := range r.Policy {
		lines.Add(0, f.Path+": "+cmp.Or(f.Before, "(none)")+" -> "+cmp.Or(f.After, "(removed)"))
	}
	if r.Template.Rejected {
		newPods := ""
		if r.After.Steered {
			newPods = "; with steering, new pods still get it"
		}
		lines.Add(0, "rejected: no node updates to revision "+r.Template.After+" until a retry, and the DaemonSet is stalled with it"+newPods)
	}
	if r.Template.SkipsStages {
		lines.Add(0, "note: "+inspect.FirstInstall)
	}
	if len(r.StillNeeded) > 0 {
		lines.Add(0, "note: do not delete or prune these objects yet; the new template does not use them, but the old pods and a rollback do")
		for _, ref := range r.StillNeeded {
			lines.Add(1, ref.Kind+" "+ref.Name)
		}
	}
	if r.hasNodes() {
		r.addNodes(&lines, names)
	}
	return lines.String()
}

func (r *Report) addNodes(lines *plain.Lines, names int) {
	strategy := r.After.text()
	if before := r.Before.text(); before != strategy {
		strategy = before + " -> " + strategy
	}
	lines.Add(0, "strategy: "+strategy)
	groups := inspect.GroupBy(r.Nodes, (*Node).groupKey)
	for _, c := range r.Counts() {
		lines.Add(0, fmt.Sprintf("%s: %s, %d of them now", c.Effect, plain.Count(c.Nodes, "node"), c.Now))
		for _, group := range groups {
			if group[0].Effect != c.Effect {
				continue
			}
			lines.Add(1, groupText(group, names))
			for _, cause := range group[0].Because {
				lines.Add(2, group[0].causePrefix()+cause)
			}
		}
	}
	lines.Add(0, "unchanged: "+plain.Count(r.Unchanged, "node"))
}

func (r *Report) templateText() string {
	t := r.Template
	text := "template: unchanged"
	switch {
	case r.Before.Type == "":
		return "the DaemonSet is new"
	case r.After.Type == "":
		return daemonSetDeleted + "; garbage collection deletes its pods"
	case t.Rollback:
		text = fmt.Sprintf("template: changed, rollback from %s to %s", t.Before, t.After)
	case t.Changed:
		text = fmt.Sprintf("template: changed, revision %s -> %s", t.Before, t.After)
	}
	return plain.Join("; ", text, r.patchText(), r.podsText())
}

func (r *Report) patchText() string {
	if r.Template.Patched == 0 {
		return ""
	}
	return "pods are patched in place on " + plain.Count(r.Template.Patched, "node")
}

// podsText says what happens to the pods that are not patched.
func (r *Report) podsText() string {
	switch t := r.Template; {
	case t.Replaced > 0:
		return "pods are replaced on " + plain.Count(t.Replaced, "node")
	case r.After.Operator != "" && (t.Outdated > 0 || t.Changed && !r.hasNodes()):
		return inspect.OperatorDeletes(r.After.Operator, "the outdated pods")
	case t.Outdated > 0:
		return "outdated pods stay on " + plain.Count(t.Outdated, "node") + " until a user deletes them"
	case !t.Changed || t.Patched > 0:
		return ""
	case r.hasNodes():
		return "no additional pod is replaced"
	case r.After.Type == string(appsv1.OnDeleteDaemonSetStrategyType) && !r.After.Steered:
		return "in a cluster, all pods become outdated, and stay until a user or steering deletes them"
	}
	return "in a cluster, every pod is replaced"
}

// hasNodes is false if two manifests are compared.
func (r *Report) hasNodes() bool { return len(r.Nodes)+r.Unchanged > 0 }

func (s Strategy) text() string {
	if s.Type == "" {
		return "none"
	}
	text := s.Type + ", " + plain.Count(s.Desired, "node")
	switch {
	case s.MaxSurge > 0:
		text += fmt.Sprintf(", maxSurge %d", s.MaxSurge)
	case s.MaxUnavailable > 0:
		text += fmt.Sprintf(", maxUnavailable %d", s.MaxUnavailable)
	}
	if s.Steered {
		text += ", steered"
	}
	if s.MinReadySeconds > 0 {
		text += fmt.Sprintf(", minReadySeconds %d", s.MinReadySeconds)
	}
	return text
}

// groupKey returns the same text for all nodes with the same effect for the same reasons.
func (n *Node) groupKey() string {
	return fmt.Sprint(n.Effect, n.Now, n.Reason, n.Was, n.Before, n.After, n.Because, len(n.Pods) > 0, n.Method)
}

// groupText describes a group. It lists the names of pods only for a single node.
func groupText(group []Node, limit int) string {
	names := inspect.Texts(group, func(n Node) string { return n.Name })
	n := &group[0]
	text := plain.Nodes(names, limit)
	switch {
	case n.Now:
		text += ": now, " + string(n.Reason)
	case n.Reason != "":
		text += ": later, " + string(n.Reason)
	case n.After != placement.Undecided:
		text += ": no change needed"
	}
	if n.Was != "" && n.Was != n.Reason {
		text += ", before: " + string(n.Was)
	}
	if len(group) == 1 && len(n.Pods) > 0 {
		text += ", pod " + strings.Join(n.Pods, " and ")
	}
	if n.Method != nil {
		text += "; method: " + n.Method.String()
	}
	return text
}

// causePrefix says whether a cause ends with the change or starts with it.
func (n *Node) causePrefix() string {
	if (n.Effect == Added || n.Effect == NowEligible) && !slices.Contains(n.Because, nodeAdded) {
		return "until now: "
	}
	return "because "
}
