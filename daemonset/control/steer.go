package control

import (
	"bytes"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/condition"
	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/internal/refusal"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/deploytool"
	"github.com/daemonplan/daemonplan/internal/yamltext"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Steer sets a rollout policy, given as text for policy.Parse, and the update strategy OnDelete. If the DaemonSet controller itself follows
// policies, the strategy stays. Callers check [Unattended] some seconds after the write.
func Steer(s daemonset.Snapshot, text []byte) (Change, error) {
	if s.Objects.DaemonSet == nil {
		return Change{}, errNoDaemonSet
	}
	if len(bytes.TrimSpace(text)) == 0 { // a failed command in a pipe must not remove the canary
		return Change{}, refusal.New("the rollout policy is empty; write {} for a policy without rules")
	}
	ds := s.Objects.DaemonSet
	if steer.HasOwnPolicy(ds) && steer.IsSteered(ds) { // daemonplan-steer would claim the DaemonSet, and both programs would stop
		return Change{}, refusal.Errorf("%s steers this DaemonSet with its own policy; change that one. If the program no longer runs, set the annotation %s yourself",
			condition.Reporter(ds), policy.Annotation)
	}
	c := newChange(ds, "The rollout policy is set. The DaemonSet controller follows it, so the update strategy stays.")
	c.annotate(policy.Annotation, string(yamltext.Normalize(text)))
	after := c.annotated(s)
	if steer.FollowerOf(ds) != steer.ByController {
		c.useOnDelete()
		after.Objects.DaemonSet.Spec.UpdateStrategy.Type = appsv1.OnDeleteDaemonSetStrategyType
	}
	plan, err := planOf(after)
	if err == nil {
		err = policyError(&plan)
	}
	if err != nil {
		return Change{}, err
	}
	c.warnAboutPolicy(specOf(after.Objects.DaemonSet), &plan)
	c.warnAboutDeployTool()
	c.warnAboutReplace("which ends a pause, and removes a rollout policy that is not in Git.")
	c.warnAboutForce()
	if steer.HasOwnPolicy(ds) {
		c.warn("This policy may be ignored, because " + condition.Reporter(ds) + " has a policy of its own.")
	}
	return c, nil
}

// warnAboutDeployTool names a tool whose manifest has a field that the change writes.
func (c *Change) warnAboutDeployTool() {
	check := func(what string, path ...string) {
		tool := deploytool.Of(&c.basis.ObjectMeta, path...)
		if tool == "" && deploytool.Has([]byte(c.basis.Annotations[corev1.LastAppliedConfigAnnotation]), "", path) {
			tool = "kubectl apply"
		}
		if tool != "" {
			c.warn(fmt.Sprintf("The %s is managed by %s, which can undo this change or fail with a conflict. Make the same change there.", what, tool))
		}
	}
	if len(c.spec) > 0 {
		check("update strategy", "spec", "updateStrategy", "type")
	}
	if len(c.annotations) > 0 {
		check("rollout policy", "metadata", "annotations", policy.Annotation)
	}
}

func (c *Change) warnAboutPolicy(spec policy.Spec, plan *daemonset.Plan) {
	if len(c.spec) > 0 && slices.ContainsFunc(plan.Nodes, inspect.HasOutdated) {
		c.warn("An update is running. kube-controller-manager can finish one more batch, and the policy applies to the rest.")
	}
	if specOf(c.basis).Paused && !spec.Paused {
		c.warn("The previous policy paused updates, and this one does not.")
	}
	if r := plan.Rollout; r != nil && (r.Stalled || steer.Phase(r.Phase) == steer.Paused) {
		c.warn(r.Message)
	}
	if f := spec.MaxFailed; f != nil && f.Rollback && !spec.KeepSpec {
		c.warnAboutRollback()
	}
}

func (c *Change) warnAboutRollback() {
	if steer.FollowerOf(c.basis) != steer.ByController {
		c.warn("maxFailed.rollback has no effect with steering. Abort a failed update yourself, or set keepSpec: true.")
	} else if tool := deploytool.Of(&c.basis.ObjectMeta, "spec", "template"); tool != "" {
		c.warn("A rollback would write the template, which is managed by " + tool + ". Set keepSpec: true.")
	}
}

func (c *Change) useOnDelete() {
	c.setStrategy(appsv1.OnDeleteDaemonSetStrategyType)
	limit := "1" // steering also takes this instead of zero
	if given := c.basis.Spec.UpdateStrategy.RollingUpdate; given != nil {
		if n, _ := rollout.Scale(given.MaxUnavailable, 0, 100); n > 0 {
			limit = given.MaxUnavailable.String()
		}
		if n, _ := rollout.Scale(given.MaxSurge, 0, 100); n > 0 {
			c.warn("maxSurge has no effect with steering. The old pod of a node is deleted before the new pod starts.")
		}
	}
	c.Message = fmt.Sprintf("The rollout policy is set, with the update strategy OnDelete and a maxUnavailable of %s.", limit)
}

// HandBack removes the rollout policy, the pause and the approvals, and sets the update strategy RollingUpdate. It returns an error
// while the template is rejected, because all nodes would get it.
func HandBack(s daemonset.Snapshot) (Change, error) {
	if s.Objects.DaemonSet == nil {
		return Change{}, errNoDaemonSet
	}
	ds := s.Objects.DaemonSet
	if !metav1.HasAnnotation(ds.ObjectMeta, policy.Annotation) {
		c := newChange(ds, fmt.Sprintf("There is no rollout policy. The update strategy stays %s.", ds.Spec.UpdateStrategy.Type))
		if steer.HasOwnPolicy(ds) {
			c.Message = fmt.Sprintf("Only %s can remove its rollout policy. The update strategy stays %s.", condition.Reporter(ds), ds.Spec.UpdateStrategy.Type)
		}
		return c, nil
	}
	c := newChange(ds, "The rollout policy is removed, and the update strategy is RollingUpdate.")
	c.setStrategy(appsv1.RollingUpdateDaemonSetStrategyType)
	c.remove(policy.Annotation)
	c.remove(policy.PausedAnnotation)
	c.remove(policy.ApprovedAnnotation)
	plan, err := planOf(s)
	if err := checkNotRejected(plan.Rollout); err != nil {
		return Change{}, refusal.Errorf("all nodes would get the template, but %w", err)
	}
	if err != nil {
		c.warn("This can release an update, without stages, approval or pause.")
	} else if n := inspect.CountFunc(plan.Nodes, inspect.HasOutdated); n > 0 {
		c.warn(fmt.Sprintf("This releases the update to revision %s on %s, without stages, approval or pause.", plan.Revision.Hash, plain.Count(n, "node")))
	}
	c.warnAboutMethod(&plan)
	c.warnAboutPatches(s)
	c.warnAboutOperator(s)
	return c, nil
}

// warnAboutOperator covers a program that has more rules than the annotation, such as a gate in Go.
func (c *Change) warnAboutOperator(s daemonset.Snapshot) {
	label := steer.GateLabel(c.basis)
	if held := inspect.CountFunc(s.Objects.Nodes, func(n *corev1.Node) bool { return n != nil && n.Labels[label] != "" }); held > 0 {
		c.warn("A gate in Go holds " + plain.Count(held, "node") + ". The update no longer waits for it, and prepares no further node.")
	}
	if c.basis.Annotations[steer.ProgramAnnotation] != "" && steer.IsSteered(c.basis) {
		c.warn("If " + condition.Reporter(c.basis) + " is an operator, this bypasses its gate, and it can undo the change. End the steering there instead.")
	}
}

func (c *Change) warnAboutMethod(plan *daemonset.Plan) {
	if r := plan.Rollout; r != nil && r.Held > 0 {
		c.warn(fmt.Sprintf("The gate %s holds %s. The update no longer waits for it. Check that its program releases them.", r.Method.Gate, plain.Count(r.Held, "node")))
	}
	if slices.ContainsFunc(plan.Nodes, func(n daemonset.NodeReport) bool { return n.Reason == daemonset.PullFailed }) {
		c.warn("A pull of the new images fails. Without pre-pull, working pods are deleted anyway. To keep them, abort before a hand-back.")
	}
}

func (c *Change) warnAboutPatches(s daemonset.Snapshot) {
	unfinished := inspect.CountFunc(s.Objects.Pods, func(pod *corev1.Pod) bool {
		return pod != nil && metav1.IsControlledBy(pod, c.basis) && inspect.IsRestarting(pod)
	})
	if unfinished > 0 {
		c.warn("The patch of " + plain.Count(unfinished, "pod") + " is unfinished. kube-controller-manager can take such pods for ready, and exceed maxUnavailable.")
	}
}

// specOf returns the policy of the DaemonSet; zero if it is invalid, which plans report.
func specOf(ds *appsv1.DaemonSet) policy.Spec {
	spec, _ := policy.Parse([]byte(ds.Annotations[policy.Annotation]))
	return spec
}
