package command

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/daemonplan/daemonplan/daemonset/simulate"
)

const (
	timelineWidth = 80 // with the names of the nodes
	maxRows       = 40 // in larger clusters, several nodes share a row
)

// symbol returns the character for a state, and its meaning.
func symbol(s simulate.State) (character, meaning string) {
	switch s {
	case simulate.Updated:
		return "#", "updated"
	case simulate.Starting:
		return "~", "starting"
	case simulate.Surging:
		return "%", "outdated, a new one starting"
	case simulate.Outdated:
		return ".", "outdated"
	case simulate.Unready:
		return "!", "outdated, not available"
	case simulate.Stopping:
		return "-", "stopping"
	case simulate.Broken:
		return "x", "failed"
	case simulate.Missing:
		return "_", "no pod"
	case simulate.Idle:
	}
	return " ", ""
}

// timeline returns a table with the states of the nodes over time.
func timeline(r simulate.Result) string {
	isIdle := func(n simulate.Node) bool { return len(n.States) == 1 && n.States[0].State == simulate.Idle }
	rows := toRows(slices.DeleteFunc(slices.Clone(r.Nodes), isIdle))
	idle := len(r.Nodes)
	labelWidth := 0
	for _, row := range rows {
		idle -= len(row)
		labelWidth = max(labelWidth, utf8.RuneCountInString(row.label()))
	}
	columns := max(timelineWidth-labelWidth-len(" ||"), 10)
	var text strings.Builder
	seen := map[simulate.State]bool{}
	for i, row := range rows {
		hasZones := rows[0].zone() != rows[len(rows)-1].zone()
		if hasZones && (i == 0 || row.zone() != rows[i-1].zone()) {
			fmt.Fprintln(&text, cmp.Or(row.zone(), "no zone"))
		}
		fmt.Fprintf(&text, "%-*s |", labelWidth, row.label())
		for column := range columns {
			state := row.state(middle(column, columns, r.Duration))
			character, _ := symbol(state)
			text.WriteString(character)
			seen[state] = true
		}
		text.WriteString("|\n")
	}
	if len(rows) > 0 {
		fmt.Fprintf(&text, "%-*s  0s%*s\n%s\n", labelWidth, "", columns-len("0s"), r.Duration, legend(seen))
	}
	switch {
	case idle == 1:
		text.WriteString("1 other node has and needs no pod of the DaemonSet\n")
	case idle > 1:
		fmt.Fprintf(&text, "%d other nodes have and need no pod of the DaemonSet\n", idle)
	}
	return text.String()
}

// middle returns the time in the middle of a column. The last column shows the end, because it is the result.
func middle(column, columns int, duration time.Duration) time.Duration {
	if column == columns-1 {
		return duration
	}
	return time.Duration((float64(column) + 0.5) / float64(columns) * float64(duration))
}

func legend(seen map[simulate.State]bool) string {
	var symbols []string
	for _, state := range simulate.States() {
		if character, meaning := symbol(state); seen[state] && meaning != "" {
			symbols = append(symbols, character+" "+meaning)
		}
	}
	return strings.Join(symbols, "   ")
}

// row contains the nodes that share a row of the timeline. They have the same zone.
type row []simulate.Node

func (r row) zone() string { return oneLine(r[0].Zone) }

func (r row) label() string {
	if len(r) == 1 {
		return oneLine(r[0].Name)
	}
	return fmt.Sprintf("%s +%d", oneLine(r[0].Name), len(r)-1)
}

// toRows sorts nodes by zone and name, and distributes them to rows.
func toRows(nodes []simulate.Node) []row {
	slices.SortStableFunc(nodes, func(a, b simulate.Node) int {
		return cmp.Or(cmp.Compare(a.Zone, b.Zone), cmp.Compare(a.Name, b.Name))
	})
	size := (len(nodes) + maxRows - 1) / maxRows
	var rows []row
	for _, n := range nodes {
		last := len(rows) - 1
		if last < 0 || len(rows[last]) == size || rows[last][0].Zone != n.Zone {
			rows = append(rows, row{n})
			continue
		}
		rows[last] = append(rows[last], n)
	}
	return rows
}

// state returns the state of most nodes at a time, or the first such state in the order of simulate.States.
func (r row) state(at time.Duration) simulate.State {
	nodes := map[simulate.State]int{}
	for _, n := range r {
		state := n.States[0].State
		for _, period := range n.States {
			if period.From <= at {
				state = period.State
			}
		}
		nodes[state]++
	}
	return slices.MaxFunc(simulate.States(), func(a, b simulate.State) int { return cmp.Compare(nodes[a], nodes[b]) })
}
