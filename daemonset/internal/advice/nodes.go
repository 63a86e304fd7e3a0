package advice

import (
	"fmt"
	"slices"
	"strings"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/internal/storedtext"
	"github.com/daemonplan/daemonplan/rollout"
)

// The most names in one list of a message. The account has all of them.
const (
	mostNeedHelp = 5
	mostLeftOut  = 25
)

// nodesMessage names the nodes that keep the update from continuing. It never advises to delete a pod on a node that is down.
// Such a node gets no new pod, and would leave the budget.
func (s *Situation) nodesMessage() string {
	switch {
	case s.Phase == rollout.Complete:
		return ""
	case s.Phase == rollout.AnalysisFailed:
		return "Check these nodes: " + someNames(s.NeedHelp, mostNeedHelp) + ". "
	case len(s.NeedHelp) == 0:
		return s.budgetMessage()
	}
	var text strings.Builder
	for _, g := range s.NeedHelpBy {
		if format := s.helpFormat(g.Reason); format != "" {
			fmt.Fprintf(&text, format, someNames(g.Nodes, mostNeedHelp))
		}
	}
	text.WriteString(s.cordonMessage())
	others := s.brokenNodes()
	if len(others) == 0 {
		return text.String()
	}
	text.WriteString(brokenMessage(others) + " ")
	if !s.KeepsStable { // a deleted pod can return with the stable template
		text.WriteString(retryIfReady + " ")
	}
	return text.String()
}

const retryIfReady = "Delete a pod to retry only if its node is ready."

// brokenNodes returns the nodes that need help, and whose problem has no remedy of its own.
func (s *Situation) brokenNodes() (nodes []string) {
	for _, g := range s.NeedHelpBy {
		if s.helpFormat(g.Reason) == "" {
			nodes = append(nodes, g.Nodes...)
		}
	}
	slices.Sort(nodes)
	return nodes
}

func brokenMessage(nodes []string) string {
	return "These nodes are down, or their pod is missing, fails or has crashed recently: " + someNames(nodes, mostNeedHelp) +
		". If the template is not the cause, repair those that are not being removed."
}

// GoGatePrefix begins the label of a gate that is a Go function. Such a gate releases sick and tolerated nodes by itself.
const GoGatePrefix = "gate.daemonplan.dev/"

// cordonMessage names the sick and tolerated nodes for which the gate waits in vain. Other held nodes can be in the middle of a drain.
func (s *Situation) cordonMessage() string {
	var nodes []string
	for _, g := range s.NeedHelpBy {
		if g.Reason == rollout.Sick || g.Reason == rollout.Tolerated {
			nodes = append(nodes, g.Nodes...)
		}
	}
	if s.Held == 0 || len(nodes) == 0 || strings.HasPrefix(s.Method.Gate, GoGatePrefix) {
		return ""
	}
	return "These nodes can stay cordoned until their daemon works: " + someNames(nodes, mostNeedHelp) +
		". If their workloads can do without the daemon, uncordon them, and remove the label and the annotation " + s.Method.Gate + ". "
}

// helpFormat returns the sentences for nodes whose problem has its own remedy; otherwise it is empty.
func (s *Situation) helpFormat(reason rollout.Reason) string {
	switch reason {
	case rollout.Sick:
		return s.sickFormat()
	case rollout.NodeLost:
		return "These nodes went down after the update had reached them: %s. Repair those that are not being removed. "
	case rollout.CauseUnclear:
		return "These nodes went down in an outage, or their pods fail together with old pods: %s. The update waits for them, so repair the cause. "
	case rollout.PullFailed:
		return "These nodes do not get the new images, so their old pods stay: %s. "
	case rollout.StuckTerminating:
		return "The old pod does not terminate on these nodes: %s. Check its finalizers and the kubelet. "
	case rollout.PodNotCreated:
		return "These nodes get no pod: %s. The events of the DaemonSet say why the create fails. "
	case rollout.Flapping:
		return "These nodes or their updated pods lose their readiness again and again: %s. Check the probes and events of the pods. "
	default:
		return ""
	}
}

func (s *Situation) sickFormat() string {
	text := "The daemon is broken on these nodes: %s. "
	if s.IsUpdate {
		text = "The daemon was broken on these nodes before the update, and still is: %s. "
	}
	if s.HasSuspects && s.Rules.Tolerate != nil { // the templates can be the cause
		return text
	}
	if s.Rules.Tolerate == nil {
		return text + "Repair them, or set tolerateFailed to leave them out. "
	}
	return text + "Repair them. "
}

// removedMessage says what happened to failed nodes that no longer exist.
func (s *Situation) removedMessage() (text string) {
	var others []string
	for _, g := range s.RemovedBy {
		if g.Reason == rollout.NodeLost {
			text = "These nodes went down after the update had reached them, and were then removed: " + someNames(g.Nodes, mostNeedHelp) + ". "
		} else {
			others = append(others, g.Nodes...)
		}
	}
	if slices.Sort(others); len(others) > 0 {
		text += "These nodes failed, and were then removed: " + someNames(others, mostNeedHelp) + ". "
	}
	if text == "" && s.NeedsRestart && len(s.NeedHelp) == 0 { // the record is from a release that stored no names
		return "The failed nodes were removed. "
	}
	if removed := s.Tolerated - s.count(rollout.Tolerated); removed > 0 && s.Phase == rollout.Phase(rollout.TooManyFailed) {
		text += "tolerateFailed also counts " + plain.Count(removed, "node") + " that failed earlier, and left the cluster. "
	}
	return text
}

// count returns how many nodes are left out or need help for a reason.
func (s *Situation) count(reason rollout.Reason) (nodes int) {
	for _, g := range slices.Concat(s.LeftOutBy, s.NeedHelpBy) {
		if g.Reason == reason {
			nodes += len(g.Nodes)
		}
	}
	return nodes
}

// Transient returns the last sentence of a complete update, about nodes that have just joined or left; empty if there are none.
func Transient(a *rollout.Account) string {
	_, transient := (&Situation{Account: *a}).leftOutMessage()
	return transient
}

// isTransient reports whether the nodes are left out only because they have just joined or left.
func isTransient(g rollout.NodeGroup) bool {
	return g.Reason == rollout.NodeNew || g.Reason == rollout.NodeRemoved
}

// brokeAfterUpdate reports whether left-out nodes have failed after the end of the update.
func brokeAfterUpdate(g rollout.NodeGroup) bool {
	return g.Reason == rollout.PodBroken || g.Reason == rollout.NodeLost
}

// leftOutMessage returns the sentence about nodes that stay left out, and that about nodes that only come and go.
func (s *Situation) leftOutMessage() (lasting, transient string) {
	staying := WithoutNodes(s.LeftOutBy, s.Losing)
	if groups := slices.DeleteFunc(slices.Clone(staying), isTransient); len(groups) > 0 {
		lasting = "Nodes that are left out: " + s.leftOutNames(groups) + "."
	}
	if groups := slices.DeleteFunc(slices.Clone(s.LeftOutBy), func(g rollout.NodeGroup) bool { return !isTransient(g) }); len(groups) > 0 {
		transient = "The update does not wait for " + s.leftOutNames(groups) + "."
	}
	return lasting, transient
}

// WithoutNodes returns the groups without the sorted nodes, and without groups that are then empty. It does not modify the groups.
func WithoutNodes(groups []rollout.NodeGroup, nodes []string) (rest []rollout.NodeGroup) {
	if len(nodes) == 0 {
		return groups
	}
	for _, g := range groups {
		g.Nodes = slices.DeleteFunc(slices.Clone(g.Nodes), func(node string) bool {
			_, found := slices.BinarySearch(nodes, node)
			return found
		})
		if len(g.Nodes) > 0 {
			rest = append(rest, g)
		}
	}
	return rest
}

// ExplainLeftOut explains a reason for which nodes are left out. It is empty if the word says enough.
func (s *Situation) ExplainLeftOut(reason rollout.Reason) string {
	switch reason {
	case rollout.Sick:
		if s.IsUpdate {
			return storedtext.SickBeforeUpdate
		}
		return "the daemon is broken there, which does not count as a failed update"
	case rollout.PodBroken:
		return "the daemon broke there after the update"
	case rollout.NodeLost:
		return "the node is down, and the release is stable"
	case rollout.Rejected:
		return "the pod has another release than the rejected one, so it stays"
	case rollout.Tolerated:
		if s.Method.PrePull {
			return "the daemon or its pull does not work there, within tolerateFailed"
		}
		return "the daemon does not work there, within tolerateFailed"
	default:
		return ""
	}
}

// leftOutNames returns a text such as "a, b (NodeDown); c (Misscheduled)".
func (s *Situation) leftOutNames(groups []rollout.NodeGroup) string {
	const mostGroups = 10 // a policy in Go can have a reason for each node
	var parts []string
	for _, g := range groups[:min(len(groups), mostGroups)] {
		parts = append(parts, someNames(g.Nodes, mostLeftOut)+" ("+plain.Join(": ", plain.Clip(string(g.Reason)), s.ExplainLeftOut(g.Reason))+")")
	}
	if len(groups) > mostGroups {
		parts = append(parts, "and more")
	}
	return strings.Join(parts, "; ")
}

// someNames shortens names that no node can have, because users can edit the record.
func someNames(names []string, most int) string {
	var shown []string
	for _, name := range names[:min(len(names), most)] {
		shown = append(shown, fmt.Sprintf("%.253s", name))
	}
	if len(names) > most {
		return strings.Join(shown, ", ") + " and more"
	}
	return strings.Join(shown, ", ")
}
