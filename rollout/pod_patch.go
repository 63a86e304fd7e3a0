package rollout

import (
	"encoding/json"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/internal/kube"
)

// PatchAnnotation is an annotation of a pod that was updated in place. The update writes the time of the patch and the old container
// IDs there, in JSON. The pod counts as unavailable until the changed containers have new IDs.
//
// The value is a [Patch].
const PatchAnnotation = "daemonplan.dev/patched"

// maxPatchBytes is enough for several hundred containers.
const maxPatchBytes = 64 << 10

// Patch records the last update in place of a pod. The kubelet stops a container before it pulls the new image, and meanwhile
// reports the old container as ready. Only a new container ID shows that the update has happened.
type Patch struct {
	Time       time.Time          `json:"time"`
	Containers []PatchedContainer `json:"containers"`
}

// PatchedContainer is the state of a container before a [Patch].
type PatchedContainer struct {
	Name     string `json:"name"`
	ID       string `json:"id,omitempty"` // empty if the image stays
	Restarts int32  `json:"restarts,omitempty"`
	ImageID  string `json:"imageID,omitempty"` // empty unless the new image is known to have another ID
}

// isReplacedBy reports whether c is a new container. If the old one crashed just before the patch, a new ID can still have the old image.
func (old PatchedContainer) isReplacedBy(c *corev1.ContainerStatus) bool {
	return c.ContainerID != old.ID && (old.ImageID == "" || c.ImageID != old.ImageID)
}

// PatchOf returns the patch of a pod. It is nil if there is none, or if the annotation is unreadable.
func PatchOf(pod *corev1.Pod) *Patch {
	text, ok := pod.Annotations[PatchAnnotation] // also with generation 1, which a pod from before Kubernetes v1.33 has after its first patch
	if !ok || len(text) > maxPatchBytes {
		return nil
	}
	var p Patch
	if json.Unmarshal([]byte(text), &p) != nil {
		return nil
	}
	return &p
}

// Started returns when the last new container of the pod started. It returns false while one of them does not run or is not ready.
// The time is then that of the patch.
func (p *Patch) Started(pod *corev1.Pod) (time.Time, bool) {
	at, statuses := p.Time, slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
	for _, old := range p.Containers {
		if old.ID == "" {
			continue
		}
		i := slices.IndexFunc(statuses, func(c corev1.ContainerStatus) bool { return c.Name == old.Name })
		if i < 0 || !old.isReplacedBy(&statuses[i]) || statuses[i].State.Running == nil || !statuses[i].Ready {
			return p.Time, false
		}
		at = kube.Later(at, statuses[i].State.Running.StartedAt.Time)
	}
	return at, true
}

// Restarts returns the restarts of a container since the patch, without the planned one. For a nil Patch, all restarts count.
func (p *Patch) Restarts(c *corev1.ContainerStatus) int32 {
	if p != nil {
		for _, old := range p.Containers {
			if old.Name == c.Name {
				return max(0, c.RestartCount-old.Restarts-int32(toInt(old.ID != "")))
			}
		}
	}
	return c.RestartCount
}

// UpdatedAt returns when a pod got its revision: the time of its patch, or else of its creation.
func UpdatedAt(pod *corev1.Pod) time.Time {
	if p := PatchOf(pod); p != nil {
		return p.Time
	}
	return pod.CreationTimestamp.Time
}

// afterPatch corrects a time of the Ready condition for an update in place. It returns false while that update is not finished.
func afterPatch(pod *corev1.Pod, since time.Time) (time.Time, bool) {
	p := PatchOf(pod)
	if p == nil {
		return since, true
	}
	started, ok := p.Started(pod)
	return kube.Later(since, started), ok
}
