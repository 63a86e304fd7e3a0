package steer

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// message says what the phase means for the user, and what to do next.
func (d *Decision) message(o daemonset.Objects, program string) string {
	ds := o.DaemonSet
	target := fmt.Sprintf("--namespace %s daemonset/%s", ds.Namespace, ds.Name)
	undo := "kubectl rollout undo " + target + d.undoFlag(o)
	annotate, leftOut := "kubectl annotate --overwrite "+target, ""
	if _, n := d.countNodes(); n > 0 {
		leftOut = fmt.Sprintf(" Nodes that are left out and keep their outdated pod: %d.", n)
	}
	return map[Phase]string{
		Complete:         "The update is complete." + leftOut,
		Updating:         "The outdated pods are replaced within maxUnavailable.",
		CanaryIncomplete: "The canary nodes update first, and the other nodes wait. If a new pod does not become ready, run: " + undo,
		AwaitingApproval: fmt.Sprintf("The first updated pods are available. To update the other nodes, run: %s %s=%s", annotate, policy.ApprovedAnnotation, d.Plan.Revision.Hash),
		PartitionReached: "The rollout policy keeps the other outdated pods. To continue, lower its partition.",
		Paused:           "The rollout policy pauses the update. To continue, remove the field paused, and keep the policy.",
		OutsideWindow:    "The update continues when the time window of the rollout policy opens.",
		TooManyFailed:    "Too many updated pods fail. To return to the previous template, run: " + undo,
		NoCanaryNodes:    "No eligible node has the labels of the canary. Label a node, or correct the rollout policy.",
		InvalidPolicy:    "No pod is deleted, because the rollout policy is invalid: " + policyError(d.Plan),
		NotOnDelete:      "No pod is deleted, because the update strategy is not OnDelete. Set it to OnDelete, or remove the rollout policy.",
		SpecNotObserved:  "No pod is deleted, because the DaemonSet controller has not observed the last change. Check kube-controller-manager.",
		OtherProgram: fmt.Sprintf("No pod is deleted, because two programs steer this DaemonSet: %s and %s. Stop one of them, and select the other one: %s %s=NAME",
			conditionOf(ds, Steered).Message, program, annotate, ProgramAnnotation),
	}[d.Phase]
}

// undoFlag selects the previous template if kubectl rollout undo could select an equal revision instead.
func (d *Decision) undoFlag(o daemonset.Objects) string {
	var number int64
	for _, r := range o.Revisions {
		isCurrent := r.Name == d.Plan.Revision.Name || slices.Contains(d.Plan.EqualHashes, r.Labels[appsv1.ControllerRevisionHashLabelKey])
		if metav1.IsControlledBy(r, o.DaemonSet) && !isCurrent {
			number = max(number, r.Revision)
		}
	}
	if len(d.Plan.EqualHashes) == 0 || number == 0 {
		return ""
	}
	return fmt.Sprintf(" --to-revision=%d", number)
}

// countNodes returns the number of nodes with an available updated pod, and of nodes that are left out with an outdated pod.
func (d *Decision) countNodes() (complete, leftOut int) {
	for i := range d.Plan.Nodes {
		n := &d.Plan.Nodes[i]
		switch outdated, available := podState(n); {
		case outdated && n.Exempt:
			leftOut++
		case available && !outdated:
			complete++
		}
	}
	return complete, leftOut
}
