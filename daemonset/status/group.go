package status

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
)

var (
	// varying matches what differs between two reports of one fault: times, counts, IDs and addresses.
	varying = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]+Z|\d+ (time|restart)s?|back-off \S+|pod=\S+|` +
		`kube-api-access-\w+|[0-9a-f-]{32,}|(\d+(\.\d+){3}|\[[0-9a-f]*:[0-9a-f:]+\])(:\d+)?`)
	word = regexp.MustCompile(`[[:alnum:]]([[:alnum:].-]*[[:alnum:]])?`)
)

// Grouped combines the problems that differ only in their node, pod, times and counts. The first group of each label precedes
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
	text := word.ReplaceAllStringFunc(strings.Join([]string{p.Text, p.Evidence, p.Next}, "\n"), func(name string) string {
		if name == p.Node || name == p.Pod {
			return ""
		}
		return name
	})
	return p.Label() + strconv.FormatBool(p.Overdue) + varying.ReplaceAllString(text, "")
}

// nodesOf returns the nodes of the problems, each one once. A pod without a node stands for itself.
func nodesOf(problems []Problem) []string {
	nodes := inspect.Texts(problems, func(p Problem) string { return cmp.Or(p.Node, p.Pod) })
	slices.Sort(nodes)
	return slices.Compact(nodes)
}
