package status

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/holders"
)

const (
	// maxRareValues is the number of rare values up to which each one is another fault.
	maxRareValues = 3
	// manyValues is the number of values above which nodes also share a value by chance, such as a process ID.
	manyValues = 10
	// aboveChance is the multiple of the median frequency from which one of many values is not rare.
	aboveChance = 5
)

// gateToken matches the token of a request, which differs on each node.
var gateToken = regexp.MustCompile(`\w+-\d+-\d+$`)

// Grouped combines the problems that differ only in their node, pod, times, addresses, IDs and amounts with a unit.
// Any other word with digits separates problems, unless it has more than three values that are each rare among the nodes.
// Problems with another exit code, host port, holder of a port or missing object stay apart. The first group of each label precedes
// the other groups, so that the variants of one fault cannot hide another fault. Otherwise the order stays.
func Grouped(problems []Problem) [][]Problem {
	var first, later [][]Problem
	seen := map[string]bool{}
	for _, equal := range byFault(problems) {
		if label := equal[0].Label(); seen[label] {
			later = append(later, equal)
		} else {
			first, seen[label] = append(first, equal), true
		}
	}
	return append(first, later...)
}

// pattern is the result of [plain.Pattern] for all lines of a problem.
type pattern struct {
	problem *Problem
	shape   string
	values  []string // shared by all copies of the pattern
}

func byFault(problems []Problem) (groups [][]Problem) {
	patterns := make([]pattern, len(problems))
	for i := range problems {
		patterns[i] = problems[i].pattern()
	}
	for _, similar := range inspect.GroupBy(patterns, func(p *pattern) string { return p.shape }) {
		for position := range similar[0].values {
			blankRareValues(similar, position)
		}
	}
	for _, equal := range inspect.GroupBy(patterns, func(p *pattern) string { return p.shape + strings.Join(p.values, " ") }) {
		group := make([]Problem, len(equal))
		for i := range equal {
			group[i] = *equal[i].problem
		}
		groups = append(groups, group)
	}
	return groups
}

// blankRareValues looks at one position only, so that a process ID cannot hide the error code beside it.
func blankRareValues(similar []pattern, position int) {
	byValue, common := inspect.GroupBy(similar, func(p *pattern) string { return p.values[position] }), 2
	if len(byValue) > manyValues {
		slices.SortFunc(byValue, func(a, b []pattern) int { return cmp.Compare(len(a), len(b)) })
		common = aboveChance * len(byValue[len(byValue)/2])
	}
	rare := slices.DeleteFunc(byValue, func(equal []pattern) bool { return len(equal) >= common })
	if len(rare) <= maxRareValues {
		return
	}
	for _, p := range slices.Concat(rare...) {
		p.values[position] = ""
	}
}

func (p *Problem) pattern() pattern {
	shapes := []string{p.Label(), p.Container, strconv.FormatBool(p.Overdue), strconv.FormatBool(p.Node == "")}
	var all []string
	for line := range strings.SplitSeq(p.Text+"\n"+p.Evidence+"\n"+p.Next, "\n") {
		shape, values := p.patternOf(line)
		shapes, all = append(shapes, shape), append(all, values...)
	}
	return pattern{p, strings.Join(append(shapes, strconv.Itoa(len(all)), ""), "\n"), all}
}

// patternOf recognizes our own lines by the constants of their writers. A Problem has no field for a key,
// because it must equal its copy from JSON.
func (p *Problem) patternOf(line string) (shape string, values []string) {
	switch {
	case strings.HasPrefix(line, failsOn): // its numbers name pools, zones and versions
		return plain.WithoutIDs(line, p.Node), nil
	case p.Cause == GateClosed, p.Cause == GateHeld:
		line = gateToken.ReplaceAllString(line, "")
	case p.Cause == NoRoom:
		line, _, _ = strings.Cut(line, holders.AfterAmounts)
	case strings.Contains(line, usedByPod):
		return plain.Variant(withoutOwnedPod(line), p.Node, p.Pod), nil
	}
	return plain.Pattern(line, p.Node, p.Pod)
}

// affected names the nodes of a group, or its pods if they have no node.
func affected(equal []Problem, limit int) string {
	noun, names := "node", nodesOf(equal)
	if equal[0].Node == "" {
		noun = "pod"
	}
	if len(names) == 1 {
		return noun + " " + names[0]
	}
	return plain.Named(names, noun, limit)
}

// hasVariants reports whether the problems of a group differ in numbers or names that can matter.
func hasVariants(equal []Problem) bool {
	shown := equal[0].pattern().values
	return slices.ContainsFunc(equal, func(p Problem) bool { return !slices.Equal(p.pattern().values, shown) })
}

// nodesOf returns the nodes of the problems, each one once. A pod without a node stands for itself.
func nodesOf(problems []Problem) []string {
	nodes := inspect.Texts(problems, func(p Problem) string { return cmp.Or(p.Node, p.Pod) })
	slices.Sort(nodes)
	return slices.Compact(nodes)
}
