// Package trim removes from cached objects what the Driver does not read. Most of the memory of a DaemonSet
// controller goes into the pods of other controllers.
package trim

import (
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/internal/deploytool"
	"github.com/daemonplan/daemonplan/internal/kube"
	"github.com/daemonplan/daemonplan/placement"
)

// Object returns obj without the fields that plans and writes do not need. It is a TransformFunc of client-go, so an
// informer can use it if no other code reads from its cache. It does not modify obj, and the error is always nil.
//
// With Options.Scheduling or Options.Surge, use [ForScheduling] instead. Use neither for nodes with Options.CustomizePod, nor with an
// Options.Policy that reads more than the package rollout/policy.
func Object(obj any) (any, error) {
	switch o := obj.(type) {
	case *corev1.Pod:
		return trimPod(o), nil
	case *corev1.Node:
		return trimNode(o), nil
	case *appsv1.DaemonSet:
		trimmed := *o
		trimmed.ManagedFields = nil
		for _, entry := range o.ManagedFields {
			if deploytool.Is(entry) { // a rollback names it
				trimmed.ManagedFields = append(trimmed.ManagedFields, entry)
			}
		}
		return &trimmed, nil
	case *appsv1.ControllerRevision:
		trimmed := *o
		trimmed.ManagedFields = nil
		return &trimmed, nil
	}
	return obj, nil
}

func trimNode(node *corev1.Node) *corev1.Node {
	trimmed := &corev1.Node{TypeMeta: node.TypeMeta, ObjectMeta: minimalMeta(&node.ObjectMeta)}
	trimmed.CreationTimestamp, trimmed.DeletionTimestamp, trimmed.Labels = node.CreationTimestamp, node.DeletionTimestamp, node.Labels
	trimmed.Spec.Taints, trimmed.Spec.Unschedulable = node.Spec.Taints, node.Spec.Unschedulable
	trimmed.Status.Conditions, trimmed.Status.NodeInfo.KubeletVersion = nodeConditions(node), node.Status.NodeInfo.KubeletVersion
	trimmed.Status.DeclaredFeatures = node.Status.DeclaredFeatures // with only the kubelet version, the node would seem to have none
	return trimmed
}

// nodeConditions returns the conditions that placement.IsShuttingDown and rollouts read.
func nodeConditions(node *corev1.Node) []corev1.NodeCondition {
	if placement.IsShuttingDown(node) {
		return node.Status.Conditions
	}
	ready := kube.ReadyCondition(node)
	if ready == nil {
		return nil
	}
	return []corev1.NodeCondition{{Type: ready.Type, Status: ready.Status, LastTransitionTime: ready.LastTransitionTime}}
}

// statuses returns what rollouts read of the statuses of containers.
func statuses(all []corev1.ContainerStatus) []corev1.ContainerStatus {
	kept := slices.Clone(all)
	for i, c := range all {
		kept[i] = corev1.ContainerStatus{
			Name: c.Name, Ready: c.Ready, RestartCount: c.RestartCount, ContainerID: c.ContainerID, ImageID: c.ImageID,
			State: trimState(c.State), LastTerminationState: trimState(c.LastTerminationState),
		}
	}
	return kept
}

// trimState keeps the exit code, reason and times of a container that has ended. Its message can be a large part of a log.
func trimState(state corev1.ContainerState) corev1.ContainerState {
	if ended := state.Terminated; ended != nil {
		state.Terminated = &corev1.ContainerStateTerminated{
			ExitCode: ended.ExitCode, Reason: ended.Reason, StartedAt: ended.StartedAt, FinishedAt: ended.FinishedAt,
		}
	}
	return state
}

func images(all []corev1.Container) []corev1.Container {
	kept := slices.Clone(all)
	for i := range all {
		kept[i] = corev1.Container{Name: all[i].Name, Image: all[i].Image}
	}
	return kept
}

func trimPod(pod *corev1.Pod) *corev1.Pod {
	trimmed := &corev1.Pod{TypeMeta: pod.TypeMeta, ObjectMeta: minimalMeta(&pod.ObjectMeta)}
	controller := metav1.GetControllerOfNoCopy(pod)
	if controller != nil && isOtherWorkload(controller) {
		// The event that changes the controller contains the complete pod again.
		trimmed.OwnerReferences = []metav1.OwnerReference{{Kind: controller.Kind, Controller: controller.Controller}}
		return trimmed
	}
	trimmed.CreationTimestamp, trimmed.DeletionTimestamp = pod.CreationTimestamp, pod.DeletionTimestamp
	trimmed.DeletionGracePeriodSeconds = pod.DeletionGracePeriodSeconds
	trimmed.Labels, trimmed.OwnerReferences = pod.Labels, pod.OwnerReferences
	for key, value := range pod.Annotations {
		if strings.HasPrefix(key, "daemonplan.dev/") {
			metav1.SetMetaDataAnnotation(&trimmed.ObjectMeta, key, value)
		}
	}
	trimmed.Generation, trimmed.Spec.NodeName, trimmed.Spec.ReadinessGates = pod.Generation, pod.Spec.NodeName, pod.Spec.ReadinessGates
	trimmed.Spec.InitContainers, trimmed.Spec.Containers = images(pod.Spec.InitContainers), images(pod.Spec.Containers)
	trimmed.Spec.Affinity = affinityUntilBound(pod)
	trimmed.Status.Phase, trimmed.Status.Reason, trimmed.Status.Message = pod.Status.Phase, pod.Status.Reason, pod.Status.Message
	trimmed.Status.InitContainerStatuses = statuses(pod.Status.InitContainerStatuses)
	trimmed.Status.ContainerStatuses = statuses(pod.Status.ContainerStatuses)
	trimmed.Status.Conditions = onlyReady(pod)
	return trimmed
}

// onlyReady returns the Ready condition of a pod as a list.
func onlyReady(pod *corev1.Pod) []corev1.PodCondition {
	if ready := kube.PodCondition(pod, corev1.PodReady); ready != nil {
		return []corev1.PodCondition{*ready}
	}
	return nil
}

// affinityUntilBound returns the node affinity, which names the node of a pinned pod.
func affinityUntilBound(pod *corev1.Pod) *corev1.Affinity {
	if pod.Spec.NodeName != "" || pod.Spec.Affinity == nil {
		return nil
	}
	return &corev1.Affinity{NodeAffinity: pod.Spec.Affinity.NodeAffinity}
}

// isOtherWorkload reports whether a controller reference names a built-in kind other than DaemonSet and Pod. Custom resources
// can own daemon pods, and pods own pull pods, so these keep all fields that plans need.
func isOtherWorkload(controller *metav1.OwnerReference) bool {
	builtIn := []string{corev1.SchemeGroupVersion.String(), appsv1.SchemeGroupVersion.String(), batchv1.SchemeGroupVersion.String()}
	return slices.Contains(builtIn, controller.APIVersion) && controller.Kind != "DaemonSet" && controller.Kind != "Pod"
}

// minimalMeta returns only the names, the UID and the resource version of an object.
func minimalMeta(meta *metav1.ObjectMeta) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: meta.Namespace, Name: meta.Name, UID: meta.UID, ResourceVersion: meta.ResourceVersion}
}
