package explain

import (
	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/status"
	"github.com/daemonplan/daemonplan/rollout"
)

// reasonsByNode returns the reason of each node in the groups.
func reasonsByNode(groups []rollout.NodeGroup) map[string]daemonset.Reason {
	byNode := map[string]daemonset.Reason{}
	for _, g := range groups {
		for _, node := range g.Nodes {
			byNode[node] = daemonset.Reason(g.Reason)
		}
	}
	return byNode
}

// rolloutReason returns why the update leaves out the node, or why the node needs help, with a label; empty for other nodes.
func (e *NodeExplanation) rolloutReason() (label string, reason daemonset.Reason) {
	if e.LeftOut != "" {
		return "left out: ", e.LeftOut
	}
	return "needs help: ", e.NeedsHelp
}

// explainsInWait reports whether the line about the wait of the node explains the reason.
func (e *NodeExplanation) explainsInWait(reason daemonset.Reason) bool {
	return e.Waits() && reason == e.Reason || reason == daemonset.Reason(e.Analysis)
}

// meaningInRollout explains a result of rolloutReason.
func meaningInRollout(reason daemonset.Reason) Meaning {
	if reason == daemonset.Reason(rollout.NodeDown) { // the usual sentences are about an outdated pod
		return Meaning{Means: "The node is not ready."}
	}
	return meaningOf(reason)
}

func (d *description) addRollout(e *NodeExplanation) {
	switch label, reason := e.rolloutReason(); {
	case reason == "":
	case e.explainsInWait(reason):
		d.Add(1, label+string(reason))
	default:
		why := meaningInRollout(reason)
		d.Add(1, plain.Words(label+string(reason)+":", why.Means, why.Next))
	}
}

// outage returns the problem of a left-out node that is down, for which package status has none.
func (e *explainer) outage(name string) (status.Problem, bool) {
	ready := rollout.Outage(e.Nodes[name])
	if ready == nil || e.leftOut[name] == "" || len(e.problems[name]) > 0 {
		return status.Problem{}, false
	}
	return status.Problem{
		Node: name, Cause: status.NodeDown, Since: ready.LastTransitionTime.UTC(), Text: inspect.OutageText(ready),
		Next: inspect.OutageAdvice(e.Nodes[name]),
	}, true
}
