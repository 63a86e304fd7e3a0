package method

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/version"

	"github.com/daemonplan/daemonplan/daemonset/internal/defaults"
	"github.com/daemonplan/daemonplan/rollout"
)

// The results of WhyNoPatch. Package daemonset explains them.
const (
	NotOnlyImages     = "NotOnlyImages"
	InitImageChanged  = "InitImageChanged"
	NeedsNewPod       = "NeedsNewPod"
	ReadsChangedLabel = "ReadsChangedLabel"
	ProbeNotRepeated  = "ProbeNotRepeated"
	HasPreStopHook    = "HasPreStopHook"
)

// WhyNoPatch returns an empty reason if two templates differ only in images and labels, and a status can show that the new containers work.
// A default that only one of them spells out is no difference.
//
// The rules here and in skipsProbe follow the source of the kubelet v1.37.2, compared with versions back to v1.25. These features allow a patch:
//
//   - Without a probe, or with only a liveness probe, a running container is ready, as in a new pod.
//   - The kubelet keeps the results of a readiness probe by container ID, so the new container must pass.
//   - The kubelet reports the new container only after its postStart hook. It applies stopSignal and the grace period as for a delete.
//   - With restartPolicyRules, it starts the new image. RestartAllContainers adds restarts, which count like crashes.
//   - It keeps resized resources and ephemeral containers, although a new pod would not have them.
//   - If two names stand for one image, it restarts the container, and may report either name.
//
// The kubelet cannot change an image volume, and runs a preStop hook while the pod is ready. After a failure, it may not start a
// container with its own restartPolicy again. Such pods are replaced.
//
// In two rare cases, a node counts as ready too early. A container that crashes just before the patch gets a new ID with the old image.
// Only the image ID of the pull pod shows that, and there is none with CRI-O or after a drain. Since v1.35, a kubelet that restarts keeps
// the readiness of pods. If it stopped before it reported the new container, that one is ready until its probe has failed failureThreshold times.
func WhyNoPatch(from, to *corev1.PodTemplateSpec) string {
	if reason := whyNoPatch(from, to); reason != NotOnlyImages {
		return reason
	}
	return whyNoPatch(defaults.Template(from), defaults.Template(to))
}

func whyNoPatch(from, to *corev1.PodTemplateSpec) string {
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
	case skipsProbe(slices.Concat(init, main), &to.Spec):
		return ProbeNotRepeated
	case slices.ContainsFunc(slices.Concat(init, main), func(c corev1.Container) bool { return c.Lifecycle != nil && c.Lifecycle.PreStop != nil }):
		return HasPreStopHook // such a hook expects that the pod has left its Services
	}
	return ""
}

// skipsProbe reports whether a changed container could be ready without a probe that it must pass in a new pod.
func skipsProbe(changed []corev1.Container, spec *corev1.PodSpec) bool {
	probedByOther := slices.ContainsFunc(slices.Concat(spec.InitContainers, spec.Containers), func(c corev1.Container) bool {
		stays := !slices.ContainsFunc(changed, func(other corev1.Container) bool { return other.Name == c.Name })
		return stays && (c.ReadinessProbe != nil || c.StartupProbe != nil)
	})
	return slices.ContainsFunc(changed, func(c corev1.Container) bool {
		switch {
		case c.StartupProbe != nil: // since v1.35, the kubelet copies "started" from the old container
			return true
		case c.ReadinessProbe != nil: // the kubelet also counts the successes of the old container
			return c.ReadinessProbe.SuccessThreshold > 1
		}
		return probedByOther // that probe may check this container, and keeps its result
	})
}

// KeepsOldSidecar reports whether the kubelet is known to ignore the new image of a sidecar, as it does before v1.32.
func KeepsOldSidecar(node *corev1.Node, from, to *corev1.PodSpec) bool {
	if slices.EqualFunc(from.InitContainers, to.InitContainers, func(a, b corev1.Container) bool { return a.Image == b.Image }) {
		return false
	}
	kubelet, err := version.ParseGeneric(node.Status.NodeInfo.KubeletVersion)
	return err == nil && kubelet.LessThan(version.MajorMinor(1, 32))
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

// RunsAsDeclared reports whether the pod has the images of its revision, and reports the ID of each container.
func RunsAsDeclared(pod *corev1.Pod, declared *corev1.PodSpec) bool {
	statuses, images := slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), Images(declared)
	return slices.Equal(Images(&pod.Spec), images) && len(statuses) == len(images) &&
		!slices.ContainsFunc(statuses, func(s corev1.ContainerStatus) bool { return s.ContainerID == "" && s.State.Terminated == nil })
}

// ImagePatch returns the patch that gives a pod the current revision. It also ends the request and the verdicts of the old one.
func ImagePatch(pod *corev1.Pod, origin, to *corev1.PodTemplateSpec, record rollout.Patch) json.RawMessage {
	from, spec := origin.DeepCopy(), fields{}
	addImages := func(field string, old, current []corev1.Container) {
		var list []fields
		for _, container := range setImages(old, current) {
			list = append(list, fields{"name": container.Name, "image": container.Image})
			spec[field] = list
		}
	}
	addImages("initContainers", from.Spec.InitContainers, to.Spec.InitContainers)
	addImages("containers", from.Spec.Containers, to.Spec.Containers)

	text, _ := json.Marshal(record) // callers pass only times that JSON can represent

	labels := fields{rollout.RequestLabel: nil, rollout.PassedLabel: nil, rollout.FailedLabel: nil}
	if key := "pod-template-generation"; pod.Labels[key] != "" { // a pod that returns from a rejected template must not keep its generation
		labels[key] = nil
	}
	for _, key := range slices.Sorted(maps.Keys(from.Labels)) {
		labels[key] = nil
	}
	for _, key := range slices.Sorted(maps.Keys(to.Labels)) {
		labels[key] = to.Labels[key]
	}
	return podPatch(pod, labels, fields{rollout.PatchAnnotation: string(text), rollout.RequestTimeAnnotation: nil}, spec)
}

// BeforePatch records the containers of a pod that is about to get the images of another spec. The pull pod can be nil.
func BeforePatch(pod, pull *corev1.Pod, to *corev1.PodSpec, now time.Time) rollout.Patch {
	changed := setImages(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), slices.Concat(to.InitContainers, to.Containers))
	record := rollout.Patch{Time: now.Truncate(time.Second)}
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		before := rollout.PatchedContainer{Name: status.Name, Restarts: status.RestartCount}
		if i := slices.IndexFunc(changed, func(c corev1.Container) bool { return c.Name == status.Name }); i >= 0 {
			before.ID = status.ContainerID
			if pulled := pulledDigest(pull, changed[i].Image); pulled != "" && pulled != digest(status.ImageID) {
				before.ImageID = status.ImageID
			}
		}
		record.Containers = append(record.Containers, before)
	}
	return record
}

// pulledDigest returns the digest that a pull pod reports for an image; empty if it reports none.
func pulledDigest(pull *corev1.Pod, image string) string {
	if pull == nil {
		return ""
	}
	for _, status := range pull.Status.ContainerStatuses {
		if slices.ContainsFunc(pull.Spec.Containers, func(c corev1.Container) bool { return c.Name == status.Name && c.Image == image }) {
			return digest(status.ImageID)
		}
	}
	return ""
}

// digest removes the repository from an image ID, because one image can be in several.
func digest(imageID string) string {
	return imageID[strings.LastIndex(imageID, "@")+1:]
}
