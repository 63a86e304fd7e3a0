package status

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
)

// These patterns match the parts of a problem that differ between nodes in ways that plain.Pattern cannot know.
var (
	ownedPod  = regexp.MustCompile(`used by the pod ([^/ ]*)/\S+ of the `)
	neighbors = regexp.MustCompile(`; used by .*`)
	gateToken = regexp.MustCompile(`\w+-\d+-\d+$`)
)

// Grouped combines the problems that differ only in their node, pod, times, addresses, IDs, counts and measurements.
// Problems with another exit code, port, holder of a port or missing object stay apart. The first group of each label precedes
// the other groups, so that the variants of one fault cannot hide another fault. Otherwise the order stays.
func Grouped(problems []Problem) [][]Problem {
	var first, later [][]Problem
	seen := map[string]bool{}
	for _, equal := range inspect.GroupBy(problems, (*Problem).groupKey) {
		if label := equal[0].Label(); seen[label] {
			later = append(later, equal)
		} else {
			first, seen[label] = append(first, equal), true
		}
	}
	return append(first, later...)
}

func (p *Problem) groupKey() string {
	key := []string{p.Label(), p.Container, strconv.FormatBool(p.Overdue), strconv.FormatBool(p.Node == "")}
	for line := range strings.SplitSeq(p.Text+"\n"+p.Evidence+"\n"+p.Next, "\n") {
		key = append(key, p.pattern(line))
	}
	return strings.Join(key, "\n")
}

// pattern returns what a line has in common with that of the same fault on another node.
func (p *Problem) pattern(line string) string {
	switch {
	case strings.HasPrefix(line, failsOn): // its numbers name pools, zones and versions
		return plain.WithoutIDs(line, p.Node)
	case p.Cause == GateClosed, p.Cause == GateHeld:
		line = gateToken.ReplaceAllString(line, "")
	case p.Cause == NoRoom:
		line = neighbors.ReplaceAllString(line, "")
	case p.LacksPort():
		line = ownedPod.ReplaceAllString(line, "$1 ")
	}
	return plain.Pattern(line, p.Node, p.Pod)
}

// affected names the nodes of a group, or its pods if they have no node.
func affected(equal []Problem, limit int) string {
	first, names := &equal[0], nodesOf(equal)
	text := plain.Nodes(names, limit)
	if first.Node == "" {
		text = plain.Named(names, "pod", limit)
	}
	if slices.ContainsFunc(equal, func(p Problem) bool { return p.Evidence != first.Evidence }) {
		text += "; the evidence is from " + cmp.Or(first.Node, first.Pod)
	}
	return text
}

// nodesOf returns the nodes of the problems, each one once. A pod without a node stands for itself.
func nodesOf(problems []Problem) []string {
	nodes := inspect.Texts(problems, func(p Problem) string { return cmp.Or(p.Node, p.Pod) })
	slices.Sort(nodes)
	return slices.Compact(nodes)
}
