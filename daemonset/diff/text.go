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

// Describe returns a report as text for people and golden files. Programs should read the fields. The text combines
// equal nodes and lists the given number of their names; a negative number lists all.
func Describe(r Report, names int) string {
	var lines plain.Lines
	lines.Add(0, r.templateText())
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
	if !r.hasNodes() {
		return lines.String()
	}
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
	return lines.String()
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
	if t.Patched > 0 {
		text += "; pods are patched in place on " + plain.Count(t.Patched, "node")
	}
	return text + r.podsText()
}

// podsText continues the text about the template with what happens to the pods that are not patched.
func (r *Report) podsText() string {
	switch t := r.Template; {
	case t.Replaced > 0:
		return "; pods are replaced on " + plain.Count(t.Replaced, "node")
	case r.After.Operator != "" && (t.Outdated > 0 || t.Changed && !r.hasNodes()):
		return "; " + inspect.OperatorDeletes(r.After.Operator, "the outdated pods")
	case t.Outdated > 0:
		return "; outdated pods stay on " + plain.Count(t.Outdated, "node") + " until a user deletes them"
	case !t.Changed || t.Patched > 0:
		return ""
	case r.hasNodes():
		return "; no additional pod is replaced"
	case r.After.Type == string(appsv1.OnDeleteDaemonSetStrategyType) && !r.After.Steered:
		return "; in a cluster, all pods become outdated, and stay until a user or steering deletes them"
	}
	return "; in a cluster, every pod is replaced"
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
