package daemonset

import (
	"fmt"
	"strconv"
	"strings"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// message returns the values of Rollout.Message and Rollout.Stalled. A command comes last, so that users can copy it.
func (c *cluster) message(r *Rollout) (text string, stalled bool) {
	if text = c.problemMessage(); text != "" {
		return text, true
	}
	if text = c.stalledMessage(r); text == "" {
		text = c.progressMessage(r)
	} else {
		stalled = true
	}
	if len(r.LeftOut) > 0 && r.Incomplete == 0 && !stalled {
		text += " Nodes that are left out: " + someNames(r.LeftOut) + "."
	}
	return c.nodesMessage(r) + text, stalled
}

// nodesMessage names the nodes that keep the update from continuing. It never advises to delete a pod on a node that is down.
// Such a node gets no new pod, and would leave the budget.
func (c *cluster) nodesMessage(r *Rollout) string {
	switch {
	case r.Phase == rollout.Complete:
	case r.FailedPulls > 0:
		return "A pull of the new images fails, so the old pod stays. Check these nodes: " + someNames(r.NeedHelp) + ". "
	case r.Phase == rollout.AnalysisFailed:
		return "Check these nodes: " + someNames(r.NeedHelp) + ". "
	case len(r.NeedHelp) > 0:
		text := "These nodes are down, or their pod is missing, fails or has crashed recently: " + someNames(r.NeedHelp) + ". "
		if c.keepsStable() { // a deleted pod can return with the stable template
			return text + "Repair them. "
		}
		return text + "Repair them. Delete a pod to retry only if its node is ready. "
	default:
		return c.budgetMessage(r)
	}
	return ""
}

// budgetMessage says what can use the budget besides the replaced pods.
func (c *cluster) budgetMessage(r *Rollout) string {
	switch rules := &c.attempt.Rules; {
	case r.Reason == rollout.BudgetExhausted && len(r.LeftOut) > 0 && !rules.SkipDown && !rules.SkipIneligible:
		return "These nodes can use up the budget: " + someNames(r.LeftOut) + ". If they are down, repair them or set skipDownNodes. "
	case r.Method.Gate != "" && (r.Held > 0 || r.Phase == rollout.Updating || Reason(r.Phase) == CanaryIncomplete):
		return "Each node waits for the program behind the gate " + r.Method.Gate + ". If a node does not continue, check that program. "
	case r.Reserved > 0 && r.Outdated > 0:
		return "The rollout policy makes some nodes with an available pod use the budget, such as cordoned nodes. " +
			"If the update waits for the budget, uncordon a node or raise the budget. "
	}
	return ""
}

// problemMessage returns what to do if the policy cannot apply; empty if it can.
func (c *cluster) problemMessage() string {
	switch c.problem() {
	case InvalidPolicy:
		return "No pod is deleted, because the rollout policy is invalid: " + c.policyErr.Error()
	case UnreadableRecord:
		return fmt.Sprintf("No node starts to update, because the rollout record is unreadable: %s. If a newer program wrote it, use that. "+
			"Otherwise remove any old approval, and then the record: kubectl annotate --namespace %s controllerrevision/%s %s-",
			plain.Clip(c.records.err.Error()), c.ds.ref.Namespace, c.records.unreadable.obj.Name, RecordAnnotation)
	default:
		return ""
	}
}

// stalledMessage returns what the user must correct; empty if the phase needs no correction.
func (c *cluster) stalledMessage(r *Rollout) string {
	switch Reason(r.Phase) {
	case Reason(rollout.TooManyFailed):
		return c.failedMessage(r)
	case PullFailed:
		return "The pods with the label " + PullLabel + " show the cause. Correct it, or " + c.undo()
	case Reason(rollout.AnalysisFailed):
		return "An updated pod has failed the analysis. To continue, replace its label " + rollout.FailedLabel + " with " + rollout.PassedLabel +
			". To go back, " + c.undo()
	case Reason(rollout.NoCanaryNodes):
		if stages := c.attempt.Rules.Stages; len(stages) > 0 && !stages[0].Canary {
			return "No eligible node has the labels of the first wave. Label a node, or correct the rollout policy."
		}
		return "No eligible node has the labels of the canary. Label a node, or correct the rollout policy."
	case Reason(rollout.CanariesLost):
		return "Too many canary nodes were removed, and the new template can be the cause. " + c.restart() + " To go back, " + c.undo()
	case Reason(NoEligibleNodes):
		return "The new template selects no node. If you want to remove all pods, remove the rollout policy. Otherwise " + c.undo()
	default:
		return ""
	}
}

func (c *cluster) failedMessage(r *Rollout) string {
	if r.WayBack {
		return "Too many pods fail although their template was stable, so available pods stay."
	}
	text := "Too many updated pods fail."
	if r.FailedPulls > 0 {
		text = "The update fails on too many nodes."
	}
	if r.NeedsRestart || c.keepsStable() {
		text += " " + c.restart()
	}
	return text + " To return to the previous template, " + c.undo()
}

func (c *cluster) progressMessage(r *Rollout) string {
	switch Reason(r.Phase) {
	case Reason(rollout.Complete):
		return "The update is complete."
	case CanaryIncomplete:
		return "The canary nodes update first, and the other nodes wait. If a new pod does not become ready, " + c.undo()
	case Reason(rollout.AwaitingApproval):
		return fmt.Sprintf("The first updated pods are available. To update the other nodes, run: kubectl annotate --overwrite %s %s=%s",
			c.target(), policy.ApprovedAnnotation, r.Approval)
	case Reason(rollout.AwaitingAnalysis):
		return fmt.Sprintf("The updated pods wait for a verdict. If they work, run: kubectl label --overwrite --namespace %s pods --selector '%s,%s=%s' %s=%[4]s",
			c.ds.ref.Namespace, c.ds.selector, appsv1.ControllerRevisionHashLabelKey, c.revision.Hash, rollout.PassedLabel)
	case PartitionReached:
		return "The rollout policy keeps the other outdated pods. To continue, lower its partition."
	case Reason(rollout.Paused):
		if paused, _ := strconv.ParseBool(c.ds.obj.Annotations[policy.PausedAnnotation]); paused {
			return fmt.Sprintf("The update is paused. To continue, run: kubectl annotate %s %s-", c.target(), policy.PausedAnnotation)
		}
		return "The rollout policy pauses the update. To continue, remove the field paused, and keep the policy."
	case Reason(rollout.OutsideWindow):
		return "The update continues when the time window of the rollout policy opens."
	default:
		return c.updatingMessage(r)
	}
}

func (c *cluster) updatingMessage(r *Rollout) string {
	switch {
	case r.WayBack && len(r.NeedHelp) > 0 && r.Outdated == 0:
		return "No pod is outdated. If the template is the cause, correct it or return to an earlier revision."
	case !r.WayBack && (len(r.NeedHelp) > 0 || r.Updated+r.Incomplete == 0):
		return "The update is not complete. If the template is the cause, " + c.undo()
	case r.Method.InPlace:
		return "The outdated pods are patched or replaced within maxUnavailable."
	case c.ds.surge:
		return "The outdated pods are replaced within maxSurge."
	}
	return "The outdated pods are replaced within maxUnavailable."
}

func someNames(names []string) string {
	const most = 5
	if len(names) > most {
		return strings.Join(names[:most], ", ") + " and more"
	}
	return strings.Join(names, ", ")
}

// target returns the arguments with which kubectl finds the owner of the pods.
func (c *cluster) target() string {
	return "--namespace " + c.ds.ref.Namespace + " " + strings.ToLower(c.ds.kind.Kind) + "/" + c.ds.ref.Name
}

// undo says how to return to the stable revision. By default, kubectl selects the last one, which can be equal or bad.
func (c *cluster) undo() string {
	if !c.options.Owner.Empty() {
		return "restore the previous spec."
	}
	text, h := "run: kubectl rollout undo "+c.target(), &c.history
	if r := c.stable.revision; r != nil && (len(h.equal) > 0 || r != h.old[len(h.old)-1]) {
		text += fmt.Sprintf(" --to-revision=%d", r.number)
	}
	return text
}

// restart says how to begin a new attempt.
func (c *cluster) restart() string {
	if !c.options.Owner.Empty() {
		return "To try again, change an annotation of the pod template."
	}
	return "To try again, use kubectl rollout restart."
}
