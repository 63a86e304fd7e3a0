package control

import (
	"fmt"
	"maps"
	"reflect"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/condition"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/refusal"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

var errNoDaemonSet = refusal.New("the snapshot is invalid, because it has no DaemonSet")

// Unattended returns a warning if the status shows no response of a program to the rollout policy, or a refusal of "production".
// Otherwise it is empty. It cannot detect a program that has stopped in the middle of an update.
func Unattended(ds *appsv1.DaemonSet) string {
	if ds != nil && condition.Of(ds, steer.Stalled).Reason == string(steer.InvalidPolicy) && reflect.DeepEqual(specOf(ds), policy.Production()) {
		return "The program reports InvalidPolicy, so no node updates. If it is older than the policy production, upgrade it."
	}
	if steer.FollowerOf(ds) != steer.BySteering {
		return ""
	}
	stale := condition.IsTrue(ds, daemonset.RolledOut) && condition.Of(ds, daemonset.RolledOut).Reason != fmt.Sprint("Generation", ds.Generation)
	if steer.IsSteered(ds) && !stale && condition.Of(ds, steer.Stalled).Reason != string(steer.NotOnDelete) {
		return ""
	}
	program := "daemonplan-steer"
	if selected := ds.Annotations[steer.ProgramAnnotation]; selected != "" {
		program = fmt.Sprintf("the program %.200q", selected)
	} else if steer.HasOwnPolicy(ds) {
		program = condition.Reporter(ds)
	}
	return "No program has responded yet. Check that " + program + " runs, because nothing else replaces outdated pods."
}

// mayHaveOwnPolicy is steer.HasOwnPolicy, but also true if a pause is the other explanation for the conditions of a controller.
func mayHaveOwnPolicy(ds *appsv1.DaemonSet) bool {
	unpaused := ds.DeepCopy()
	delete(unpaused.Annotations, policy.PausedAnnotation)
	return steer.HasOwnPolicy(unpaused)
}

// checkFollowed returns an error if a pause or an approval would have no effect.
func checkFollowed(ds *appsv1.DaemonSet) error {
	if follower := steer.FollowerOf(ds); follower == steer.BySteering || follower == steer.ByController {
		return nil
	}
	return refusal.New("no program follows a rollout policy for this DaemonSet, and kube-controller-manager ignores pauses and approvals; steer it first")
}

// planOf returns the plan for the rollout policy. If no program follows it, the plan still shows the record.
func planOf(s daemonset.Snapshot) (daemonset.Plan, error) {
	ds, o, compute := s.Objects.DaemonSet, steer.ProgramOptions(), daemonset.Compute
	if steer.FollowerOf(ds) == steer.BySteering {
		o = steer.OptionsFor(ds, o).PlanOptions()
	}
	if steer.HasOwnPolicy(ds) {
		compute = steer.Preview
	}
	plan, err := compute(s, o)
	if read := o.Policy; plan.Reason == daemonset.UnknownTemplateFields { // a plan that creates no pods does not need these fields
		o.Steer, o.Policy = true, func(ds *appsv1.DaemonSet) (rollout.Policy, error) {
			p, err := read(ds)
			p.Rules.KeepStable = false
			return p, err
		}
		plan, err = compute(s, o)
	}
	if err == nil && plan.Reason != "" {
		err = refusal.Errorf("the DaemonSet cannot update now; the reason is %s", plan.Reason)
	}
	return plan, err
}

// planFor is planOf, but returns an error if the DaemonSet has moved on from the expected revision. Empty expects any.
func planFor(s daemonset.Snapshot, expected string) (daemonset.Plan, error) {
	plan, err := planOf(s)
	hashes := append([]string{plan.Revision.Hash}, plan.EqualHashes...)
	if r := plan.Rollout; inspect.Restores(r) { // the plan is for the stable revision
		hashes = []string{r.Rejected}
	} else if r.IsRejected() {
		hashes = append(hashes, r.Rejected)
	}
	if err == nil && expected != "" && !slices.Contains(hashes, expected) {
		err = refusal.Errorf("the DaemonSet has revision %s, not %.80q; nothing was changed", hashes[0], expected)
	}
	return plan, err
}

// policyError returns why the policy of the plan is invalid, or nil.
func policyError(plan *daemonset.Plan) error {
	for _, w := range plan.Warnings {
		if w.Reason == daemonset.InvalidPolicy {
			return refusal.New("the rollout policy is invalid: " + w.Detail)
		}
	}
	return nil
}

func checkNotRejected(r *daemonset.Rollout) error {
	if r.IsRejected() {
		return refusal.Errorf("revision %s is rejected; deploy another template first, or retry this one", r.Rejected)
	}
	return nil
}

// warnIfStopped names what keeps pods from updating after the change, whatever the template.
func (c *Change) warnIfStopped(s daemonset.Snapshot) {
	if text := Unattended(c.basis); text != "" {
		c.warn(text)
	}
	if condition.Of(c.basis, steer.Stalled).Reason == string(steer.OtherProgram) {
		c.warn("No pod is deleted, because two programs steer this DaemonSet. The status says what to do.")
	}
	if plan, err := planOf(c.annotated(s)); err == nil && plan.Rollout != nil {
		c.warnAboutPhase(plan.Rollout)
	}
}

func (c *Change) warnAboutPhase(r *daemonset.Rollout) { //nolint:cyclop // one list of cases
	r.SetNext(daemonset.NextStep{})
	switch phase := steer.Phase(r.Phase); {
	case phase == steer.UnreadableRecord:
		c.warn("No node starts to update, because the rollout record is unreadable. The status says what to do.")
	case phase == steer.Rejected && r.Reason == rollout.OutsideWindow:
		c.warn("The pods return when the time window of the rollout policy opens.")
	case phase == steer.InvalidPolicy, phase == steer.OutsideWindow:
		c.warn(r.Message)
	case c.order.verb == "reject": // the message of the abort says the rest
	case phase == steer.Rejected:
		c.warn("Revision " + r.Rejected + " is rejected. Deploy another template, or retry this one.")
	case c.order.verb == "retry" && r.Stalled:
		c.warn(r.Message)
	case phase == steer.Paused && steer.HasOwnPolicy(c.basis) && c.basis.Annotations[policy.PausedAnnotation] == "":
		c.warn("The update stays paused by the rollout policy of " + condition.Reporter(c.basis) + ".")
	case phase == steer.Paused:
		c.warn("The update stays paused until you resume it.")
	}
}

// annotated returns the snapshot with a copy of the DaemonSet that has the changed annotations.
func (c *Change) annotated(s daemonset.Snapshot) daemonset.Snapshot {
	ds := c.basis.DeepCopy()
	for _, key := range slices.Sorted(maps.Keys(c.annotations)) {
		if text, ok := c.annotations[key].(string); ok {
			metav1.SetMetaDataAnnotation(&ds.ObjectMeta, key, text)
		} else {
			delete(ds.Annotations, key)
		}
	}
	s.Objects.DaemonSet = ds
	return s
}
