package promises_test

import (
	"context"
	"encoding/json"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/daemonplan/daemonplan/daemonset"
)

// methodAPI connects the Driver to a world, and shows its writes to the methodChecker.
type methodAPI struct {
	api
	w *world
}

func (w *world) create(node string, o *corev1.Pod) *pod {
	o.ResourceVersion = w.nextVersion()
	o.UID, o.CreationTimestamp, o.Generation, o.Spec.NodeName = types.UID(o.ResourceVersion), at(w.now), 1, node
	hash := o.Labels[hashLabel]
	p := &pod{name: o.Name, node: node, hash: hash, template: w.byHash[hash], since: w.now, process: &process{unreadyUntil: longAgo}, object: o}
	w.pods, w.containers[p.process] = replace(w.pods, nil, p), &container{lagsUntil: longAgo}
	return p
}

func (w *world) change(old *pod, change func(*pod)) *corev1.Pod {
	p := *old
	p.object = p.object.DeepCopy()
	change(&p)
	p.object.ResourceVersion, p.hash = w.nextVersion(), p.object.Labels[hashLabel]
	p.template, w.pods = w.byHash[p.hash], replace(w.pods, old, &p)
	return p.object
}

func (w *world) evict(p *pod) {
	if now := at(w.now); p.isPull() { // it has no grace period
		w.pods = replace(w.pods, p, nil)
	} else if p.deleted == 0 {
		w.change(p, func(p *pod) { p.deleted, p.object.DeletionTimestamp = w.now, &now })
	}
}

func (a methodAPI) CreatePod(_ context.Context, o *corev1.Pod) (*corev1.Pod, error) {
	if err := a.admit(true); err != nil {
		return nil, err
	}
	if find(a.pods, func(p *pod) bool { return p.name == o.Name }) != nil {
		return nil, apierrors.NewAlreadyExists(schema.GroupResource{}, o.Name)
	}
	node := o.Spec.NodeName
	if node == "" {
		a.check(!a.steers, "steering creates a daemon pod")
		node = o.Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms[0].MatchFields[0].Values[0]
	}
	p := a.w.create(node, o.DeepCopy())
	a.check(!p.isPull() || !a.w.rejects(a.templateIn(must(json.Marshal(o.Spec)))), "a node pulls a rejected template")
	a.checker.created = append(a.checker.created, p)
	return p.object, nil
}

func (a methodAPI) target(ref daemonset.Ref) (*pod, error) {
	if p := find(a.pods, func(p *pod) bool { return p.object.UID == ref.UID }); p != nil {
		return p, a.admit(true)
	}
	return nil, apierrors.NewNotFound(schema.GroupResource{}, ref.Name)
}

func (a methodAPI) DeletePod(_ context.Context, ref daemonset.Ref) error {
	p, err := a.target(ref)
	if err != nil {
		return err
	}
	if !p.isPull() && p.deleted == 0 {
		a.saw("a replaced unfinished patch", p.object.Generation > 1 && a.w.containers[p.process].image != p.image())
		a.w.checkStop(p)
	}
	a.w.evict(p)
	return nil
}

func (a methodAPI) patched(ref daemonset.Ref, patch []byte) (*pod, *corev1.Pod, error) { //nolint:revive // the model and the object of one pod
	p, err := a.target(ref)
	if err != nil {
		return nil, nil, err
	}
	if a.now < calm && a.chance(3) { // another client writes first
		a.w.change(p, func(changed *pod) { p = changed })
	}
	o := &corev1.Pod{}
	err = json.Unmarshal(must(strategicpatch.StrategicMergePatch(must(json.Marshal(p.object)), patch, o)), o)
	if a.saw("a conflict of a pod", o.ResourceVersion != p.object.ResourceVersion) {
		err = errConflict
	}
	return p, o, err
}

func (a methodAPI) PatchPod(_ context.Context, ref daemonset.Ref, patch []byte) (*corev1.Pod, error) {
	p, o, err := a.patched(ref, patch)
	if err != nil {
		return nil, err
	}
	if o.Labels[requestLabel] != "" {
		a.w.checkRequest(p, o.Labels[requestLabel])
	}
	a.saw("a withdrawn request", p.request() != "" && o.Labels[requestLabel] == "")
	return a.w.change(p, func(p *pod) { p.object = o }), nil
}

func (a methodAPI) UpdatePod(_ context.Context, ref daemonset.Ref, patch []byte) (*corev1.Pod, error) {
	p, o, err := a.patched(ref, patch)
	if err != nil {
		return nil, err
	}
	if a.saw("an invalid patch", a.chance(5)) {
		return nil, apierrors.NewInvalid(schema.GroupKind{Kind: "Pod"}, ref.Name, field.ErrorList{field.Forbidden(field.NewPath("spec"), "immutable")})
	}
	a.w.checkPatch(p, o)
	o.Generation++
	return a.w.change(p, func(p *pod) { p.object = o }), nil
}

func (a methodAPI) PatchDaemonSet(_ context.Context, _ daemonset.Ref, patch []byte) (*appsv1.DaemonSet, error) {
	if err := a.admit(strings.Contains(string(patch), `"resourceVersion":"`+a.spec.object.ResourceVersion+`"`)); err != nil {
		return nil, err
	}
	a.saw("a rollback", true)
	a.user.apply(a.templateIn(patch))
	return a.spec.object, nil
}
