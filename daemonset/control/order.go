package control

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/daemonset/internal/refusal"
	"github.com/daemonplan/daemonplan/rollout"
)

// Retry ends the rejection of the template of the DaemonSet. If that template is not rejected, it ends the last rejection.
func Retry(s daemonset.Snapshot) (Change, error) { return RetryRevision(s, "") }

// RetryRevision is [Retry] for a command that can run late. Unless expected is empty, it must be the hash whose rejection Retry ends,
// and no other release must have begun since.
func RetryRevision(s daemonset.Snapshot, expected string) (Change, error) {
	plan, err := planOf(s)
	if err != nil {
		return Change{}, err
	}
	r := plan.Rollout
	switch {
	case r != nil && r.Phase == rollout.Phase(daemonset.UnreadableRecord):
		return Change{}, refusal.New("the rollout record is unreadable; the status says what to do")
	case r == nil || r.LastRejected == "":
		return Change{}, refusal.New("there is nothing to retry, because no revision is rejected")
	}
	hash := cmp.Or(r.Rejected, r.LastRejected)
	switch {
	case expected == "":
	case expected != hash:
		return Change{}, refusal.Errorf("the rejected revision is %s, not %.80q; nothing was changed", hash, expected)
	case !r.IsRejected() && r.Undone != hash:
		return Change{}, refusal.Errorf("another release has followed revision %s; nothing was changed", hash)
	}
	c := newChange(s.Objects.DaemonSet, "Revision "+hash+" is no longer rejected.")
	if !r.IsRejected() {
		c.Message += " To try it again, deploy it."
	}
	c.give(order{number: r.Orders + 1, verb: "retry", hash: hash})
	c.warnIfStopped(s)
	return c, nil
}

// order is a value of rollout.OrderAnnotation.
type order struct {
	number     int64
	verb, hash string
}

func (c *Change) give(o order) {
	c.order = o
	c.annotate(rollout.OrderAnnotation, fmt.Sprintf("%d %s %s", o.number, o.verb, o.hash))
	metadata := object{"uid": c.basis.UID, "annotations": object{rollout.OrderAnnotation: c.annotations[rollout.OrderAnnotation]}}
	c.Order, _ = json.Marshal(object{"metadata": metadata}) // only strings
}

// AfterOrder reports whether a program has copied Order into the record on one of these revisions, where no deploy tool removes
// it. It also returns the rest of the change, which can be empty.
//
// A deploy tool can remove the annotation before a program sees it. Callers therefore send Order again until it is recorded, and
// only then send the rest. If they give up, the rest has a warning, and keeps a pause that is still needed.
func (c Change) AfterOrder(revisions []appsv1.ControllerRevision) (rest Change, recorded bool) {
	if c.Order == nil {
		return c, true
	}
	recorded = slices.ContainsFunc(revisions, func(r appsv1.ControllerRevision) bool {
		record, _ := rollout.ParseRecord([]byte(r.Annotations[daemonset.RecordAnnotation])) // an unreadable one has no orders
		obeyed := record.Orders >= c.order.number && slices.Contains(record.Rejected, c.order.hash) == (c.order.verb == "reject")
		return obeyed && metav1.IsControlledBy(&r, c.basis)
	})
	if rest = c.clone(); !recorded {
		rest = cmp.Or(c.stillPaused, &c).clone()
		rest.Message += " This is not confirmed yet."
		rest.warn("No program has recorded the order yet. It is lost if a deploy tool removes the annotation " + rollout.OrderAnnotation +
			". Check that the controller or daemonplan-steer runs, is up to date, and can write the record.")
	}
	delete(rest.annotations, rollout.OrderAnnotation)
	return rest, recorded
}

func (c *Change) clone() Change {
	clone := *c
	clone.annotations, clone.Warnings = maps.Clone(c.annotations), slices.Clone(c.Warnings)
	return clone
}
