package status

import (
	"slices"
	"sync"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
)

// addNodeKinds adds that a node is being removed or virtual, because the usual advice is in vain there.
// A container that the kubelet cannot pull, create or keep running says more than the node does.
func (e *evaluation) addNodeKinds() {
	virtualWorks := sync.OnceValue(func() bool {
		return slices.ContainsFunc(e.plan.Nodes, func(r daemonset.NodeReport) bool {
			return isAvailable(&r) && e.Nodes[r.Name] != nil && inspect.Virtual(e.Nodes[r.Name]) != ""
		})
	})
	for i := range e.report.Problems {
		p := &e.report.Problems[i]
		node := e.Nodes[p.Node]
		neverRuns := slices.Contains([]Cause{Failing, Unscheduled, NotStarted}, p.Cause)
		if node == nil || !neverRuns && !slices.Contains([]Cause{NodeDown, StillTerminating, NotReady, NoRoom}, p.Cause) || e.isNormal(p) {
			continue
		}
		if sign := inspect.Removal(node); sign != "" {
			p.note("", "the node has "+sign)
			p.Reason, p.Next = "NodeLeaving", inspect.RemovalAdvice+" See the node: "+e.commands(p).node
		} else if sign := inspect.Virtual(node); sign != "" && neverRuns && e.differences[p.Node] == nil && !virtualWorks() {
			p.note("VirtualNode", "the node is virtual, because it has "+sign)
			p.Next = "Virtual nodes run no daemons. Exclude them with a node affinity, or do not tolerate their taint."
		}
	}
}
