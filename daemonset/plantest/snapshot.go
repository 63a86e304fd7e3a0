package plantest

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset"
)

// Snapshot returns a snapshot of a DaemonSet and other objects at the time [Now]. It copies the DaemonSet, and sets the status
// that the controller would have written.
//
// The objects are nodes, pods, and versions of the DaemonSet from old to new. Snapshot replaces each version by its revision,
// with numbers from 1. If the current template has no revision, the next plan creates it.
//
// A DaemonSet that your own code has built needs no UID. If it has versions or pods, it gets the same UID as from [DaemonSet].
func Snapshot(ds *appsv1.DaemonSet, objects ...runtime.Object) daemonset.Snapshot {
	s := daemonset.Snapshot{Objects: daemonset.Objects{DaemonSet: ds.DeepCopy()}, Now: Now()}
	number := int64(0)
	for _, object := range objects {
		switch object := object.(type) {
		case *corev1.Node:
			s.Objects.Nodes = append(s.Objects.Nodes, object)
		case *corev1.Pod:
			s.Objects.Pods = append(s.Objects.Pods, object)
		case *appsv1.DaemonSet:
			number++
			s.Objects.Revisions = append(s.Objects.Revisions, revisionOf(object, number))
		default:
			panic(fmt.Sprintf("plantest: a snapshot cannot contain a %T", object))
		}
	}
	if len(s.Objects.Revisions) > 0 || slices.ContainsFunc(s.Objects.Pods, isOwnedBy(withUID(ds))) {
		s.Objects.DaemonSet = withUID(s.Objects.DaemonSet)
	}
	if status := compute(s).Status; status != nil {
		s.Objects.DaemonSet.Status = *status
	}
	rememberPolicy(ds)
	return s
}

// withUID returns a shallow copy of the DaemonSet that has a UID.
func withUID(ds *appsv1.DaemonSet) *appsv1.DaemonSet {
	stored := *ds
	stored.UID = uidOf(ds)
	return &stored
}

func isOwnedBy(ds *appsv1.DaemonSet) func(*corev1.Pod) bool {
	return func(pod *corev1.Pod) bool { return pod != nil && metav1.IsControlledBy(pod, ds) }
}

// revisionOf returns the ControllerRevision for the template of a DaemonSet.
func revisionOf(ds *appsv1.DaemonSet, number int64) *appsv1.ControllerRevision {
	plan := compute(daemonset.Snapshot{Objects: daemonset.Objects{DaemonSet: withUID(ds)}, Now: Now()})
	i := slices.IndexFunc(plan.Revisions, func(c daemonset.RevisionChange) bool { return c.Op == daemonset.CreateRevision })
	if i < 0 {
		panic(fmt.Sprintf("plantest: %s/%s gets no revision: %s", ds.Namespace, ds.Name, plan.Reason))
	}
	revision := plan.Revisions[i].Revision
	revision.TypeMeta = metav1.TypeMeta{APIVersion: "apps/v1", Kind: "ControllerRevision"}
	revision.UID, revision.Revision, revision.CreationTimestamp = types.UID("revision-"+revision.Name), number, anHourAgo()
	return revision
}

// compute returns the plan for a snapshot.
func compute(s daemonset.Snapshot) daemonset.Plan {
	plan, err := daemonset.Compute(s, daemonset.Options{Owner: s.Objects.DaemonSet.GroupVersionKind()})
	if err != nil {
		panic(fmt.Sprintf("plantest: %v", err))
	}
	remember(&s.Objects.DaemonSet.Spec.Template)
	return plan
}
