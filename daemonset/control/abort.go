package control

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/advice"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/internal/refusal"
	"github.com/daemonplan/daemonplan/daemonset/internal/revisiondata"
	"github.com/daemonplan/daemonplan/daemonset/steer"
	"github.com/daemonplan/daemonplan/internal/deploytool"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Abort rejects the current revision, so that it updates no further node until a [Retry]. It also ends a pause, and returns to the
// template of the stable revision unless the policy has keepSpec or is unknown. It returns an error if the stable revision is unknown, deleted
// or current, and during an undo.
//
// Kubernetes cannot remove podNetwork from a template. If the rejected revision has added that field, a controller returns the pods
// as with keepSpec. With steering, the template gets the value Default.
//
// [Change.Patch] does all this in one request. Use [Change.AfterOrder] if a deploy tool or an operator manages the DaemonSet.
func Abort(s daemonset.Snapshot) (Change, error) { return AbortRevision(s, "") }

// AbortRevision is [Abort] for a command that can run late. Unless expected is empty, it must be the hash of the revision that the
// DaemonSet has, or of the rejected one that it restarts.
func AbortRevision(s daemonset.Snapshot, expected string) (Change, error) {
	plan, err := planFor(s, expected)
	if err != nil {
		return Change{}, err
	}
	stable, err := stableRevision(&s.Objects, &plan)
	if err != nil {
		return Change{}, err
	}
	ds, r := s.Objects.DaemonSet, plan.Rollout
	hash, tool := cmp.Or(r.Rejected, plan.Revision.Hash), deploytool.Of(&ds.ObjectMeta, "spec", "template")
	c := newChange(ds, "")
	c.give(order{number: r.Orders + 1, verb: "reject", hash: hash})
	keepSpec, err := c.returnTo(stable, &s.Objects, &plan, tool)
	if err != nil {
		return Change{}, err
	}
	c.Message += " Revision " + hash + " is rejected: it updates no further node until you retry it."
	c.warnAboutForce()
	paused := c.clone()
	if err := c.endPause(); err != nil {
		return Change{}, err
	}
	if metav1.HasAnnotation(ds.ObjectMeta, policy.PausedAnnotation) || specOf(ds).Paused {
		c.Message += " The pause is removed."
		if keepSpec || tool != "" {
			paused.warn("The pause stays, because it may be all that stops the release. Deploy another template, and then resume.")
			c.stillPaused = &paused
		}
	}
	c.warnIfStopped(s)
	return c, nil
}

// returnTo writes the stable template, or reports that the template stays. If the API server would keep podNetwork, a controller
// returns the pods by itself. Steering cannot, so it gets the stable template with podNetwork Default, which is a new revision.
func (c *Change) returnTo(stable *appsv1.ControllerRevision, o *daemonset.Objects, plan *daemonset.Plan, tool string) (keepSpec bool, err error) {
	const cause = "Kubernetes cannot remove podNetwork from a template. "
	current, _ := json.Marshal(o.DaemonSet) // has the field since k8s.io/api v0.38
	if rejected := revisionWith(o, c.order.hash); rejected != nil {
		current = rejected.Data.Raw
	}
	target, hash := stable.Data.Raw, plan.Rollout.Stable
	keepSpec = requestsKeepSpec(o.DaemonSet, plan)
	if revisiondata.KeepsPodNetwork(current, target) {
		target = revisiondata.WithDefaultNetwork(target)
		keepSpec = keepSpec || steer.FollowerOf(o.DaemonSet) == steer.ByController
		switch {
		case bytes.Equal(revisiondata.WithoutRestart(target), revisiondata.WithoutRestart(current)): // a second abort would stop the repair
			return false, refusal.Errorf("the template is already that of the stable revision %s, with podNetwork: Default", hash)
		case keepSpec:
			c.warn(cause + "To undo it, deploy podNetwork: Default in a template that works.")
		default:
			c.warn(cause + "It is set to Default, so the template is a new revision, which updates all pods as the policy says.")
		}
	}
	if keepSpec {
		return true, c.keepTemplate(hash)
	}
	return false, c.restoreTemplate(target, hash, tool)
}

// requestsKeepSpec also looks into an invalid policy, because a typing error must not make an abort write the template.
// An unknown policy and a misspelled "production" count as keepSpec for the same reason.
func requestsKeepSpec(ds *appsv1.DaemonSet, plan *daemonset.Plan) bool {
	return specOf(ds).KeepSpec || mayHaveOwnPolicy(ds) ||
		policyError(plan) != nil && regexp.MustCompile(`(?im)keepspec|\A\W*prod|^prod`).MatchString(ds.Annotations[policy.Annotation])
}

func (c *Change) keepTemplate(stable string) error {
	c.Message = "The template stays, and the pods return to the stable revision " + stable + "."
	if steer.FollowerOf(c.basis) == steer.BySteering {
		c.Message = "The template stays."
		c.warn("With steering, no pod returns to the stable revision, and new pods still get this template. Go back with your deploy tool.")
	}
	return checkFollowed(c.basis)
}

func (c *Change) restoreTemplate(stable []byte, hash, tool string) error {
	var data struct {
		Spec struct{ Template map[string]json.RawMessage } // keeps the fields that the Go types lack
	}
	if json.Unmarshal(stable, &data) != nil || data.Spec.Template["spec"] == nil {
		return refusal.Errorf("the stable revision %s contains no template; apply a manifest that works", hash)
	}
	data.Spec.Template["$patch"] = json.RawMessage(`"replace"`)
	var metadata metav1.ObjectMeta
	_ = json.Unmarshal(data.Spec.Template["metadata"], &metadata) // without readable metadata, there are no marks
	c.spec["template"], c.marked = data.Spec.Template, plain.MarkedFields(metadata.Annotations)
	c.Message = fmt.Sprintf("The template returns from revision %s to the stable revision %s.", c.order.hash, hash)
	if tool != "" {
		c.warn(advice.TemplateTaken(tool))
	}
	return nil
}

func stableRevision(o *daemonset.Objects, plan *daemonset.Plan) (*appsv1.ControllerRevision, error) {
	const undo = "deploy a template that works"
	r := plan.Rollout
	switch {
	case r == nil:
		return nil, refusal.New("the stable revision is unknown without a rollout policy; " + undo)
	case r.Stable == "", r.Phase == rollout.Phase(daemonset.UnreadableRecord):
		return nil, refusal.New("the stable revision is unknown, because no readable record names one; " + undo)
	case r.IsRejected(): // the plan can be for the stable revision, but the template is not
	case r.WayBack && r.Stable != plan.Revision.Hash && !slices.Contains(plan.EqualHashes, r.Stable):
		return nil, refusal.Errorf("an undo cannot be aborted; to return to the stable revision %s, deploy its template", r.Stable)
	case r.WayBack && r.Phase == rollout.Phase(rollout.Paused):
		return nil, refusal.Errorf("the stable revision %s is already current; to let its pods return, resume the update", r.Stable)
	case r.WayBack:
		return nil, refusal.Errorf("the stable revision %s is already current, and the phase is %s; to go back further, %s", r.Stable, r.Phase, undo)
	}
	if revision := revisionWith(o, r.Stable); revision != nil {
		return revision, nil
	}
	return nil, refusal.Errorf("the stable revision %s was deleted; apply its manifest again", r.Stable)
}

// revisionWith returns nil if the DaemonSet has no revision with the hash.
func revisionWith(o *daemonset.Objects, hash string) *appsv1.ControllerRevision {
	for _, revision := range o.Revisions {
		if revision.Labels[appsv1.ControllerRevisionHashLabelKey] == hash && metav1.IsControlledBy(revision, o.DaemonSet) {
			return revision
		}
	}
	return nil
}
