package control

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/rollout"
)

// Abort returns to the template of the stable revision, and ends a pause in the same request. It returns an error if the stable
// revision is unknown, deleted or current.
func Abort(s daemonset.Snapshot) (Change, error) {
	plan, err := planOf(s)
	if err != nil {
		return Change{}, err
	}
	stable, err := stableRevision(&s.Objects, &plan)
	if err != nil {
		return Change{}, err
	}
	var data struct {
		Spec struct{ Template map[string]json.RawMessage } // keeps the fields that the Go types lack
	}
	if json.Unmarshal(stable.Data.Raw, &data) != nil || data.Spec.Template["spec"] == nil {
		return Change{}, fmt.Errorf("the stable revision %s contains no template; apply a manifest that works", plan.Rollout.Stable)
	}
	data.Spec.Template["$patch"] = json.RawMessage(`"replace"`)
	c := newChange(s.Objects.DaemonSet, fmt.Sprintf("The template returns from revision %s to the stable revision %s.", plan.Revision.Hash, plan.Rollout.Stable))
	if err := c.endPause(); err != nil {
		return Change{}, err
	}
	if !c.Empty() {
		c.Message += " The pause is removed."
	}
	c.spec["template"] = data.Spec.Template
	c.warnIfStopped(s)
	return c, nil
}

func stableRevision(o *daemonset.Objects, plan *daemonset.Plan) (*appsv1.ControllerRevision, error) {
	const undo = "choose a revision with kubectl rollout history and kubectl rollout undo"
	r := plan.Rollout
	switch {
	case r == nil:
		return nil, errors.New("the stable revision is unknown without a rollout policy; " + undo)
	case r.Stable == "", r.Phase == rollout.Phase(daemonset.UnreadableRecord):
		return nil, errors.New("the stable revision is unknown, because no readable record names one; " + undo)
	case r.Stable == plan.Revision.Hash, slices.Contains(plan.EqualHashes, r.Stable):
		return nil, fmt.Errorf("the stable revision %s is already current, and the phase is %s; to go back further, %s", r.Stable, r.Phase, undo)
	}
	for _, revision := range o.Revisions {
		if revision.Labels[appsv1.ControllerRevisionHashLabelKey] == r.Stable && metav1.IsControlledBy(revision, o.DaemonSet) {
			return revision, nil
		}
	}
	return nil, fmt.Errorf("the stable revision %s was deleted; apply its manifest again", r.Stable)
}
