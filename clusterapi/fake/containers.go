package fake

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/daemonplan/daemonplan/daemonset"
	"github.com/daemonplan/daemonplan/internal/ptr"
)

// ListsPullPods implements clusterapi.PullPodLister.
func (*Client) ListsPullPods() bool { return true }

// UpdatePod implements clusterapi.PodUpdater. It supports only patches of the metadata and of images.
func (cl *Client) UpdatePod(ctx context.Context, ref daemonset.Ref, strategicPatch []byte) (*corev1.Pod, error) {
	return call(ctx, cl, requestFor(UpdatePod, ref), func() (*corev1.Pod, error) {
		var given struct {
			Metadata json.RawMessage `json:"metadata"`
			Spec     corev1.PodSpec  `json:"spec"`
		}
		if err := json.Unmarshal(strategicPatch, &given); err != nil {
			return nil, apierrors.NewBadRequest("invalid patch: " + err.Error())
		}
		pod, err := cl.cluster.pods.patchedCopy(ref, fmt.Appendf(nil, `{"metadata":%s}`, given.Metadata))
		if err != nil {
			return nil, err
		}
		if !setImages(pod.Spec.InitContainers, given.Spec.InitContainers) || !setImages(pod.Spec.Containers, given.Spec.Containers) {
			return nil, apierrors.NewBadRequest("a patch cannot add a container")
		}
		return copied(cl.cluster.pods.update(pod))
	})
}

// setImages reports whether all given containers exist.
func setImages(containers, given []corev1.Container) bool {
	for _, g := range given {
		i := slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == g.Name })
		if i < 0 {
			return false
		}
		containers[i].Image = g.Image
	}
	return true
}

// hasNewImage reports whether the kubelet has not yet acted on an update in place.
func hasNewImage(pod *corev1.Pod) bool {
	containers := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
	return slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
		return s.ContainerID != "" && slices.ContainsFunc(containers, func(c corev1.Container) bool { return c.Name == s.Name && c.Image != s.Image })
	})
}

// nextContainerStart starts the containers that are new or have a new image. Until then, a patched pod keeps its old status, as
// with a real kubelet. A pull pod fails after its pull, as with containerd.
func (c *Cluster) nextContainerStart(pod *corev1.Pod, behavior PodBehavior, since time.Time) podChange {
	return c.editPod(since.Add(c.withJitter(pod, podBound, startTime)), func(pod *corev1.Pod) {
		state := corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: c.timestamp()}}
		switch _, pulls := daemonset.PullFor(pod); {
		case behavior.Outcome == NeverStarts:
			state = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}}
		case pulls:
			state = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: "StartError", ExitCode: 128}}
			pod.Status.Phase = corev1.PodFailed
		default:
			pod.Status.Phase = corev1.PodRunning
		}
		pod.Status.StartTime = cmp.Or(pod.Status.StartTime, ptr.To(c.timestamp()))
		pod.Status.InitContainerStatuses = started(pod, pod.Spec.InitContainers, pod.Status.InitContainerStatuses, state)
		pod.Status.ContainerStatuses = started(pod, pod.Spec.Containers, pod.Status.ContainerStatuses, state)
		c.setCondition(pod, corev1.PodReady, corev1.ConditionFalse)
	})
}

// started returns the statuses after a start. It treats all init containers as sidecars.
func started(pod *corev1.Pod, containers []corev1.Container, old []corev1.ContainerStatus, state corev1.ContainerState) (all []corev1.ContainerStatus) {
	for i, container := range containers {
		s := corev1.ContainerStatus{Name: container.Name, Image: container.Image, State: state}
		if i < len(old) && old[i].ContainerID != "" {
			if s.RestartCount = old[i].RestartCount + 1; old[i].Image == s.Image {
				s = old[i]
			}
		}
		if s.State.Waiting == nil {
			s.ImageID, s.ContainerID = "fake://"+s.Image, fmt.Sprintf("fake://%s-%s-%d", pod.UID, s.Name, s.RestartCount)
		}
		all = append(all, s)
	}
	return all
}

// setReady makes the pod and its running containers ready.
func (c *Cluster) setReady(pod *corev1.Pod) {
	for _, statuses := range [...][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range statuses {
			statuses[i].Ready = statuses[i].State.Running != nil
		}
	}
	c.setCondition(pod, corev1.PodReady, corev1.ConditionTrue)
}

func lacksImage(pod *corev1.Pod) bool {
	return slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
		return s.State.Waiting != nil && s.State.Waiting.Reason == "ErrImagePull"
	})
}
