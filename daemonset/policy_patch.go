package daemonset

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/daemonplan/daemonplan/daemonset/internal/method"
	"github.com/daemonplan/daemonplan/daemonset/internal/plain"
	"github.com/daemonplan/daemonplan/daemonset/internal/revisiondata"
	"github.com/daemonplan/daemonplan/rollout"
)

// origin is an old revision as the start of an update in place.
type origin struct {
	template *corev1.PodTemplateSpec // of its pods; nil if it is unknown
	reason   Reason                  // why no patch leads to the current revision; empty if one does
}

// originOf returns the revision of an outdated pod. It compares each revision only once.
func (a *attempt) originOf(pod *corev1.Pod) origin {
	hash := hashOf(pod.Labels)
	if o, ok := a.origins[hash]; ok {
		return o
	}
	o := origin{template: a.comparableTemplate(hash), reason: RevisionUnknown}
	if o.template != nil {
		o.reason = Reason(method.WhyNoPatch(o.template, a.template))
	}
	if a.origins == nil {
		a.origins = map[string]origin{}
	}
	a.origins[hash] = o
	return o
}

// comparableTemplate returns the template of an old revision; nil if the revision is deleted. It is also nil if that template or
// the current one has fields that this program does not know, because a comparison would miss their changes.
func (a *attempt) comparableTemplate(hash string) *corev1.PodTemplateSpec {
	i := slices.IndexFunc(a.history.old, func(r *revision) bool { return r.hash == hash })
	if i < 0 || len(a.unknownFields) > 0 {
		return nil
	}
	template, err := revisiondata.Decode(a.history.old[i].obj.Data.Raw)
	if err != nil || len(plain.MarkedFields(template.Annotations)) > 0 {
		return nil
	}
	return withRevision(template, hash, a.options.Placement)
}

// whyReplace returns why a patch of an outdated pod is not safe; empty if it is.
func (a *attempt) whyReplace(n *node, pod *rollout.Pod) Reason {
	switch o := a.originOf(pod.Object); {
	case o.reason != "":
		return o.reason
	case !n.decision.ShouldRun():
		return Misscheduled
	case pod.Health == rollout.NotReady || rollout.Outage(n.obj) != nil: // this includes an unfinished patch
		return PodNotReady
	case a.options.CustomizePod != nil: // the templates do not show how a new pod would differ
		return NeedsNewPod
	case len(pod.Object.Spec.ReadinessGates) > 0: // their conditions would still be about the old containers
		return NeedsNewPod
	case !method.RunsAsDeclared(pod.Object, &o.template.Spec): // a webhook has changed its images, or added containers
		return PodDiffers
	case method.KeepsOldSidecar(n.obj, &o.template.Spec, &a.template.Spec): // a kubelet before v1.32 ignores the new image
		return InitImageChanged
	}
	return ""
}
