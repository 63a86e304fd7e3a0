package kube

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Wait says why a container waits.
type Wait uint8

// The values of Wait.
const (
	Starting    Wait = iota // the container does not wait, or starts normally
	Restarting              // a restart rule restarts all containers, and the kubelet has counted that restart
	CrashLoop               // the container has ended, and waits for its backoff
	CannotPull              // the node does not get the image
	CannotStart             // any other error
)

// IsError reports whether the container needs more than time.
func (w Wait) IsError() bool { return w >= CrashLoop }

// WaitFor returns what a reason of the kubelet means. An unknown reason is an error, because the kubelet reports the names of its errors there.
func WaitFor(reason string) Wait {
	switch reason {
	case "", "ContainerCreating", "PodInitializing":
		return Starting
	case "RestartingAllContainers":
		return Restarting
	case "CrashLoopBackOff":
		return CrashLoop
	case "ErrImagePull", "ImagePullBackOff", "InvalidImageName", "ErrImageNeverPull", "ImageInspectError", "RegistryUnavailable", "SignatureValidationFailed":
		return CannotPull
	}
	return CannotStart
}

// WaitOf returns why a container waits.
func WaitOf(c *corev1.ContainerStatus) Wait {
	if c.State.Waiting == nil {
		return Starting
	}
	return WaitFor(c.State.Waiting.Reason)
}

// HasImage reports whether the node has the image of the container. CRI-O refuses an unknown command before there is an image ID.
func HasImage(c *corev1.ContainerStatus) bool {
	return c.ImageID != "" || c.State.Waiting != nil && c.State.Waiting.Reason == "CreateContainerError"
}

// FirstReportTime is how long the kubelet needs to give a new pod its Ready condition, which is false at first.
const FirstReportTime = 2 * time.Second

// CrashLoopRestarts is the number of restarts from which a pod fails without waiting for a deadline. Single crashes happen all
// the time, and so does a single restart after a reboot.
const CrashLoopRestarts = 2
