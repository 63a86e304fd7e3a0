package rollout

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
)

// PullState is the result of a pull pod. Its containers have the new images, and a command that does not exist.
type PullState uint8

// The values of PullState.
const (
	PullMissing  PullState = iota // there is no pull pod
	PullRunning                   // the kubelet has reported no result yet
	PullDone                      // the node has all images
	PullFailing                   // the kubelet reports an error, and tries again
	PullRejected                  // the pod ended without all images, for example because the node had no room for it
)

// PullStateOf returns the state of a pull pod, which can be nil. The phase is Failed after a pull too, so the containers decide.
func PullStateOf(pod *corev1.Pod) PullState {
	if pod == nil {
		return PullMissing
	}
	statuses := pod.Status.ContainerStatuses
	lacking := slices.DeleteFunc(slices.Clone(statuses), hasImage)
	switch {
	case len(statuses) >= max(len(pod.Spec.Containers), 1) && len(lacking) == 0:
		return PullDone
	case pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded:
		return PullRejected
	case slices.ContainsFunc(lacking, func(c corev1.ContainerStatus) bool { return isError(c.State.Waiting) }):
		return PullFailing
	}
	return PullRunning
}

// hasImage reports whether the kubelet got as far as the runtime. CRI-O refuses an unknown command before there is an image ID.
func hasImage(c corev1.ContainerStatus) bool {
	return c.ImageID != "" || c.State.Waiting != nil && c.State.Waiting.Reason == "CreateContainerError"
}

// hasFailedPull reports whether the pull has an error, or has passed the deadline of Rules.MaxFailed.
func (s *nodeState) hasFailedPull() bool {
	state, limit := PullStateOf(s.Pull), s.attempt.Rules.MaxFailed
	if state == PullMissing || state == PullDone || !s.works() {
		return false
	}
	return state != PullRunning || limit != nil && s.hasCome(s.Pull.CreationTimestamp.Add(limit.Deadline))
}
