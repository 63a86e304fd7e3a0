package explain

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// Group contains the nodes with the same explanation, except for names, times, problems and Finding.Has.
// Their taints can have more than three values that differ in such names and times. Finding.Problem then names the first node as an example.
type Group struct {
	Explanation NodeExplanation  `json:"story"` // of the first node
	Nodes       []string         `json:"nodes"`
	From        time.Time        `json:"from,omitzero"`      // the earliest Until of the nodes
	Until       time.Time        `json:"until,omitzero"`     // the latest Until of the nodes
	Problems    []status.Problem `json:"problems,omitempty"` // of all nodes
}

// Grouped combines equal explanations. Groups that the plan changes now are first, then those that wait, then complete
// nodes, then the others. Of these, the largest groups are first. The explanations must be sorted by node, as from
// [Nodes]. The groups share memory with them.
func Grouped(nodes []NodeExplanation) []Group {
	var groups []Group
	for _, equal := range byExplanation(nodes) {
		g := Group{Explanation: example(equal), From: equal[0].Until, Until: equal[0].Until}
		for i := range equal {
			g.Nodes = append(g.Nodes, equal[i].Node)
			g.Problems = append(g.Problems, equal[i].Problems...)
			g.From, g.Until = kube.Earlier(g.From, equal[i].Until), kube.Later(g.Until, equal[i].Until)
		}
		groups = append(groups, g)
	}
	slices.SortStableFunc(groups, func(a, b Group) int {
		return cmp.Or(cmp.Compare(a.rank(), b.rank()), cmp.Compare(len(b.Nodes), len(a.Nodes)))
	})
	return groups
}

// byExplanation keeps a few values of a taint apart even if they look generated, because they can name accounts or pools.
func byExplanation(nodes []NodeExplanation) (groups [][]NodeExplanation) {
	const fewValues = 3
	problems := func(e *NodeExplanation) string {
		return strings.Join(inspect.Texts(e.Findings, func(f Finding) string { return f.Problem }), "\n")
	}
	for _, similar := range inspect.GroupBy(nodes, (*NodeExplanation).groupKey) {
		if exact := inspect.GroupBy(similar, problems); len(exact) <= fewValues {
			groups = append(groups, exact...)
		} else {
			groups = append(groups, similar)
		}
	}
	return groups
}

// example returns the first explanation, and marks each finding whose text is not true of all nodes.
func example(equal []NodeExplanation) NodeExplanation {
	first := equal[0]
	first.Findings = slices.Clone(first.Findings)
	for i := range first.Findings {
		f := &first.Findings[i]
		if slices.ContainsFunc(equal, func(e NodeExplanation) bool { return e.Findings[i].Problem != f.Problem }) {
			f.Problem = "on " + first.Node + ", for example, " + f.Problem
		}
	}
	return first
}

// pattern returns the problem without what belongs to one node, such as the time that the cluster autoscaler puts into its taint.
func (f *Finding) pattern(node string) string {
	if f.Toleration == nil && f.Code != placement.NodeLabelPresence { // the text quotes no value of the node
		return f.Problem
	}
	return plain.WithoutIDs(f.Problem, node)
}

func (g *Group) rank() int {
	switch {
	case len(g.Explanation.Actions) > 0:
		return 0
	case cmp.Or(g.Explanation.Reason, g.Explanation.LeftOut, g.Explanation.NeedsHelp) != "":
		return 1
	case len(g.Explanation.Findings) > 0:
		return 3
	}
	return 2
}

// groupKey returns the same text for all nodes of a group.
func (e *NodeExplanation) groupKey() string {
	var key strings.Builder
	fmt.Fprintln(&key, e.AddedNode, e.Decision, e.Reason, e.Until.IsZero(), e.Analysis, e.LeftOut, e.NeedsHelp)
	if e.Method != nil {
		fmt.Fprintln(&key, e.Method)
	}
	for i := range e.Findings {
		fmt.Fprintf(&key, "%s %q %q %q\n", e.Findings[i].Code, e.Findings[i].Field, e.Findings[i].pattern(e.Node), e.Findings[i].Remedy)
	}
	for _, p := range e.Pods {
		fmt.Fprintln(&key, p.State, p.Health, p.Counts)
	}
	for _, a := range e.Actions {
		fmt.Fprintln(&key, a.Verb, a.Reason)
	}
	return key.String()
}
