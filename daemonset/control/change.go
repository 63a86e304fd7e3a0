// Package control decides how to change a DaemonSet when a user steers, approves, pauses, aborts or retries its rollout. Each
// decision is a pure function of a snapshot. It returns a [Change], or an error that tells the user why the request cannot work.
//
// The rollout policy is that of policy.Annotation. If the program has a policy of its own, the decisions use the phase in the
// conditions. Keep the managed fields of the DaemonSet, because [steer.FollowerOf] reads them.
package control

import (
	"encoding/json"
	"maps"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/refusal"
	"github.com/daemonplan/daemonplan/rollout"
	"github.com/daemonplan/daemonplan/rollout/policy"
)

// Change is one request for the DaemonSet, or one for each of its Pods. Its texts can contain text from the cluster, so escape them for a terminal.
// They advise no command, because only the caller knows the flags that select its cluster.
type Change struct {
	Message  string     // what the request does, or why none is needed
	Warnings []string   // consequences that the user may not expect
	Pods     []PodPatch // only for a verdict; send these instead of the result of Patch, unless Patch returns an error
	Order    []byte     // only for an abort or a retry: a strategic merge patch with just the order; see AfterOrder

	basis       *appsv1.DaemonSet
	annotations object // a nil value removes the annotation
	spec        object
	marked      []string // the fields that the template in spec has only as annotations; see plain.MarkedFields
	order       order
	stillPaused *Change // replaces this change if the order is not recorded; nil if the pause can end anyway
}

type object = map[string]any

// Empty reports whether the DaemonSet is already as the user wants it.
func (c Change) Empty() bool { return len(c.annotations)+len(c.spec)+len(c.Pods) == 0 }

// Patch returns a strategic merge patch, with the UID and the resource version of the DaemonSet as preconditions.
//
// Pass the DaemonSet of the snapshot. After a conflict, read it again and pass that, because a running rollout often writes the
// status. Patch returns an error if the spec or an annotation has changed since the snapshot.
//
// Patch also refuses to write a template whose unknown fields package dump has replaced by annotations. Decide again with the
// objects of the cluster.
func (c Change) Patch(ds *appsv1.DaemonSet) ([]byte, error) {
	if len(c.marked) > 0 {
		return nil, refusal.Errorf("the stable template comes from a dump that lacks its field %s, so nothing was written; "+
			"read the revisions from the cluster, and try again", c.marked[0])
	}
	return c.patchOf(ds)
}

func (c *Change) patchOf(ds *appsv1.DaemonSet) ([]byte, error) {
	if ds == nil || c.basis == nil || ds.UID == "" || ds.ResourceVersion == "" {
		return nil, refusal.New("a patch needs a decision, and a DaemonSet with a UID and a resource version")
	}
	if ds.UID != c.basis.UID || ds.Generation != c.basis.Generation || !maps.Equal(c.guarded(ds), c.guarded(c.basis)) {
		return nil, refusal.New("the DaemonSet was changed meanwhile, so nothing was written; check its status, and try again")
	}
	metadata := object{"uid": ds.UID, "resourceVersion": ds.ResourceVersion}
	patch := object{"metadata": metadata}
	if len(c.annotations) > 0 {
		metadata["annotations"] = c.annotations
	}
	if len(c.spec) > 0 {
		patch["spec"] = c.spec
	}
	return json.Marshal(patch)
}

// guarded returns the annotations that must not have changed. A deploy tool can remove the order and the pause during an abort.
func (c *Change) guarded(ds *appsv1.DaemonSet) map[string]string {
	annotations := maps.Clone(ds.Annotations)
	if c.Order != nil {
		delete(annotations, rollout.OrderAnnotation)
		delete(annotations, policy.PausedAnnotation)
	}
	return annotations
}

func newChange(ds *appsv1.DaemonSet, message string) Change {
	return Change{Message: message, basis: ds.DeepCopy(), annotations: object{}, spec: object{}}
}

func (c *Change) warn(text string) { c.Warnings = append(c.Warnings, text) }

func (c *Change) annotate(key, value string) {
	if old, ok := c.basis.Annotations[key]; !ok || old != value {
		c.annotations[key] = value
	}
}

func (c *Change) remove(key string) {
	if _, ok := c.basis.Annotations[key]; ok {
		c.annotations[key] = nil
	}
}

// setStrategy keeps the field rollingUpdate, so that maxUnavailable applies to steering and maxSurge returns afterwards.
func (c *Change) setStrategy(strategy appsv1.DaemonSetUpdateStrategyType) {
	if c.basis.Spec.UpdateStrategy.Type != strategy {
		c.spec["updateStrategy"] = object{"type": strategy}
	}
}
