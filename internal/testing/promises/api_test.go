package promises_test

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/clusterapi"
	"github.com/daemonplan/daemonplan/daemonset"
)

// api connects the Driver to the cluster, and shows its writes to the checker.
type api struct {
	*program
	clusterapi.ClusterAPI // nil, because no run needs the other methods
}

var (
	errRefused  = errors.New("the write was refused, or the program has crashed")
	errConflict = apierrors.NewConflict(schema.GroupResource{}, "", errors.New("the object has changed"))
)

// admit decides whether a write arrives. After a crash, none does.
func (a api) admit(isCurrent bool) error {
	if a.now < calm && a.chance(2) {
		a.driver = nil
		a.saw("a crash", true)
	}
	switch {
	case a.driver == nil, a.now < calm && a.chance(6):
		return errRefused
	case !isCurrent:
		return errConflict
	}
	return nil
}

func (a api) Observe(context.Context, types.NamespacedName) (daemonset.Objects, error) {
	return a.cache.objects(), nil
}

func (s *store) objects() daemonset.Objects {
	o := daemonset.Objects{DaemonSet: s.spec.object, Revisions: s.revisions}
	for _, n := range s.nodes {
		o.Nodes = append(o.Nodes, n.object)
	}
	for _, p := range s.pods {
		o.Pods = append(o.Pods, p.object)
	}
	for _, p := range s.pulls {
		o.Pods = append(o.Pods, p.object)
	}
	return o
}

func (a api) GetDaemonSet(context.Context, types.NamespacedName) (*appsv1.DaemonSet, error) {
	return a.spec.object.DeepCopy(), nil
}

func (a api) CreatePod(_ context.Context, o *corev1.Pod) (*corev1.Pod, error) {
	if err := a.admit(true); err != nil {
		return nil, err
	}
	if o.Labels[pullLabel] != "" {
		return a.createPull(o)
	}
	a.check(!a.steers, "steering creates a daemon pod")
	if find(a.pods, func(p *pod) bool { return p.name == o.Name }) != nil {
		return nil, apierrors.NewAlreadyExists(schema.GroupResource{}, o.Name)
	}
	term := o.Spec.Affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms[0]
	p := a.addPod(o.Name, term.MatchFields[0].Values[0], o.Labels[hashLabel], o.Labels[generationLabel])
	a.check(p.template.image() == o.Spec.Containers[0].Image, "a pod has the hash of another template")
	a.checker.podCreated(p)
	return p.object, nil
}

func (a api) DeletePod(_ context.Context, ref daemonset.Ref) error {
	if err := a.admit(true); err != nil {
		return err
	}
	seen := a.cache.pod(ref.UID)
	if seen == nil {
		return a.deletePull(ref)
	}
	a.checker.podDeleted(seen)
	p := a.pod(ref.UID)
	if p == nil {
		return apierrors.NewNotFound(schema.GroupResource{}, ref.Name)
	}
	a.check(p != a.denied, "a pod is deleted because its patch is denied")
	a.checkStop(p)
	a.terminate(p)
	return nil
}

func (a api) CreateRevision(ctx context.Context, r *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
	return a.UpdateRevision(ctx, r)
}

func (a api) UpdateRevision(_ context.Context, r *appsv1.ControllerRevision) (*appsv1.ControllerRevision, error) {
	a.check(!a.noRecord, "steering writes a revision without the permission")
	old := cmp.Or(a.revision(r.Name), &appsv1.ControllerRevision{})
	if err := a.admit(old.ResourceVersion == r.ResourceVersion); err != nil {
		a.checker.unrecorded = true
		return nil, err
	}
	a.logf("  record %s", r.Annotations[daemonset.RecordAnnotation])
	return a.putRevision(r.DeepCopy()), nil
}

func (a api) DeleteRevision(_ context.Context, ref daemonset.Ref) error {
	err := a.admit(true)
	if err == nil {
		a.revisions = filter(a.revisions, func(r *appsv1.ControllerRevision) bool { return r.UID != ref.UID })
	}
	return err
}

func (a api) PatchDaemonSet(_ context.Context, _ daemonset.Ref, patch []byte) (*appsv1.DaemonSet, error) {
	if err := a.admit(strings.Contains(string(patch), `"resourceVersion":"`+a.spec.object.ResourceVersion+`"`)); err != nil {
		return nil, err
	}
	a.checker.rolledBack(a.templateIn(patch))
	a.user.apply(a.templateIn(patch))
	return a.spec.object, nil
}

func (a api) UpdateStatus(_ context.Context, ds *appsv1.DaemonSet) (*appsv1.DaemonSet, error) {
	if err := a.admit(ds.ResourceVersion == a.spec.object.ResourceVersion); err != nil {
		return nil, err
	}
	return a.putStatus(ds.Status), nil
}

func (a api) PatchConditions(_ context.Context, _ daemonset.Ref, conditions []appsv1.DaemonSetCondition) (*appsv1.DaemonSet, error) {
	if err := a.admit(true); err != nil {
		return nil, err
	}
	status := a.spec.object.Status
	status.Conditions = append(filter(status.Conditions, func(old appsv1.DaemonSetCondition) bool {
		return !slices.ContainsFunc(conditions, func(c appsv1.DaemonSetCondition) bool { return c.Type == old.Type })
	}), conditions...)
	a.wroteConditions = true
	return a.putStatus(status), nil
}

func (a api) MayUpdateRevisions(context.Context, string) (bool, error) { return !a.noRecord, nil }

func (api) PatchNode(context.Context, daemonset.Ref, []byte) error {
	return errors.New("the gate is another program")
}

func (api) RecordEvent(context.Context, daemonset.Ref, daemonset.Event) {}
