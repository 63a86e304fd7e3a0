package daemonset

import (
	"cmp"
	"fmt"
	"strings"
	"time"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Rollout is the account of an update with a rollout policy. Conditions, events and the packages status, explain and steer
// all show it. Besides those of package rollout, the phase can be InvalidPolicy, UnreadableRecord or NoEligibleNodes.
type Rollout struct {
	rollout.Account
	Stalled  bool   `json:"stalled,omitempty"` // the user must correct something
	Message  string `json:"message"`           // what the phase means, and the next step for the user
	Stable   string `json:"stable,omitempty"`  // the hash of the stable revision
	Approval string `json:"approval"`          // the value of policy.ApprovedAnnotation that approves this attempt
	// Recheck is when the account or the record can change without an event. Zero means never. Callers that publish the account
	// plan again at this time, and not only at Plan.NextChange.
	Recheck time.Time `json:"recheck,omitzero"`
}

// NoEligibleNodes is the phase of an update whose template selects no node, although the stable one does.
const NoEligibleNodes rollout.Phase = "NoEligibleNodes"

// account returns the account of the rollout, after the steps of the update are selected.
func (c *cluster) account() *Rollout {
	r := &Rollout{
		Account: c.totals.update.Account(&c.rollout), Stable: c.attempt.Record.Stable, Approval: c.revision.Hash,
		Recheck: planTime(c.timers.next.recheck),
	}
	if c.attempt.Record.StaleApproval {
		r.Approval = c.attempt.Names[0]
	}
	if problem := c.problem(); problem != "" {
		r.Phase = rollout.Phase(problem)
	} else if c.selectsNoNode() {
		r.Phase = NoEligibleNodes
	}
	remedy := cmp.Or(c.problemMessage(), c.stalledMessage(r))
	r.Stalled, r.Message = remedy != "", cmp.Or(remedy, c.progressMessage(r))
	if c.problem() == "" {
		r.Message += nodesMessage(r)
	}
	return r
}

// problemMessage returns what to do if the policy cannot apply; empty if it can.
func (c *cluster) problemMessage() string {
	switch c.problem() {
	case InvalidPolicy:
		return "No pod is deleted, because the rollout policy is invalid: " + c.policyErr.Error()
	case UnreadableRecord:
		return fmt.Sprintf("No node starts to update, because the rollout record is unreadable: %s. Upgrade this program, or remove the record: "+
			"kubectl annotate --namespace %s controllerrevision/%s %s-",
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
	case Reason(rollout.NoCanaryNodes):
		return "No eligible node has the labels of the canary. Label a node, or correct the rollout policy."
	case Reason(rollout.CanariesLost):
		return "Too many canary nodes were removed, and the new template can be the cause. To go back, " + c.undo() + " To try again, " + c.restart()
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
	text := "Too many updated pods fail. To return to the previous template, " + c.undo()
	if r.Failed > len(r.NeedHelp) || c.keepsStable() { // the deletion of a pod would not test the new template again
		text += " To try again, " + c.restart()
	}
	return text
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
	case PartitionReached:
		return "The rollout policy keeps the other outdated pods. To continue, lower its partition."
	case Reason(rollout.Paused):
		if _, ok := c.ds.obj.Annotations[policy.PausedAnnotation]; ok {
			return fmt.Sprintf("The update is paused. To continue, run: kubectl annotate %s %s-", c.target(), policy.PausedAnnotation)
		}
		return "The rollout policy pauses the update. To continue, remove the field paused, and keep the policy."
	case Reason(rollout.OutsideWindow):
		return "The update continues when the time window of the rollout policy opens."
	default:
	}
	if c.ds.surge {
		return "The outdated pods are replaced within maxSurge."
	}
	return "The outdated pods are replaced within maxUnavailable."
}

// nodesMessage names the nodes that need the attention of the user.
func nodesMessage(r *Rollout) string {
	text := ""
	if len(r.NeedHelp) > 0 {
		text = " Nodes that are down or lack a working pod: " + someNames(r.NeedHelp) + ". Repair them, or delete their pods to retry."
	}
	if len(r.LeftOut) > 0 && r.Incomplete == 0 {
		text += " Nodes that are left out: " + someNames(r.LeftOut) + "."
	}
	return text
}

func someNames(names []string) string {
	const most = 5
	if len(names) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(names[:most], ", "), len(names)-most)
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
		return "change an annotation of the pod template."
	}
	return "run: kubectl rollout restart " + c.target()
}
