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

// originOf compares each revision only once.
func (a *attempt) originOf(pod *corev1.Pod) origin {
	hash := hashOf(pod.Labels)
	if o, ok := a.origins[hash]; ok {
		return o
	}
	o := origin{reason: RevisionUnknown}
	if i := slices.IndexFunc(a.history.old, func(r *revision) bool { return r.hash == hash }); i >= 0 && len(a.unknownFields) == 0 {
		if template, err := revisiondata.Decode(a.history.old[i].obj.Data.Raw); err == nil && len(plain.MarkedFields(template.Annotations)) == 0 {
			o.template = withRevision(template, hash, a.options.Placement)
			o.reason = Reason(method.WhyNoPatch(o.template, a.template))
		}
	}
	if a.origins == nil {
		a.origins = map[string]origin{}
	}
	a.origins[hash] = o
	return o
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
	case a.options.CustomizePod != nil || len(pod.Object.Spec.ReadinessGates) > 0:
		return NeedsNewPod
	case !method.RunsAsDeclared(pod.Object, &o.template.Spec):
		return PodDiffers
	case method.KeepsOldSidecar(n.obj, &o.template.Spec, &a.template.Spec):
		return InitImageChanged
	}
	return ""
}
