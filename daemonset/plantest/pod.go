package plantest

import (
	"maps"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/daemonplan/daemonplan/daemonset/internal/inspect"
)

// Now returns the time of all snapshots of this package.
func Now() time.Time { return time.Date(2026, time.March, 10, 12, 0, 0, 0, time.UTC) }

// anHourAgo returns the creation time of pods and revisions.
func anHourAgo() metav1.Time { return metav1.NewTime(Now().Add(-time.Hour)) }

// PodOption changes a new pod.
type PodOption func(*corev1.Pod)

// Pod returns a pod that the DaemonSet created an hour ago, with the revision of its template. The pod is available and bound
// to the node, which need not exist. Its name consists of the names of the DaemonSet and the node, with "-" between them.
//
// For a plan with Options.Owner, call SetGroupVersionKind on the DaemonSet first.
func Pod(ds *appsv1.DaemonSet, node string, options ...PodOption) *corev1.Pod {
	name := ds.Name + "-" + node
	labels := maps.Clone(ds.Spec.Template.Labels)
	revision := revisionOf(ds, 1)
	labels[appsv1.ControllerRevisionHashLabelKey] = revision.Labels[appsv1.ControllerRevisionHashLabelKey]
	pod := &corev1.Pod{
		TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Pod"},
		ObjectMeta: metav1.ObjectMeta{
			Namespace: ds.Namespace, Name: name, UID: types.UID("pod-" + name), Labels: labels, CreationTimestamp: anHourAgo(),
			OwnerReferences: revision.OwnerReferences,
		},
		Spec: *ds.Spec.Template.Spec.DeepCopy(),
	}
	pod.Spec.NodeName = node
	ReadyFor(time.Hour - time.Minute)(pod)
	for _, option := range options {
		option(pod)
	}
	return pod
}

// Named sets the name, for example of a second pod on a node.
func Named(name string) PodOption {
	return func(pod *corev1.Pod) { pod.Name, pod.UID = name, types.UID("pod-"+name) }
}

// ReadyFor sets how long the pod has been ready.
func ReadyFor(d time.Duration) PodOption {
	return func(pod *corev1.Pod) { setStatus(pod, corev1.PodRunning, corev1.ConditionTrue, Now().Add(-d)) }
}

// setStatus sets the phase, and makes Ready the only condition.
func setStatus(pod *corev1.Pod, phase corev1.PodPhase, ready corev1.ConditionStatus, since time.Time) {
	pod.Status.Phase = phase
	pod.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: ready, LastTransitionTime: metav1.NewTime(since)}}
}

// Running adds the container statuses that a kubelet reports for a ready pod. An update in place needs their IDs.
func Running() PodOption {
	return func(pod *corev1.Pod) {
		statuses := func(containers []corev1.Container) (list []corev1.ContainerStatus) {
			for _, c := range containers {
				state := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: pod.CreationTimestamp}}
				list = append(list, corev1.ContainerStatus{Name: c.Name, Image: c.Image, ContainerID: "plantest://" + c.Name, Ready: true, State: state})
			}
			return list
		}
		pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses = statuses(pod.Spec.InitContainers), statuses(pod.Spec.Containers)
		for i, c := range pod.Spec.InitContainers {
			if !inspect.IsSidecar(pod, c.Name) {
				pod.Status.InitContainerStatuses[i].State = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "Completed"}}
			}
		}
	}
}

// Starting makes the pod one second old and not ready.
func Starting() PodOption {
	return func(pod *corev1.Pod) {
		pod.CreationTimestamp = metav1.NewTime(Now().Add(-time.Second))
		notReady(corev1.PodPending)(pod)
	}
}

// NotReady makes the pod not ready, although it is running.
func NotReady() PodOption { return notReady(corev1.PodRunning) }

// Failed sets the phase Failed.
func Failed() PodOption { return notReady(corev1.PodFailed) }

func notReady(phase corev1.PodPhase) PodOption {
	return func(pod *corev1.Pod) { setStatus(pod, phase, corev1.ConditionFalse, pod.CreationTimestamp.Time) }
}

// Terminating deletes the pod. It has 30 seconds left to terminate.
func Terminating() PodOption {
	return func(pod *corev1.Pod) {
		at := metav1.NewTime(Now().Add(30 * time.Second))
		pod.DeletionTimestamp = &at
	}
}

// OwnedBy gives the pod another controller, for example "apps/v1", "ReplicaSet", "web".
func OwnedBy(apiVersion, kind, name string) PodOption {
	return func(pod *corev1.Pod) {
		controller := true
		delete(pod.Labels, appsv1.ControllerRevisionHashLabelKey)
		pod.OwnerReferences = []metav1.OwnerReference{{
			APIVersion: apiVersion, Kind: kind, Name: name, UID: types.UID(kind + "-" + name), Controller: &controller,
		}}
	}
}
