package rollout

import (
	"slices"
	"time"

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

// PullWait describes a node on which no pull pod runs, although the update needs one. A missing pod has no timestamp, and a
// rejected one is replaced every minute, so the record must remember this.
type PullWait struct {
	Since    time.Time `json:"since"`
	Rejected string    `json:"rejected,omitempty"` // the reason of the kubelet; empty if it has rejected no pull pod
}

// pullProblem says why a node has not got the new images for some time.
type pullProblem uint8

const (
	noPullProblem pullProblem = iota
	pullBlocked               // for a deadline, by the node, the registry or the API server; this says nothing about the template
	imageFails                // for a minute, with an error about the image
	imageIsBad                // the same for a deadline; only this counts against the template
)

// readPull returns the problem of the pull. The outdated pod still runs, so waiting for a retry costs nothing.
func (s *nodeState) readPull() pullProblem {
	state := PullStateOf(s.Pull)
	switch {
	case s.outdated == nil || state == PullDone || !s.works():
	case state != PullFailing || !slices.ContainsFunc(s.Pull.Status.ContainerStatuses, blamesImage):
		if since, waits := s.pullWaitsSince(state); waits && s.hasLasted(since, s.deadline()) {
			return pullBlocked
		}
	case s.hasLasted(s.Pull.CreationTimestamp.Time, s.deadline()):
		return imageIsBad
	case s.hasLasted(s.Pull.CreationTimestamp.Time, time.Minute):
		return imageFails
	}
	return noPullProblem
}

// pullWaitsSince returns since when the node has waited for its images. It returns false if that wait has no deadline.
func (s *nodeState) pullWaitsSince(state PullState) (time.Time, bool) {
	wait, listed := s.attempt.Record.Pulls[s.Name]
	switch method := s.attempt.Rules.Method; {
	case state == PullFailing:
		return s.Pull.CreationTimestamp.Time, true
	case s.attempt.IsWayBack() || !method.PrePull && !method.InPlace: // the node updates without a pull
		return time.Time{}, false
	case state == PullRejected && !listed:
		return s.Pull.CreationTimestamp.Time, true
	case state == PullRunning && (!listed || len(s.Pull.Status.ContainerStatuses) > 0): // large images can take any time
		return s.Pull.CreationTimestamp.Time, s.attempt.Rules.MaxFailed != nil
	}
	return wait.Since, listed
}

// hasLasted reports whether a time has passed since an event, and since the node became ready.
func (s *nodeState) hasLasted(since time.Time, d time.Duration) bool {
	return s.hasCome(later(since, s.readyChanged()).Add(d))
}

// hasTolerablePull reports whether the update waits for a pull that cannot run. It is false if Record.Pulls is full, because the nodes
// in it must then stall the update for those that do not fit.
func (s *nodeState) hasTolerablePull() bool {
	return s.pull == pullBlocked && s.blame.why == PullFailed && len(s.attempt.Record.Pulls) < maxPulls
}

func blamesImage(c corev1.ContainerStatus) bool {
	w := c.State.Waiting
	return !hasImage(c) && isError(w) && w.Reason != "RegistryUnavailable" && w.Reason != "ImageInspectError" && !blamesRegistry(w)
}

// waitsForNextPull reports whether the node leaves its place in the budget to others, until its rejected pull pod is replaced.
// The record lists a limited number of such nodes, so that not every node gets a pull pod each minute.
func (s *nodeState) waitsForNextPull() bool {
	_, listed := s.attempt.Record.Pulls[s.Name]
	return listed && PullStateOf(s.Pull) == PullRejected && s.outdated != nil && s.outdated.Health != NotReady && !s.attempt.IsWayBack()
}
