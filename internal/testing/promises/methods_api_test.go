package promises_test

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/daemonplan/daemonplan/daemonset"
)

// This file contains the writes that only the methods need.

var (
	errQuota = apierrors.NewForbidden(corev1.Resource("pods"), "pull", errors.New("exceeded quota: pods, requested: pods=1"))
	// errImmutable is the only error of a patch that a new pod would not get.
	errImmutable = apierrors.NewInvalid(schema.GroupKind{Kind: "Pod"}, "agent", field.ErrorList{
		field.Forbidden(field.NewPath("spec"), "pod updates may not change fields other than the images"),
	})
	errBadValue = apierrors.NewInvalid(schema.GroupKind{Kind: "Pod"}, "agent", field.ErrorList{
		field.Invalid(field.NewPath("spec", "containers").Index(0).Child("image"), "v1 ", "must not have leading or trailing whitespace"),
	})
	errDenied = &apierrors.StatusError{ErrStatus: metav1.Status{
		Status: metav1.StatusFailure, Code: http.StatusUnprocessableEntity, Reason: metav1.StatusReasonInvalid, Message: "a policy denied the request",
		Details: &metav1.StatusDetails{Causes: []metav1.StatusCause{{Message: "ValidatingAdmissionPolicy 'images' denied request"}}},
	}}
)

func (a api) createPull(o *corev1.Pod) (*corev1.Pod, error) {
	o = o.DeepCopy()
	p := &pull{node: o.Spec.NodeName, owner: o.OwnerReferences[0].UID, created: a.now, object: o}
	p.template = find(a.templates, func(t *template) bool { return t.image() == o.Spec.Containers[0].Image })
	switch {
	case a.saw("a refused pull", a.now < a.quotaFullUntil):
		return nil, errQuota
	case find(a.pulls, func(p *pull) bool { return p.object.Name == o.Name }) != nil:
		return nil, apierrors.NewAlreadyExists(schema.GroupResource{}, o.Name)
	}
	a.checker.pullCreated(p)
	o.ResourceVersion = a.nextVersion()
	o.UID, o.CreationTimestamp = types.UID(o.ResourceVersion), at(a.now)
	a.pulls, a.newPulls = replace(a.pulls, nil, p), append(a.newPulls, p)
	return o, nil
}

// deletePull removes the pod at once, because it has no grace period.
func (a api) deletePull(ref daemonset.Ref) error {
	p := find(a.pulls, func(p *pull) bool { return p.object.UID == ref.UID })
	if p == nil {
		return apierrors.NewNotFound(schema.GroupResource{}, ref.Name)
	}
	a.pulls = replace(a.pulls, p, nil)
	return nil
}

// patched returns the pod as the patch would leave it. Its object has the result of the patch.
func (a api) patched(ref daemonset.Ref, patch []byte) (pod, error) {
	old := a.pod(ref.UID)
	if old == nil {
		return pod{}, apierrors.NewNotFound(schema.GroupResource{}, ref.Name)
	}
	if err := a.admit(true); err != nil {
		return pod{}, err
	}
	if a.now < calm && a.chance(3) { // another client writes first
		old = a.putPod(old, *old)
	}
	p, o := *old, &corev1.Pod{}
	before := must(json.Marshal(&corev1.Pod{ObjectMeta: old.object.ObjectMeta, Spec: corev1.PodSpec{Containers: old.object.Spec.Containers}}))
	err := json.Unmarshal(must(strategicpatch.StrategicMergePatch(before, patch, o)), o)
	if a.saw("a conflict of a pod", o.ResourceVersion != old.object.ResourceVersion) {
		err = errConflict
	}
	o.Status = old.object.Status
	p.object, p.hash, p.generation, p.template = o, o.Labels[hashLabel], o.Labels[generationLabel], a.byHash[o.Labels[hashLabel]]
	p.marks = marks{request: o.Labels[requestLabel], passed: o.Labels[passedLabel], failed: o.Labels[failedLabel], annotations: &o.Annotations}
	return p, err
}

func (a api) PatchPod(_ context.Context, ref daemonset.Ref, patch []byte) (*corev1.Pod, error) {
	p, err := a.patched(ref, patch)
	if err != nil {
		return nil, err
	}
	old := a.pod(ref.UID)
	if !a.saw("a withdrawn request", p.request == "") {
		a.checker.podRequested(old, p.request)
	}
	return a.storePatch(old, p), nil
}

func (a api) UpdatePod(_ context.Context, ref daemonset.Ref, patch []byte) (*corev1.Pod, error) {
	p, err := a.patched(ref, patch)
	old := a.pod(ref.UID)
	switch {
	case err != nil:
		return nil, err
	case a.saw("an invalid patch", a.chance(5)):
		return nil, errImmutable
	case a.saw("a denied patch", a.now < calm && a.chance(5)):
		a.denied = old
		return nil, pick(a.dice, errDenied, errBadValue)
	}
	if a.check(p.template != nil, "a pod is patched to a revision that does not exist"); p.template == nil {
		return nil, errRefused
	}
	a.checker.podPatched(old, &p)
	a.checkStop(old)
	a.restart(&p)
	return a.storePatch(old, p), nil
}

func (a api) storePatch(old *pod, p pod) *corev1.Pod {
	stored := a.putPod(old, p)
	a.checker.patched = append([]*pod{stored}, a.checker.patched...)
	return stored.object
}

func (api) ListsPullPods() bool { return true }
