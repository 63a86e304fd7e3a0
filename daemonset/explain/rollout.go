package explain

import (
	"cmp"

	"github.com/daemonplan/daemonplan/daemonset"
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

// addRollout says why the update leaves out the node, or why the node needs help. It reports whether it has added a line.
func (d *description) addRollout(e *NodeExplanation) bool {
	label, reason := "left out: ", cmp.Or(e.LeftOut, e.NeedsHelp)
	if e.LeftOut == "" {
		label = "needs help: "
	}
	why := meaningOf(reason)
	switch {
	case reason == "":
		return false
	case e.Waits() && reason == e.Reason, reason == daemonset.Reason(e.Analysis): // the line about the wait explains the reason
		d.Add(1, label+string(reason))
		return true
	case reason == daemonset.Reason(rollout.NodeDown): // the usual sentences are about an outdated pod
		why = Meaning{Means: "The node is not ready.", Next: "Find out why, unless it is in maintenance or is being removed."}
	}
	d.Add(1, label+string(reason)+": "+why.Means+" "+why.Next)
	return true
}
