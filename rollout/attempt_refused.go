package rollout

// While the create of one node is refused, a steered release cannot rely on getting new pods on other nodes. It keeps the working
// pods, and replaces the broken ones, which have nothing to lose.

// otherPodsFirst is the Pace.OnlyRepairs with which package daemonset reports that. Each broken pod then counts as a repair.
const otherPodsFirst Reason = "OtherPodsFirst"

func (t *Totals) hasRefusedCreate() bool { return t.pace.OnlyRepairs == otherPodsFirst }

// canFixBesideRefusal reports whether one more broken pod can go before its turn, because the open stage cannot end.
func (t *Totals) canFixBesideRefusal(stageWaits bool) bool {
	working := t.nodes.updated()
	failing := t.nodes.count(nodesWithNewPod) - working
	switch {
	case t.selected > 0, t.nodes.count(unexcusedDisruptions) > 0: // the last repair has yet to work
		return false
	case failing >= working+choicesPerMember: // one failure can be the fault of its node, but a fix must work in order to spread
		return false
	case stageWaits: // a member keeps its working pod
		return true
	}
	return t.nodes.members() == 0 && t.nodes.byStanding[sickMember] > 0 // for example, the refused node is the only member
}
