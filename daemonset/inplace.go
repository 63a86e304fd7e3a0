package daemonset

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/rollout"
)

// PodUpdate changes the images and labels of a pod in place. If a caller cannot do this, or if the API server calls the patch
// invalid, the caller deletes the pod instead.
type PodUpdate struct {
	Node   string          `json:"node"`
	Pod    Ref             `json:"pod"`
	Reason Reason          `json:"reason"` // as for the delete
	Patch  json.RawMessage `json:"patch"`  // a strategic merge patch, with the UID and the resource version
}

// origin is an old revision as the start of an update in place.
type origin struct {
	template *corev1.PodTemplateSpec // of its pods; nil if it is unknown
	reason   Reason                  // why no patch leads to the current revision; empty if one does
}

// originOf compares each revision only once.
func (c *cluster) originOf(pod *corev1.Pod) origin {
	hash := hashOf(pod.Labels)
	if o, ok := c.origins[hash]; ok {
		return o
	}
	o := origin{reason: RevisionUnknown}
	if i := slices.IndexFunc(c.history.old, func(r *revision) bool { return r.hash == hash }); i >= 0 && len(c.history.unknownFields) == 0 {
		if template, err := decodePatch(c.history.old[i].obj.Data.Raw); err == nil && !hasMarks(template) && !hasMarks(c.template) {
			o.template = withRevision(template, hash, c.options.Placement)
			o.reason = whyNoPatch(o.template, c.template)
		}
	}
	if c.origins == nil {
		c.origins = map[string]origin{}
	}
	c.origins[hash] = o
	return o
}

// hasMarks reports whether package dump has replaced unknown fields. The program in the cluster sees the fields themselves.
func hasMarks(t *corev1.PodTemplateSpec) bool {
	return slices.ContainsFunc(slices.Sorted(maps.Keys(t.Annotations)), func(key string) bool { return strings.HasPrefix(key, plain.MarkPrefix) })
}

// whyNoPatch returns an empty reason if two templates differ in the images of containers that restart, and otherwise only in labels.
func whyNoPatch(from, to *corev1.PodTemplateSpec) Reason {
	patched := from.DeepCopy()
	patched.Labels = to.Labels
	init, main := setImages(patched.Spec.InitContainers, to.Spec.InitContainers), setImages(patched.Spec.Containers, to.Spec.Containers)
	restarts := func(c corev1.Container) bool {
		return c.RestartPolicy != nil && *c.RestartPolicy == corev1.ContainerRestartPolicyAlways
	}
	switch {
	case !equality.Semantic.DeepEqual(patched, to) || len(init)+len(main) == 0:
		return NotOnlyImages
	case slices.ContainsFunc(init, func(c corev1.Container) bool { return !restarts(c) }):
		return InitImageChanged
	case slices.ContainsFunc(main, func(c corev1.Container) bool { return c.RestartPolicy != nil && !restarts(c) }):
		return NeedsNewPod
	case readsChangedLabel(from, to):
		return ReadsChangedLabel
	}
	return ""
}

// setImages copies the images, and returns the containers that it changed.
func setImages(containers, from []corev1.Container) (changed []corev1.Container) {
	for i := range min(len(containers), len(from)) {
		if containers[i].Image != from[i].Image {
			containers[i].Image = from[i].Image
			changed = append(changed, containers[i])
		}
	}
	return changed
}

// readsChangedLabel reports whether a variable would keep an old value in a container that does not restart.
func readsChangedLabel(from, to *corev1.PodTemplateSpec) bool {
	for _, container := range slices.Concat(to.Spec.InitContainers, to.Spec.Containers) {
		for _, env := range container.Env {
			if env.ValueFrom == nil || env.ValueFrom.FieldRef == nil {
				continue
			}
			key, ok := strings.CutPrefix(strings.TrimSuffix(env.ValueFrom.FieldRef.FieldPath, "']"), "metadata.labels['")
			if ok && from.Labels[key] != to.Labels[key] {
				return true
			}
		}
	}
	return false
}

// whyReplace returns why a patch of an outdated pod is not safe; empty if it is.
func (c *cluster) whyReplace(n *node, pod *rollout.Pod) Reason {
	switch o := c.originOf(pod.Object); {
	case o.reason != "":
		return o.reason
	case !n.decision.ShouldRun():
		return Misscheduled
	case pod.Health == rollout.NotReady || rollout.Outage(n.obj) != nil: // this includes an unfinished patch
		return PodNotReady
	case c.options.CustomizePod != nil || len(pod.Object.Spec.ReadinessGates) > 0:
		return NeedsNewPod
	case !runsAsDeclared(pod.Object, &o.template.Spec):
		return PodDiffers
	}
	return ""
}

// runsAsDeclared reports whether the pod has the images of its revision, and reports the ID of each container.
func runsAsDeclared(pod *corev1.Pod, declared *corev1.PodSpec) bool {
	statuses, images := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), imagesOf(declared)
	return slices.Equal(imagesOf(&pod.Spec), images) && len(statuses) == len(images) &&
		!slices.ContainsFunc(statuses, func(s corev1.ContainerStatus) bool { return s.ContainerID == "" && s.State.Terminated == nil })
}

// imagePatch returns the patch that gives a pod the current revision. It also ends the request and the verdicts of the old one.
func (c *cluster) imagePatch(pod *corev1.Pod) json.RawMessage {
	from, spec, changed := c.originOf(pod).template.DeepCopy(), fields{}, map[string]bool{}
	addImages := func(field string, old, current []corev1.Container) {
		var list []fields
		for _, container := range setImages(old, current) {
			list = append(list, fields{"name": container.Name, "image": container.Image})
			spec[field], changed[container.Name] = list, true
		}
	}
	addImages("initContainers", from.Spec.InitContainers, c.template.Spec.InitContainers)
	addImages("containers", from.Spec.Containers, c.template.Spec.Containers)

	record := rollout.Patch{Time: planTime(c.now).Truncate(time.Second)}
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		before := rollout.PatchedContainer{Name: status.Name, Restarts: status.RestartCount}
		if changed[status.Name] {
			before.ID = status.ContainerID
		}
		record.Containers = append(record.Containers, before)
	}
	text, _ := json.Marshal(record) // planTime returns only times that JSON can represent

	labels := fields{rollout.RequestLabel: nil, rollout.PassedLabel: nil, rollout.FailedLabel: nil}
	for _, key := range slices.Sorted(maps.Keys(from.Labels)) {
		labels[key] = nil
	}
	for _, key := range slices.Sorted(maps.Keys(c.template.Labels)) {
		labels[key] = c.template.Labels[key]
	}
	return podPatch(pod, labels, fields{rollout.PatchAnnotation: string(text), rollout.RequestTimeAnnotation: nil}, spec)
}
