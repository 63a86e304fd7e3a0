package inspect

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/daemonplan/daemonplan/rollout"
)

// UnfinishedPatch is the message of a Ready condition that is still about the old containers.
const UnfinishedPatch = "the new containers of the patch are not ready yet"

// IsRestarting reports whether the last patch of a pod is unfinished.
func IsRestarting(pod *corev1.Pod) bool {
	patch := rollout.PatchOf(pod)
	if patch == nil {
		return false
	}
	_, started := patch.Started(pod)
	return !started
}

// sincePatch returns a copy of a patched pod without the times and restarts of its old images. It returns other pods as they are.
func sincePatch(pod *corev1.Pod) *corev1.Pod {
	patch := rollout.PatchOf(pod)
	if patch == nil {
		return pod
	}
	pod = pod.DeepCopy()
	pod.CreationTimestamp, pod.Status.StartTime = metav1.NewTime(patch.Time), nil
	for _, list := range [...][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range list {
			forgetOldRuns(&list[i], patch)
			if run := list[i].State.Running; run != nil && !run.StartedAt.Time.Before(patch.Time) {
				pod.Status.StartTime = &run.StartedAt
			}
		}
	}
	correctReady(pod, patch)
	return pod
}

func correctReady(pod *corev1.Pod, patch *rollout.Patch) {
	started, finished := patch.Started(pod)
	for i := range pod.Status.Conditions {
		switch c := &pod.Status.Conditions[i]; {
		case c.Type != corev1.PodReady:
		case !finished && c.Status == corev1.ConditionTrue:
			c.LastTransitionTime.Time, c.Message = started, UnfinishedPatch
		case c.LastTransitionTime.Time.Before(started):
			c.LastTransitionTime.Time = started
		}
	}
}

func forgetOldRuns(c *corev1.ContainerStatus, patch *rollout.Patch) {
	c.RestartCount = patch.Restarts(c)
	for _, state := range [...]*corev1.ContainerState{&c.State, &c.LastTerminationState} {
		end := state.Terminated
		planned := func(old rollout.PatchedContainer) bool { return old.ID != "" && old.ID == end.ContainerID }
		if end != nil && (end.FinishedAt.Time.Before(patch.Time) || slices.ContainsFunc(patch.Containers, planned)) {
			state.Terminated = nil
		}
	}
}
