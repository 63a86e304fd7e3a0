package status

import (
	"slices"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
)

// addLeavingOrVirtual adds that a node is being removed or virtual, because the usual advice is in vain there.
// A container that the kubelet cannot pull or create, or that runs and fails, says more than the node does.
func (e *evaluation) addLeavingOrVirtual() {
	var onVirtual []*Problem
	for i := range e.report.Problems {
		p := &e.report.Problems[i]
		switch node := e.Nodes[p.Node]; {
		case node == nil, e.isNormal(p), !slices.Contains([]Cause{NodeDown, StillTerminating, NoRoom, Failing, Unscheduled, NotStarted}, p.Cause):
		case inspect.RemovalSign(node) != "":
			p.note("NodeLeaving", "the node has "+inspect.RemovalSign(node))
			p.Next = inspect.RemovalAdvice + " See the node: " + e.commands(p).node
		case inspect.VirtualSign(node) != "" && dependsOnNode(p.Cause) && e.differences[p.Node] == nil:
			onVirtual = append(onVirtual, p)
		}
	}
	if len(onVirtual) == 0 || slices.ContainsFunc(e.plan.Nodes, e.worksOnVirtual) {
		return
	}
	for _, p := range onVirtual {
		p.note("VirtualNode", "the node is virtual, because it has "+inspect.VirtualSign(e.Nodes[p.Node]))
		p.Next = "Virtual nodes run no daemons. Exclude them with a node affinity in the pod template, which replaces all pods."
	}
}

func (e *evaluation) worksOnVirtual(report daemonset.NodeReport) bool {
	node := e.Nodes[report.Name]
	return node != nil && isAvailable(&report) && inspect.VirtualSign(node) != ""
}
